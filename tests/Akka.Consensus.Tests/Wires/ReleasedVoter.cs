using System.IO.Compression;
using Akka.Configuration;
using Akka.Consensus.Replication;
using Akka.Consensus.Tests.Journal;
using Xunit;

namespace Akka.Consensus.Tests.Wires;

/// <summary>What release 1.0 has written to each of its journal stores.</summary>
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
/// <param name="Store">The end of the file's name.</param>
/// <param name="EarlyToken">The token of the lock "early".</param>
/// <param name="LateToken">The token of the lock "late".</param>
internal sealed record ReleasedVoter(string Store, long EarlyToken, long LateToken)
{
    private const int LargeValues = 144;
    private const int LargeValueBytes = 16_000;

    public static ReleasedVoter File { get; } = new("file", 5, 555);

    public static ReleasedVoter Sqlite { get; } = new("sqlite", 4, 556);

    public static ReleasedVoter Postgres { get; } = new("postgresql", 4, 557);

    public static ReleasedVoter PluginOnSqlite { get; } = new("plugin-sqlite", 5, 556);

    public static ReleasedVoter PluginOnPostgres { get; } = new("plugin-postgresql", 4, 559);

    /// <summary>Starts the voter of the extracted files.</summary>
    public static SoleVoter Start(string folder, string settings = "", Config? further = null) => new(Path.Combine(folder, "voter"), $"""
        {settings}
        client.request-timeout = 1m, maps.stock.strategy = paxos
        state-machines.counter = "{typeof(ReadmeStateMachine.Counter).AssemblyQualifiedName}"
        """, further: further);

    public Task ExtractAsync(string folder) => ZipFile.ExtractToDirectoryAsync(
        Path.Combine(Repository.Root, "tests", "Akka.Consensus.Tests", "testdata", "released", $"format-4-1.0-{Store}.zip"), folder);

    public async Task AssertContinuesAsync(SoleVoter voter)
    {
        await voter.LockOnceAsync();

        var locks = ReplicatedLocks.Get(voter.System);
        Assert.Equal([("early", EarlyToken), ("late", LateToken)], (await locks.ListAsync()).Select(l => (l.Name, l.Token.Value)));
        await using var next = await locks.Get("next").AcquireAsync(Patience);
        Assert.InRange(next.Token.Value, LateToken + 1, long.MaxValue);
        await ReleasedDataSpec.AssertStateAsync(voter, hasStateMachines: true);
        for (var i = 0; i < LargeValues; i++)
        {
            var large = await ReplicatedMaps.Get(voter.System).Get("stock").GetAsync($"large-{i}");
            Assert.Equal(Enumerable.Repeat((byte)i, LargeValueBytes).ToArray(), large.Value.ToArray());
        }
    }
}
