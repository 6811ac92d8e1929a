using Akka.Consensus.Actors.Hooks;
using Akka.Consensus.Seats;

namespace Akka.Consensus.Actors.Setups;

/// <summary>What an operator should do about a problem of a group. These remedies are for voters with data directories.</summary>
/// <param name="hasNames">Whether the nodes have names instead of fixed ids.</param>
internal class Remedies(bool hasNames = false)
{
    public virtual string NotAdded => "If a majority of the voters is permanently lost, see `akka-consensus recover --help`.";

    public virtual string UnreachableVoter => "Start it, or replace it if its disk is lost.";

    public virtual string UnreachableMajority =>
        "Start the nodes that are down, or fix the network. If a majority has lost its data, see akka-consensus recover --help.";

    public virtual string UnreachableNewVoter => "The node is unreachable, or has lost its journal. Start it with its own data directory. "
        + "If that is lost, replace it with a node that has a new id.";

    /// <summary>A client does not share the voters' set-up, so it goes by what the group reports.</summary>
    public static Remedies ForGroup(bool hasSeats) => hasSeats ? new SeatRemedies() : new Remedies();

    public virtual string NoQuorum(QuorumView view) => $"Start {string.Join(", ", view.Unreachable)}, or check the network.";

    public virtual string NoFirstQuorum(string voters) => $"Start a majority of {voters}, and check that this node can reach them.";

    public virtual string IncompleteChange(string former) => $"It needs a majority of the former voters {former}, so start those that are "
        + "down. Until then, the members cannot change, and new voters may not be ready. If that majority is permanently lost, see "
        + "`akka-consensus recover --help`.";

    public virtual string StopLosesQuorum(QuorumView view) => "To scale down, first "
        + $"{(hasNames ? "lower akka.consensus.voters (--voters)" : "run `akka-consensus members remove`")} while all nodes are running.";
}
