namespace Akka.Consensus.Core.Administration;

/// <summary>Why a voter cannot be drained. The voter says so when it is asked, and the console before it asks.</summary>
internal static class DrainRefusal
{
    /// <param name="node">The voter to drain.</param>
    /// <param name="voters">All voters.</param>
    /// <param name="available">The other voters that are reachable and not drained.</param>
    public static string Of(NodeId node, IReadOnlyCollection<NodeId> voters, IReadOnlyCollection<NodeId> available) =>
        $"Without {node}, only {available.Count} of {voters.Count} voters are reachable and not drained. "
        + (voters.Except([node, .. available]).ToList() is [_, ..] missing
            ? $"First start or restart {string.Join(", ", missing)}, or add other voters."
            : "Add other voters first.");
}
