using System.Data;
using System.Data.Common;

namespace Akka.Consensus.Transactions.Postgres;

/// <summary>The connections with which a participant starts, and carries out decisions. Thread-safe.</summary>
/// <remarks>
/// Every connection of the application's pool may be waiting for the rows of a prepared transaction, so these are a separate pool. Holding
/// one of the application's connections is not enough: none may be free when the participant starts, or when that one breaks.
/// </remarks>
/// <param name="shared">The application's data source.</param>
/// <param name="warn">Gets the cause and the remedy whenever a connection has to come from the application's pool.</param>
internal sealed class ReservedPool(DbDataSource shared, Action<string> warn) : DbDataSource
{
    private const int Size = 4;
    private const string TooManyConnections = "53300";

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(50);

    private readonly DbDataSource? _own = NpgsqlPools.TryCopy(shared, Size);
    private int _inUse;

    public override string ConnectionString => (_own ?? shared).ConnectionString;

    protected override DbConnection CreateDbConnection() => (_own ?? shared).CreateConnection();

    protected override async ValueTask<DbConnection> OpenDbConnectionAsync(CancellationToken cancellationToken = default)
    {
        try
        {
            if (_own is not null)
                return await OpenOwnAsync(_own, cancellationToken).ConfigureAwait(false);
            warn($"The data source {shared.GetType()} cannot be copied. Pass an NpgsqlDataSource of Npgsql 8 to 10, or a data source that "
                + $"nothing else uses, with at least {PostgresParticipant.MaxPreparing + Size} connections.");
        }
        catch (DbException full) when (full.SqlState == TooManyConnections)
        {
            warn($"The server refused a connection ({full.Message}). Lower Maximum Pool Size, or raise max_connections or the CONNECTION "
                + $"LIMIT, so that {Size} connections remain for the participant.");
        }

        return await shared.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
    }

    protected override void Dispose(bool disposing)
    {
        _own?.Dispose();
        base.Dispose(disposing);
    }

    /// <summary>A full server keeps the pool from growing. Its busy connections will be free sooner than the application's.</summary>
    private async Task<DbConnection> OpenOwnAsync(DbDataSource own, CancellationToken cancellationToken)
    {
        NpgsqlPools.CopyPassword(shared, own);
        while (true)
        {
            var wasInUse = Volatile.Read(ref _inUse) > 0;
            try
            {
                var connection = await own.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
                Interlocked.Increment(ref _inUse);
                connection.StateChange += OnClosed;
                return connection;
            }
            catch (DbException full) when (full.SqlState == TooManyConnections && (wasInUse || Volatile.Read(ref _inUse) > 0))
            {
                await Task.Delay(RetryPause, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private void OnClosed(object connection, StateChangeEventArgs change)
    {
        ((DbConnection)connection).StateChange -= OnClosed;
        Interlocked.Decrement(ref _inUse);
    }
}
