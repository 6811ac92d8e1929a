using System.Data.Common;

namespace Akka.Consensus.Transactions.Postgres;

/// <summary>The connections with which a participant starts, and carries out decisions. Thread-safe.</summary>
/// <remarks>
/// They come from the application's pool, which may exactly fit the server's limit. But all of its connections may be waiting for the rows
/// of a prepared transaction. So a long wait for the pool races against an extra connection, which is closed after its use.
/// </remarks>
/// <param name="shared">The application's data source.</param>
/// <param name="warn">Gets the cause whenever an extra connection cannot be opened.</param>
/// <param name="time">The clock of the waits.</param>
internal sealed class DecisionConnections(DbDataSource shared, Action<string> warn, TimeProvider time) : DbDataSource
{
    // A pool that is only busy, or still connecting, usually delivers within this time. Its connections also reach the server first.
    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private readonly DbDataSource? _extra = NpgsqlPools.TryCopy(shared);

    // A decision holds its rows while it waits. If each waited for an exhausted pool, or had to log in, the requests for those rows would
    // keep the pool exhausted.
    private readonly DbDataSource? _reused = NpgsqlPools.TryCopy(shared, hasPool: true);
    private long _exhaustedUntil;

    public override string ConnectionString => shared.ConnectionString;

    protected override DbConnection CreateDbConnection() => shared.CreateConnection();

    protected override async ValueTask<DbConnection> OpenDbConnectionAsync(CancellationToken cancellationToken = default)
    {
        var race = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var pooled = shared.OpenConnectionAsync(race.Token).AsTask();
        var isExhausted = !pooled.IsCompleted && time.GetTimestamp() < Volatile.Read(ref _exhaustedUntil);
        var (source, headStart) = isExhausted ? (_reused ?? _extra, TimeSpan.Zero) : (_extra, HeadStart);
        var extra = OpenExtraAsync(source, headStart, race.Token);
        var winner = await Task.WhenAny(pooled, extra).ConfigureAwait(false);
        if (winner == extra)
            Volatile.Write(ref _exhaustedUntil, time.GetTimestamp() + time.TimestampFrequency); // for one second
        _ = DiscardAsync(winner == pooled ? extra : pooled, race); // Npgsql may need seconds to cancel a statement
        return await winner.ConfigureAwait(false);
    }

    protected override void Dispose(bool disposing)
    {
        _extra?.Dispose();
        _reused?.Dispose();
        base.Dispose(disposing);
    }

    private static async Task DiscardAsync(Task<DbConnection> loser, CancellationTokenSource race)
    {
        await Task.WhenAll(race.CancelAsync(), loser).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        race.Dispose();
        if (loser.IsCompletedSuccessfully)
            await loser.Result.DisposeAsync().ConfigureAwait(false);
    }

    private async Task<DbConnection> OpenExtraAsync(DbDataSource? source, TimeSpan headStart, CancellationToken race)
    {
        for (var wait = headStart; ; wait = RetryPause)
        {
            await Task.Delay(wait, time, race).ConfigureAwait(false);
            DbConnection? connection = null;
            try
            {
                NpgsqlPools.CopyPassword(shared, source ?? throw new NotSupportedException($"{shared.GetType()} cannot be copied."));
                connection = source.CreateConnection();
                await connection.OpenAsync(race).ConfigureAwait(false);

                // A full PgBouncer accepts a connection, and holds back its first statement.
                await PreparedTransactions.ScalarAsync(connection, "SELECT 1", race).ConfigureAwait(false);
                return connection;
            }
            catch (Exception failure)
            {
                if (connection is not null)
                    await connection.DisposeAsync().ConfigureAwait(false);
                race.ThrowIfCancellationRequested();
                warn(failure.Message);
            }
        }
    }
}
