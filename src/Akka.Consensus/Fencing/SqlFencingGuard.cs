using System.Data;
using System.Data.Common;
using Akka.Consensus.Core.Locks;

namespace Akka.Consensus.Fencing;

/// <summary>
/// Guards a resource in a SQL database. A table stores the newest token of each resource, and the application updates it in the same
/// transaction as its data. Has no state of its own. Thread-safe.
/// </summary>
/// <remarks>
/// <para>
/// One statement compares and updates the token, and the database locks the row until the transaction ends. So of two concurrent
/// transactions, the second waits and is checked against the first one's result: an older token never commits after a newer one. Call the
/// guard first, then write, and roll back if the token is rejected. A rollback also undoes the acceptance of the token. Tested on SQLite
/// and PostgreSQL (these statements need 9.5 or later). The database may reject a transaction for its own reasons; retry the whole
/// transaction then: SQLite's "database is locked", PostgreSQL's "could not serialize access".
/// </para>
/// <para>
/// Without this table: add a column <c>fencing_token BIGINT NOT NULL DEFAULT 0</c> to the application's own row, and let each write compare
/// and update it. If no row changed, the token is outdated, or the row does not exist.
/// <code>
/// UPDATE orders SET state = @state, fencing_token = @token WHERE id = @id AND fencing_token &lt;= @token
/// </code>
/// The parameter is <see cref="FencingToken.Value"/>, a 64-bit integer.
/// </para>
/// </remarks>
public sealed class SqlFencingGuard
{
    /// <summary>The default name of the table.</summary>
    public const string DefaultTable = "fencing_tokens";

    private readonly string _create;
    private readonly string _raise;
    private readonly string _read;
    private readonly string _reset;

    /// <summary>Creates a guard that uses a table.</summary>
    /// <param name="table">The table's name, optionally with its schema: ASCII letters, digits and underscores.</param>
    /// <exception cref="ArgumentException">The table's name is invalid.</exception>
    public SqlFencingGuard(string table = DefaultTable)
    {
        ArgumentNullException.ThrowIfNull(table);
        if (!IsTable(table))
        {
            throw new ArgumentException(
                $"'{table}' is not a valid table name. Use letters, digits and underscores, and do not begin with a digit.",
                    nameof(table));
        }

        _create = $"CREATE TABLE IF NOT EXISTS {table} (resource TEXT NOT NULL PRIMARY KEY, token BIGINT NOT NULL)";
        // an equal token writes too: like a newer one, it must lock the row until the end of the transaction
        _raise = $"INSERT INTO {table} AS kept (resource, token) VALUES (@resource, @token) "
            + "ON CONFLICT (resource) DO UPDATE SET token = excluded.token WHERE kept.token <= excluded.token";
        _read = $"SELECT token FROM {table} WHERE resource = @resource";
        _reset = RefusalText.ResetInTable(table);
    }

    /// <summary>Creates the table if it does not exist. Call it once, where the application creates its own tables.</summary>
    /// <param name="connection">An open connection without a transaction.</param>
    /// <param name="cancellationToken">Stops waiting for the database.</param>
    public async Task CreateTableAsync(DbConnection connection, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(connection);
        var command = connection.CreateCommand();
        await using (command.ConfigureAwait(false))
        {
            command.CommandText = _create;
            await command.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Accepts the token if it is at least as new as all that were accepted for this resource. The acceptance takes effect when the
    /// transaction commits.
    /// </summary>
    /// <param name="transaction">The transaction in which the application writes to the resource.</param>
    /// <param name="resource">The resource's name.</param>
    /// <param name="token">The token of the lock under which it writes.</param>
    /// <param name="cancellationToken">Stops waiting for the database.</param>
    /// <returns>False if a newer token was accepted. Then roll the transaction back.</returns>
    /// <exception cref="ArgumentOutOfRangeException">No grant has this token: it is not positive.</exception>
    /// <exception cref="InvalidOperationException">The transaction has already completed.</exception>
    /// <exception cref="DbException">The database failed. The token was not accepted.</exception>
    public async Task<bool> TryAcceptAsync(DbTransaction transaction, string resource, FencingToken token,
        CancellationToken cancellationToken = default)
    {
        token.MustBeGranted();
        var command = CommandOf(transaction, _raise, resource);
        await using (command.ConfigureAwait(false))
        {
            AddParameter(command, "@token", DbType.Int64, token.Value);
            return await command.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false) > 0;
        }
    }

    /// <summary>Accepts the token when the transaction commits, or throws. If it throws, roll the transaction back.</summary>
    /// <inheritdoc cref="TryAcceptAsync" path="/param"/>
    /// <exception cref="StaleTokenException">A newer token has been accepted.</exception>
    /// <exception cref="ArgumentOutOfRangeException">No grant has this token: it is not positive.</exception>
    /// <exception cref="InvalidOperationException">The transaction has already completed.</exception>
    /// <exception cref="DbException">The database failed. The token was not accepted.</exception>
    public async Task AcceptAsync(DbTransaction transaction, string resource, FencingToken token,
        CancellationToken cancellationToken = default)
    {
        if (await TryAcceptAsync(transaction, resource, token, cancellationToken).ConfigureAwait(false))
            return;
        var newest = await FindNewestAsync(transaction, resource, cancellationToken).ConfigureAwait(false);
        throw new StaleTokenException(resource, token, newest ?? throw new InvalidOperationException(
            $"The database refused the token {token} for '{resource}', but has no newer one. Check whether its row was deleted."), _reset);
    }

    /// <summary>Returns the newest token of a resource, as the transaction sees it; null if there is none.</summary>
    /// <inheritdoc cref="TryAcceptAsync" path="/param"/>
    public async Task<FencingToken?> FindNewestAsync(DbTransaction transaction, string resource,
        CancellationToken cancellationToken = default)
    {
        var command = CommandOf(transaction, _read, resource);
        await using (command.ConfigureAwait(false))
            return await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false) is long value ? new FencingToken(value) : null;
    }

    private static DbCommand CommandOf(DbTransaction transaction, string text, string resource)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        ArgumentException.ThrowIfNullOrEmpty(resource);
        var connection = transaction.Connection
            ?? throw new InvalidOperationException("The database transaction has already completed, so no token can be accepted in it.");
        var command = connection.CreateCommand();
        command.CommandText = text;
        command.Transaction = transaction;
        AddParameter(command, "@resource", DbType.String, resource);
        return command;
    }

    private static void AddParameter(DbCommand command, string name, DbType type, object value)
    {
        var parameter = command.CreateParameter();
        parameter.ParameterName = name;
        parameter.DbType = type;
        parameter.Value = value;
        command.Parameters.Add(parameter);
    }

    /// <summary>Checks the name, because it becomes part of the SQL statements.</summary>
    private static bool IsTable(string table) => table.Split('.') is { Length: <= 2 } names
        && names.All(n => n.Length > 0 && !char.IsAsciiDigit(n[0]) && n.All(c => char.IsAsciiLetterOrDigit(c) || c == '_'));
}
