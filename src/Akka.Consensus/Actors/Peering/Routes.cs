using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Internals;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Actors.Peering;

/// <summary>The references through which this process sends to the roles of voters. Thread-safe.</summary>
internal sealed class Routes(ExtendedActorSystem system, string group, Gates gates)
{
    // A few for each voter. There are more only if voters change their addresses.
    private const int MaxReferences = 1024;

    private readonly ConcurrentDictionary<(NodeAddress, Role), IActorRef> _references = new();
    private volatile bool _isSilent;

    /// <summary>The voters' addresses that cannot be connected to.</summary>
    public Gates Gates => gates;

    /// <summary>Whether nothing is sent to other processes any more.</summary>
    public bool IsSilent => _isSilent;

    /// <summary>
    /// The hold on this node's seat; null without one. While it is not confirmed, even the process's clients send nothing. So its locks
    /// end soon after another process has taken its place.
    /// </summary>
    public Journal.JournalHold? Hold { private get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Call this before Akka.Remote stops. The roles outlive it, and Akka would log an error for each later message.</summary>
    public void FallSilent() => _isSilent = true;

    /// <summary>The inlet of a role at an address, whichever node runs there.</summary>
    /// <remarks>
    /// References to remote actors are cached. A reference to an actor of this system is not, because it is valid only if that actor had
    /// already started.
    /// </remarks>
    public IActorRef At(NodeAddress address, Role role)
    {
        if (address == system.Provider.DefaultAddress)
            return Own((address, role));
        if (_isSilent || Hold?.IsConfirmed == false || !Gates.TryPass(address))
            return ActorRefs.Nobody;
        if (_references.TryGetValue((address, role), out var known))
            return known;
        if (_references.Count >= MaxReferences)
            _references.Clear();
        return _references.GetOrAdd((address, role), Resolve);
    }

    private IActorRef Resolve((NodeAddress Address, Role Role) key) =>
        system.Provider.ResolveActorRef(ActorPath.Parse(PathOf(key.Address, key.Role)));

    private IActorRef Own((NodeAddress, Role) key) =>
        _references.TryGetValue(key, out var inlet) && inlet.ActorType() is not null && !inlet.HasStopped()
            ? inlet
            : _references[key] = Resolve(key);

    private string PathOf(NodeAddress address, Role role) =>
        address + (role == RolePaths.Gateway ? RolePaths.GatewayOf(group) : RolePaths.PathOf(group, role));
}
