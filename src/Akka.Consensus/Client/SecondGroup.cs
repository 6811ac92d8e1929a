using Akka.Consensus.Security;

namespace Akka.Consensus.Client;

/// <summary>Tells an operator that a node has met members of another group.</summary>
internal static class SecondGroup
{
    /// <summary>One problem if there are such members; otherwise none.</summary>
    public static IEnumerable<string> Problems(IReadOnlyList<string> foreignMembers) => foreignMembers.Count == 0 ? [] :
    [
        $"A second group runs among this group's peers: {Printable.Text(string.Join(", ", foreignMembers))}. Locks of the two groups do "
            + "not exclude each other. Stop the nodes of the wrong group and empty their data directories, or correct "
            + "akka.consensus.peers (the option Peers).",
    ];
}
