using System.Data.Common;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Fencing;
using Microsoft.Data.Sqlite;

namespace Shop;

/// <summary>The database that all replicas share. It refuses the write of a former holder of an article's lock.</summary>
internal class Stock(string connectionString)
{
    private static readonly SqlFencingGuard Guard = new();

    public static async Task<Stock> OpenAsync(string connectionString)
    {
        await using SqliteConnection database = new(connectionString);
        await database.OpenAsync();
        await using SqliteCommand create = new(
            "PRAGMA journal_mode = WAL; CREATE TABLE IF NOT EXISTS sales (article TEXT PRIMARY KEY, sold INTEGER NOT NULL)", database);
        await create.ExecuteNonQueryAsync();
        await Guard.CreateTableAsync(database);
        return new Stock(connectionString);
    }

    /// <summary>Reads under the lock. It stores the token too: otherwise a former holder could still write after this read.</summary>
    public virtual Task<long> SoldAsync(string article, FencingToken token, CancellationToken lost) =>
        FencedAsync(article, token, "SELECT coalesce(max(sold), 0) FROM sales WHERE article = $article", 0, lost);

    public virtual Task SetSoldAsync(string article, long sold, FencingToken token, CancellationToken lost) =>
        FencedAsync(article, token, "INSERT OR REPLACE INTO sales VALUES ($article, $sold) RETURNING sold", sold, lost);

    public virtual async Task<long> TotalAsync(CancellationToken cancellationToken)
    {
        await using SqliteConnection database = new(connectionString);
        await database.OpenAsync(cancellationToken);
        await using SqliteCommand sum = new("SELECT coalesce(sum(sold), 0) FROM sales", database);
        return (long)(await sum.ExecuteScalarAsync(cancellationToken))!;
    }

    private async Task<long> FencedAsync(string article, FencingToken token, string sql, long sold, CancellationToken lost)
    {
        await using SqliteConnection database = new(connectionString);
        await database.OpenAsync(lost);
        await using DbTransaction transaction = await database.BeginTransactionAsync(lost);
        await Guard.AcceptAsync(transaction, article, token, lost);
        await using SqliteCommand command = new(sql, database, (SqliteTransaction)transaction);
        command.Parameters.AddWithValue("$article", article);
        command.Parameters.AddWithValue("$sold", sold);
        var result = (long)(await command.ExecuteScalarAsync(lost))!;
        await transaction.CommitAsync(lost);
        return result;
    }
}
