using Microsoft.Data.Sqlite;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>The SQLite database in which the members keep their seats. They create it, and switch it to WAL mode.</summary>
internal sealed class SqliteFile(string folder)
{
    /// <summary>The file in which each reader and writer takes its locks.</summary>
    public string LockFile => Path.Combine(folder, $"{Layout.SqliteName}-shm");

    /// <summary>Takes the write lock, and holds it during an operation. All other writes wait meanwhile, but reads do not.</summary>
    public async Task StallAsync(Func<Task> meanwhile)
    {
        await using var connection = new SqliteConnection($"Data Source={Path.Combine(folder, Layout.SqliteName)};Pooling=false");
        await connection.OpenAsync();
        await using var stall = connection.BeginTransaction(deferred: false);
        await meanwhile();
    }
}
