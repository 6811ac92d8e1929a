using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Clustering.Workarounds;
using Akka.Consensus.Remoting;
using Akka.Remote;
using Google.Protobuf;
using Xunit;

namespace Akka.Consensus.Tests.Remoting;

/// <summary>
/// A node connects to its peer, and then gets a second connection with the peer's handshake, as when both connect at the same time. Akka
/// then reads only the second one, while the peer writes to the first.
/// </summary>
public sealed class CrossedConnectionsSpec : TestBed
{
    private const string Patient = "akka.remote { handshake-timeout = 5m, dot-netty.tcp.connection-timeout = 5m }";

    private readonly Recorder<AssociationEvent> _events = [];

    public enum Second
    {
        IsClosed,
        StaysOpen,
        IsClosedBeforeConsensusStarts,
    }

    [Theory]
    [InlineData(Second.IsClosed, false)]
    [InlineData(Second.IsClosed, true)]
    [InlineData(Second.StaysOpen, false)]
    [InlineData(Second.StaysOpen, true)]
    [InlineData(Second.IsClosedBeforeConsensusStarts, false)]
    public async Task A_node_should_reconnect_to_a_peer_whose_messages_Akka_drops(Second second, bool hasOurTransport)
    {
        var peer = Start("remote", hasOurTransport);
        var node = await StartNodeAsync(hasOurTransport, seeds: [peer]);
        if (second != Second.IsClosedBeforeConsensusStarts)
            Consensus.Get(node);

        using var socket = await CrossAsync(node, peer);
        if (second != Second.StaysOpen)
        {
            socket.Close();
            await UntilAsync(() => _events.Any(e => e is DisassociatedEvent { IsInbound: true }));
        }

        Consensus.Get(node);

        await UntilRespondsAsync(node, peer);
        await UntilAsync(() => IsClosed(peer) && _events.Any(e => e is DisassociatedEvent { IsInbound: true }));
    }

    [Fact]
    public async Task A_node_should_keep_a_connection_that_works_and_one_to_a_system_outside_its_cluster()
    {
        var (working, outside, dropped) = (Start("remote"), Start("remote"), Start("remote"));
        var node = await StartNodeAsync(hasOurTransport: true, seeds: [working, dropped]);
        await UntilRespondsAsync(node, outside);
        using var first = await CrossAsync(node, outside);
        using var last = await CrossAsync(node, dropped);

        Consensus.Get(node);
        await UntilAsync(() =>
        {
            foreach (var peer in new[] { working, outside, dropped })
                node.ActorSelection($"{peer.Provider.DefaultAddress}/user").Tell(new Identify(1), node.Guardian);
            return IsClosed(dropped);
        });
        await UntilRespondsAsync(node, dropped);

        Assert.False(IsClosed(working));
        Assert.False(IsClosed(outside));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_peer_should_reach_a_node_that_gave_up_on_it_during_the_handshake(bool hasOurTransport)
    {
        using var front = new TcpListener(IPAddress.Loopback, 0);
        front.Start();
        var port = FreePorts.Take(1);
        var peer = Start("remote", hasOurTransport: false, $$"""
            akka.remote.dot-netty.tcp { port = {{port}}, public-port = {{((IPEndPoint)front.LocalEndpoint).Port}} }
            akka.remote.transport-failure-detector.heartbeat-interval = 500ms
            """);
        var node = Start("cluster", hasOurTransport, Patient);
        _events.Listen(node);
        _events.Listen(peer);
        Consensus.Get(node);

        // Akka.Cluster quarantines the address when it removes the peer's predecessor.
        node.ActorSelection($"{peer.Provider.DefaultAddress}/user").Tell(new Identify(1), node.Guardian);
        using var accepted = await front.AcceptTcpClientAsync().WaitAsync(Patience);
        ((IRemoteActorRefProvider)node.Provider).Quarantine(peer.Provider.DefaultAddress, uid: null);
        await UntilAsync(() => IsClosed(peer));
        var relay = RelayAsync(accepted, port);
        await UntilAsync(() => _events.Any(e => e is AssociatedEvent && e.RemoteAddress == node.Provider.DefaultAddress));

        await UntilRespondsAsync(peer, node);
        await relay.WaitAsync(Patience);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_peer_should_reach_a_node_that_was_just_quarantining_its_predecessor(bool hasOurTransport)
    {
        using var front = new TcpListener(IPAddress.Loopback, 0);
        front.Start();
        var port = FreePorts.Take(1);
        var behindFront = $"akka.remote.dot-netty.tcp.public-port = {((IPEndPoint)front.LocalEndpoint).Port}\n";
        var predecessor = Start("remote", hasOurTransport: false, behindFront);
        var peer = Start("remote", hasOurTransport: false, $"{behindFront}akka.remote.dot-netty.tcp.port = {port}");
        var node = Start("cluster", hasOurTransport, Patient);
        _events.Listen(peer);
        await predecessor.ActorSelection($"{node.Provider.DefaultAddress}/user").ResolveOne(Patience);
        var manager = (ActorRefWithCell)node.SystemGuardian.GetChild(["endpointManager"]);
        var formerEndpoint = Assert.Single(manager.Children);

        // Akka gets the quarantine, a message for that address and the peer's connection before the former endpoint has stopped.
        manager.Suspend();
        ((IRemoteActorRefProvider)node.Provider).Quarantine(peer.Provider.DefaultAddress, AddressUidExtension.Uid(predecessor));
        node.ActorSelection($"{peer.Provider.DefaultAddress}/user").Tell(new Identify(1), node.Guardian);
        peer.ActorSelection($"{node.Provider.DefaultAddress}/user").Tell(new Identify(1), peer.Guardian);
        await UntilAsync(() => _events.Any(e => e is AssociatedEvent) && manager.Underlying.NumberOfMessages >= 3);
        manager.Resume();
        await formerEndpoint.WatchAsync().WaitAsync(Patience);
        using var accepted = await front.AcceptTcpClientAsync().WaitAsync(Patience);
        _ = RelayAsync(accepted, port);
        Consensus.Get(node);

        await UntilRespondsAsync(peer, node);
        await UntilRespondsAsync(node, peer);
    }

    [Theory]
    [InlineData("connection-monitor = on", 1)]
    [InlineData("connection-monitor = off", 0)]
    [InlineData("akka-workarounds = off", 0)]
    public async Task The_monitor_should_have_a_switch(string setting, int monitors)
    {
        var node = Start("cluster", settings: $"akka.consensus.{setting}");
        Consensus.Get(node);

        var guardian = (ActorRefWithCell)await node.ActorSelection("/system/consensus").ResolveOne(Patience);

        Assert.Equal(monitors, guardian.Children.Cast<ActorRefWithCell>().Count(c => c.Underlying.Props.Type == typeof(ConnectionMonitor)));
    }

    private static async Task UntilRespondsAsync(ActorSystem node, ExtendedActorSystem peer)
    {
        var answers = new ConcurrentQueue<ActorIdentity>();
        var asker = node.ActorOf(Props.Create(() => new Collector<ActorIdentity>(answers)));
        await UntilAsync(() =>
        {
            node.ActorSelection($"{peer.Provider.DefaultAddress}/user").Tell(new Identify(1), asker);

            // While the address is gated, the local dead letters respond, without a subject.
            return answers.Any(answer => answer.Subject is not null);
        });
    }

    private static async Task RelayAsync(TcpClient accepted, int port)
    {
        using var onward = new TcpClient();
        await onward.ConnectAsync(IPAddress.Loopback, port);
        var (one, other) = (accepted.GetStream(), onward.GetStream());
        await Task.WhenAny(one.CopyToAsync(other), other.CopyToAsync(one));
    }

    private bool IsClosed(ExtendedActorSystem peer) =>
        _events.Any(e => e is DisassociatedEvent { IsInbound: false } && e.RemoteAddress == peer.Provider.DefaultAddress);

    private ExtendedActorSystem Start(string provider, bool hasOurTransport = true, string settings = "") =>
        (ExtendedActorSystem)StartSystem("crossed", ConfigurationFactory.ParseString($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = {{provider}} }
            akka.coordinated-shutdown.run-by-clr-shutdown-hook = off
            akka.remote.retry-gate-closed-for = 1s
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
            {{settings}}
            """).WithFallback(hasOurTransport ? Consensus.ThreadsConfig() : Config.Empty));

    private async Task<ExtendedActorSystem> StartNodeAsync(bool hasOurTransport, ExtendedActorSystem[] seeds)
    {
        var addresses = string.Join(", ", seeds.Select(seed => $"\"{seed.Provider.DefaultAddress}\""));
        var node = Start("cluster", hasOurTransport, $"akka.cluster.seed-nodes = [{addresses}]");
        _events.Listen(node);
        foreach (var seed in seeds)
            await UntilRespondsAsync(node, seed);
        return node;
    }

    private async Task<Socket> CrossAsync(ExtendedActorSystem node, ExtendedActorSystem peer)
    {
        var address = peer.Provider.DefaultAddress;
        var frame = Frames.Associate(address);
        frame.Control.Handshake.Uid = unchecked((ulong)AddressUidExtension.Uid(peer));
        var handshake = new OutBuffer();
        handshake.Add(frame.ToByteArray());
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, node.Provider.DefaultAddress.Port!.Value);
        await socket.SendAsync(handshake.Bytes.ToArray());
        await UntilAsync(() => _events.Any(e => e is AssociatedEvent { IsInbound: true } && e.RemoteAddress == address));
        return socket;
    }

    private sealed class Collector<T> : ReceiveActor
    {
        public Collector(ConcurrentQueue<T> all) => Receive<T>(all.Enqueue);
    }
}
