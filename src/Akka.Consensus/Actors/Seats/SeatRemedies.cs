using Akka.Consensus.Actors.Hooks;
using Akka.Consensus.Actors.Setups;

namespace Akka.Consensus.Actors.Seats;

/// <summary>Any replica can take any seat, so these remedies name no node and no data directory.</summary>
internal sealed class SeatRemedies : Remedies
{
    public override string NotAdded => "Check that the replicas can reach each other and the database.";

    public override string UnreachableVoter => "Start another replica.";

    public override string UnreachableMajority =>
        "Start more replicas, or fix the network or the database. A crashed voter's seat is free after takeover-wait.";

    public override string UnreachableNewVoter => "No process runs on its seat. Start another replica.";

    public override string IncompleteChange(string former) => $"It needs a majority of the former voters {former}, and the new ones must "
        + "catch up. Until then, new replicas may not be ready. Check the network and the database.";

    public override string NoQuorum(QuorumView view) => $"Run at least {view.Majority} replicas, and check the network and the database.";

    public override string NoFirstQuorum(string voters) => NotAdded;

    public override string StopLosesQuorum(QuorumView view) =>
        $"The voters could not shrink in time, so the next start needs at least {view.Majority} replicas.";
}
