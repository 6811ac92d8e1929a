using System.Data.Common;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Fencing;
using Microsoft.Data.Sqlite;

namespace Shop;

/// <summary>The database that all replicas share. It refuses the write of a former holder of a lock or a lease.</summary>
internal class Stock(string connectionString)
{
    private static readonly SqlFencingGuard Guard = new();

    public static async Task<Stock> OpenAsync(string connectionString)
    {
        await using SqliteConnection database = new(connectionString);
        await database.OpenAsync();
        await using SqliteCommand create = new("""
            PRAGMA journal_mode = WAL;
            CREATE TABLE IF NOT EXISTS sales (article TEXT PRIMARY KEY, sold INTEGER NOT NULL);
            CREATE TABLE IF NOT EXISTS counters (name TEXT PRIMARY KEY, value INTEGER NOT NULL)
            """, database);
        await create.ExecuteNonQueryAsync();
        await Guard.CreateTableAsync(database);
        return new Stock(connectionString);
    }

    /// <summary>Reads under the lock. It stores the token too: otherwise a former holder could still write after this read.</summary>
    public virtual Task<long> SoldAsync(string article, FencingToken token, CancellationToken lost) =>
        FencedAsync(article, token, "SELECT coalesce(max(sold), 0) FROM sales WHERE article = $name", 0, lost);

    public virtual Task SetSoldAsync(string article, long sold, FencingToken token, CancellationToken lost) =>
        FencedAsync(article, token, "INSERT OR REPLACE INTO sales VALUES ($name, $value) RETURNING sold", sold, lost);

    /// <summary>Adds one to the counter of a singleton or an entity.</summary>
    public Task<long> CountAsync(string name, FencingToken token) => FencedAsync(name, token,
        "INSERT INTO counters VALUES ($name, $value) ON CONFLICT DO UPDATE SET value = value + $value RETURNING value", 1, default);

    public virtual async Task<long> TotalAsync(CancellationToken cancellationToken)
    {
        await using SqliteConnection database = new(connectionString);
        await database.OpenAsync(cancellationToken);
        await using SqliteCommand sum = new("SELECT coalesce(sum(sold), 0) FROM sales", database);
        return (long)(await sum.ExecuteScalarAsync(cancellationToken))!;
    }

    private async Task<long> FencedAsync(string name, FencingToken token, string sql, long value, CancellationToken lost)
    {
        await using SqliteConnection database = new(connectionString);
        await database.OpenAsync(lost);
        await using DbTransaction transaction = await database.BeginTransactionAsync(lost);
        await Guard.AcceptAsync(transaction, name, token, lost);
        await using SqliteCommand command = new(sql, database, (SqliteTransaction)transaction);
        command.Parameters.AddWithValue("$name", name);
        command.Parameters.AddWithValue("$value", value);
        var result = (long)(await command.ExecuteScalarAsync(lost))!;
        await transaction.CommitAsync(lost);
        return result;
    }
}
