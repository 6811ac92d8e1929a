using System.Collections.Concurrent;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Actors.Peering;

/// <summary>
/// The addresses to which a node with a seat may connect: those that have sent it a message, or have written to its database since it
/// started. A journal also has other addresses. In a copy of the database, they belong to the original's processes. Thread-safe.
/// </summary>
/// <param name="trusted">The configured seed nodes, and the members of this process's cluster.</param>
internal sealed class Contacts(Func<IEnumerable<NodeAddress>> trusted)
{
    private const int MaxAddresses = 4096;

    private readonly ConcurrentDictionary<NodeAddress, TimeSpan> _addedAt = new();

    /// <summary>Called for each message, so an address that is in use returns soon after it was dropped.</summary>
    public void Add(NodeAddress address)
    {
        if (!address.HasGlobalScope || _addedAt.ContainsKey(address) || !_addedAt.TryAdd(address, Clock.Now))
            return;
        if (_addedAt.Count <= MaxAddresses)
            return;
        foreach (var oldest in _addedAt.ToArray().OrderBy(entry => entry.Value).Take(MaxAddresses / 2))
            _addedAt.TryRemove(oldest);
    }

    public void Remove(NodeAddress address) => _addedAt.TryRemove(address, out _);

    public bool Contains(NodeAddress address) => !address.HasGlobalScope || _addedAt.ContainsKey(address) || trusted().Contains(address);
}
