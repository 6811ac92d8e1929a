using System.IO.Compression;
using Akka.Configuration;
using Akka.Consensus.Replication;
using Akka.Consensus.Tests.Journal;
using Akka.Consensus.Tests.Postgres;
using Xunit;

namespace Akka.Consensus.Tests.Wires;

/// <summary>A voter continues from what release 1.0 has written to each of its journal stores.</summary>
/// <remarks>
/// f066defc wrote the files format-4-1.0-STORE.zip, which are never written again. Each has the data directory "voter" of the sole voter
/// "node-1", which was killed. A database is beside it: application.db of SQLite, or database.sql from <c>pg_dump --inserts</c>.
/// <code>
/// in the snapshot   the lock "early", the register, 7 apples, the counter at 40, and the 144 large values of the map
/// only in the log   9 pears, the counter's last 2, and the lock "late"
/// </code>
/// The log is trimmed. The large values make both its checkpoint row and the snapshot larger than 2 MiB. So the store <c>plugin</c> has
/// split both into pieces, and <c>file</c> and <c>sqlite</c> the snapshot.
/// </remarks>
public abstract class ReleasedStoresSpec : TestBed
{
    private const int LargeValues = 144;
    private const int LargeValueBytes = 16_000;

    private static readonly string Settings = $"""
        client.request-timeout = 1m, maps.stock.strategy = paxos
        state-machines.counter = "{typeof(ReadmeStateMachine.Counter).AssemblyQualifiedName}"
        """;

    private Task ExtractAsync(string name) => ZipFile.ExtractToDirectoryAsync(
        Path.Combine(Repository.Root, "tests", "Akka.Consensus.Tests", "testdata", "released", $"format-4-1.0-{name}.zip"), Folder);

    private async Task AssertContinuesAsync(string store, Config? plugins, long earlyToken, long lateToken)
    {
        // The second start reads what this version has written behind the old rows.
        for (var start = 0; start < 2; start++)
        {
            await using var voter = new SoleVoter(Path.Combine(Folder, "voter"), $"{store}\n{Settings}", further: plugins);
            await voter.LockOnceAsync();

            var locks = ReplicatedLocks.Get(voter.System);
            Assert.Equal([("early", earlyToken), ("late", lateToken)], (await locks.ListAsync()).Select(l => (l.Name, l.Token.Value)));
            await using var next = await locks.Get("next").AcquireAsync(Patience);
            Assert.InRange(next.Token.Value, lateToken + 1, long.MaxValue);
            await ReleasedDataSpec.AssertStateAsync(voter, hasStateMachines: true);
            for (var i = 0; i < LargeValues; i++)
            {
                var large = await ReplicatedMaps.Get(voter.System).Get("stock").GetAsync($"large-{i}");
                Assert.Equal(Enumerable.Repeat((byte)i, LargeValueBytes).ToArray(), large.Value.ToArray());
            }
        }
    }

    public sealed class OnDisk : ReleasedStoresSpec
    {
        [Theory]
        [InlineData("file", 5, 555)]
        [InlineData("sqlite", 4, 556)]
        public async Task A_voter_should_continue_from_its_directory(string store, long earlyToken, long lateToken)
        {
            await ExtractAsync(store);

            await AssertContinuesAsync($"journal.store = {store}", plugins: null, earlyToken, lateToken);
        }

        [Fact]
        public async Task A_voter_should_continue_from_the_applications_plugins()
        {
            await ExtractAsync("plugin-sqlite");
            var plugins = PluginVoterSpec.Plugins("SQLite.MS", $"Data Source={Folder}/application.db;Pooling=false");

            await AssertContinuesAsync("journal.store = plugin", plugins, earlyToken: 5, lateToken: 556);
        }
    }

    [Collection(PostgresVoters.Name)]
    [Trait("Tier", "gate")]
    public sealed class InPostgres(PostgresServer server) : ReleasedStoresSpec
    {
        [Fact]
        public async Task A_voter_should_continue_from_its_own_database()
        {
            var store = $"journal.store = postgresql, journal.connection-string = {Quoted(await LoadAsync("postgresql"))}";

            await AssertContinuesAsync(store, plugins: null, earlyToken: 4, lateToken: 557);
        }

        [Fact]
        public async Task A_voter_should_continue_from_the_applications_plugins()
        {
            var plugins = PluginVoterSpec.Plugins("PostgreSQL.15", $"{await LoadAsync("plugin-postgresql")};Pooling=false");

            await AssertContinuesAsync("journal.store = plugin", plugins, earlyToken: 4, lateToken: 559);
        }

        /// <returns>The connection string.</returns>
        private async Task<string> LoadAsync(string name)
        {
            await ExtractAsync(name);
            var database = server.CreateDatabase();
            server.Execute(database, await File.ReadAllTextAsync(Path.Combine(Folder, "database.sql")));
            return server.ConnectionTo(database);
        }
    }
}
