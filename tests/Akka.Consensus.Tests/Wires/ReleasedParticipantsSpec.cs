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
using Akka.Persistence.Sql.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Wires;

/// <summary>The events and snapshots of the participants of releases 1.0 and 2.0.</summary>
/// <remarks>
/// f066defc wrote format-4-1.0-participants.zip, which is never written again. A sole voter ran this spec's region, and was killed. Each
/// request has the id "pay-AMOUNT", and deposits into both "ada" and "bob". Their results, and the value of a refusal, are the balance.
/// <code>
///                                     in ada's snapshot   in her later events
/// committed                           1                   100
/// refused by "ada"                    -1                  -2
/// a command of "ada"                  10                  1,000
/// committed, and "ada" is in doubt                        10,000
/// </code>
/// The persistence id "locks" is that of a <c>LocksParticipant</c>. It has committed one transaction, and is in doubt about a second,
/// which the voter has stored too, and for which "cy" has not voted.
/// <para>6ef48100 wrote format-6-participants.zip, which is never written again, in the same way, but without "locks". Before the last
/// request, it ran twelve deposits of 0 at the same time, with the ids "burst-0" to "burst-11", so that votes could be stacked.</para>
/// </remarks>
public sealed class ReleasedParticipantsSpec : TestBed
{
    private const string OfFirstRelease = "format-4-1.0-participants.zip";

    public interface IData;

    private string Database => $"Data Source={Folder}/application.db;Pooling=false";

    [Theory]
    [InlineData(OfFirstRelease, 0)]
    [InlineData("format-6-participants.zip", 12)]
    public async Task The_entities_should_recover_complete_their_transaction_and_recognize_each_request(string archive, int burst)
    {
        Extract(archive);

        // The second start reads what this version has written behind the old rows.
        for (var start = 0; start < 2; start++)
        {
            using var host = CreateHost();
            await host.StartAsync();
            var system = host.System();
            Cluster.Cluster.Get(system).Join(Cluster.Cluster.Get(system).SelfAddress);
            var accounts = await ClusterSharding.Get(system).StartAsync("account", id => Props.Create<Account>(id),
                ClusterShardingSettings.Create(system), HashCodeMessageExtractor.Create(1, _ => null));

            foreach (var (amount, balance) in new[] { (1, 1), (100, 111), (10_000, 11_111) })
                Assert.Equal(new Balance(balance), Assert.IsType<Committed>(await PayAsync(amount)).ResultOf<Balance>("ada"));
            foreach (var (amount, balance) in new[] { (-1, 1), (-2, 111) })
            {
                var refusal = Assert.IsType<Aborted>(await PayAsync(amount));
                Assert.Equal(("negative", new Balance(balance)), (refusal.Reason, refusal.Value as Balance));
            }

            for (var i = 0; i < burst; i++)
                Assert.Equal(new Balance(1_111), Assert.IsType<Committed>(await PayAsync(0, $"burst-{i}")).ResultOf<Balance>("ada"));

            var read = Assert.IsType<Committed>(await PayAsync(0));
            Assert.Equal((11_111, 10_101), (read.ResultOf<Balance>("ada").Amount, read.ResultOf<Balance>("bob").Amount));
            Assert.Empty(ParticipantProblems.Of(system).Degrading);
            await host.StopAsync();
            await LocalGroup.UntilClosedAsync(system);

            Task<TransactionOutcome> PayAsync(long amount, string? id = null)
            {
                var request = AtomicCommit.Get(system).Begin(new TransactionOptions { Id = amount == 0 ? id : $"pay-{amount}" });
                request.EnlistEntity(accounts, "ada", new Deposit(amount));
                request.EnlistEntity(accounts, "bob", new Deposit(amount));
                return request.ExecuteAsync(Patience);
            }
        }
    }

    [Fact]
    public void The_operations_in_the_journal_of_a_locks_participant_should_be_read()
    {
        Extract(OfFirstRelease);
        using var connection = new SqliteConnection(Database);
        connection.Open();
        using var query = connection.CreateCommand();
        query.CommandText = "SELECT message FROM journal WHERE persistence_id = 'locks' ORDER BY sequence_number";
        using var rows = query.ExecuteReader();
        var votes = rows.Cast<System.Data.IDataRecord>().Select(row => MessageCodec.ReadEvent((byte[])row[0])).OfType<Prepared>();

        using var system = (ExtendedActorSystem)ActorSystem.Create("reader", Consensus.DefaultConfig());
        var operations = votes.Select(vote => Operations.Read(system, vote.Operation));

        Assert.Equal(["one other", "open"], operations.Cast<HoldLocks>().Select(hold => string.Join(' ', hold.Locks.Select(l => l.Name))));
    }

    private void Extract(string archive) => ZipFile.ExtractToDirectory(
        Path.Combine(Repository.Root, "tests", "Akka.Consensus.Tests", "testdata", "released", archive), Folder);

    private IHost CreateHost() => TestHost.Create(akka => akka.WithRemoting("127.0.0.1", 0).WithClustering()
        .WithSqlPersistence(Database, "SQLite.MS").WithJsonSerializer<IData>(7001)
        .WithConsensus(new ConsensusOptions { NodeId = "node-1", Members = ["node-1"], DataDirectory = Path.Combine(Folder, "voter") })
        .AddHocon($$"""
            akka.consensus.client.session-ttl = 10m
            akka.persistence.journal.sql.replay-filter.mode = off
            akka.cluster { {{TestCluster.Swift}}, sharding { state-store-mode = ddata, distributed-data.durable.keys = [] } }
            """, HoconAddMode.Prepend));

    [JsonManifest("deposit")]
    public sealed record Deposit(long Amount) : IData;

    [JsonManifest("credited")]
    public sealed record Credited(long Amount) : IData;

    [JsonManifest("balance")]
    public sealed record Balance(long Amount) : IData;

    /// <summary>It refuses nothing, so the refusals are the stored ones.</summary>
    private sealed class Account(string id) : TransactionalActor<Balance>(new Balance(0))
    {
        public override string PersistenceId => $"account-{id}";

        protected override bool SupportsFormerClass => false;

        protected override IEnumerable<string> KeysOf(object operation) => ["balance"];

        protected override Vote Check(Balance state, object operation, out string? reason)
        {
            reason = null;
            return Vote.Yes;
        }

        protected override Balance Apply(Balance state, object operation) => new(state.Amount + ((Deposit)operation).Amount);

        protected override Balance ApplyFormerEvent(Balance state, object formerEvent) =>
            new(state.Amount + ((Credited)formerEvent).Amount);

        protected override object ResultOf(Balance state, object operation) => state;

        protected override void OnMessage(object message) => Unhandled(message);
    }
}
