using System.IO.Compression;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Hosting;
using Akka.Consensus.Serialization;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Runtime;
using Akka.Hosting;
using Akka.Persistence.Sql;
using Akka.Remote.Hosting;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Wires;

/// <summary>The pruned journals of release 0.7, whose operations, results and states are from <c>WithJsonSerializer</c>.</summary>
/// <remarks>
/// 607be5a6 wrote format-4-pruned.zip, which is never written again. A sole voter ran this spec's region with a snapshot interval of 24,
/// and was killed. The types with a <c>JsonManifest</c> had other names. First "ada" and "bob" each made 200 deposits of 10^9 by
/// <c>TryChange</c>, within 20 days of the pruning clock, and pruned 94 of them. Then each of these requests had both as participants:
/// <code>
///                                                        in ada's snapshot   in her later events
/// finished, with a fingerprint                           1
/// refused by "ada" with a value                          -1                  -2
/// refused, but not finally ("stale")                     -3
/// timed out, which has raised a barrier                  "late-1"            "late-2"
/// committed by two-phase commit, and "ada" is in doubt   10                  10^5
/// committed by Paxos Commit, and "ada" is in doubt       10^3                10^7
/// undecided, one for each protocol                                           10^6, 10^8
/// </code>
/// The ids are "pay-AMOUNT". Dots extend those in doubt to 110 characters, which is more than the id of an attempt keeps.
/// </remarks>
public sealed class ReleasedPruningSpec : TestBed
{
    private const int LongId = 110;

    public ReleasedPruningSpec() => ZipFile.ExtractToDirectory(
        Path.Combine(Repository.Root, "tests", "Akka.Consensus.Tests", "testdata", "released", "format-4-pruned.zip"), Folder);

    public interface IData;

    private string Database => $"Data Source={Folder}/application.db;Pooling=false";

    [Fact]
    public void The_rows_should_be_read_with_their_barriers_owners_times_and_marks()
    {
        const string Owner = "entity:account/ada";
        var kept = Read<ParticipantCheckpoint>("snapshot", "snapshot")[^1];

        Assert.Equal((Owner, 95, 5), (kept.Owner, kept.DeletedUpTo, kept.Marks.Count));
        Assert.Equal([Owner], kept.Branches.Select(branch => branch.Owner).Distinct());
        Assert.Contains(kept.Barriers, barrier => barrier.Key == RequestTags.KeyOf("late-1"));
        Assert.DoesNotContain(default, kept.Ended.Select(ended => ended.At).DefaultIfEmpty());
        Assert.Equal([Owner], Read<Prepared>("journal", "message").Select(prepared => prepared.Owner).Distinct());
        Assert.Contains(Read<ParticipantStarted>("journal", "message").SelectMany(started => started.Barriers),
            barrier => barrier.Key == RequestTags.KeyOf("late-2"));
    }

    [Fact]
    public async Task The_entities_should_recover_complete_their_transactions_and_recognize_each_request()
    {
        // The second start reads what this version has written behind the old rows.
        for (var start = 0; start < 2; start++)
        {
            using var host = CreateHost();
            await host.StartAsync();
            var system = host.System();
            Cluster.Cluster.Get(system).Join(Cluster.Cluster.Get(system).SelfAddress);
            var accounts = await ClusterSharding.Get(system).StartAsync("account", id => Props.Create<Account>(id),
                ClusterShardingSettings.Create(system), HashCodeMessageExtractor.Create(1, _ => null));

            await RepeatRequestsAsync(AtomicCommit.Get(system), accounts);
            foreach (var id in new[] { "ada", "bob" })
            {
                await UntilAsync(async () => !await accounts.Ask<bool>(new ShardingEnvelope(id, "is held"), Patience));
                await UntilAsync(() => ActiveTransactions.Get(system).List().Count == 0);
                Assert.Equal(new Balance(200_010_101_011), await accounts.Ask<Balance>(new ShardingEnvelope(id, "balance"), Patience));
            }

            Assert.Empty(ParticipantProblems.Of(system).Degrading);
            await host.StopAsync();
            await LocalGroup.UntilClosedAsync(system);
        }
    }

    private static async Task RepeatRequestsAsync(IAtomicCommit commit, IActorRef accounts)
    {
        foreach (var amount in new long[] { 10, 1_000, 100_000, 10_000_000 })
            Assert.Equal(new Slip("ada", amount), await ResultOfAsync($"pay-{amount}".PadRight(LongId, '.'), amount));
        foreach (var amount in new long[] { -1, -2 })
            Assert.Equal(new Slip("ada", amount), Assert.IsType<Aborted>(await ExecuteAsync($"pay-{amount}", amount)).Value);
        Assert.Equal(new Slip("ada", 1), await ResultOfAsync("pay-1", amount: 7, fingerprint: "first"));

        // These have not used up their ids.
        foreach (var id in new[] { "stale", "late-1", "late-2" })
            Assert.Equal(new Slip("ada", 0), await ResultOfAsync(id, amount: 0));

        async Task<Slip> ResultOfAsync(string id, long amount, string? fingerprint = null) =>
            Assert.IsType<Committed>(await ExecuteAsync(id, amount, fingerprint)).ResultOf<Slip>("ada");

        Task<TransactionOutcome> ExecuteAsync(string id, long amount, string? fingerprint = null)
        {
            var repeat = commit.Begin(new TransactionOptions { Id = id, Fingerprint = fingerprint });
            repeat.EnlistEntity(accounts, "ada", new Deposit(amount));
            repeat.EnlistEntity(accounts, "bob", new Deposit(amount));
            return repeat.ExecuteAsync(Patience);
        }
    }

    private IHost CreateHost()
    {
        var database = $"provider-name = SQLite.MS, connection-string = {Quoted(Database)}, parallelism = 1";
        return TestHost.Create(akka => akka.WithRemoting("127.0.0.1", 0).WithClustering().WithJsonSerializer<IData>(7001)
            .WithConsensus(new ConsensusOptions { NodeId = "node-1", Members = ["node-1"], DataDirectory = Path.Combine(Folder, "voter") })
            .AddHocon($$"""
                akka.consensus { client.session-ttl = 10m, transactions { snapshot-interval = 24, prune-events-after = 7d } }
                akka.cluster { {{TestCluster.Swift}}, sharding { state-store-mode = ddata, distributed-data.durable.keys = [] } }
                akka.persistence {
                  journal { plugin = akka.persistence.journal.sql, sql { {{database}}, replay-filter.mode = off } }
                  snapshot-store { plugin = akka.persistence.snapshot-store.sql, sql { {{database}} } }
                }
                """, HoconAddMode.Prepend)
            .AddHocon(SqlPersistence.DefaultConfiguration, HoconAddMode.Append));
    }

    private List<T> Read<T>(string table, string column)
    {
        using var connection = new SqliteConnection(Database);
        connection.Open();
        using var query = connection.CreateCommand();
        query.CommandText = $"SELECT {column} FROM {table} WHERE persistence_id = 'account-ada' ORDER BY sequence_number";
        using var rows = query.ExecuteReader();
        return [.. rows.Cast<System.Data.IDataRecord>().Select(row => MessageCodec.ReadEvent((byte[])row[0])).OfType<T>()];
    }

    [JsonManifest("deposit")]
    public sealed record Deposit(long Amount) : IData;

    [JsonManifest("balance")]
    public sealed record Balance(long Amount) : IData;

    [JsonManifest("Receipt")]
    public sealed record Slip(string Account, long Amount) : IData;

    /// <summary>It refuses nothing and computes only empty results, so the others are the stored ones.</summary>
    private sealed class Account(string id) : TransactionalActor<Balance>(new Balance(0))
    {
        public override string PersistenceId => $"account-{id}";

        private bool IsHeld => Enumerable.Range(0, 9).Any(zeros => HolderOf("1" + new string('0', zeros)) is not null);

        protected override IEnumerable<string> KeysOf(object operation) => [$"{((Deposit)operation).Amount}"];

        protected override Vote Check(Balance state, object operation, out string? reason)
        {
            reason = null;
            return Vote.Yes;
        }

        protected override Balance Apply(Balance state, object operation) => new(state.Amount + ((Deposit)operation).Amount);

        protected override object ResultOf(Balance state, object operation) => new Slip(id, 0);

        private protected override bool AwaitsVotes(object message) => message is not "is held";

        protected override void OnMessage(object message) => Sender.Tell(message is "is held" ? IsHeld : State);
    }
}
