using Akka.Consensus.Core.Members;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Actors.Peering;

/// <summary>
/// The address from which a node's messages arrive. While they do, a process that claims the node's id at another address is a copy.
/// Not thread-safe.
/// </summary>
/// <param name="address">The address.</param>
/// <param name="since">When the first message arrived from there.</param>
/// <param name="timeout">How long the node counts as running after a message.</param>
internal sealed class Presence(NodeAddress address, TimeSpan since, TimeSpan timeout)
{
    private (NodeAddress? Address, TimeSpan Since, TimeSpan RefusedAt) _copy;

    public NodeAddress Address => address;

    /// <summary>When the last message arrived.</summary>
    public TimeSpan HeardAt { get; set; }

    public bool IsRecent(TimeSpan now) => now - HeardAt < timeout;

    /// <summary>A message in the node's name was refused, because it came from another address.</summary>
    /// <returns>
    /// What to tell its sender, once in a timeout; null until the node was heard a timeout after the first such message. Before that, its
    /// messages may be the last ones of a process that has ended.
    /// </returns>
    public RunsElsewhere? Refused(TimeSpan now, NodeAddress copy)
    {
        if (_copy.Address != copy || now - _copy.RefusedAt > 2 * timeout)
            _copy = (copy, now, now);
        _copy.RefusedAt = now;
        if (HeardAt < _copy.Since + timeout)
            return null;
        _copy.Since = now;
        return new RunsElsewhere(address.ToString(), now - since, WinsTies: address.CompareTo(copy) < 0);
    }
}
