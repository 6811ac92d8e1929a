using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Remote;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Security;

/// <summary>What an application still can do on a hardened node.</summary>
public sealed class HardenedApplicationSpec
{
    // Without a hand-over the singleton would move only after all retries, which take longer than a test waits.
    private const string Quick = """
        akka.cluster {
          gossip-interval = 50ms, leader-actions-interval = 50ms, periodic-tasks-initial-delay = 50ms
          singleton { hand-over-retry-interval = 100ms, min-number-of-hand-over-retries = 10000 }
          singleton-proxy.singleton-identification-interval = 100ms
          sharding { retry-interval = 100ms, waiting-for-state-timeout = 500ms }
        }
        """;

    [Fact]
    public async Task A_singleton_and_shards_should_answer_from_another_node_and_be_handed_over()
    {
        using var first = Node();
        using var second = Node();
        await Task.WhenAll(first.StartAsync(), second.StartAsync());
        var (one, two) = (Cluster.Cluster.Get(first.System()), Cluster.Cluster.Get(second.System()));
        await one.JoinAsync(one.SelfAddress).WaitAsync(Patience);
        await AnswersFromAsync<Entity>(first, one.SelfAddress);
        await two.JoinAsync(one.SelfAddress).WaitAsync(Patience);

        await AnswersFromAsync<Sole>(second, one.SelfAddress);
        await AnswersFromAsync<Entity>(second, one.SelfAddress);

        // The answer comes after the selections on the same connection, so they have been judged by then.
        second.System().ActorSelection($"{one.SelfAddress}/user/sole-proxy").Tell("where?");
        second.System().ActorSelection($"{one.SelfAddress}/system/sharding/orders").Tell("where?");
        await second.System().ActorSelection($"{one.SelfAddress}/user/sole").ResolveOne(Patience);
        Assert.Subset(
            new HashSet<string>([.. UntrustedMode.SelectionPaths, "/user/sole", "/user/sole/sole", "/system/sharding/replicator",
                "/system/sharding/ordersCoordinator", "/system/sharding/ordersCoordinator/singleton/coordinator"]),
            ((IRemoteActorRefProvider)((ExtendedActorSystem)first.System()).Provider).RemoteSettings.TrustedSelectionPaths);

        await first.StopAsync().WaitAsync(Patience);

        await AnswersFromAsync<Sole>(second, two.SelfAddress);
        await AnswersFromAsync<Entity>(second, two.SelfAddress);
        await second.StopAsync().WaitAsync(Patience);
    }

    [Fact]
    public async Task Events_and_snapshots_in_JSON_should_be_stored_and_recovered()
    {
        var folder = Directory.CreateTempSubdirectory("akka-consensus-").FullName;
        using var host = TestHost.Create(akka => akka.WithHardenedSerialization().AddHocon($$"""
            akka.persistence {
              journal.inmem.class = "{{typeof(SerializingJournal).FullName}}, {{typeof(SerializingJournal).Assembly.GetName().Name}}"
              snapshot-store { plugin = "akka.persistence.snapshot-store.local", local.dir = {{Quoted(folder)}} }
            }
            """, HoconAddMode.Prepend));
        await host.StartAsync();
        var basket = host.System().ActorOf(Props.Create(() => new Basket()));

        await basket.Ask<string>(new Item("tea"), Patience);
        var saved = await basket.Ask<object>(true, Patience);
        Assert.True(saved is SaveSnapshotSuccess, $"{(saved as SaveSnapshotFailure)?.Cause}");
        await basket.Ask<string>(new Item("milk"), Patience);

        Assert.Equal("tea milk", await host.System().ActorOf(Props.Create(() => new Basket())).Ask<string>("what?", Patience));
        await host.StopAsync();
        Directory.Delete(folder, recursive: true);
    }

    private static IHost Node() => TestHost.Create(akka => akka
        .AddHocon(Quick, HoconAddMode.Prepend)
        .WithRemoting("127.0.0.1", 0)
        .WithClustering()
        .WithHardenedSerialization()
        .WithSingleton<Sole>("sole", Props.Create(() => new Sole()))
        .WithShardRegion<Entity>("orders", _ => Props.Create(() => new Entity()), HashCodeMessageExtractor.Create(1, _ => "42", m => m),
            new ShardOptions { StateStoreMode = StateStoreMode.DData }));

    // Asks again, because a message may be lost during a hand-over.
    private static Task AnswersFromAsync<TKey>(IHost host, Address address) => UntilAsync(async () =>
    {
        var asked = host.Services.GetRequiredService<ActorRegistry>().Get<TKey>().Ask<string>("where?", TimeSpan.FromMilliseconds(500));
        return await Task.WhenAny(asked) is { IsCompletedSuccessfully: true } && await asked == address.ToString();
    }, () => $"no answer of {typeof(TKey).Name} from {address}");

    /// <summary>Has no serializer of its own.</summary>
    public sealed record Item(string Name);

    /// <summary>Akka's journal in memory, which passes each event through its bytes, as a database does.</summary>
    public sealed class SerializingJournal : Persistence.Journal.MemoryJournal
    {
        public override Task ReplayMessagesAsync(IActorContext context, string persistenceId, long fromSequenceNr, long toSequenceNr,
            long max, Action<IPersistentRepresentation> recoveryCallback) =>
            base.ReplayMessagesAsync(context, persistenceId, fromSequenceNr, toSequenceNr, max, stored =>
            {
                var serializer = context.System.Serialization.FindSerializerFor(stored.Payload);
                recoveryCallback(stored.WithPayload(serializer.FromBinary<Item>(serializer.ToBinary(stored.Payload))));
            });
    }

    private sealed class Basket : ReceivePersistentActor
    {
        private string _items = "";
        private IActorRef _asker = ActorRefs.Nobody;

        public Basket()
        {
            Recover<Item>(Add);
            Recover<SnapshotOffer>(offer => Add((Item)offer.Snapshot));
            Command<Item>(item => Persist(item, stored =>
            {
                Add(stored);
                Sender.Tell(_items);
            }));
            Command<bool>(_ =>
            {
                _asker = Sender;
                SaveSnapshot(new Item(_items));
            });
            Command<string>(_ => Sender.Tell(_items));
            CommandAny(saved => _asker.Tell(saved));
        }

        public override string PersistenceId => "basket";

        private void Add(Item item) => _items = $"{_items} {item.Name}".Trim();
    }

    private class Sole : ReceiveActor
    {
        public Sole() => Receive<string>(_ => Sender.Tell(Cluster.Cluster.Get(Context.System).SelfAddress.ToString()));
    }

    private sealed class Entity : Sole;
}
