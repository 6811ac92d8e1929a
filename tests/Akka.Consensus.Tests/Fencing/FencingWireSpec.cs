using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Fencing;
using Akka.Consensus.Serialization;
using Google.Protobuf;
using Xunit;
using Proto = Akka.Consensus.Serialization.Proto;

namespace Akka.Consensus.Tests.Fencing;

/// <summary>A remote receiver: one ActorSystem guards an actor, and another sends to it.</summary>
public sealed class FencingWireSpec : Akka.TestKit.Xunit2.TestKit
{
    private static readonly FencingToken Old = new(5);
    private static readonly FencingToken New = new(6);

    // The sender uses no locks, so it gets the serializer from its configuration.
    public FencingWireSpec()
        : base(Remote.WithFallback(Consensus.DefaultConfig()), "sender")
    {
    }

    private static Config Remote => ConfigurationFactory.ParseString("""
        akka {
          loglevel = WARNING
          actor.provider = remote
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
          coordinated-shutdown.run-by-clr-shutdown-hook = off
        }
        """);

    [Fact(DisplayName = "Messages and refusals should cross the network, each payload with its own serializer")]
    public async Task Messages_and_refusals_should_cross_the_wire()
    {
        using var other = ActorSystem.Create("guarding", Remote);
        other.ActorOf(FencedReceiver.Props(Props.Create(() => new Introducer())), "receiver");
        var address = ((ExtendedActorSystem)other).Provider.DefaultAddress;
        var receiver = await Sys.ActorSelection($"{address}/user/receiver").ResolveOne(Patience);

        receiver.Tell(new Fenced(New, new ActorIdentity("a reference in it", TestActor)), ActorRefs.NoSender);
        ExpectMsg("found", Patience);
        receiver.Tell(new Fenced(Old, "old"), TestActor);
        ExpectMsg(new StaleToken(Old, New), Patience);
        receiver.Tell("bare", TestActor);
        ExpectMsg(new TokenRequired("System.String"), Patience);
    }

    [Fact(DisplayName = "Starting a receiver should register the serializer in its ActorSystem")]
    public void A_receiver_alone_should_make_the_format_known()
    {
        using var other = ActorSystem.Create("guarding");
        other.ActorOf(FencedReceiver.Props(Guarded.Props(TestActor))).Tell(new Fenced(New, "started"));
        ExpectMsg("started", Patience);

        Assert.IsType<ConsensusSerializer>(other.Serialization.FindSerializerFor(new StaleToken(Old, New)));
    }

    [Fact(DisplayName = "Fencing messages should round-trip unchanged")]
    public void What_is_sent_should_come_back()
    {
        foreach (var message in new object[]
        {
            new Fenced(New, "a text"),
            new Fenced(New, 42),
            new Fenced(New, new Fenced(Old, new Ship(42, "home"))),
            new StaleToken(Old, New),
            new TokenRequired("System.String"),
        })
        {
            var serializer = Assert.IsType<ConsensusSerializer>(Sys.Serialization.FindSerializerFor(message));

            Assert.Equal(message, serializer.FromBinary(serializer.ToBinary(message), serializer.Manifest(message)));
        }
    }

    [Fact(DisplayName = "An incomplete message should be rejected")]
    public void What_is_not_whole_should_be_refused()
    {
        var serializer = Assert.IsType<ConsensusSerializer>(Sys.Serialization.FindSerializerFor(new StaleToken(Old, New)));
        var empty = new Proto.FencingMessage { Fenced = new Proto.Fenced { Token = 5 } };

        Assert.Throws<SerializationException>(() => serializer.FromBinary(empty.ToByteArray(), "F1"));
        Assert.Throws<SerializationException>(() => serializer.FromBinary([], "F1"));
    }

    [Fact(DisplayName = "Deeply nested messages should be refused before they overflow the stack")]
    public void Deeply_nested_messages_should_be_refused()
    {
        var plain = new Fenced(New, "a text");
        var nested = Enumerable.Range(0, 100).Aggregate(plain, (inner, _) => new Fenced(New, inner));
        var serializer = Assert.IsType<ConsensusSerializer>(Sys.Serialization.FindSerializerFor(nested));

        Assert.Throws<SerializationException>(() => serializer.FromBinary(serializer.ToBinary(nested), "F1"));
        Assert.Equal(plain, serializer.FromBinary(serializer.ToBinary(plain), "F1"));
    }

    /// <summary>An application message without a serializer of its own. It is sent as JSON, with its type name.</summary>
    public sealed record Ship(int Order, string To);

    /// <summary>Sends a message to the actor reference that it receives.</summary>
    private sealed class Introducer : ReceiveActor
    {
        public Introducer() => Receive<ActorIdentity>(known => known.Subject.Tell("found"));
    }
}
