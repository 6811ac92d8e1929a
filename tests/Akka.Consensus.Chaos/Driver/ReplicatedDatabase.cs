using Akka.Consensus.Tests.Postgres;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>A PostgreSQL primary with a synchronous standby, which the members reach only through a pooler.</summary>
internal sealed class ReplicatedDatabase : IDisposable
{
    // The driver has a network namespace of its own.
    private const int FirstPort = 5433;

    private readonly PostgresLauncher _firstServer;

    public ReplicatedDatabase(string folder, bool poolsSessions)
    {
        Network.Shell("ip link set lo up");
        _firstServer = LauncherIn("first-server");
        Servers = new PostgresPair(_firstServer, LauncherIn("second-server"), FirstPort);
        Servers.Create("lc_messages = 'C'");
        Servers.MakeSynchronous();
        Pooler = new Pooler(folder, Servers.PrimaryPort, poolsSessions);

        PostgresLauncher LauncherIn(string name) =>
            new(Directory.CreateDirectory(Path.Combine(folder, name)).FullName) { UsesUserNamespace = true };
    }

    public PostgresPair Servers { get; }

    public Pooler Pooler { get; }

    /// <summary>The number of commits on the first primary whose wait for the standby was cancelled. Not each one adds a row.</summary>
    public int CancelledCommits =>
        File.ReadLines(_firstServer.Log).Count(line => line.Contains("canceling wait for synchronous", StringComparison.Ordinal));

    /// <summary>The number of the journal's rows that the primary shows, and that are newer than all rows of the standby.</summary>
    public long UnreplicatedRows
    {
        get
        {
            var replicated = Servers.Execute("postgres", "SELECT max(ordering) FROM journal", Servers.StandbyPort);
            return (long)Servers.Execute("postgres", $"SELECT count(*) FROM journal WHERE ordering > {replicated}")!;
        }
    }

    public void Dispose()
    {
        Pooler.Dispose();
        Servers.Kill();
    }
}
