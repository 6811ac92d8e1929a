using System.Runtime.Serialization;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Serialization;
using Akka.Serialization;
using Google.Protobuf.WellKnownTypes;
using Xunit;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus.Tests.Serialization;

/// <summary>Messages between cluster members, sealed with their shared key.</summary>
public sealed class GroupKeySpec : IDisposable
{
    private static readonly RoleAddress Receiver = RoleAddress.Acceptor(new NodeId("node-1"));
    private static readonly Packet Said = new(RoleAddress.Proposer(new NodeId("node-2")), new Heartbeat());
    private static readonly ClientId Client = new("a client's name");

    private readonly ActorSystem _one = System("one key");
    private readonly ActorSystem _same = System("one key");
    private readonly ActorSystem _other = System("another key");
    private readonly ActorSystem _none = System("");

    [Fact(DisplayName = "A sealed message should be readable only with the key, and be recognized as coming from a member")]
    public void What_is_sealed_should_be_read_by_those_who_know_the_key()
    {
        var payload = Said.For(Receiver);

        var read = Pass(payload, _one, _same);
        Assert.Equal((Said.From, Said.Message, true), (read.From, read.Message, read.IsSealed));
        Assert.All([Pass(payload, _other, _one), Pass(payload, _one, _other), Pass(payload, _one, _none)],
            unread => Assert.Equal((typeof(Unreadable), false), (unread.Message.GetType(), unread.IsSealed)));
        Assert.False(Pass(payload, _none, _one).IsSealed);
    }

    [Fact]
    public void Members_in_adjacent_steps_of_a_key_change_should_read_each_other()
    {
        GroupKey[] steps = [Keys("old", ""), Keys("old", "new"), Keys("new", "old"), Keys("new", "")];

        Assert.All([0, 1, 2], i => Assert.Equal(1, Open(steps[i], steps[i + 1].Seal(Number(1)))));
        Assert.All([0, 1, 2], i => Assert.Equal(1, Open(steps[i + 1], steps[i].Seal(Number(1)))));
        Assert.All([steps[0], new GroupKey("")], refused => Assert.Null(Open(steps[^1], refused.Seal(Number(1)))));

        static GroupKey Keys(string own, string accepted) =>
            GroupKey.Of($"akka.consensus {{ group-key = {own}, accepted-group-key = \"{accepted}\" }}")!;
    }

    [Fact(DisplayName = "A sealed message should not reveal its content to an unintended recipient")]
    public void What_is_sealed_should_tell_nothing()
    {
        var asked = new Packet(RoleAddress.Client(Client), new StatusQuery(Client, 1) { Secret = new ClientSecret(1, 2) });
        bool Shows(Packet packet) => SerializerOf(_one).ToBinary(packet).AsSpan().IndexOf(Encoding.UTF8.GetBytes(Client.Value)) >= 0;

        Assert.True(Shows(asked));
        Assert.False(Shows(asked.For(Receiver)));
    }

    [Fact(DisplayName = "A message that was altered in transit should be unreadable, whichever byte was changed")]
    public void What_was_changed_on_its_way_should_not_be_read()
    {
        var payload = Said.For(Receiver);
        var bytes = SerializerOf(_one).ToBinary(payload);
        var manifest = SerializerOf(_one).Manifest(payload);
        for (var i = 0; i < bytes.Length; i++)
        {
            bytes[i] ^= 1;
            Assert.IsType<Unreadable>(((Packet)SerializerOf(_same).FromBinary(bytes, manifest)).Message);
            bytes[i] ^= 1;
        }

        Assert.Equal(Said.Message, ((Packet)SerializerOf(_same).FromBinary(bytes, manifest)).Message);
        Assert.Throws<SerializationException>(() => SerializerOf(_same).FromBinary(bytes[..20], manifest));
    }

    [Fact(DisplayName = "A message sealed for one recipient should not be valid when it is replayed to another")]
    public void What_is_sealed_for_one_should_not_be_for_another()
    {
        var read = Pass(Said.For(Receiver), _one, _same);

        Assert.True(read.IsFor(Receiver));
        Assert.False(read.IsFor(RoleAddress.Acceptor(new NodeId("node-3"))));
        Assert.False(read.IsFor(RoleAddress.Learner(Receiver.Node)));
        Assert.True(Pass(Said.For(Receiver with { Name = "" }), _one, _same).IsFor(Receiver));
        Assert.False(Pass(Said, _one, _same).IsFor(Receiver));
    }

    [Fact(DisplayName = "A message to an outside process should not be sealed, because that process has no key")]
    public void What_processes_outside_are_told_should_not_be_sealed()
    {
        var answer = Pass(Said.For(RoleAddress.Client(Client)), _one, _same).ForOutside();

        Assert.Equal(Said.Message, Pass(answer, _same, _none).Message);
    }

    [Fact(DisplayName = "Concurrent threads should seal with one key and never reuse a nonce")]
    public async Task Many_threads_should_seal_by_one_key()
    {
        const int Each = 500;
        var (from, to) = (new GroupKey("a key"), new GroupKey("a key"));

        var payloads = (await Task.WhenAll(Enumerable.Range(0, 8).Select(i => Task.Run(() =>
            Enumerable.Range(0, Each).Select(_ => (Number: i, Payload: from.Seal(Number(i)))).ToList()))))
            .SelectMany(l => l).ToList();

        Assert.Equal(8 * Each, payloads.Select(l => Convert.ToHexString(l.Payload.AsSpan(0, 24))).Distinct().Count());
        Assert.All(payloads.AsParallel().Select(l => (l.Number, Message: Open(to, l.Payload))).ToList(), l =>
            Assert.Equal(l.Number, l.Message));
    }

    private static Int32Value Number(int value) => new() { Value = value };

    private static int? Open(GroupKey key, byte[] payload) => key.Open(payload, Int32Value.Parser.ParseFrom)?.Value;

    public void Dispose()
    {
        foreach (var system in new[] { _one, _same, _other, _none })
            system.Dispose();
    }

    private static Packet Pass(Packet packet, ActorSystem from, ActorSystem to)
    {
        var back = Assert.IsType<Packet>(SerializerOf(to).FromBinary(SerializerOf(from).ToBinary(packet.Local()),
            SerializerOf(from).Manifest(packet)));
        Assert.False(back.IsFromHere);
        return back;
    }

    private static SerializerWithStringManifest SerializerOf(ActorSystem system) =>
        (SerializerWithStringManifest)system.Serialization.FindSerializerForType(typeof(Packet));

    private static ActorSystem System(string key) => ActorSystem.Create("keys",
        ConfigurationFactory.ParseString($"akka.consensus.group-key = \"{key}\"").WithFallback(Consensus.DefaultConfig()));
}
