using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Simulation.Kit;
using RegisterAcceptor = Akka.Consensus.Core.SinglePaxos.RegisterAcceptor;

namespace Akka.Consensus.Simulation.Members;

/// <summary>An acceptor begins the next configuration when it accepts the stop-sign.</summary>
internal sealed class VotesBeforeTheStopSignIsChosen : MembersCores
{
    public override Acceptor NewAcceptor(NodeId self, Quorum quorum, GroupSettings settings, long incarnation) =>
        new Wrong(self, settings, new AcceptorState(self, quorum, incarnation));

    private sealed class Wrong(NodeId self, GroupSettings settings, AcceptorState state) : Acceptor(self, settings, state)
    {
        private readonly AcceptorState _state = state;

        protected override void Handle(RoleAddress from, IMessage message, Effects effects)
        {
            base.Handle(from, message, effects);
            if (Last > Committed && this[Last] is Reconfigure { IsStopSign: true } accepted)
                _state.Adopt(accepted.Next);
        }
    }
}

/// <summary>An acceptor keeps voting in a sealed configuration.</summary>
internal sealed class VotesAfterTheStopSign : MembersCores
{
    public override Acceptor NewAcceptor(NodeId self, Quorum quorum, GroupSettings settings, long incarnation) =>
        new Wrong(self, settings, new AcceptorState(self, quorum, incarnation));

    private sealed class Wrong(NodeId self, GroupSettings settings, AcceptorState state) : Acceptor(self, settings, state)
    {
        protected override bool VotesIn(Ballot ballot) => base.VotesIn(ballot) || ballot.Configuration < Membership.Configuration;
    }
}

/// <summary>An acceptor votes in a configuration that its log has not reached.</summary>
internal sealed class VotesWithoutTheSealedLog : MembersCores
{
    public override Acceptor NewAcceptor(NodeId self, Quorum quorum, GroupSettings settings, long incarnation) =>
        new Wrong(self, settings, new AcceptorState(self, quorum, incarnation));

    private sealed class Wrong(NodeId self, GroupSettings settings, AcceptorState state) : Acceptor(self, settings, state)
    {
        protected override bool VotesIn(Ballot ballot) => base.VotesIn(ballot) || ballot.Configuration > Membership.Configuration;
    }
}

/// <summary>Learners are asked for their votes, and give them.</summary>
internal sealed class LearnerCounted : MembersCores
{
    public override Acceptor NewAcceptor(NodeId self, Quorum quorum, GroupSettings settings, long incarnation) =>
        new Wrong(self, settings, new AcceptorState(self, quorum, incarnation));

    public override LeaderRole NewLeaderRole(NodeId self, Quorum quorum, GroupSettings settings, Proposer proposer,
        IReadOnlyList<ILeaderWatch> machines) => new WrongLeader(self, quorum, settings, proposer);

    private sealed class WrongLeader(NodeId self, Quorum quorum, GroupSettings settings, Proposer proposer)
        : LeaderRole(self, quorum, settings, new(self, quorum, settings.ElectionTimeout), proposer, new(proposer), [new SessionMonitor()],
            new(settings), new(settings))
    {
        protected override Quorum QuorumOf(Membership membership) =>
            Quorum.Majority([.. membership.Members.Where(m => m.Role != MemberRole.Leaving).Select(m => m.Id)], membership.Configuration);
    }

    private sealed class Wrong(NodeId self, GroupSettings settings, AcceptorState state) : Acceptor(self, settings, state)
    {
        protected override bool VotesIn(Ballot ballot) => MayVote && ballot.Configuration == Membership.Configuration;
    }
}

/// <summary>A leader answers reads after its stop-sign, and the removed voters are slow to learn that the stop-sign is chosen.</summary>
internal sealed class RemovedLeaderAnswers : MembersCores
{
    public override Acceptor NewAcceptor(NodeId self, Quorum quorum, GroupSettings settings, long incarnation) =>
        new Wrong(self, settings, new AcceptorState(self, quorum, incarnation));

    public override LeaderRole NewLeaderRole(NodeId self, Quorum quorum, GroupSettings settings, Proposer proposer,
        IReadOnlyList<ILeaderWatch> machines) => new WrongLeader(self, quorum, settings, proposer);

    private sealed class WrongLeader(NodeId self, Quorum quorum, GroupSettings settings, Proposer proposer)
        : LeaderRole(self, quorum, settings, new(self, quorum, settings.ElectionTimeout), proposer, new(proposer), [new SessionMonitor()],
            new(settings), new(settings))
    {
        protected override bool IsSealed => false;
    }

    private sealed class Wrong(NodeId self, GroupSettings settings, AcceptorState state) : Acceptor(self, settings, state)
    {
        private readonly NodeId _self = self;

        protected override void Handle(RoleAddress from, IMessage message, Effects effects)
        {
            var isRemoved = Last > Committed && this[Last] is Reconfigure change && !change.Next.IsVoter(_self);
            if (!isRemoved || message is Fetch or Prepare)
                base.Handle(from, message, effects);
            else if (message is Commit commit)
                base.Handle(from, commit with { Committed = Committed }, effects);
        }
    }
}

/// <summary>An acceptor forgets in a crash that its configuration is sealed.</summary>
internal sealed class SealNotStored : MembersCores
{
    public override AcceptorState NewAcceptorState(NodeId self, Quorum quorum, long incarnation) =>
        new Wrong(self, quorum, incarnation);

    private sealed class Wrong(NodeId self, Quorum quorum, long incarnation) : AcceptorState(self, quorum, incarnation)
    {
        public override void StoreCommitted(Effects effects)
        {
        }
    }
}

/// <summary>A node treats any journal that the log names as its own.</summary>
internal sealed class WipedNodeAdmitted : MembersCores
{
    public override AcceptorState NewAcceptorState(NodeId self, Quorum quorum, long incarnation) =>
        new Wrong(self, quorum, incarnation);

    private sealed class Wrong(NodeId self, Quorum quorum, long incarnation) : AcceptorState(self, quorum, incarnation)
    {
        public override bool IsOwn(long? journal) => true;
    }
}

/// <summary>A leader keeps proposing after its stop-sign.</summary>
internal sealed class ProposesBehindTheStopSign : MembersCores
{
    public override Proposer NewProposer(NodeId self, Quorum quorum, GroupSettings settings) =>
        new Wrong(self, quorum, settings);

    private sealed class Wrong(NodeId self, Quorum quorum, GroupSettings settings) : Proposer(self, quorum, settings)
    {
        public override bool IsSealed => false;
    }
}

/// <summary>A leader counts the new voters against the size of the old quorum.</summary>
internal sealed class QuorumsMixed : MembersCores
{
    public override Proposer NewProposer(NodeId self, Quorum quorum, GroupSettings settings) =>
        new Wrong(self, quorum, settings);

    private sealed class Wrong(NodeId self, Quorum quorum, GroupSettings settings) : Proposer(self, quorum, settings)
    {
        private (Quorum Old, Quorum New) _quorums = (quorum, quorum);

        public override void Reconfigure(Quorum next)
        {
            _quorums = (_quorums.New, next);
            base.Reconfigure(next);
        }

        protected override LogIndex ChosenUpTo(Func<NodeId, LogIndex> matched) =>
            _quorums.New.Members.Select(matched).OrderDescending().Take(_quorums.Old.Phase2).Last();
    }
}

/// <summary>A register acceptor votes without the votes of the former acceptors.</summary>
internal sealed class RegistersNotMerged : MembersCores
{
    public override RegisterAcceptor NewRegisterAcceptor(NodeId self, AcceptedSecret secret, int pageSize) =>
        new Wrong(self, secret, pageSize);

    private sealed class Wrong(NodeId self, AcceptedSecret secret, int pageSize) : RegisterAcceptor(self, new(self), secret, pageSize)
    {
        protected override bool VotesIn(long configuration) => configuration == Membership.Configuration;
    }
}

/// <summary>A register acceptor keeps voting in a sealed configuration.</summary>
internal sealed class RegistersNotFrozen : MembersCores
{
    public override RegisterAcceptor NewRegisterAcceptor(NodeId self, AcceptedSecret secret, int pageSize) =>
        new Wrong(self, secret, pageSize);

    private sealed class Wrong(NodeId self, AcceptedSecret secret, int pageSize) : RegisterAcceptor(self, new(self), secret, pageSize)
    {
        protected override bool VotesIn(long configuration) => base.VotesIn(configuration) || configuration < Membership.Configuration;
    }
}

/// <summary>The votes of one former acceptor are enough for a merge.</summary>
internal sealed class RegistersMergedFromOne : MembersCores
{
    public override RegisterAcceptor NewRegisterAcceptor(NodeId self, AcceptedSecret secret, int pageSize) =>
        new Wrong(self, secret, pageSize);

    private sealed class Wrong(NodeId self, AcceptedSecret secret, int pageSize) : RegisterAcceptor(self, new(self), secret, pageSize)
    {
        protected override Quorum FormerQuorum() =>
            Membership.Former.IsEmpty ? Quorum.None : new Quorum(Membership.Former, phase1: 1, Membership.Former.Length);
    }
}

/// <summary>A leader forgets which ids were used.</summary>
internal sealed class IdUsedAgain : MembersCores
{
    public override Reconfigurer NewReconfigurer(NodeId self, LeaderRole leader, GroupSettings settings) =>
        new Wrong(self, leader, settings);

    private sealed class Wrong(NodeId self, LeaderRole leader, GroupSettings settings) : Reconfigurer(self, leader, settings)
    {
        protected override string? FindRefusal(MembershipChange change) => change.FindRefusal(Membership with { Retired = [] });
    }
}

/// <summary>The former voters are released before the new ones have the registers.</summary>
internal sealed class FormerVotersLeaveEarly : MembersCores
{
    public override Reconfigurer NewReconfigurer(NodeId self, LeaderRole leader, GroupSettings settings) =>
        new Wrong(self, leader, settings);

    private sealed class Wrong(NodeId self, LeaderRole leader, GroupSettings settings) : Reconfigurer(self, leader, settings)
    {
        protected override bool IsHandedOver(int ready) => true;
    }
}

/// <summary>The former voters are never released.</summary>
internal sealed class FormerVotersNeverLeave : MembersCores
{
    public override Reconfigurer NewReconfigurer(NodeId self, LeaderRole leader, GroupSettings settings) =>
        new Wrong(self, leader, settings);

    private sealed class Wrong(NodeId self, LeaderRole leader, GroupSettings settings) : Reconfigurer(self, leader, settings)
    {
        protected override bool IsHandedOver(int ready) => false;
    }
}

/// <summary>A leader proposes a change before the last one is applied.</summary>
internal sealed class TwoChangesAtOnce : MembersCores
{
    public override Reconfigurer NewReconfigurer(NodeId self, LeaderRole leader, GroupSettings settings) =>
        new Wrong(self, leader, settings);

    private sealed class Wrong(NodeId self, LeaderRole leader, GroupSettings settings) : Reconfigurer(self, leader, settings)
    {
        protected override bool MayPropose => true;
    }
}

/// <summary>A change is done as soon as the log calls its nodes voters.</summary>
internal sealed class DoneWithoutAVote : MembersCores
{
    public override bool IsDone(MembershipChange change, MembersAnswer answer) => change.IsDone(answer.Membership);
}

/// <summary>A restored group continues with the tokens of the old epoch.</summary>
internal sealed class OldEpochKept : MembersCores
{
    public override Command Restored(Command entry) => entry is BeginEpoch ? new BeginEpoch(0) : entry;
}

/// <summary>A recovered node accepts the messages of the old group.</summary>
internal sealed class OldVoterTakenBack : Shell
{
    public override bool ChecksStamps => false;
}
