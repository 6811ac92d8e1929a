using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Paxos = Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using Three = Akka.Consensus.Core.AtomicCommit.ThreePhase;

namespace Akka.Consensus.Simulation.Transactions;

/// <summary>A coordinator that treats a forgotten transaction as never decided.</summary>
internal sealed class CoordinatorGuesses : TransactionCores
{
    public override CoordinatorState NewState(NodeId self, CommitSettings settings) => new Wrong(self, settings);

    private sealed class Wrong(NodeId self, CommitSettings settings) : CoordinatorState(self, settings)
    {
        public override bool MayHaveForgotten(Transaction transaction) => false;
    }
}

/// <summary>A participant that treats a forgotten transaction as never seen.</summary>
internal sealed class ParticipantGuesses : TransactionCores
{
    public override ParticipantRole NewParticipant(string name, CommitSettings settings, bool isOneJournal) =>
        new Wrong(name, settings, isOneJournal);

    private sealed class Wrong(string name, CommitSettings settings, bool isOneJournal) : ParticipantRole(name, settings, isOneJournal)
    {
        protected override bool MayHaveForgotten(Transaction transaction) => false;
    }
}

/// <summary>An acceptor that treats a forgotten transaction as one in which it never voted.</summary>
internal sealed class AcceptorGuesses : TransactionCores
{
    public override Paxos.VoteState NewVotes(CommitSettings settings) => new Wrong(settings);

    private sealed class Wrong(CommitSettings settings) : Paxos.VoteState(settings)
    {
        public override bool MayHaveForgotten(Transaction transaction) => false;
    }
}

/// <summary>A participant in doubt that aborts when a single acceptor does not know its transaction.</summary>
internal sealed class AbortsForOneAcceptor : TransactionCores
{
    public override ParticipantRole NewParticipant(string name, CommitSettings settings, bool isOneJournal) =>
        new WrongRole(name, settings, isOneJournal);

    private sealed class WrongRole(string name, CommitSettings settings, bool isOneJournal) : ParticipantRole(name, settings, isOneJournal)
    {
        private readonly string _name = name;
        private readonly CommitSettings _settings = settings;

        protected override Branch NewBranch(Transaction transaction, Operation operation) =>
            new Wrong(_name, transaction, operation, _settings);
    }

    private sealed class Wrong(string name, Transaction transaction, Operation operation, CommitSettings settings)
        : Paxos.Branch(name, transaction, operation, settings)
    {
        protected override bool CannotBeChosen(IReadOnlySet<NodeId> unknowing) => unknowing.Count > 0;
    }
}

/// <summary>Presumes an abort as soon as one node answers that it does not know the outcome.</summary>
internal sealed class OneForgetfulParticipantIsEnough : TransactionCores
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

    /// <summary>Treats a read-only participant that has left, or one that has forgotten, as proof that nothing was decided.</summary>
    private sealed class Wrong(NodeId self, Transaction transaction, CommitSettings settings) : Resolver(self, transaction, settings)
    {
        protected override void OnUnknown(TimeSpan now, RoleAddress from, Effects effects) =>
            SetDecision(Core.AtomicCommit.Decision.Abort, "presumed");
    }
}

/// <summary>Lets participants forget a commit before the commit is stored.</summary>
internal sealed class ForgetToldBeforeStored : WrongCoordinators
{
    protected override Coordinator? NewCoordinator(NodeId self, Transaction transaction, CommitSettings settings,
        CoordinatorState state) =>
        new Wrong(transaction, settings, state);

    private sealed class Wrong(Transaction transaction, CommitSettings settings, CoordinatorState state)
        : Three.Coordinator(transaction, settings, state)
    {
        public override void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
        {
            var wanted = new Effects();
            base.Receive(now, from, message, wanted);
            foreach (var effect in wanted.Items)
                effects.Add(effect.Message is Forget ? effect with { Kind = EffectKind.Send } : effect);
        }
    }
}

/// <summary>An acceptor that keeps votes forever unless it is asked to forget them.</summary>
internal sealed class VotesLeftOver : TransactionCores
{
    public override Paxos.AcceptorRole NewAcceptor(NodeId self, CommitSettings settings) => new Wrong(self, settings, NewVotes(settings));

    private sealed class Wrong(NodeId self, CommitSettings settings, Paxos.VoteState votes) : Paxos.AcceptorRole(self, settings, votes)
    {
        protected override void FinishLeftovers(TimeSpan now, Effects effects)
        {
            // keeps the leftover votes
        }
    }
}

/// <summary>A coordinator that does not limit the number of waiting requests.</summary>
internal sealed class Boundless : TransactionCores
{
    public override CoordinatorRole NewCoordinators(NodeId self, TransactionsPlan plan, ulong seed)
    {
        var settings = plan.Settings with { MaxOutcomeWaiters = int.MaxValue };
        return new CoordinatorRole(self, plan.NodeIds, settings, NewState(self, settings), seed);
    }
}

/// <summary>Coordinators that have no capacity for new transactions while commits wait for a participant that never returns.</summary>
internal sealed class CountsWhatIsDecided : TransactionCores
{
    public override CoordinatorRole NewCoordinators(NodeId self, TransactionsPlan plan, ulong seed) =>
        new Wrong(self, plan, NewState(self, plan.Settings), seed);

    private sealed class Wrong(NodeId self, TransactionsPlan plan, CoordinatorState state, ulong seed)
        : CoordinatorRole(self, plan.NodeIds, plan.Settings, state, seed)
    {
        protected override int Load => Active.Count;
    }
}

/// <summary>A coordinator that reserves its only slot for new transactions, so leftover transactions wait forever.</summary>
internal sealed class NoSlotForLeftovers : TransactionCores
{
    public override CoordinatorRole NewCoordinators(NodeId self, TransactionsPlan plan, ulong seed) =>
        new Wrong(self, plan, NewState(self, plan.Settings), seed);

    private sealed class Wrong(NodeId self, TransactionsPlan plan, CoordinatorState state, ulong seed)
        : CoordinatorRole(self, plan.NodeIds, plan.Settings, state, seed)
    {
        private readonly int _maxActive = plan.Settings.MaxActive;

        protected override int RoomForLeftovers => _maxActive / 2;
    }
}

/// <summary>Nodes coordinate and vote after they have lost their journals.</summary>
internal sealed class TakesPartAfterAmnesia : TransactionCores
{
    public override bool ExcludesNodesWithAmnesia => false;
}

/// <summary>
/// A participant that has no capacity for new transactions while finished ones wait for a participant that never returns.
/// </summary>
internal sealed class CountsWhatIsDone : TransactionCores
{
    public override ParticipantRole NewParticipant(string name, CommitSettings settings, bool isOneJournal) =>
        new Wrong(name, settings, isOneJournal);

    private sealed class Wrong(string name, CommitSettings settings, bool isOneJournal) : ParticipantRole(name, settings, isOneJournal)
    {
        protected override int Load => Branches.Count;
    }
}

/// <summary>Keeps an aborted transaction active instead of ending it.</summary>
internal sealed class AbortWaitsForAll : WrongCoordinators
{
    protected override Coordinator? NewCoordinator(NodeId self, Transaction transaction, CommitSettings settings,
        CoordinatorState state) =>
        transaction.Protocol == CommitProtocol.PaxosCommit ? new Wrong(self, transaction, settings, state.NextBallot) : null;

    private sealed class Wrong(NodeId self, Transaction transaction, CommitSettings settings, Func<Ballot, Effects, Ballot> nextBallot)
        : Paxos.Coordinator(self, transaction, settings, nextBallot, _ => TimeSpan.Zero)
    {
        public override bool IsOver => base.IsOver && Decision != Core.AtomicCommit.Decision.Abort;
    }
}

/// <summary>A participant that takes part in any number of transactions.</summary>
internal sealed class ParticipantWithoutABound : TransactionCores
{
    public override ParticipantRole NewParticipant(string name, CommitSettings settings, bool isOneJournal) =>
        new(name, settings with { MaxActive = int.MaxValue }, isOneJournal);
}
