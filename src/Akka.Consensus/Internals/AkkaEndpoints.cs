using System.Reflection;
using Akka.Actor;
using Akka.Remote.Transport;

namespace Akka.Consensus.Internals;

/// <summary>Akka.Remote's actors for one peer.</summary>
/// <param name="Peer">The peer's address.</param>
/// <param name="Supervisor">Keeps the unacknowledged system messages, across connections.</param>
/// <param name="Reader">The reader of the connection to which this node writes. Its parent owns that connection.</param>
/// <param name="InboundReader">The reader of a second connection, which the peer has opened; null if there is none.</param>
internal sealed record Endpoint(Address Peer, ActorCell Supervisor, ActorCell Reader, ActorCell? InboundReader);

/// <summary>All that this library knows about the private parts of Akka.Remote, which has no API for its connections.</summary>
internal static class AkkaEndpoints
{
    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly Type? SupervisorType = RemoteType("ReliableDeliverySupervisor");
    private static readonly Type? WriterType = RemoteType("EndpointWriter");
    private static readonly Type? ReaderType = RemoteType("EndpointReader");
    private static readonly Type? ShutDownType = RemoteType("ShutDownAssociation");
    private static readonly Type? ClosedType = RemoteType("EndpointDisassociatedException");
    private static readonly Type? ConnectionType = RemoteType("Transport.ProtocolStateActor");
    private static readonly PropertyInfo? ConnectionState = ConnectionType?.GetProperty("StateData");
    private static readonly PropertyInfo? AwaitedReader = RemoteType("Transport.AssociatedWaitHandler")?.GetProperty("HandlerListener");
    private static readonly PropertyInfo? Disassociation = RemoteType("InvalidAssociation")?.GetProperty("DisassociationInfo");
    private static readonly FieldInfo? Stash = RemoteType("EndpointManager")?.GetField("_stashedInbound", Private);
    private static readonly MethodInfo? ConfirmUid = SupervisorType?.GetProperty("UidConfirmed")?.SetMethod;
    private static readonly PropertyInfo? Instance = typeof(ActorCell).GetProperty("Actor", Private);
    private static readonly PropertyInfo? Strategy = typeof(ActorBase).GetProperty("SupervisorStrategyInternal", Private);
    private static readonly FieldInfo? State = typeof(ActorCell).GetField("_state", Private);
    private static readonly MethodInfo? Behavior = State?.FieldType.GetMethod("GetCurrentBehavior");

    /// <summary>Whether this version of Akka.NET has the parts to find endpoints, and to change how they handle a failure.</summary>
    public static bool AreKnown(ActorSystem system) => Array.TrueForAll<object?>(
        [ManagerOf(system), SupervisorType, WriterType, ReaderType, ShutDownType, Disassociation, Instance, Strategy?.SetMethod],
        part => part is not null);

    /// <summary>Whether it also has the parts to inspect and close connections.</summary>
    public static bool AreConnectionsKnown(ActorSystem system) => AreKnown(system)
        && Array.TrueForAll<object?>([ConnectionState, AwaitedReader, ConfirmUid, Behavior], part => part is not null)
        && Stash?.FieldType == typeof(Dictionary<IActorRef, List<InboundAssociation>>);

    /// <summary>The peers to which a connection is open.</summary>
    public static IEnumerable<Endpoint> Find(ActorSystem system)
    {
        var manager = ManagerOf(system);
        var inbound = ChildrenOf(manager, WriterType).SelectMany(writer => ChildrenOf(writer, ReaderType)).ToLookup(PeerOf);
        return
            from supervisor in ChildrenOf(manager, SupervisorType)
            from writer in ChildrenOf(supervisor, WriterType)
            from reader in ChildrenOf(writer, ReaderType)
            let peer = PeerOf(reader)
            where peer is not null
            select new Endpoint(peer, supervisor, reader, inbound[peer].FirstOrDefault());
    }

    /// <summary>The owners of the connections from which this node only reads.</summary>
    public static IEnumerable<(Address Peer, ActorCell Owner)> FindInbound(ActorSystem system) =>
        from owner in ChildrenOf(ManagerOf(system), WriterType)
        let peer = PeerOf(owner)
        where peer is not null
        select (peer, owner);

    /// <summary>
    /// The opened or stashed connections that have no reader, although no writer is connecting to their peer. A connection whose reader is
    /// just being created may be among them. Stopping the actor closes the connection.
    /// </summary>
    public static IEnumerable<(Address Peer, ActorCell Connection)> FindAbandoned(ActorSystem system) =>
        from transport in SystemActor(system, "transports")?.GetChildren() ?? []
        from connection in ChildrenOf(CellOf(transport), ConnectionType)
        let reader = ReaderAwaitedBy(connection)
        where reader is { IsCompleted: false }
        let peer = connection.Props.Arguments?.OfType<Address>().FirstOrDefault() ?? FindStashed(system, reader)?.RemoteAddress
        where peer is not null && !IsConnecting(system, peer)
        select (peer, connection);

    /// <summary>Whether a reader discards what it receives. That is its only behavior besides the initial one.</summary>
    public static bool IsDiscarding(ActorCell reader) =>
        Behavior!.Invoke(State!.GetValue(reader), null) is Receive { Target: not ActorBase };

    /// <summary>
    /// Whether an attempt to connect has failed, or the peer seems to have shut down, which is how Akka's transport reports a TCP reset. A
    /// peer's quarantine has the type of a failed attempt, but names its reason.
    /// </summary>
    public static bool MayBeNetworkFailure(Exception failure) => failure.GetType() == ShutDownType
        || (failure.GetType() == Disassociation!.DeclaringType && Disassociation.GetValue(failure) is null);

    /// <summary>Whether the peer has closed its connection without announcing a shutdown.</summary>
    public static bool IsClosedConnection(Exception failure) => failure.GetType() == ClosedType;

    /// <summary>Closes the connections to a peer. Akka opens another with the next message.</summary>
    public static void Close(Endpoint endpoint)
    {
        // Akka does this only when a connection fails. If the peer has restarted, it would get its predecessor's system messages, and
        // then discard later ones as duplicates.
        if (Instance!.GetValue(endpoint.Supervisor) is { } supervisor)
            ConfirmUid!.Invoke(supervisor, [false]);
        endpoint.Reader.Parent.Stop();
        endpoint.InboundReader?.Parent.Stop();
    }

    public static void ChangeStrategy(ActorCell supervisor, Func<SupervisorStrategy, SupervisorStrategy> change)
    {
        if (Instance!.GetValue(supervisor) is { } actor)
            Strategy!.SetValue(actor, change((SupervisorStrategy)Strategy.GetValue(actor)!));
    }

    private static Type? RemoteType(string name) => typeof(Remote.RemoteSettings).Assembly.GetType($"Akka.Remote.{name}");

    private static Task? ReaderAwaitedBy(ActorCell connection)
    {
        var state = Instance!.GetValue(connection) is { } actor ? ConnectionState!.GetValue(actor) : null;
        return state?.GetType() == AwaitedReader!.DeclaringType ? AwaitedReader.GetValue(state) as Task : null;
    }

    // Akka stashes an inbound connection until its own attempt to connect to that peer has ended.
    private static AssociationHandle? FindStashed(ActorSystem system, Task reader)
    {
        var stash = ManagerOf(system) is { } cell && Instance!.GetValue(cell) is { } manager ? Stash!.GetValue(manager) : null;
        try
        {
            return (stash as Dictionary<IActorRef, List<InboundAssociation>>)?.Values.SelectMany(all => all ?? [])
                .Select(inbound => inbound?.Association).FirstOrDefault(handle => handle?.ReadHandlerSource.Task == reader);
        }
        catch (Exception race) when (race is InvalidOperationException or IndexOutOfRangeException)
        {
            // The manager is changing the stash on its own thread, which also explains the nulls.
            return null;
        }
    }

    // A writer creates its reader when it gets its connection. The transport's form of the address has another protocol.
    private static bool IsConnecting(ActorSystem system, Address peer) => ChildrenOf(ManagerOf(system), SupervisorType)
        .SelectMany(supervisor => ChildrenOf(supervisor, WriterType))
        .Any(writer => PeerOf(writer)?.WithProtocol(peer.Protocol) == peer && !ChildrenOf(writer, ReaderType).Any());

    private static ActorCell? ManagerOf(ActorSystem system) => SystemActor(system, "endpointManager");

    private static ActorCell? SystemActor(ActorSystem system, string name) => CellOf(system.FindLocal("system", name));

    private static ActorCell? CellOf(IActorRef actor) => (actor as ActorRefWithCell)?.Underlying as ActorCell;

    private static IEnumerable<ActorCell> ChildrenOf(ActorCell? parent, Type? type) =>
        parent?.GetChildren().Select(CellOf).OfType<ActorCell>().Where(child => child.Props.Type == type) ?? [];

    // Each of these actors takes the local address first. One that has stopped has no arguments.
    private static Address? PeerOf(ActorCell actor) => actor.Props.Arguments?.OfType<Address>().ElementAtOrDefault(1);
}
