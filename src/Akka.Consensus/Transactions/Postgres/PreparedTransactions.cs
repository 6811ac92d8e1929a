using System.Buffers.Binary;
using System.Data;
using System.Data.Common;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Akka.Consensus.Core.AtomicCommit;

namespace Akka.Consensus.Transactions.Postgres;

/// <summary>The result of an attempt to prepare.</summary>
/// <param name="Refusal">Why the transaction was not prepared; null if it was.</param>
/// <param name="MayBeLeft">Whether a prepared transaction may remain in the database, from this attempt or an earlier one.</param>
/// <param name="Cause">The kind of the refusal.</param>
internal readonly record struct Preparation(string? Refusal, bool MayBeLeft, AbortCause Cause = AbortCause.Failed)
{
    /// <summary>The operation's result, or the value of its refusal.</summary>
    public Operation? Value { get; init; }

    /// <summary>Whether the attempt was refused because a later incarnation has begun.</summary>
    public bool HasSuccessor { get; init; }
}

/// <summary>The prepared transactions of one participant in a PostgreSQL database. Thread-safe.</summary>
/// <remarks>
/// <para>
/// The name of a prepared transaction contains the participant, its incarnation (<c>life</c>) and the transaction. So each attempt has its
/// own name, and a late statement of an earlier incarnation can only end that incarnation's own attempts. Names are shared by the whole
/// server. PostgreSQL always writes PREPARE, COMMIT PREPARED and ROLLBACK PREPARED to disk synchronously, whatever
/// <c>synchronous_commit</c> says.
/// </para>
/// <para>
/// A row in a table counts the incarnations. During an attempt, its session holds a shared advisory lock, and has checked in that row that
/// its incarnation is the latest. A new incarnation first increments the counter, then briefly takes the lock exclusively. From then on, no
/// earlier incarnation can prepare anything.
/// </para>
/// </remarks>
/// <param name="shared">The connections for operations, which may wait for the rows of a prepared transaction.</param>
/// <param name="decisions">The connections for all other statements.</param>
/// <param name="participant">The participant's persistence id.</param>
internal sealed class PreparedTransactions(DbDataSource shared, DbDataSource decisions, string participant)
{
    public const string Superseded = "another life of this participant has begun";

    private const string LivesTable = "CREATE TABLE IF NOT EXISTS akka_consensus_participant (participant TEXT NOT NULL PRIMARY KEY, life "
        + "BIGINT NOT NULL)";
    private const string UndefinedObject = "42704";
    private const string NotInPrerequisiteState = "55000";
    private const string OutOfMemory = "53200";
    private const string InFailedTransaction = "25P02";

    private const string SessionChanged = "the connections to the database change their session from one statement to the next: let "
        + "PgBouncer pool sessions (pool_mode = session), leave Npgsql's multiplexing off, and let no operation free the locks of its "
            + "session";

    private const string Advice = "set max_prepared_transactions in postgresql.conf to at least the number of transactions that are under "
        + "way at a time, "
        + "in all databases of the server, and start the server again";

    private static readonly TimeSpan LockInterval = TimeSpan.FromMilliseconds(50);

    private readonly string _self = Convert.ToHexStringLower(SHA256.HashData(Bytes(participant))[..16]);
    private readonly long _lock = BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(Bytes(participant)).AsSpan(16));
    private long _incarnation;

    // Some cultures write a minus sign that PostgreSQL does not read.
    private string LockKey => _lock.ToString(CultureInfo.InvariantCulture);

    private string Prefix => $"akka-consensus:{_self}:";

    private string ReadIncarnation => $"SELECT life FROM akka_consensus_participant WHERE participant = '{_self}'";

    /// <summary>
    /// The name in the database of this incarnation's attempt at a transaction. It becomes part of SQL statements, so after the colons it
    /// has only ASCII letters, digits, dots, hyphens and underscores; an id with other characters is hashed. At most 196 bytes; PostgreSQL
    /// allows 199.
    /// </summary>
    public string NameOf(TransactionId id) => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{Incarnation}:{PartOf(id)}");

    /// <summary>
    /// Finds the name of the latest attempt at a transaction among the names from <see cref="ListAsync"/>; null if there is none.
    /// </summary>
    public string? FindLatest(IEnumerable<string> names, TransactionId id) =>
        names.Select(Parse).Where(n => n.Part == PartOf(id)).OrderBy(n => n.Incarnation).Select(n => n.Name).LastOrDefault();

    /// <summary>This incarnation's number. The first is 1.</summary>
    public long Incarnation => Volatile.Read(ref _incarnation);

    /// <summary>The incarnation that has prepared a transaction.</summary>
    public long IncarnationOf(string name) => Parse(name).Incarnation;

    /// <summary>Begins a new incarnation of the participant. From now on, no earlier incarnation can prepare anything.</summary>
    /// <exception cref="DbException">The database cannot be reached, or the table of incarnations cannot be created.</exception>
    /// <exception cref="InvalidOperationException">The connection does not keep its session.</exception>
    public Task<long> BeginIncarnationAsync(CancellationToken cancellation) => UseAsync(decisions, async connection =>
    {
        if (await ScalarAsync(connection, "SELECT to_regclass('akka_consensus_participant')::text",
            cancellation).ConfigureAwait(false) is not string)
            await ScalarAsync(connection, LivesTable, cancellation).ConfigureAwait(false);
        var incarnation = await CountIncarnationAsync(connection, cancellation).ConfigureAwait(false);
        while (await ScalarAsync(connection, $"SELECT pg_try_advisory_lock({LockKey})", cancellation).ConfigureAwait(false) is not true)
        {
            // Sessions of an earlier incarnation, perhaps on a machine that no longer exists. Their work will get no vote.
            await ScalarAsync(connection, $"""
                SELECT count(pg_terminate_backend(pid)) FROM pg_locks WHERE locktype = 'advisory' AND granted
                  AND pid <> pg_backend_pid()
                  AND classid = {(uint)(_lock >> 32)} AND objid = {(uint)_lock} AND objsubid = 1
                  AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
                """, cancellation).ConfigureAwait(false);
            await Task.Delay(LockInterval, cancellation).ConfigureAwait(false);
        }

        if (await ScalarAsync(connection, $"SELECT pg_advisory_unlock({LockKey})", cancellation).ConfigureAwait(false) is not true)
            throw new InvalidOperationException(SessionChanged);
        Volatile.Write(ref _incarnation, incarnation);
        return incarnation;
    }, cancellation);

    /// <summary>Returns why the server's configuration prevents prepared transactions; null if it allows them.</summary>
    /// <exception cref="DbException">The database cannot be reached.</exception>
    public static Task<string?> FindMisconfigurationAsync(DbDataSource database, CancellationToken cancellation) =>
        UseAsync(database, async connection =>
        {
            var most = await ScalarAsync(connection, "SELECT current_setting('max_prepared_transactions')", cancellation)
                .ConfigureAwait(false);
            return most is "0" ? $"the server of database '{connection.Database}' does not prepare transactions: {Advice}" : null;
        }, cancellation);

    /// <summary>Runs an operation and prepares its transaction. Does not throw: an error is a refusal.</summary>
    public async Task<Preparation> PrepareAsync(string name, Func<DbTransaction, Task<string?>> operation, CancellationToken cancellation)
    {
        var isSent = false;
        try
        {
            return await UseAsync(shared, LockedAsync, cancellation).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            // A serialization failure, a deadlock, or a lock that is not available.
            var ofDatabase = FindDatabaseError(failure);
            var cause = ofDatabase is { SqlState: "40001" or "40P01" or "55P03" } ? AbortCause.Conflict : AbortCause.Failed;
            var reason = ofDatabase is null || ofDatabase == failure ? failure.Message : $"{failure.Message} ({ofDatabase.Message})";
            return new Preparation(isSent ? Explain(failure) : reason, isSent, cause);
        }

        async Task<Preparation> LockedAsync(DbConnection connection)
        {
            await LockAsync(connection, cancellation).ConfigureAwait(false);
            var running = RunAsync(connection);
            await ((Task)running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var wasLocked = await TryUnlockAsync(connection).ConfigureAwait(false);
            var preparation = await running.ConfigureAwait(false);

            // If the lock was lost, a new incarnation may have begun meanwhile, without seeing this transaction.
            return wasLocked || preparation.Refusal is not null ? preparation : preparation with { Refusal = SessionChanged };
        }

        async Task<Preparation> RunAsync(DbConnection connection)
        {
            // Before the transaction begins: the operation may set the isolation level, which must precede any query in the transaction.
            var roleIfLatest = $"SELECT quote_ident(current_user) WHERE ({ReadIncarnation}) = {Incarnation}";
            if (await ScalarAsync(connection, roleIfLatest, cancellation).ConfigureAwait(false) is not string role)
            {
                var hasSuccessor = await HasSuccessorAsync(connection, cancellation).ConfigureAwait(false);
                return new Preparation(Superseded, MayBeLeft: false, AbortCause.None) { HasSuccessor = hasSuccessor };
            }

            var transaction = await connection.BeginTransactionAsync(cancellation).ConfigureAwait(false);
            await using (transaction.ConfigureAwait(false))
            {
                if (await operation(transaction).ConfigureAwait(false) is { } refusal)
                    return new Preparation(refusal, MayBeLeft: false, AbortCause.Refused);
                cancellation.ThrowIfCancellationRequested();
                isSent = true;
                return await TryPrepareAsync(connection, name, role, cancellation).ConfigureAwait(false)
                    ? new Preparation(Refusal: null, MayBeLeft: true)
                    : new Preparation("a statement of the operation had failed, or the operation ended its transaction itself",
                        MayBeLeft: true);
            }
        }
    }

    /// <summary>Whether a later incarnation has begun.</summary>
    /// <exception cref="DbException">The database cannot be reached.</exception>
    public Task<bool> HasSuccessorAsync(CancellationToken cancellation) =>
        UseAsync(decisions, connection => HasSuccessorAsync(connection, cancellation), cancellation);

    // After a restore of the database, the count can also be lower than this incarnation.
    private async Task<bool> HasSuccessorAsync(DbConnection connection, CancellationToken cancellation) =>
        await ScalarAsync(connection, ReadIncarnation, cancellation).ConfigureAwait(false) as long? > Incarnation;

    // EF Core wraps the database's exception in its own.
    private static DbException? FindDatabaseError(Exception? failure) =>
        failure is null ? null : failure as DbException ?? FindDatabaseError(failure.InnerException);

    // By compare-and-set, and durably. A statement that timed out may still arrive, and must not replace the incarnation of its retry.
    private async Task<long> CountIncarnationAsync(DbConnection connection, CancellationToken cancellation)
    {
        while (true)
        {
            var last = await ScalarAsync(connection, ReadIncarnation, cancellation).ConfigureAwait(false) as long? ?? 0;
            var counted = await ScalarAsync(connection, $"""
                INSERT INTO akka_consensus_participant AS p (participant, life) VALUES ('{_self}', {last + 1})
                ON CONFLICT (participant) DO UPDATE SET life = {last + 1} WHERE p.life = {last}
                RETURNING life, set_config('synchronous_commit', 'on', true)
                """, cancellation).ConfigureAwait(false);
            if (counted is long incarnation)
                return incarnation;
        }
    }

    /// <summary>
    /// Prepares in the role that the connection had before the operation, because only the role that has prepared a transaction may end it.
    /// Deferred triggers run first, with the rights that the operation has chosen.
    /// </summary>
    /// <returns>False if the transaction had failed or ended.</returns>
    private static async Task<bool> TryPrepareAsync(DbConnection connection, string name, string role, CancellationToken cancellation)
    {
        try
        {
            // If the transaction no longer exists, PREPARE reports no error.
            return await ScalarAsync(connection, $"""
                SET CONSTRAINTS ALL IMMEDIATE; SET LOCAL SESSION AUTHORIZATION DEFAULT; SET LOCAL ROLE {role};
                PREPARE TRANSACTION '{name}';
                SELECT 1 FROM pg_prepared_xacts WHERE gid = '{name}' AND database = current_database()
                """, cancellation).ConfigureAwait(false) is not null;
        }
        catch (DbException failed) when (failed.SqlState == InFailedTransaction)
        {
            return false;
        }
    }

    /// <summary>
    /// Takes the advisory lock of an attempt. After a restart of the server, this first statement may find its pooled connection closed.
    /// Npgsql then clears the pool, so one retry is enough.
    /// </summary>
    private async Task LockAsync(DbConnection connection, CancellationToken cancellation)
    {
        var take = $"SELECT pg_advisory_lock_shared({LockKey})";
        try
        {
            await ScalarAsync(connection, take, cancellation).ConfigureAwait(false);
        }
        catch (DbException) when (connection.State == ConnectionState.Closed)
        {
            await connection.OpenAsync(cancellation).ConfigureAwait(false);
            await ScalarAsync(connection, take, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Releases the advisory lock of an attempt. If the session cannot be reached, it has ended or will end, and its lock with it: such a
    /// connection does not return to the pool.
    /// </summary>
    /// <returns>Whether the session held the lock until now, as far as can be known.</returns>
    private async Task<bool> TryUnlockAsync(DbConnection connection)
    {
        try
        {
            return await ScalarAsync(connection, $"SELECT pg_advisory_unlock_shared({LockKey})", CancellationToken.None)
                .ConfigureAwait(false) is true;
        }
        catch (Exception lost) when (lost is DbException or InvalidOperationException or IOException)
        {
            return true;
        }
    }

    /// <summary>Commits or rolls back a prepared transaction.</summary>
    /// <param name="name">The transaction.</param>
    /// <param name="decision">The decision.</param>
    /// <param name="cancellation">Cancels the statements.</param>
    /// <param name="onCheck">Learns first whether it is not prepared, although no later incarnation can have ended it.</param>
    /// <returns>Whether it was prepared. If not, it had already ended, or was never prepared.</returns>
    /// <exception cref="DbException">The database cannot be reached, or cannot do it now.</exception>
    public Task<bool> EndAsync(string name, Decision decision, CancellationToken cancellation, Action<bool>? onCheck = null) =>
        UseAsync(decisions, async connection =>
        {
            var find = $"SELECT 1 FROM pg_prepared_xacts WHERE gid = '{name}'";
            onCheck?.Invoke(await ScalarAsync(connection, find, cancellation).ConfigureAwait(false) is null
                && !await HasSuccessorAsync(connection, cancellation).ConfigureAwait(false));
            try
            {
                await ScalarAsync(connection, $"{(decision == Decision.Commit ? "COMMIT" : "ROLLBACK")} PREPARED '{name}'", cancellation)
                    .ConfigureAwait(false);
                return true;
            }
            catch (DbException absent) when (absent.SqlState == UndefinedObject)
            {
                return false;
            }
        }, cancellation);

    /// <summary>Returns the names of the participant's prepared transactions.</summary>
    /// <exception cref="DbException">The database cannot be reached.</exception>
    public Task<string[]> ListAsync(CancellationToken cancellation) => UseAsync(decisions, async connection =>
    {
        var found = await ScalarAsync(connection,
            $"SELECT array_agg(gid) FROM pg_prepared_xacts WHERE database = current_database() AND left(gid, {Prefix.Length}) = "
                + $"'{Prefix}'",
            cancellation).ConfigureAwait(false);
        return found as string[] ?? [];
    }, cancellation);

    private (string Name, long Incarnation, string Part) Parse(string name)
    {
        var rest = name[Prefix.Length..].Split(':');
        return rest.Length == 2 && long.TryParse(rest[0], NumberStyles.None, CultureInfo.InvariantCulture, out var incarnation)
            ? (name, incarnation, rest[1])
            : (name, 0, rest[0]); // from an earlier version, which did not count incarnations
    }

    private static string PartOf(TransactionId id) => id.Value.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_')
        ? id.Value
        : $"#{Convert.ToHexStringLower(SHA256.HashData(Bytes(id.Value)))}";

    /// <summary>Explains the server's error if it cannot prepare a transaction.</summary>
    private static string Explain(Exception failure) => (failure as DbException)?.SqlState switch
    {
        NotInPrerequisiteState => $"the server does not prepare transactions: {Advice} ({failure.Message})",
        OutOfMemory => $"the server keeps as many transactions prepared as it may: {Advice} ({failure.Message})",
        _ => failure.Message,
    };

    public static async Task<object?> ScalarAsync(DbConnection connection, string sql, CancellationToken cancellation)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        return await command.ExecuteScalarAsync(cancellation).ConfigureAwait(false);
    }

    private static async Task<T> UseAsync<T>(DbDataSource source, Func<DbConnection, Task<T>> use, CancellationToken cancellation)
    {
        var connection = await source.OpenConnectionAsync(cancellation).ConfigureAwait(false);
        await using (connection.ConfigureAwait(false))
            return await use(connection).ConfigureAwait(false);
    }

    // Not UTF-8, in which two different invalid texts could have the same bytes.
    private static ReadOnlySpan<byte> Bytes(string text) => MemoryMarshal.AsBytes(text.AsSpan());
}
