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

    private readonly DbDataSource? _own = NpgsqlPools.TryCopy(shared, Size);

    public override string ConnectionString => (_own ?? shared).ConnectionString;

    protected override DbConnection CreateDbConnection() => (_own ?? shared).CreateConnection();

    protected override async ValueTask<DbConnection> OpenDbConnectionAsync(CancellationToken cancellationToken = default)
    {
        try
        {
            if (_own is not null)
                return await _own.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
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
}
