using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Remoting;
using Akka.Event;
using Akka.Remote.Transport;
using Google.Protobuf;
using Xunit;

namespace Akka.Consensus.Tests.Remoting;

/// <summary>Remoting over connections with dedicated threads.</summary>
public sealed class TcpTransportSpec : TestBed
{
    private const string Ours = "akka.remote.dot-netty.tcp.transport-class = \"Akka.Consensus.Remoting.TcpTransport, Akka.Consensus\"\n";
    private const string Akkas =
        "akka.remote.dot-netty.tcp.transport-class = \"Akka.Remote.Transport.DotNetty.TcpTransport, Akka.Remote\"\n";

    private const string BigEndian = "akka.remote.dot-netty.tcp.byte-order = big-endian\n";

    [Theory(DisplayName = "Small and large messages should arrive in order, also with Akka's own transport at either end")]
    [InlineData(Ours, Ours)]
    [InlineData(Ours, Akkas)]
    [InlineData(Akkas, Ours)]
    [InlineData(Ours + BigEndian, Akkas + BigEndian)]
    public async Task Messages_should_come_through(string transport, string other)
    {
        const int Count = 2_000;
        var (here, there) = (Start(transport), Start(other));
        var received = new List<string>();
        var all = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        there.ActorOf(Props.Create(() => new Recorder(received, Count, all)), "recorder");
        var recorder = await here.ActorSelection($"{AddressOf(there)}/user/recorder").ResolveOne(Patience);

        var sent = Enumerable.Range(0, Count).Select(i => i % 100 == 0 ? new string((char)('a' + i / 100), 60_000) : $"{i}").ToList();
        sent.ForEach(recorder.Tell);
        await all.Task.WaitAsync(Patience);

        Assert.Equal(sent, received);
    }

    [Fact]
    public async Task A_connection_that_Akka_has_abandoned_should_not_prevent_another_to_the_same_peer()
    {
        var (here, peer) = (Start(Ours), AddressOf(Start(Ours)));
        var transport = new TcpTransport(here, here.Settings.Config.GetConfig("akka.remote.dot-netty.tcp"));
        await transport.Listen();
        try
        {
            var abandoned = await transport.Associate(peer).WaitAsync(Patience);

            Assert.NotSame(abandoned, await transport.Associate(peer).WaitAsync(Patience));
        }
        finally
        {
            await transport.Shutdown().WaitAsync(Patience);
        }
    }

    [Fact(DisplayName = "A system that restarts at the same address should be reachable again")]
    public async Task A_system_that_comes_back_should_be_reached_again()
    {
        var (here, there) = (Start(Ours), Start(Ours));
        var address = AddressOf(there);
        await here.ActorSelection($"{address}/system").ResolveOne(Patience);
        await there.Terminate().WaitAsync(Patience);

        Start(Ours, address.Port!.Value);

        using var patience = new CancellationTokenSource(Patience);
        while (await Task.WhenAny(here.ActorSelection($"{address}/system")
            .ResolveOne(TimeSpan.FromSeconds(1))) is { IsCompletedSuccessfully: false })
            patience.Token.ThrowIfCancellationRequested();
    }

    [Fact(DisplayName = "A peer that speaks another protocol should be disconnected with a warning, and other peers not be affected")]
    public async Task Who_speaks_something_else_should_be_cut_off()
    {
        var (here, there) = (Start(Ours), Start(Ours));
        var log = new RecordedLog(here);
        using var stranger = new TcpClient("127.0.0.1", AddressOf(here).Port!.Value);

        await stranger.GetStream().WriteAsync("hello, who is there?\r\n"u8.ToArray());

        Assert.Equal(0, await stranger.GetStream().ReadAsync(new byte[1]).AsTask().WaitAsync(Patience));
        Assert.Matches("Closed the connection .*frame", await log.FirstAsync<Warning>("Closed the connection"));
        await there.ActorSelection($"{AddressOf(here)}/system").ResolveOne(Patience);
    }

    [Fact]
    public async Task An_HTTP_probe_should_be_told_where_to_ask()
    {
        using var probe = new TcpClient("127.0.0.1", AddressOf(Start(Ours)).Port!.Value);
        using var answer = new StreamReader(probe.GetStream());

        await probe.GetStream().WriteAsync("GET / HTTP/1.1\r\n\r\n"u8.ToArray());

        Assert.Matches("(?s)^HTTP/1.1 421 .* --http", await answer.ReadToEndAsync().WaitAsync(Patience));
    }

    [Fact(DisplayName = "A port that is in use should be named in the error")]
    public void A_port_that_is_taken_should_be_said()
    {
        var port = AddressOf(Start(Ours)).Port!.Value;

        var failure = Assert.ThrowsAny<Exception>(() => Start(Ours, port));

        Assert.Contains($"127.0.0.1:{port}", failure.ToString(), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A connection whose peer reads nothing should time out, although the kernel by default would keep it forever")]
    [Trait("Tier", "gate")] // only Linux has TCP_USER_TIMEOUT
    public async Task A_connection_whose_other_side_takes_nothing_should_break()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        TcpSettings.Create(Config.Empty).Configure(socket);
        await socket.ConnectAsync(listener.LocalEndpoint);
        using var silent = await listener.AcceptSocketAsync();

        var broken = await Assert.ThrowsAsync<SocketException>(() => Task.Run(() =>
        {
            while (true)
                socket.Send(new byte[64 * 1024]);
        }).WaitAsync(Patience));

        Assert.Equal(SocketError.TimedOut, broken.SocketErrorCode);
    }

    [Fact]
    public async Task A_connection_whose_other_side_reads_too_slowly_should_end()
    {
        var system = Start(Ours);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(listener.LocalEndpoint);
        using var slow = await listener.AcceptSocketAsync();
        var transport = new TcpTransport(system, system.Settings.Config.GetConfig("akka.remote.dot-netty.tcp"));
        var connection = new TcpConnection(socket, tls: null, AddressOf(system), AddressOf(system), transport);
        var frame = ByteString.CopyFrom(new byte[64 * 1024]);
        using var patience = new CancellationTokenSource(Patience);

        while (!connection.Ended.Task.IsCompleted)
        {
            // Like Akka: write until a write is refused, and retry later.
            while (connection.Write(frame))
                patience.Token.ThrowIfCancellationRequested();
            await slow.ReceiveAsync(new byte[16 * 1024], patience.Token);
            await Task.Delay(10, patience.Token);
        }

        await transport.Shutdown();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_shutdown_should_be_announced_even_if_Akka_omits_that(bool isClosedByAkka)
    {
        var system = Start(Ours);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var transport = new TcpTransport(system, system.Settings.Config.GetConfig("akka.remote.dot-netty.tcp"));
        await transport.Listen();
        var handle = await transport.Associate(AddressOf(system).WithPort(((IPEndPoint)listener.LocalEndpoint).Port)).WaitAsync(Patience);
        using var peer = await listener.AcceptTcpClientAsync();
        using var received = new MemoryStream();

        await system.Terminate().WaitAsync(Patience);
        if (isClosedByAkka)
            handle.Disassociate("the actor of the connection has stopped", NoLogger.Instance);
        await Task.WhenAll(transport.Shutdown(), peer.GetStream().CopyToAsync(received)).WaitAsync(Patience);

        Assert.Equal(Framed(Frames.ShuttingDown.ToByteArray()), received.ToArray());
    }

    [Fact]
    [Trait("Tier", "gate")] // Windows discards unread data when a connection is reset
    public async Task The_last_frame_of_a_peer_should_be_read_although_a_write_to_it_has_failed()
    {
        var system = Start(Ours);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(listener.LocalEndpoint);
        var transport = new TcpTransport(system, system.Settings.Config.GetConfig("akka.remote.dot-netty.tcp"));
        var connection = new TcpConnection(socket, tls: null, AddressOf(system), AddressOf(system), transport);
        var events = new HandleEvents();
        connection.ReadHandlerSource.SetResult(events);
        using (var exiting = await listener.AcceptSocketAsync())
            await exiting.SendAsync(Framed([7]));

        await UntilAsync(() => !connection.Write(ByteString.CopyFrom(1)));
        await Task.Run(connection.Read).WaitAsync(Patience);

        Assert.Equal(ByteString.CopyFrom(7), Assert.IsType<InboundPayload>(events[0]).Payload);
        await transport.Shutdown();
    }

    [Fact(DisplayName = "With too many pending connections, the oldest should be closed")]
    public void The_oldest_pending_connection_should_make_room()
    {
        var alarm = new Akka.Consensus.Threads.TimerThread("alarm", _ => { });
        var pending = new PendingConnections(alarm, TimeSpan.FromDays(1), most: 2);
        List<MemoryStream> sockets = [new(), new(), new()];

        sockets.ForEach(pending.Add);

        Assert.Equal([false, true, true], sockets.Select(s => s.CanRead));
        Assert.Equal([false, true, true], sockets.Select(pending.Remove));
        alarm.Stop();
    }

    private static Address AddressOf(ActorSystem system) => ((ExtendedActorSystem)system).Provider.DefaultAddress;

    private static byte[] Framed(byte[] frame)
    {
        var buffer = new OutBuffer();
        buffer.Add(frame);
        return buffer.Bytes.ToArray();
    }

    private ActorSystem Start(string transport, int port = 0)
    {
        var config = ConfigurationFactory.ParseString($$"""
            {{transport}}
            akka {
              loglevel = WARNING
              stdout-loglevel = OFF
              loggers = []
              actor.provider = remote
              remote.retry-gate-closed-for = 200ms
              remote.dot-netty.tcp { hostname = 127.0.0.1, port = {{port}}, tcp-reuse-addr = off }
            }
            """);
        return StartSystem("remoting", config.WithFallback(Consensus.ThreadsConfig()));
    }

    private sealed class Recorder : ReceiveActor
    {
        public Recorder(List<string> received, int count, TaskCompletionSource all) => Receive<string>(text =>
        {
            received.Add(text);
            if (received.Count == count)
                all.SetResult();
        });
    }

    private sealed class HandleEvents : List<IHandleEvent>, IHandleEventListener
    {
        public void Notify(IHandleEvent ev) => Add(ev);
    }
}
