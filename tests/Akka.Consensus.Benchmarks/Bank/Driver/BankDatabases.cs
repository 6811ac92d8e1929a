using System.Globalization;
using Akka.Consensus.Tests.Journal;

namespace Akka.Consensus.Benchmarks.Bank.Driver;

/// <summary>A running database server that syncs each commit.</summary>
internal interface IBankDatabase : IDisposable
{
    string Connection { get; }

    IEnumerable<int> ProcessIds();

    long CountCommits();

    long Query(string sql);
}

/// <param name="settings">Is appended to the connection string.</param>
internal sealed class PostgresDatabase(string settings) : IBankDatabase
{
    private readonly DurableDatabase _server = new();

    public string Connection => $"{_server.Connection};No Reset On Close=true;Max Auto Prepare=8;Maximum Pool Size=16;{settings}";

    public IEnumerable<int> ProcessIds() => _server.ProcessIds();

    public long CountCommits() => Query("SELECT txid_current()");

    public long Query(string sql) => _server.Query(sql).Single();

    public void Dispose() => _server.Dispose();
}

internal sealed class MariaDatabase(MariaDbServer server) : IBankDatabase
{
    public string Connection { get; } = $"{server.CreateDatabaseWithTables()};Maximum Pool Size=16";

    public static async Task<IBankDatabase> StartAsync()
    {
        var server = new MariaDbServer();
        await server.InitializeAsync();
        return new MariaDatabase(server);
    }

    public IEnumerable<int> ProcessIds() =>
        [int.Parse(File.ReadAllText($"{MySqlFamilyServer.Execute(Connection, "SELECT @@pid_file")}"), CultureInfo.InvariantCulture)];

    public long CountCommits() =>
        Query("SELECT variable_value FROM information_schema.global_status WHERE variable_name = 'binlog_commits'");

    public long Query(string sql) => Convert.ToInt64(MySqlFamilyServer.Execute(Connection, sql), CultureInfo.InvariantCulture);

    public void Dispose() => server.DisposeAsync().GetAwaiter().GetResult();
}
