using Akka.Consensus.Core;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;

namespace Akka.Consensus.Simulation.Log.Mutants;

/// <summary>Takes over even if another node leads by now.</summary>
internal sealed class StaleTakeOverAccepted : LogCores
{
    public override BallotLeaderElection NewElection(NodeId self, Quorum quorum, GroupSettings settings) =>
        new Wrong(self, quorum, settings.ElectionTimeout);

    private sealed class Wrong(NodeId self, Quorum quorum, TimeSpan timeout) : BallotLeaderElection(self, quorum, timeout)
    {
        protected override bool IsLatest(TimeSpan now, Ballot ballot) => true;
    }
}

/// <summary>Leaves without asking another node to take over.</summary>
internal sealed class NobodyAskedToTakeOver : LogCores
{
    public override HandOver NewHandOver(GroupSettings settings) => new Wrong(settings);

    private sealed class Wrong(GroupSettings settings) : HandOver(settings)
    {
        protected override void SendTakeOver(NodeId successor, Ballot ballot, Effects effects)
        {
            // deliberately omitted
        }
    }
}

/// <summary>Gives a suspected node the specified number of election timeouts to answer.</summary>
internal sealed class WrongGrace(int timeouts) : LogCores
{
    public override BallotLeaderElection NewElection(NodeId self, Quorum quorum, GroupSettings settings) =>
        new Wrong(self, quorum, settings.ElectionTimeout, timeouts * settings.ElectionTimeout);

    private sealed class Wrong(NodeId self, Quorum quorum, TimeSpan timeout, TimeSpan grace) : BallotLeaderElection(self, quorum, timeout)
    {
        protected override TimeSpan Grace => grace;
    }
}
