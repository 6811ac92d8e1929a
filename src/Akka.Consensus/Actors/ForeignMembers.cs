using System.Collections.Concurrent;
using Akka.Consensus.Core;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Actors;

/// <summary>The members of other groups that this node has met lately among its peers. Thread-safe.</summary>
internal sealed class ForeignMembers
{
    /// <summary>How often a member looks for them.</summary>
    public static readonly TimeSpan SearchInterval = TimeSpan.FromSeconds(10);

    // The limits of a status on the wire.
    private const int MaxCount = 8;
    private const int MaxLength = 512;

    private static readonly TimeSpan Memory = 3 * SearchInterval;

    private readonly ConcurrentDictionary<NodeAddress, (string Text, TimeSpan At)> _met = new();

    /// <summary>Each as its id and its address.</summary>
    public IReadOnlyList<string> Recent =>
        _met.IsEmpty ? [] : [.. _met.Values.Where(IsRecent).Select(m => m.Text).Order(StringComparer.Ordinal).Take(MaxCount)];

    /// <summary>Records a message of such a member.</summary>
    public void Meet(NodeId node, NodeAddress address)
    {
        foreach (var old in _met.Where(m => !IsRecent(m.Value)))
            _met.TryRemove(old);
        if ($"{node} at {address}" is { Length: <= MaxLength } text && (_met.Count < MaxCount || _met.ContainsKey(address)))
            _met[address] = (text, Clock.Now);
    }

    private static bool IsRecent((string Text, TimeSpan At) met) => Clock.Now - met.At < Memory;
}
