using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Internals;
using Akka.Consensus.Remoting;
using Akka.Consensus.Serialization;
using Akka.Consensus.Threads;
using Akka.Consensus.Tls;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Client;

/// <summary>
/// Used outside the cluster: sends to the <c>ClientGateway</c> of the target voter, or of another one. That actor forwards messages to
/// the leader and returns the answers. Works even if that voter has not joined the cluster. Thread-safe.
/// </summary>
/// <remarks>
/// It has connections of its own wherever it can. Akka.Remote keeps a dead connection for longer than a session lives, and two processes
/// that call themselves by the same address take each other's. Its settings are the application's, and must not be changed for that.
/// </remarks>
internal sealed class OutsideTransport : IClientTransport
{
    private readonly ConcurrentDictionary<(NodeAddress Node, string Path), IActorRef> _references = new();
    private readonly ExtendedActorSystem _system;

    public OutsideTransport(ExtendedActorSystem system, ConsensusSettings settings)
    {
        _system = system;
        Nodes = new KnownNodes(settings.ContactPoints.Select(NodeAddress.Parse), settings.Client.RetryInterval, settings.Group,
            complain: text => system.ConsensusLog().Error("{0}", text));
        var own = system.Provider.DefaultAddress;
        Database = OpenDatabase(system, settings);
        if (Database is not null || !own.HasGlobalScope)
        {
            Tls = TcpTransport.TlsOf(system) ?? CreateTls(system) ?? Database?.Keys;
            Tls?.Warn = text => system.ConsensusLog("TLS").Warning("{0}", text);
            Connections = new Connections(Tls, Deliver);
            if (Database is not null)
                system.RegisterOnTermination(Database.Follow(Nodes));
        }
        else if (Association.Suits(system) && Association.IsAnswered(system) && Nodes.All.All(node => node.Protocol == own.Protocol))
        {
            Connections = new Connections(Tls = TcpTransport.TlsOf(system), Deliver);
            Bypass = new Bypass(Connections, Nodes, own);
        }
        else if (own.Host is "0.0.0.0" or "[::]" or "localhost" && system.Settings.Config.GetInt("akka.remote.dot-netty.tcp.port") != 0)
        {
            system.ConsensusLog().Warning(
                "This client uses the address {0}. A client with the same address on another host would take over its "
                + "connections, and this one would lose its locks. "
                + "Set akka.remote.dot-netty.tcp.public-hostname to this host's name.", own);
        }
    }

    /// <summary>The nodes that this process knows.</summary>
    public KnownNodes Nodes { get; }

    /// <summary>Null if the messages go through Akka.Remote.</summary>
    public Connections? Connections { get; }

    /// <summary>The TLS of the <see cref="Connections"/>; null for none.</summary>
    public TlsHandshake? Tls { get; }

    /// <summary>Null if the process has only its contact points.</summary>
    public ClientDatabase? Database { get; }

    /// <summary>Null unless both the <see cref="Connections"/> and Akka.Remote can reach the nodes.</summary>
    public Bypass? Bypass { get; }

    /// <summary>Why no node responds, as sentences; null if one does, or if Akka.Remote logs the cause.</summary>
    public string? Problem => Nodes.IsAnyReachable || Connections is null ? null
        : Database?.Problem ?? string.Join(' ', Nodes.All.Select(node =>
            $"Tried {node}: {Connections.FindProblem(node) ?? "No voter of this client's group responds there. See the log."}"));

    /// <summary>The <see cref="VoterFinder"/>.</summary>
    public IActorRef Finder { get; set; } = ActorRefs.Nobody;

    public Core.Members.Stamp? Stamp => Nodes.Stamp;

    public void Send(RoleAddress target, Packet packet, IActorRef sender) => Send(Nodes.Choose(target.Node), packet, sender);

    /// <summary>Sends to the gateway of a node.</summary>
    public void Send(NodeAddress? node, Packet packet, IActorRef sender)
    {
        if (node is null)
            return;
        foreach (var gateway in Nodes.MaySend(packet, node) ? Nodes.Gateways : [])
            Send(node, gateway, packet, sender);
    }

    /// <summary>Sends to another actor on any node.</summary>
    public void Send(string path, Packet packet, IActorRef sender)
    {
        if (Nodes.Choose(Core.Client.LockClient.AnyNode) is { } node)
            Send(node, path, packet, sender);
    }

    public bool IsAuthentic(Packet packet, IActorRef sender, RoleAddress self) => Nodes.IsAuthentic(packet, sender.Path.Address, self);

    public NodeId? Disconnected(NodeAddress address) => Nodes.Disconnected(address);

    /// <summary>The gateway of a node, reached through Akka.Remote.</summary>
    public IActorRef GatewayOf(NodeAddress node) => Resolve(node, Nodes.Gateways[0]);

    /// <summary>The CLI passes its own, and disposes of it.</summary>
    private static ClientDatabase? OpenDatabase(ActorSystem system, ConsensusSettings settings)
    {
        var given = system.Settings.Setup.Get<ClientDatabase>().Value;
        if (given is not null || !settings.IsClientOnly)
            return given;
        var opened = new ClientDatabase(system.Settings.Config, system.Settings.Setup);
        system.RegisterOnTermination(opened.Dispose);
        return opened;
    }

    /// <summary>The TLS of <c>akka.consensus.tls</c>, in an ActorSystem without our transport; null if that is not set.</summary>
    private static TlsHandshake? CreateTls(ActorSystem system)
    {
        if (TlsSettings.Create(system.Settings.Config) is null)
            return null;
        var log = system.ConsensusLog("TLS");
        var alarm = new TimerThread("akka.consensus.certificates", failure => log.Error(failure, "A check of the certificates failed."));
        system.RegisterOnTermination(() => alarm.Stop());
        return TlsHandshake.Create(system.Settings.Config, text => log.Warning("{0}", text), alarm, inform: text => log.Info("{0}", text));
    }

    private void Send(NodeAddress node, string path, Packet packet, IActorRef sender)
    {
        if (Connections is null || Bypass?.Covers(node) == true)
            Resolve(node, path).Tell(packet, sender);
        else
            Connections.Send(node, packet, sender.Path.ToStringWithoutAddress(), path);
    }

    private void Deliver(object message)
    {
        if (message is not Received received)
        {
            _system.EventStream.Publish(message);
            return;
        }

        Bypass?.End(received.From);
        if (ActorPath.TryParse(received.Recipient, out var path))
            _system.FindLocal(path.Elements).Tell(received.Packet, new AddressOnlyRef(new RootActorPath(received.From), _system.Provider));
    }

    private IActorRef Resolve(NodeAddress node, string path)
    {
        if (_references.TryGetValue((node, path), out var known))
            return known;
        foreach (var gone in _references.Keys.ExceptBy(Nodes.All, key => key.Node))
            _references.TryRemove(gone, out _);
        return _references[(node, path)] = _system.Provider.ResolveActorRef(ActorPath.Parse(node + path));
    }
}
