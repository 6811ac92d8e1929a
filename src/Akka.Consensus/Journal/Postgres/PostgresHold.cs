using System.Data.Common;

namespace Akka.Consensus.Journal.Postgres;

/// <summary>
/// A voter's exclusive use of its database: an advisory lock, which belongs to the server session that took it, and a row that names the
/// holder. Two processes writing to one journal would vote twice under one id. The lock stops the second one before it reads anything.
/// </summary>
/// <remarks>
/// A session can end while its process is running, for example after a server restart or a network failure. Then another process may take
/// the lock. It writes its name into the row at once. If its predecessor did not release the database, it waits for
/// <see cref="JournalHold.TakeOverWait"/> before it reads anything. Every holder checks the row each second. If it has not seen its own
/// name there for <see cref="JournalHold.Validity"/>, nothing leaves the process. The check is a commit: after a failover, a standby or the
/// former primary would show that name forever, while another process holds the new primary.
/// </remarks>
internal sealed class PostgresHold : IDisposable
{
    // "AkCs". Advisory locks are local to a database, so all voters use the same number.
    private const long Key = 0x416b4373;

    // In seconds. A later answer would be useless; the next check may be answered in time. Not for the start, which creates tables.
    private const int Patience = 3;

    // With these settings the server detects a dead client within half a minute; its default is two hours.
    private const string EnableTcpKeepAlive = "SET tcp_keepalives_idle = 10; SET tcp_keepalives_interval = 5; SET tcp_keepalives_count = 4";

    // CommitWatch needs both, and the server's defaults can change while a voter runs. The start sets them only after it has
    // checked those defaults.
    private const string WaitForStandby = "SET synchronous_commit = on; SET client_min_messages = warning";

    private static readonly string Locker = $"""
        SELECT a.pid, a.application_name FROM pg_locks l JOIN pg_stat_activity a USING (pid)
        WHERE l.locktype = 'advisory' AND l.granted AND l.classid = 0 AND l.objid = {Key} AND l.objsubid = 1
          AND l.database = (SELECT oid FROM pg_database WHERE datname = current_database())
        """;

    private readonly PostgresDatabase _database;
    private readonly string _self;
    private readonly PeriodicTimer _timer = new(JournalHold.ConfirmInterval);
    private readonly CommitWatch _commits = new();
    private Task _watching = Task.CompletedTask;
    private bool _isOurs;

    private PostgresHold(PostgresDatabase database, string self, DbConnection connection)
    {
        _database = database;
        _self = self;
        Connection = connection;
    }

    /// <summary>
    /// The session that holds the lock. Use it only for the checks at the start: after <see cref="TakeOver"/> it belongs to the periodic
    /// check.
    /// </summary>
    public DbConnection Connection { get; private set; }

    /// <summary>Tells whether the hold is confirmed.</summary>
    public JournalHold State { get; } = new();

    /// <summary>Lets this process write only while the holder row names it.</summary>
    public WriteFence Fence => new($"EXISTS (SELECT 1 FROM akka_consensus_voter WHERE holder = '{_self}')");

    /// <summary>Takes the lock, without waiting.</summary>
    /// <exception cref="JournalException">Another process holds the lock.</exception>
    /// <exception cref="DbException">The server is unreachable, or reports an error.</exception>
    public static PostgresHold Acquire(PostgresDatabase database)
    {
        var self = $"akka-consensus {Guid.NewGuid():N}";
        return new PostgresHold(database, self, TryLock(database, self, patience: null, EnableTcpKeepAlive) ?? throw InUse(database));
    }

    /// <summary>
    /// Writes this process into the holder row, starts the periodic check, and waits until the former holder has certainly stopped.
    /// </summary>
    /// <returns>A notice for the operator; null for none.</returns>
    /// <exception cref="JournalException">Another process has taken the database in the meantime.</exception>
    /// <exception cref="DbException">The server is unreachable, or reports an error.</exception>
    public string? TakeOver(string voter)
    {
        _commits.Watch(Connection).Query(WaitForStandby);
        var asked = JournalHold.Now;
        string? former = null;
        _commits.Commit(() => former = PostgresSchema.TakeOver(Connection, voter, _self));
        State.Confirm(asked);
        _watching = Task.Run(WatchAsync);
        if (former is not null)
            State.WaitForFormerHolder();
        _isOurs = true;
        if (former is null)
            return null;
        return $"The previous process did not release the database '{_database.Name}'. "
            + $"This process waited {JournalHold.TakeOverWait.TotalSeconds} s to be sure that it had stopped.";
    }

    /// <summary>
    /// Releases the database. If the wait for the former holder was not completed, leaves the holder row as it is, because that process may
    /// still be running.
    /// </summary>
    public void Dispose()
    {
        _timer.Dispose();
        _watching.Wait();
        if (_isOurs && !State.Lost.IsCompleted)
            Try(() => PostgresSchema.Release(Connection, _self, Patience));

        // After Dispose the session ends only when the server notices.
        Try(() => Connection.QueryWithin(Patience, "SELECT pg_advisory_unlock_all()"));
        Connection.Dispose();
    }

    private static DbConnection? TryLock(PostgresDatabase database, string self, int? patience, string settings)
    {
        var connection = database.Open(self, patience);
        try
        {
            connection.Query(settings);
            if (connection.Query("SELECT pg_try_advisory_lock($1)", Key) is true)
                return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }

        connection.Dispose();
        return null;
    }

    private static JournalException InUse(PostgresDatabase database) =>
        new($"The database '{database.Name}' is in use by another process. Every voter needs its own database. "
            + "If that process's host is down, the server detects it within 30 seconds.");

    private async Task WatchAsync()
    {
        while (!State.Lost.IsCompleted && await _timer.WaitForNextTickAsync().ConfigureAwait(false))
        {
            // If the server is unreachable from here, another process may still reach it. So the confirmation expires, and the next turn
            // tries again.
            if (!Try(Confirm))
                Try(Regain);
        }
    }

    private static bool Try(Action action)
    {
        try
        {
            action();
            return true;
        }
        catch (Exception failure) when (PostgresFailures.IsServerFailure(failure) || failure is InvalidOperationException)
        {
            return false;
        }
    }

    private void Confirm()
    {
        var asked = JournalHold.Now;
        if (_commits.ConfirmReads(Patience) == _self)
            State.Confirm(asked);
        else
            State.Lose(InUse(_database));
    }

    /// <summary>
    /// The session has ended, or its server cannot commit: takes the lock again, perhaps on a new primary. If the holder row is unchanged,
    /// no other process has voted from this database in the meantime.
    /// </summary>
    private void Regain()
    {
        if (TryLock(_database, _self, Patience, $"{EnableTcpKeepAlive}; {WaitForStandby}") is { } held)
        {
            Connection.Dispose();
            Connection = _commits.Watch(held);
            Confirm();
            return;
        }

        using var asking = _database.Open(_self, Patience);
        if (FindLocker(asking) is not { } locker)
            return;
        if (locker.Application != _self)
            State.Lose(InUse(_database));
        else
            asking.Query("SELECT pg_terminate_backend($1)", locker.Pid);
    }

    private static (int Pid, string Application)? FindLocker(DbConnection asking)
    {
        var found = asking.Rows<int, string>(Locker);
        return found.Count == 0 ? null : found[0];
    }
}
