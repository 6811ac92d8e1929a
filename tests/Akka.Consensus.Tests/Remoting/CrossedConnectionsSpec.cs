using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Remoting;
using Google.Protobuf;
using Xunit;

namespace Akka.Consensus.Tests.Remoting;

public sealed class CrossedConnectionsSpec
{
    [Fact(DisplayName = "A connection that Akka has stopped reading should be closed when the peer abandons the one that replaced it")]
    public async Task An_unread_connection_should_be_closed()
    {
        using var system = ActorSystem.Create("crossed", ConfigurationFactory.ParseString("""
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
            akka.remote.transport-failure-detector.acceptable-heartbeat-pause = 3600s
            """).WithFallback(Consensus.ThreadsConfig()));
        using var patience = new CancellationTokenSource(Patience);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var peer = new Address("akka.tcp", "crossed", "127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port);
        var handshake = new OutBuffer();
        handshake.Add(Frames.Associate(peer).ToByteArray());
        var buffer = new byte[4096];
        system.ActorSelection($"{peer}/user/any").Tell("hello");
        using var first = await listener.AcceptSocketAsync(patience.Token);
        await first.ReceiveAsync(buffer, patience.Token);
        await GreetAsync(first);

        using (var second = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp))
        {
            await second.ConnectAsync(IPAddress.Loopback, ((ExtendedActorSystem)system).Provider.DefaultAddress.Port!.Value);
            await GreetAsync(second);
        }

        await using var stream = new NetworkStream(first);
        Assert.Null(await Record.ExceptionAsync(() => stream.CopyToAsync(Stream.Null, patience.Token)));

        async Task GreetAsync(Socket socket)
        {
            await socket.SendAsync(handshake.Bytes.ToArray(), patience.Token);
            Assert.NotEqual(0, await socket.ReceiveAsync(buffer, patience.Token));
        }
    }
}
