using Akka.Consensus.Core;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Seats;

/// <summary>Finds the replicas that respond in the database, but have never sent this one a message. Not thread-safe.</summary>
/// <param name="own">The address that this replica publishes.</param>
internal sealed class PeerReach(NodeAddress own)
{
    /// <summary>Longer than a start takes from publishing the address to the first message.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    private const string HostKey = "akka.remote.dot-netty.tcp.public-hostname";

    // Null for a replica that has sent a message.
    private Dictionary<(NodeId, NodeAddress), TimeSpan?> _silentSince = [];

    /// <param name="now">The monotonic clock.</param>
    /// <param name="peers">The holders that have responded in the database. One is needed if it should be talking to this node.</param>
    /// <returns>Sentences about a needed one that is cut off; null if there is none.</returns>
    public string? Update(TimeSpan now, IReadOnlyList<(NodeId Id, NodeAddress Address, bool IsHeard, bool IsNeeded)> peers)
    {
        _silentSince = peers.ToDictionary(peer => (peer.Id, peer.Address),
            peer => peer.IsHeard && peer.Address != own ? null : _silentSince.GetValueOrDefault((peer.Id, peer.Address), now));
        var cutOff = peers.Where(peer => peer.IsNeeded && now - _silentSince[(peer.Id, peer.Address)] >= Patience);
        return cutOff.Select(peer => Explain(peer.Address)).FirstOrDefault();
    }

    private static string NameOf(NodeAddress address) => $"{address.Host}:{address.Port}";

    private string Explain(NodeAddress other)
    {
        var found = $"This replica, at {NameOf(own)}, has no connection to the replica at {NameOf(other)}, which uses the same database.";
        if (other.Protocol != own.Protocol)
        {
            return $"{found} Only one of them uses TLS. Either {HostKey} is a loopback address on only one, or their settings for TLS "
                + "differ.";
        }

        return other == own || PlaintextListening.IsLoopback(other.Host!.Trim('[', ']'))
            ? $"{found} Unless that one has crashed, they run on different hosts. Set {HostKey} on each to its own address."
            : $"{found} Unless that one has crashed, check that {HostKey} is each replica's own address, and that the network allows "
                + "connections between these two ports.";
    }
}
