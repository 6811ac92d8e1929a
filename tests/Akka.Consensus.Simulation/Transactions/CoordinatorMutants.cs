using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Members;
using Paxos = Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using Two = Akka.Consensus.Core.AtomicCommit.TwoPhase;

namespace Akka.Consensus.Simulation.Transactions;

/// <summary>Coordinators with a bug in one protocol.</summary>
internal abstract class WrongCoordinators : TransactionCores
{
    public sealed override CoordinatorRole NewCoordinators(NodeId self, TransactionsPlan plan, ulong seed) =>
        new Wrong(this, self, plan, NewState(self, plan.Settings), seed);

    /// <summary>The faulty coordinator for a transaction; null to use the correct one.</summary>
    protected abstract Coordinator? NewCoordinator(NodeId self, Transaction transaction, CommitSettings settings, CoordinatorState state);

    private sealed class Wrong(WrongCoordinators cores, NodeId self, TransactionsPlan plan, CoordinatorState state, ulong seed)
        : CoordinatorRole(self, plan.NodeIds, plan.Settings, state, seed)
    {
        private readonly NodeId _self = self;
        private readonly CommitSettings _settings = plan.Settings;
        private readonly CoordinatorState _state = state;

        protected override Coordinator NewCoordinator(Transaction transaction) =>
            cores.NewCoordinator(_self, transaction, _settings, _state) ?? base.NewCoordinator(transaction);
    }
}

/// <summary>Sends a decision before it is logged.</summary>
internal sealed class ToldBeforeLogged : WrongCoordinators
{
    protected override Coordinator? NewCoordinator(NodeId self, Transaction transaction, CommitSettings settings,
        CoordinatorState state) =>
        transaction.Protocol == CommitProtocol.TwoPhase ? new Wrong(transaction, settings, state) : null;

    private sealed class Wrong(Transaction transaction, CommitSettings settings, CoordinatorState state)
        : Two.Coordinator(transaction, settings, state)
    {
        protected override void SendDecision(IEnumerable<string> participants, Effects effects)
        {
            var waiting = new Effects();
            base.SendDecision(participants, waiting);
            foreach (var effect in waiting.Items)
                effects.Send(effect.To, effect.Message!);
        }
    }
}

/// <summary>Commits when all but one have voted.</summary>
internal sealed class OneVoteTooFew : WrongCoordinators
{
    protected override Coordinator? NewCoordinator(NodeId self, Transaction transaction, CommitSettings settings,
        CoordinatorState state) =>
        transaction.Protocol == CommitProtocol.TwoPhase ? new Wrong(transaction, settings, state) : null;

    private sealed class Wrong(Transaction transaction, CommitSettings settings, CoordinatorState state)
        : Two.Coordinator(transaction, settings, state)
    {
        protected override bool MayCommit(IReadOnlyCollection<string> unvoted) => unvoted.Count <= 1;
    }
}

/// <summary>Presumes an abort for a transaction that is not decided yet.</summary>
internal sealed class PresumesWhileUndecided : WrongCoordinators
{
    protected override Coordinator? NewCoordinator(NodeId self, Transaction transaction, CommitSettings settings,
        CoordinatorState state) =>
        transaction.Protocol == CommitProtocol.TwoPhase ? new Wrong(transaction, settings, state) : null;

    private sealed class Wrong(Transaction transaction, CommitSettings settings, CoordinatorState state)
        : Two.Coordinator(transaction, settings, state)
    {
        protected override void SendUndecided(RoleAddress to, Effects effects) =>
            effects.Send(to, new Decide(Transaction, Core.AtomicCommit.Decision.Abort));
    }
}

/// <summary>Ends a commit, and forgets it, before all have acknowledged it.</summary>
internal sealed class ForgetsTooEarly : WrongCoordinators
{
    public override CoordinatorState NewState(NodeId self, CommitSettings settings) => new(self, settings with { MaxOutcomes = 0 });

    protected override Coordinator? NewCoordinator(NodeId self, Transaction transaction, CommitSettings settings,
        CoordinatorState state) =>
        transaction.Protocol == CommitProtocol.TwoPhase ? new Wrong(transaction, settings, state) : null;

    private sealed class Wrong(Transaction transaction, CommitSettings settings, CoordinatorState state)
        : Two.Coordinator(transaction, settings, state)
    {
        public override bool IsOver => Decision is not null;
    }
}

/// <summary>Counts an acceptor that has not answered as if it had accepted the vote.</summary>
internal sealed class MissingAcceptorCounted : WrongCoordinators
{
    protected override Coordinator? NewCoordinator(NodeId self, Transaction transaction, CommitSettings settings,
        CoordinatorState state) =>
        transaction.Protocol == CommitProtocol.PaxosCommit ? new Wrong(self, transaction, settings, state.NextBallot) : null;

    private sealed class Wrong(NodeId self, Transaction transaction, CommitSettings settings, Func<Ballot, Effects, Ballot> nextBallot)
        : Paxos.Coordinator(self, transaction, settings, nextBallot, _ => TimeSpan.Zero)
    {
        protected override bool IsChosen(Quorum quorum, IReadOnlySet<NodeId> voters) => voters.Count >= quorum.Phase2 - 1;
    }
}

/// <summary>Treats a participant whose vote is missing as prepared.</summary>
internal sealed class MissingVoteCounted : WrongCoordinators
{
    protected override Coordinator? NewCoordinator(NodeId self, Transaction transaction, CommitSettings settings,
        CoordinatorState state) =>
        transaction.Protocol == CommitProtocol.PaxosCommit ? new Wrong(self, transaction, settings, state.NextBallot) : null;

    private sealed class Wrong(NodeId self, Transaction transaction, CommitSettings settings, Func<Ballot, Effects, Ballot> nextBallot)
        : Paxos.Coordinator(self, transaction, settings, nextBallot, _ => TimeSpan.Zero)
    {
        protected override Value ValueWithoutVote(string participant) => Paxos.VoteValue.Of(Vote.Yes, reason: null);
    }
}

/// <summary>Does not store an abort, so a repeated request starts the transaction again.</summary>
internal sealed class AbortNotStored : TransactionCores
{
    public override CoordinatorState NewState(NodeId self, CommitSettings settings) => new Wrong(self, settings);

    private sealed class Wrong(NodeId self, CommitSettings settings) : CoordinatorState(self, settings)
    {
        public override void Close(TransactionResult outcome, Effects effects)
        {
            // relies on presumed abort alone
        }

        public override void Decide(Transaction transaction, Decision decision, string? reason, IEnumerable<string> unacknowledged,
            Effects effects) =>
            base.Decide(transaction, decision, reason, unacknowledged, decision == Decision.Abort ? new Effects() : effects);

        public override void Begin(Transaction transaction, Effects effects) => base.Begin(transaction, new Effects());
    }
}

/// <summary>Does not store a commit, so a crash undoes it.</summary>
internal sealed class CommitNotStored : TransactionCores
{
    public override CoordinatorState NewState(NodeId self, CommitSettings settings) => new Wrong(self, settings);

    private sealed class Wrong(NodeId self, CommitSettings settings) : CoordinatorState(self, settings)
    {
        public override void Decide(Transaction transaction, Decision decision, string? reason, IEnumerable<string> unacknowledged,
            Effects effects) =>
            base.Decide(transaction, decision, reason, unacknowledged, decision == Decision.Commit ? new Effects() : effects);
    }
}
