using System.Collections.Concurrent;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Actors.Peering;

/// <summary>Lets only one message in each interval pass to an address that cannot be connected to. Thread-safe.</summary>
/// <remarks>
/// Akka.Remote has such a gate too, but not for an address at which it has ever quarantined a process, as it does with a removed member.
/// There each message opens a connection and logs a warning. When the voter returns, these connections race with its own, which can leave
/// Akka with a link that nobody reads, and the split brain resolver then downs both ends.
/// </remarks>
/// <param name="interval">Akka's <c>retry-gate-closed-for</c>.</param>
internal sealed class Gates(TimeSpan interval)
{
    private readonly ConcurrentDictionary<NodeAddress, TimeSpan> _closedUntil = new();

    /// <summary>An attempt to connect has failed.</summary>
    public void Close(NodeAddress address) => _closedUntil[address] = Clock.Now + interval;

    /// <summary>A connection works.</summary>
    public void Open(NodeAddress address)
    {
        // Called for each message, so the usual case takes no lock.
        if (_closedUntil.ContainsKey(address))
            _closedUntil.TryRemove(address, out _);
    }

    /// <summary>Whether a message may be sent now. At a closed gate, it is the only one of its interval.</summary>
    public bool TryPass(NodeAddress address) => !_closedUntil.TryGetValue(address, out var until)
        || (Clock.Now >= until && _closedUntil.TryUpdate(address, Clock.Now + interval, until));
}
