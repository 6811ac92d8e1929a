using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;

namespace Akka.Consensus.Simulation.Log.Mutants;

/// <summary>Sends a promise that is not on its disk.</summary>
internal sealed class PromiseNotPersisted : LogCores
{
    public override AcceptorState NewAcceptorState(NodeId self, Quorum quorum, long incarnation) => new Wrong(self, quorum, incarnation);

    private sealed class Wrong(NodeId self, Quorum quorum, long incarnation) : AcceptorState(self, quorum, incarnation)
    {
        protected override void PersistPromise(Ballot ballot, Effects effects)
        {
            // deliberately omitted
        }
    }
}

/// <summary>Votes before the vote is durable.</summary>
internal sealed class AcceptedSentBeforeDurable : LogCores
{
    public override Acceptor NewAcceptor(NodeId self, Quorum quorum, GroupSettings settings, long incarnation) =>
        new Wrong(self, quorum, settings, incarnation);

    private sealed class Wrong(NodeId self, Quorum quorum, GroupSettings settings, long incarnation)
        : Acceptor(self, quorum, settings, incarnation)
    {
        protected override void SendAccepted(RoleAddress to, Accepted vote, Effects effects) => effects.Send(to, vote);
    }
}

/// <summary>Follows a ballot below its promise.</summary>
internal sealed class AcceptsBelowThePromise : LogCores
{
    public override Acceptor NewAcceptor(NodeId self, Quorum quorum, GroupSettings settings, long incarnation) =>
        new Wrong(self, quorum, settings, incarnation);

    private sealed class Wrong(NodeId self, Quorum quorum, GroupSettings settings, long incarnation)
        : Acceptor(self, quorum, settings, incarnation)
    {
        protected override bool CheckBallot(RoleAddress from, Ballot ballot, Effects effects) => ballot <= Promised;
    }
}

/// <summary>Follows only one ballot in nine, whatever it has promised.</summary>
internal sealed class FollowsFewBallots : LogCores
{
    public override Acceptor NewAcceptor(NodeId self, Quorum quorum, GroupSettings settings, long incarnation) =>
        new Wrong(self, quorum, settings, incarnation);

    private sealed class Wrong(NodeId self, Quorum quorum, GroupSettings settings, long incarnation)
        : Acceptor(self, quorum, settings, incarnation)
    {
        private readonly NodeId _self = self;

        protected override bool CheckBallot(RoleAddress from, Ballot ballot, Effects effects)
        {
            if (ballot.Round % 9 == 0)
                return base.CheckBallot(from, ballot, effects);
            effects.Send(from, new Reject(ballot, new Ballot(ballot.Round + 1, _self)));
            return false;
        }
    }
}

/// <summary>Accepts a ballot after only the first piece of the log that its leader adopted.</summary>
internal sealed class BallotTakenOnWithPartOfTheLog : LogCores
{
    public override Acceptor NewAcceptor(NodeId self, Quorum quorum, GroupSettings settings, long incarnation) =>
        new Wrong(self, quorum, settings, incarnation);

    private sealed class Wrong(NodeId self, Quorum quorum, GroupSettings settings, long incarnation)
        : Acceptor(self, quorum, settings, incarnation)
    {
        protected override bool IsWhole(LogIndex stagedLast, LogIndex adopted) => true;
    }
}

/// <summary>Votes with an empty journal, and counts such votes, although the node is known to have had another journal.</summary>
internal sealed class VoteAfterAmnesia : LogCores
{
    public override Acceptor NewAcceptor(NodeId self, Quorum quorum, GroupSettings settings, long incarnation) =>
        new WrongAcceptor(self, quorum, settings, incarnation);

    public override ProposerState NewProposerState() => new(new WrongRegistry());

    private sealed class WrongAcceptor(NodeId self, Quorum quorum, GroupSettings settings, long incarnation)
        : Acceptor(self, quorum, settings, incarnation)
    {
        protected override bool MayVote => true;
    }

    private sealed class WrongRegistry : JournalRegistry
    {
        protected override bool Count(NodeId node, JournalMark mark, IReadOnlyDictionary<NodeId, JournalMark> floor) => true;
    }
}
