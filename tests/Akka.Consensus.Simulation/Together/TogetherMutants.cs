using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Simulation.Log;

namespace Akka.Consensus.Simulation.Together;

/// <summary>A log acceptor that does not vote after amnesia, but still permits the other acceptors on its node to vote.</summary>
internal sealed class OthersVoteAfterAmnesia : LogCores
{
    public override Acceptor NewAcceptor(NodeId self, Quorum quorum, GroupSettings settings, long incarnation) =>
        new Wrong(self, settings, NewAcceptorState(self, quorum, incarnation));

    private sealed class Wrong(NodeId self, GroupSettings settings, AcceptorState state) : Acceptor(self, settings, state)
    {
        protected override bool MayOthersVote => true;
    }
}
