using System.IO.Compression;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Hosting;
using Akka.Consensus.Replication;
using Akka.Consensus.Tests.Seats;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Runtime;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Wires;

/// <summary>The SQLite databases of an application of releases 0.8, 0.9 and 2.0, with seats and converted actors.</summary>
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
/// ad977704 wrote format-5-0.9.zip, which is never written again, with the same content. There, SaveSnapshot stores a checkpoint after the
/// conversion. The votes for the register were deleted, and a later holder of the seat wrote them again. So their stream has two writers.
/// The table of seats has recorded that loss. There are two more products:
/// <code>
/// "saved"         the rows of all, the request "refill" (10^4), SaveSnapshot, and a command (10^6)
/// "emptied"       by the former class: 1 and 10, which it deleted without a snapshot. Then "refill", and a command (10^6)
/// </code>
/// The store refused the checkpoint of "emptied", so only <see cref="ParticipantStarted.DiscardedUpTo"/> explains its missing events.
/// <para>6ef48100 wrote format-6-seats.zip, which is never written again, like that of 0.9, but without the loss and "emptied".</para>
/// </remarks>
[Trait("Tier", "gate")]
public sealed class ReleasedSeatsSpec : TestBed
{
    public const long LateToken = 1_587_915_771_208;

    private const string OfNinthRelease = "format-5-0.9.zip";
    private const string OfSecondMajorRelease = "format-6-seats.zip";

    private static readonly DataLoss RecordedLoss = new(NoticedIn: 21, IntactIn: 20, LossPhase.Over)
    {
        IsDeletion = true,
        LongestSession = TimeSpan.FromMinutes(1),
        UnixTime = TimeSpan.FromTicks(17_990_774_287_938_024),
    };

    private static readonly string Settings = $"""
        maps.stock.strategy = paxos, transactions.snapshot-interval = 24
        state-machines.counter = "{typeof(ReadmeStateMachine.Counter).AssemblyQualifiedName}"
        """;

    public interface IData;

    [Theory]
    [InlineData("format-5.zip", "seat-0~9d0f98ef", 1_587_914_703_214, LateToken)]
    [InlineData(OfNinthRelease, "seat-0~940344b3", 1_592_591_008_542, 1_592_591_293_833)]
    [InlineData(OfSecondMajorRelease, "seat-0~5d6a254d", 1_610_867_702_148, 1_610_868_021_077)]
    public async Task A_replica_should_take_the_voters_seat_and_continue_the_group_and_its_converted_actors(
        string archive, string id, long earlyToken, long lateToken)
    {
        await ZipFile.ExtractToDirectoryAsync(
            Path.Combine(Repository.Root, "tests", "Akka.Consensus.Tests", "testdata", "released", archive), Folder);

        // The second start reads what this version has written behind the old rows.
        for (var start = 0; start < 2; start++)
        {
            await using var replica = await Replica.StartAsync(AddPersistence, Path.Combine(Folder, $"{start}"), Settings);

            await AssertGroupAsync(replica, id, earlyToken, lateToken);
            var products = await StartProductsAsync(replica.System);
            await AssertRepeatAsync(replica.System, products, "early", 10_000, ("stopped", 11_111), ("checkpointed", 11_111));
            await AssertRepeatAsync(replica.System, products, "late", 100_000, ("stopped", 111_111), ("checkpointed", 111_111));
            await AssertCountsAsync(products, added: start, ("converting", 1_111), ("stopped", 1_111_111), ("checkpointed", 1_111_111));
            if (archive == OfNinthRelease)
            {
                Assert.Equal(RecordedLoss, replica.Keeper.Read(holder => holder.View.Table.Loss));
                await AssertRepeatAsync(replica.System, products, "refill", 10_000, ("emptied", 10_000), ("saved", 11_111));
                await AssertCountsAsync(products, added: start, ("emptied", 1_010_000), ("saved", 1_011_111));
            }
            else if (archive == OfSecondMajorRelease)
            {
                await AssertRepeatAsync(replica.System, products, "refill", 10_000, ("saved", 11_111));
                await AssertCountsAsync(products, added: start, ("saved", 1_011_111));
            }

            Assert.Empty(ParticipantProblems.Of(replica.System).Degrading);
        }
    }

    private static async Task AssertGroupAsync(Replica replica, string id, long earlyToken, long lateToken)
    {
        // The archive is like a restored dump. Even its first token must exceed those that an upgraded group has granted since.
        var granted = FencingToken.Of(BeginEpoch.Usual, new FencingToken(lateToken).Number);
        Assert.InRange(await replica.TokenAsync(), granted.Value + 1, long.MaxValue);
        Assert.Equal((id, true), (replica.Id, replica.Consensus.Peers.Identity.Membership.HasSeats));
        Assert.Equal(3, replica.Keeper.Read(holder => holder.View.Table.Seats.Length));
        Assert.Equal([("early", earlyToken), ("late", lateToken)],
            (await replica.Locks.ListAsync()).Where(held => held.Name is "early" or "late").Select(held => (held.Name, held.Token.Value)));
        Assert.Equal("first", await ConsensusRegister.Get(replica.System).DecideAsync("decided", "second"));
        var stock = new TypedMap<int>(ReplicatedMaps.Get(replica.System).Get("stock"));
        Assert.Equal((7, 9), ((await stock.GetAsync("apples")).Value, (await stock.GetAsync("pears")).Value));
        Assert.Equal(42, await ReplicatedStateMachines.Get(replica.System).Get<int, long>("counter").QueryAsync(0));
    }

    private static Task<IActorRef> StartProductsAsync(ActorSystem system)
    {
        Cluster.Cluster.Get(system).Join(Cluster.Cluster.Get(system).SelfAddress);
        return ClusterSharding.Get(system).StartAsync("product", id => Props.Create<Product>(id),
            ClusterShardingSettings.Create(system), HashCodeMessageExtractor.Create(1, _ => null));
    }

    /// <summary>Repeats a request, which must get the results of its first execution.</summary>
    private static async Task AssertRepeatAsync(ActorSystem system, IActorRef products, string request, long quantity,
        params (string Id, long Count)[] results)
    {
        var repeat = AtomicCommit.Get(system).Begin(new TransactionOptions { Id = request });
        foreach (var (id, _) in results)
            repeat.EnlistEntity(products, id, new Move(quantity));
        var committed = Assert.IsType<Committed>(await repeat.ExecuteAsync(Patience));
        Assert.Equal(results, results.Select(result => (result.Id, committed.ResultOf<Stock>(result.Id).Count)));
    }

    /// <summary>Adds 1 to each product, as each earlier start has done.</summary>
    private static async Task AssertCountsAsync(IActorRef products, int added, params (string Id, long Count)[] released)
    {
        foreach (var (id, count) in released)
            Assert.Equal(new Stock(count + added + 1), await products.Ask<Stock>(new ShardingEnvelope(id, new Adjusted(1)), Patience));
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
