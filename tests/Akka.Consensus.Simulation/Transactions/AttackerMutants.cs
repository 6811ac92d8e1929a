using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Client;
using Paxos = Akka.Consensus.Core.AtomicCommit.PaxosCommit;

namespace Akka.Consensus.Simulation.Transactions;

/// <summary>A client that waits for the coordinator, and asks no other node.</summary>
internal sealed class OnlyTheCoordinatorAsked : TransactionCores
{
    public override RequestClient NewRequests(ClientSettings settings) => new Wrong(settings);

    private sealed class Wrong(ClientSettings settings) : RequestClient(settings)
    {
        protected override bool IsSilent(int unanswered) => false;
    }
}

/// <summary>
/// A node that resolves a transaction's outcome for a client asks the participants while the coordinator is still working on it.
/// </summary>
internal sealed class ParticipantsAskedAtOnce : TransactionCores
{
    public override CoordinatorRole NewCoordinators(NodeId self, TransactionsPlan plan, ulong seed) =>
        new WrongRole(self, plan, NewState(self, plan.Settings), seed);

    private sealed class WrongRole(NodeId self, TransactionsPlan plan, CoordinatorState state, ulong seed)
        : CoordinatorRole(self, plan.NodeIds, plan.Settings, state, seed)
    {
        private readonly NodeId _self = self;
        private readonly CommitSettings _settings = plan.Settings;

        protected override Resolver NewResolver(Transaction transaction) => new Wrong(_self, transaction, _settings);
    }

    private sealed class Wrong(NodeId self, Transaction transaction, CommitSettings settings) : Resolver(self, transaction, settings)
    {
        protected override bool MayAskParticipants(TimeSpan now) => true;
    }
}

/// <summary>Coordinators and participants run with a limit of one remembered outcome, whatever the configured limit.</summary>
internal sealed class ForgetsTooSoon : TransactionCores
{
    public override CoordinatorState NewState(NodeId self, CommitSettings settings) => new(self, settings with { MaxOutcomes = 1 });

    public override ParticipantRole NewParticipant(string name, CommitSettings settings, bool isOneJournal) =>
        new(name, settings with { MaxOutcomes = 1 }, isOneJournal);
}

/// <summary>A coordinator relies on replay to determine which transactions it has forgotten.</summary>
internal sealed class ForgottenNotStored : TransactionCores
{
    public override CoordinatorState NewState(NodeId self, CommitSettings settings) => new Wrong(self, settings);

    private sealed class Wrong(NodeId self, CommitSettings settings) : CoordinatorState(self, settings)
    {
        public override void StoreForgotten(Transaction transaction, Effects effects)
        {
        }
    }
}

/// <summary>A coordinator that accepts a transaction as its own although it never issued the serial number.</summary>
internal sealed class InventedTransactionsAccepted : TransactionCores
{
    public override CoordinatorRole NewCoordinators(NodeId self, TransactionsPlan plan, ulong seed) =>
        new Wrong(self, plan, NewState(self, plan.Settings), seed);

    private sealed class Wrong(NodeId self, TransactionsPlan plan, CoordinatorState state, ulong seed)
        : CoordinatorRole(self, plan.NodeIds, plan.Settings, state, seed)
    {
        protected override bool MayExist(Transaction transaction) => true;
    }
}

/// <summary>Any node that finishes a transaction makes the acceptors forget its votes and mark its serial number.</summary>
internal sealed class VotesClearedByAnybody : WrongCoordinators
{
    protected override Coordinator? NewCoordinator(NodeId self, Transaction transaction, CommitSettings settings,
        CoordinatorState state) =>
        transaction.Protocol == CommitProtocol.PaxosCommit ? new Wrong(self, transaction, settings, state.NextBallot) : null;

    private sealed class Wrong(NodeId self, Transaction transaction, CommitSettings settings, Func<Ballot, Effects, Ballot> nextBallot)
        : Paxos.Coordinator(self, transaction, settings, nextBallot, _ => TimeSpan.Zero)
    {
        protected override bool MayClear => true;
    }
}

/// <summary>Answers an acknowledgement with the decision, which is acknowledged again.</summary>
internal sealed class AcknowledgementAnswered : WrongCoordinators
{
    protected override Coordinator? NewCoordinator(NodeId self, Transaction transaction, CommitSettings settings,
        CoordinatorState state) =>
        transaction.Protocol == CommitProtocol.PaxosCommit ? new Wrong(self, transaction, settings, state.NextBallot) : null;

    private sealed class Wrong(NodeId self, Transaction transaction, CommitSettings settings, Func<Ballot, Effects, Ballot> nextBallot)
        : Paxos.Coordinator(self, transaction, settings, nextBallot, _ => TimeSpan.Zero)
    {
        public override void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
        {
            if (message is Acknowledged acknowledged)
                effects.Send(from, new Decide(Transaction, acknowledged.Decision));
            base.Receive(now, from, message, effects);
        }
    }
}

/// <summary>Loses its read-only status in a crash.</summary>
internal sealed class ForgottenReading : TransactionCores
{
    public override ParticipantRole NewParticipant(string name, CommitSettings settings, bool isOneJournal) =>
        new Wrong(name, settings, isOneJournal);

    private sealed class Wrong(string name, CommitSettings settings, bool isOneJournal) : ParticipantRole(name, settings, isOneJournal)
    {
        protected override void Store(IEvent change, Effects effects) =>
            base.Store(change is Prepared prepared ? prepared with { IsReadOnly = false } : change, effects);
    }
}
