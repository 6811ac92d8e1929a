namespace Akka.Consensus.Tests.Postgres;

/// <summary>
/// A running <see cref="PostgresPair"/> for one spec, on free ports and in temporary folders that are deleted afterwards. Specs do not
/// share one, because they change the servers' roles.
/// </summary>
internal sealed class PostgresWithStandby : PostgresPair, IDisposable
{
    /// <summary>An empty database on both servers.</summary>
    public const string Database = "postgres";

    private readonly string[] _folders;

    /// <param name="settings">Further lines of postgresql.conf.</param>
    public PostgresWithStandby(params string[] settings)
        : this([NewFolder(), NewFolder()], settings)
    {
    }

    private PostgresWithStandby(string[] folders, string[] settings)
        : base(LauncherIn(folders[0]), LauncherIn(folders[1]), FreePorts.Take(2))
    {
        _folders = folders;
        try
        {
            Create(["shared_buffers = 16MB", .. settings]);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        Kill();
        foreach (var folder in _folders)
            Directory.Delete(folder, recursive: true);
    }

    private static string NewFolder() => Directory.CreateTempSubdirectory("akka-consensus-postgres-").FullName;

    // Small WAL files make a base backup faster.
    private static PostgresLauncher LauncherIn(string folder) =>
        new(folder) { InitOptions = ["-E", "UTF8", "--no-locale", "--wal-segsize=1"] };
}
