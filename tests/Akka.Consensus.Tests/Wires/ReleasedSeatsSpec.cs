using System.IO.Compression;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Consensus.Actors;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Hosting;
using Akka.Consensus.Replication;
using Akka.Consensus.Tests.Seats;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Wires;

/// <summary>The SQLite database of an application of release 0.8, with seats and converted actors.</summary>
/// <remarks>
/// bbd399d0 wrote format-5.zip and format-5.backup, which are never written again. Three replicas took seats, with a takeover wait of 5 s.
/// Two were stopped, and the last was killed. The group has the locks, the register and the state machines of
/// <see cref="ReleasedDataSpec"/>. Each product has these rows, in this order, and its count is the sum of the numbers:
/// <code>
/// all             by the former class: 1, a snapshot, 10
/// all             by commands of the first deployment: 100, SaveSnapshot, 1,000
/// "converting"    nothing else
/// "stopped"       the requests "early" (10^4) and "late" (10^5), a command (10^6), SaveSnapshot, and a checkpoint
/// "checkpointed"  "early", a read without an id, 30 commands of 0 with a checkpoint among them, "late", and a command (10^6)
/// </code>
/// </remarks>
[Trait("Tier", "gate")]
public sealed class ReleasedSeatsSpec : TestBed
{
    public const long LateToken = 1_587_915_771_208;

    private const long EarlyToken = 1_587_914_703_214;

    private static readonly string Settings = $"""
        maps.stock.strategy = paxos, transactions.snapshot-interval = 24
        state-machines.counter = "{typeof(ReadmeStateMachine.Counter).AssemblyQualifiedName}"
        """;

    public interface IData;

    [Fact]
    public async Task A_replica_should_take_the_voters_seat_and_continue_the_group_and_its_converted_actors()
    {
        await ZipFile.ExtractToDirectoryAsync(
            Path.Combine(Repository.Root, "tests", "Akka.Consensus.Tests", "testdata", "released", "format-5.zip"), Folder);

        // The second start reads what this version has written behind the old rows.
        for (var start = 0; start < 2; start++)
        {
            await using var replica = await Replica.StartAsync(AddPersistence, Path.Combine(Folder, $"{start}"), Settings);

            await AssertGroupAsync(replica);
            await AssertProductsAsync(replica.System, added: start);
        }
    }

    private static async Task AssertGroupAsync(Replica replica)
    {
        Assert.InRange(await replica.TokenAsync(), LateToken + 1, long.MaxValue);
        Assert.Equal(("seat-0~9d0f98ef", Versions.Fifth), (replica.Id, replica.Consensus.Peers.Identity.Membership.Level));
        Assert.Equal(3, replica.Keeper.Read(holder => holder.View.Table.Seats.Length));
        Assert.Equal([("early", EarlyToken), ("late", LateToken)],
            (await replica.Locks.ListAsync()).Where(held => held.Name is "early" or "late").Select(held => (held.Name, held.Token.Value)));
        Assert.Equal("first", await ConsensusRegister.Get(replica.System).DecideAsync("decided", "second"));
        var stock = new TypedMap<int>(ReplicatedMaps.Get(replica.System).Get("stock"));
        Assert.Equal((7, 9), ((await stock.GetAsync("apples")).Value, (await stock.GetAsync("pears")).Value));
        Assert.Equal(42, await ReplicatedStateMachines.Get(replica.System).Get<int, long>("counter").QueryAsync(0));
    }

    private static async Task AssertProductsAsync(ActorSystem system, int added)
    {
        Cluster.Cluster.Get(system).Join(Cluster.Cluster.Get(system).SelfAddress);
        var products = await ClusterSharding.Get(system).StartAsync("product", id => Props.Create<Product>(id),
            ClusterShardingSettings.Create(system), HashCodeMessageExtractor.Create(1, _ => null));

        foreach (var (id, quantity, after) in new[] { ("early", 10_000, 11_111), ("late", 100_000, 111_111) })
        {
            var repeat = AtomicCommit.Get(system).Begin(new TransactionOptions { Id = id });
            repeat.EnlistEntity(products, "stopped", new Move(quantity));
            repeat.EnlistEntity(products, "checkpointed", new Move(quantity));
            var committed = Assert.IsType<Committed>(await repeat.ExecuteAsync(Patience));
            Assert.Equal((after, after), (committed.ResultOf<Stock>("stopped").Count, committed.ResultOf<Stock>("checkpointed").Count));
        }

        foreach (var (id, count) in new[] { ("converting", 1_111), ("stopped", 1_111_111), ("checkpointed", 1_111_111) })
            Assert.Equal(new Stock(count + added + 1), await products.Ask<Stock>(new ShardingEnvelope(id, new Adjusted(1)), Patience));
        Assert.Empty(ParticipantProblems.Of(system).Degrading);
    }

    private void AddPersistence(AkkaConfigurationBuilder akka) => akka
        .WithSqlPersistence($"Data Source={Folder}/application.db;Pooling=false", "SQLite.MS").WithJsonSerializer<IData>(7001)
        .AddHocon("""
            akka.persistence.journal.sql.replay-filter.mode = off
            akka.cluster.sharding { state-store-mode = ddata, distributed-data.durable.keys = [] }
            """, HoconAddMode.Prepend);

    [JsonManifest("adjusted")]
    public sealed record Adjusted(long Quantity) : IData;

    [JsonManifest("move")]
    public sealed record Move(long Quantity) : IData;

    [JsonManifest("stock")]
    public sealed record Stock(long Count) : IData;

    private sealed class Product(string id) : TransactionalActor<Stock>(new Stock(0))
    {
        public override string PersistenceId => $"product-{id}";

        protected override bool SupportsFormerClass => id == "converting";

        protected override Stock ApplyFormerEvent(Stock state, object formerEvent) => new(state.Count + ((Adjusted)formerEvent).Quantity);

        protected override Stock RestoreFormerSnapshot(object snapshot) => (Stock)snapshot;

        protected override IEnumerable<string> KeysOf(object operation) => ["count"];

        protected override Vote Check(Stock state, object operation, out string? reason)
        {
            reason = null;
            return Vote.Yes;
        }

        protected override Stock Apply(Stock state, object operation) => new(state.Count + ((Move)operation).Quantity);

        protected override void OnMessage(object message)
        {
            if (message is Adjusted adjusted)
                RunCommand(turn => turn.Persist(adjusted, _ => Sender.Tell(State)));
        }
    }
}
