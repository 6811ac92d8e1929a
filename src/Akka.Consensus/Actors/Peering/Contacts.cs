using System.Collections.Concurrent;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Actors.Peering;

/// <summary>
/// The addresses to which a node with a seat may connect: those that have connected to it, or have written to its database since it
/// started. A journal also has other addresses. In a copy of the database, they belong to the original's processes. Thread-safe.
/// </summary>
/// <param name="trusted">The configured seed nodes, and the members of this process's cluster.</param>
internal sealed class Contacts(Func<IEnumerable<NodeAddress>> trusted)
{
    private const int MaxAddresses = 4096;

    private readonly ConcurrentDictionary<NodeAddress, TimeSpan> _seenAt = new();

    public void Add(NodeAddress address)
    {
        _seenAt[address] = Clock.Now;
        if (_seenAt.Count <= MaxAddresses)
            return;
        foreach (var oldest in _seenAt.ToArray().OrderBy(entry => entry.Value).Take(MaxAddresses / 2))
            _seenAt.TryRemove(oldest);
    }

    public void Remove(NodeAddress address) => _seenAt.TryRemove(address, out _);

    public bool Contains(NodeAddress address) => !address.HasGlobalScope || _seenAt.ContainsKey(address) || trusted().Contains(address);
}
