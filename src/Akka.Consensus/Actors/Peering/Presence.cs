using System.Collections.Concurrent;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Actors.Peering;

/// <summary>
/// Where each node is heard. While it is heard at one address, a process that claims its id at another is a copy, and must not take its
/// place. Thread-safe.
/// </summary>
/// <param name="timeout">How long a node counts as heard.</param>
internal sealed class Presence(TimeSpan timeout)
{
    private readonly ConcurrentDictionary<NodeId, Stay> _stays = new();

    /// <summary>Takes note of a message.</summary>
    /// <returns>False if the node is heard elsewhere.</returns>
    public bool TryHear(NodeId node, NodeAddress address)
    {
        var now = Clock.Now;
        if (!_stays.TryGetValue(node, out var stay) || (stay.Address != address && !IsRecent(stay, now)))
            _stays[node] = stay = new Stay(address, now);
        if (stay.Address != address)
            return false;
        Volatile.Write(ref stay.HeardAt, now.Ticks);
        return true;
    }

    /// <summary>Whether a node is heard at another address.</summary>
    public bool IsElsewhere(NodeId node, NodeAddress address) =>
        _stays.TryGetValue(node, out var stay) && stay.Address != address && IsRecent(stay, Clock.Now);

    /// <summary>From where a message of a node was last accepted; null if none was.</summary>
    public NodeAddress? LastAddressOf(NodeId node) => _stays.GetValueOrDefault(node)?.Address;

    /// <summary>Whether any node is heard at an address.</summary>
    public bool IsHeardAt(NodeAddress address) => _stays.Values.Any(stay => stay.Address == address && IsRecent(stay, Clock.Now));

    /// <summary>The connection to an address was closed, so its node may be back elsewhere at once.</summary>
    public void Disconnected(NodeAddress address)
    {
        foreach (var stay in _stays.Values.Where(stay => stay.Address == address))
            Volatile.Write(ref stay.HeardAt, (Clock.Now - timeout).Ticks);
    }

    /// <summary>A message in the name of a node was refused, because that node is heard elsewhere.</summary>
    /// <returns>
    /// What to tell its sender, once in a timeout; null until the node was heard a timeout after the first such message. Before that, its
    /// messages may be the last ones of a process that has ended.
    /// </returns>
    public RunsElsewhere? Refused(NodeId node, NodeAddress copy)
    {
        if (!_stays.TryGetValue(node, out var stay))
            return null;
        lock (stay.Lock)
        {
            var now = Clock.Now;
            if (stay.Copy.Address != copy || now - stay.Copy.RefusedAt > 2 * timeout)
                stay.Copy = (copy, now, now);
            stay.Copy.RefusedAt = now;
            if (Volatile.Read(ref stay.HeardAt) < (stay.Copy.Since + timeout).Ticks)
                return null;
            stay.Copy.Since = now;
            return new RunsElsewhere(stay.Address.ToString(), now - stay.Since, WinsTies: stay.Address.CompareTo(copy) < 0);
        }
    }

    private bool IsRecent(Stay stay, TimeSpan now) => now.Ticks - Volatile.Read(ref stay.HeardAt) < timeout.Ticks;

    private sealed class Stay(NodeAddress address, TimeSpan since)
    {
        public long HeardAt = since.Ticks;
        public (NodeAddress? Address, TimeSpan Since, TimeSpan RefusedAt) Copy;

        public NodeAddress Address => address;

        public TimeSpan Since => since;

        public Lock Lock { get; } = new();
    }
}
