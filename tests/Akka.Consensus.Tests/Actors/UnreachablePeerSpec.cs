using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Remoting;
using Akka.Consensus.Serialization;
using Akka.Consensus.Transactions.Runtime;
using Akka.Event;
using Xunit;

namespace Akka.Consensus.Tests.Actors;

/// <summary>What a node logs when nodes cannot connect to each other.</summary>
public sealed class UnreachablePeerSpec
{
    private readonly RecordedLog _log = new();
    private readonly Address _peer = new("akka.tcp", "shop", "127.0.0.1", FreePorts.Take(1));

    [Fact]
    public async Task No_message_should_reach_Akka_until_the_peer_listens_again()
    {
        var gates = new Gates(TimeSpan.Zero, _log, TimeSpan.FromMilliseconds(100), isSeeking: () => true);
        gates.Close(_peer);

        await UntilAsync(() => gates.TryPass(_peer) || _log.All.Any());
        Assert.False(gates.TryPass(_peer));
        using var listener = new TcpListener(IPAddress.Loopback, _peer.Port!.Value);
        listener.Start();
        await UntilAsync(() => gates.TryPass(_peer));

        _log.ShouldBe($"127.0.0.1:{_peer.Port}. The connection was refused");
    }

    [Fact]
    public async Task No_message_for_a_participant_should_reach_Akka_while_its_address_is_gated()
    {
        using var system = ActorSystem.Create("shop", "akka { loglevel = OFF, stdout-loglevel = OFF }");
        var gates = new Gates(TimeSpan.FromHours(1), _log, TimeSpan.Zero, isSeeking: () => true);
        var routes = new ParticipantRoutes((ExtendedActorSystem)system, gates, () => []);

        // Without Akka.Remote, each message for another process is a dead letter.
        var letters = new Recorder<AllDeadLetters>().Listen(system);

        gates.Close(_peer);
        Send("while-gated");
        gates.Open(_peer);
        Send("afterwards");

        var first = await letters.FirstAsync();
        Assert.Equal($"{_peer}/user/afterwards", Assert.IsType<Packet>(first.Message).RelayTo);

        void Send(string name) => routes.Send($"{_peer}/user/{name}",
            new Packet(RoleAddress.Proposer(new NodeId("node-1")), new StatusQuery(new ClientId("any"), 1)),
            ((ExtendedActorSystem)system).Guardian);
    }

    [Theory]
    [InlineData("pod-0", "127.0.1.1", "^WARNING .*127.0.1.1:4053.* --advertise pod-0")]
    [InlineData("pod-0", "192.0.2.1", "^INFO .*192.0.2.1:4053")]
    [InlineData("localhost", "127.0.0.1", "^INFO")]
    [InlineData("127.0.0.1", "127.0.0.1", "^INFO")]
    public void A_host_name_that_resolves_to_loopback_should_cause_a_warning(string host, string bound, string line)
    {
        BoundAddress.Log(_log, host, new IPEndPoint(IPAddress.Parse(bound), 4053), _peer);

        _log.ShouldBe(line);
    }
}
