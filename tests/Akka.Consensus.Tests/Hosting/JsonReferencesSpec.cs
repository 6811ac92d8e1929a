using System.Collections.Immutable;
using System.Runtime.Serialization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Actor;
using Akka.Actor.Dsl;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Hosting;
using Akka.Consensus.Objects;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>Actor references, paths and addresses in the types of <c>WithJsonSerializer</c>, under hardening.</summary>
public sealed partial class JsonReferencesSpec : TestBed
{
    private const int Id = 7001;

    public interface IData;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Each_kind_of_reference_should_be_read_back_wherever_it_is(bool isSourceGenerated)
    {
        var system = await StartAsync(isSourceGenerated ? Generated.Default.Options : null);
        var (running, stopped) = (system.ActorOf(Props.Empty), system.ActorOf(Props.Empty));
        await stopped.GracefulStop(Patience);
        var remote = system.Provider.ResolveActorRef("akka.tcp://other@127.0.0.1:1/user/a%20b#7");
        IActorRef[] actors = [running, stopped, remote, system.DeadLetters, system.IgnoreRef, ActorRefs.Nobody];

        foreach (var actor in actors.Append(ActorRefs.NoSender))
            Assert.Equal(new Subscribe(actor), ReadBack(system, new Subscribe(actor)));
        Assert.Same(running, ReadBack(system, new Subscribe(running)).ReplyTo);
        var nested = new Directory([.. actors], actors.ToDictionary(actor => actor, actor => new Subscribe(actor)),
            new() { [running.Path] = remote.Path, [remote.Path] = running.Path.Root });
        Assert.Null(ObjectComparison.FindDifference(nested, ReadBack(system, nested), ObjectComparison.Scope.State));
    }

    [Fact]
    public async Task Another_node_should_reach_an_actor_and_the_sender_of_an_Ask()
    {
        var (here, there) = (await StartAsync(), await StartAsync());
        var server = there.ActorOf(actor => actor.Receive<Subscribe>((request, _) => request.ReplyTo!.Tell("hello")));
        var remote = here.Provider.ResolveActorRef(Akka.Serialization.Serialization.SerializedActorPath(server));
        var greeted = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);

        remote.Tell(new Subscribe(here.ActorOf(actor => actor.Receive<string>((text, _) => greeted.SetResult(text)))));

        Assert.Equal("hello", await greeted.Task.WaitAsync(Patience));
        Assert.Equal("hello", await remote.Ask<string>(sender => new Subscribe(sender), Patience, CancellationToken.None));

        // An operation is written outside Akka.Remote, which otherwise supplies the address.
        var relay = here.ActorOf(actor => actor.Receive<Subscribe>((request, _) =>
            server.Tell(Operations.Read(there, Operations.Write(here, request)))));
        Assert.Equal("hello", await relay.Ask<string>(sender => new Subscribe(sender), Patience, CancellationToken.None));
    }

    [Fact]
    public async Task An_entity_should_keep_references_in_its_operations_results_and_snapshots()
    {
        var system = await StartAsync(more: akka => akka.WithConsensusForDevelopment().AddHocon("""
            akka.consensus.transactions.snapshot-interval = 1
            akka.persistence.snapshot-store.plugin = akka.persistence.snapshot-store.inmem
            """, HoconAddMode.Prepend));
        var topic = system.ActorOf(Props.Create<Topic>());
        var (running, stopped) = (system.ActorOf(Props.Empty), system.ActorOf(Props.Empty));
        await stopped.GracefulStop(Patience);
        IActorRef[] actors = [running, stopped, ActorRefs.Nobody];

        foreach (var actor in actors)
        {
            var transaction = AtomicCommit.Get(system).Begin();
            transaction.Enlist(topic, new Subscribe(actor));
            Assert.Equal(new Subscribe(actor), Assert.IsType<Committed>(await transaction.ExecuteAsync(Patience)).ResultOf<Subscribe>(0));
        }

        var store = Persistence.Persistence.Instance.Apply(system).SnapshotStoreFor("");
        var load = new Persistence.LoadSnapshot("topic", Persistence.SnapshotSelectionCriteria.Latest, long.MaxValue);
        await UntilAsync(async () =>
            (await store.Ask<Persistence.LoadSnapshotResult>(load, Patience)).Snapshot?.Snapshot is ParticipantCheckpoint kept
            && ((Subscribers)Operations.Read(system, kept.State!)).Actors.Count == actors.Length);
        await topic.GracefulStop(Patience);
        Assert.Equal(actors, (await system.ActorOf(Props.Create<Topic>()).Ask<Subscribers>("state", Patience)).Actors);
    }

    [Fact]
    public async Task Text_that_is_no_actor_path_should_be_refused()
    {
        var system = await StartAsync();

        foreach (var value in new[] { "\"\"", "\"/user/a\"", "\"no path\"", "7", """{"$type":"System.Text.StringBuilder"}""" })
        {
            Assert.Throws<SerializationException>(() => Read(nameof(Subscribe), $$"""{"ReplyTo":{{value}}}"""));
            Assert.Throws<SerializationException>(() => Read(nameof(Directory), $$$"""{"Moves":{"akka://shop/user":{{{value}}} }}"""));
        }

        object Read(string manifest, string json) => system.Serialization.Deserialize(Encoding.UTF8.GetBytes(json), Id, manifest);
    }

    [Fact]
    public async Task What_could_be_written_before_should_keep_its_bytes_and_the_options_should_stay_unchanged()
    {
        var options = new JsonSerializerOptions { Converters = { new ByName() } };
        var system = await StartAsync(options);
        var (own, node) = (new Subscribe(system.DeadLetters), new Node(system.Provider.DefaultAddress));

        Assert.Equal(node, ReadBack(system, node));
        Assert.False(options.IsReadOnly);
        Assert.Single(options.Converters);
        foreach (var value in new object[] { own, node })
            Assert.Equal(JsonSerializer.SerializeToUtf8Bytes(value, options), system.Serialization.Serialize(value));
    }

    private static T ReadBack<T>(ExtendedActorSystem system, T value)
        where T : IData => (T)Operations.Read(system, Operations.Write(system, value));

    private async Task<ExtendedActorSystem> StartAsync(JsonSerializerOptions? options = null, Action<AkkaConfigurationBuilder>? more = null)
    {
        var host = TestHost.Create(akka =>
        {
            akka.WithRemoting("127.0.0.1", 0).WithJsonSerializer<IData>(Id, options).WithHardenedSerialization();
            more?.Invoke(akka);
        });
        await StartHostAsync(host);
        return (ExtendedActorSystem)host.System();
    }

    public sealed record Subscribe(IActorRef? ReplyTo) : IData;

    public sealed record Directory(HashSet<IActorRef> All, Dictionary<IActorRef, Subscribe> ByActor, Dictionary<ActorPath, ActorPath> Moves)
        : IData;

    public sealed record Subscribers(ImmutableList<IActorRef> Actors) : IData;

    public sealed record Node(Address Address) : IData;

    [JsonSerializable(typeof(Subscribe))]
    [JsonSerializable(typeof(Directory))]
    private sealed partial class Generated : JsonSerializerContext;

    private sealed class ByName : JsonConverter<IActorRef>
    {
        public override IActorRef Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => ActorRefs.Nobody;

        public override void Write(Utf8JsonWriter writer, IActorRef value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.Path.Name);
    }

    private sealed class Topic() : TransactionalActor<Subscribers>(new Subscribers([]))
    {
        public override string PersistenceId => "topic";

        protected override IEnumerable<string> KeysOf(object operation) => ["all"];

        protected override Vote Check(Subscribers state, object operation, out string? reason)
        {
            reason = null;
            return Vote.Yes;
        }

        protected override Subscribers Apply(Subscribers state, object operation) => new(state.Actors.Add(((Subscribe)operation).ReplyTo!));

        protected override object ResultOf(Subscribers state, object operation) => operation;

        protected override void OnMessage(object message) => Sender.Tell(State);
    }
}
