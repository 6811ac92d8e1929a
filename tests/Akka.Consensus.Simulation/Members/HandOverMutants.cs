using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Paxos = Akka.Consensus.Core.AtomicCommit.PaxosCommit;

namespace Akka.Consensus.Simulation.Members;

internal enum HandOverFlaw
{
    NotRegistered,
    BeginningNotStored,
    AbortSentOnce,
    ChangeDoesNotWait,
    CopiesNotAwaited,
    LeavesWithoutHandOver,
    NeverEnds,
}

/// <summary>Voters that lose track of transactions whose participants are stopped.</summary>
internal sealed class WrongHandOver(HandOverFlaw flaw) : MembersCores
{
    public override bool TryLeave(ITransactionHolder role, TimeSpan now) =>
        flaw == HandOverFlaw.LeavesWithoutHandOver || base.TryLeave(role, now);

    public override Autopilot NewAutopilot(Roster roster, GroupSettings settings) =>
        flaw == HandOverFlaw.ChangeDoesNotWait ? new Impatient(roster, settings) : base.NewAutopilot(roster, settings);

    public override CoordinatorRole NewCoordinators(NodeId self, Quorum founders, CommitSettings settings, long serialFloor, ulong seed)
    {
        settings = flaw == HandOverFlaw.AbortSentOnce ? settings with { MaxAborts = 0 } : settings;
        var state = flaw == HandOverFlaw.BeginningNotStored ? new Unstored(self, settings) : new CoordinatorState(self, settings);
        return new WrongRole(flaw, self, settings, state, seed)
        {
            HandOver = flaw == HandOverFlaw.CopiesNotAwaited ? new Uncopied(self, settings, state) : new(self, settings, state),
        };
    }

    private sealed class Impatient(Roster roster, GroupSettings settings) : Autopilot(roster, settings)
    {
        public override bool AwaitsTransactions(TimeSpan now, Membership present, MemberMonitor monitor) => false;
    }

    private sealed class Unstored(NodeId self, CommitSettings settings) : CoordinatorState(self, settings)
    {
        public override void Begin(Transaction transaction, Effects effects) => base.Begin(transaction, new Effects());
    }

    private sealed class Uncopied(NodeId self, CommitSettings settings, CoordinatorState state) : DecisionHandOver(self, settings, state)
    {
        public override bool IsHandedOver(TransactionId id, Membership membership) => true;
    }

    private sealed class WrongRole(HandOverFlaw flaw, NodeId self, CommitSettings settings, CoordinatorState state, ulong seed)
        : CoordinatorRole(self, [], settings, state, seed)
    {
        private readonly NodeId _self = self;
        private readonly CommitSettings _settings = settings;

        protected override Coordinator NewCoordinator(Transaction transaction) => transaction.Protocol == CommitProtocol.PaxosCommit
            ? new WrongLeader(flaw, _self, transaction, _settings, State.NextBallot, Backoff)
            : base.NewCoordinator(transaction);
    }

    private sealed class WrongLeader(HandOverFlaw flaw, NodeId self, Transaction transaction, CommitSettings settings,
        Func<Ballot, Effects, Ballot> nextBallot, Func<int, TimeSpan> backoff)
        : Paxos.Coordinator(self, transaction, settings, nextBallot, backoff)
    {
        public override bool IsOver => base.IsOver && (flaw != HandOverFlaw.NeverEnds || Operations.Count > 0);

        protected override bool IsRegistered => flaw == HandOverFlaw.NotRegistered || base.IsRegistered;
    }
}
