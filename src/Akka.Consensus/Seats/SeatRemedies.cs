using Akka.Consensus.Actors.Hooks;
using Akka.Consensus.Actors.Setups;

namespace Akka.Consensus.Seats;

/// <summary>Any replica can take any seat, so these remedies name no node and no data directory.</summary>
internal sealed class SeatRemedies : Remedies
{
    public override string NotAdded => "Check that the replicas can reach each other and the database.";

    public override string UnreachableVoter => "Start another replica.";

    public override string UnreachableMajority =>
        "Check the network and the database. If voters have crashed, a running replica takes their place after takeover-wait.";

    public override string UnreachableNewVoter => "No process runs on its seat. Start another replica.";

    public override string IncompleteChange(string former) => $"It needs a majority of the former voters {former}, and the new ones must "
        + "catch up. Until then, new replicas may not be ready. Check the network and the database.";

    public override string NoQuorum(QuorumView view) => UnreachableMajority;

    public override string NoFirstQuorum(string voters) => NotAdded;

    public override string StopLosesQuorum(QuorumView view) =>
        "The voters could not shrink in time, so a single replica needs some seconds more to restore the quorum.";
}
