using System.Data.Common;
using Akka.Consensus.Journal;

namespace Akka.Consensus.Seats.Database;

/// <summary>One connection, which is opened on demand, and runs one call at a time. Thread-safe.</summary>
/// <remarks>
/// It stays open, so that a server without a free connection does not stop a voter. Almost any failure closes it, because its server may
/// be a former primary, and a new connection resolves the host again.
/// </remarks>
/// <param name="connector">Reaches the database.</param>
/// <param name="smallestPool">
/// If only the application can create connections, one is kept only if its pool has at least this size. Null for a link that always
/// uses the application's pool, and keeps nothing.
/// </param>
internal sealed class DatabaseLink(PluginConnector connector, int? smallestPool = null) : IDisposable
{
    private const int PoolMilliseconds = 1000;

    private static readonly TimeSpan UsualLimit = TimedConnection.LimitOf(Sql.UsualSeconds);
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(3);

    // Servers and proxies close idle connections. A failed write would cost a pause and a warning.
    private static readonly TimeSpan TrustedTime = TimeSpan.FromSeconds(10);

    private readonly SemaphoreSlim _gate = new(1);
    private readonly SharedPool _pool = new();
    private TimedConnection? _connection;
    private SqlSession? _session;
    private TimeSpan _usedAt;
    private bool _hasFailed;
    private volatile bool _isExpired;
    private volatile bool _isDisposed;

    public PluginConnector Connector => connector;

    /// <summary>Called when it has connected after a failure.</summary>
    public Action? Reconnected { private get; init; }

    private bool IsOwn => smallestPool is not null && connector.ConnectionString is not null;

    /// <returns>The rows of all results.</returns>
    /// <exception cref="IOException">A statement has failed, or its commit was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The caller is closing, which is no failure of the database.</exception>
    public List<object[]> Execute(Sql sql, CancellationToken closing = default)
    {
        try
        {
            return Call(connection => Send(connection, sql, closing), closing);
        }
        catch (Exception failure) when (closing.IsCancellationRequested)
        {
            throw new ObjectDisposedException("The seat is closing.", failure);
        }
        catch (ConsensusConfigurationException mistake)
        {
            throw new IOException(mistake.Message);
        }
    }

    /// <summary>Runs blocking queries.</summary>
    /// <inheritdoc cref="PluginConnector.Open(bool, CancellationToken)" path="/exception"/>
    public T Use<T>(Func<DbConnection, T> use) =>
        Call(connection => connection.Run(smallestPool is null ? TimedConnection.LongestCall : UsualLimit, use), closing: default);

    /// <summary>The next call gets a new connection.</summary>
    public void Expire() => _isExpired = true;

    /// <summary>Does not wait for a call.</summary>
    public void CloseIfIdle()
    {
        if (!_gate.Wait(0))
            return;
        if (_isDisposed || JournalHold.Now - _usedAt >= IdleTime)
            Close();
        _gate.Release();
    }

    /// <summary>A call that is under way, or comes later, closes its own connection.</summary>
    public void Dispose()
    {
        _isDisposed = true;
        CloseIfIdle();
    }

    private T Call<T>(Func<TimedConnection, T> call, CancellationToken closing)
    {
        _gate.Wait(closing);
        var keeps = false;
        try
        {
            Connect(closing);
            var result = call(_connection!);
            keeps = true;
            return result;
        }
        catch (Exception failure) when (_connection is not null && !closing.IsCancellationRequested)
        {
            keeps = DatabaseErrors.IsRefusedRow(failure);
            var isStale = !IsOwn && DatabaseErrors.IsReadOnly(failure);
            throw connector.Explain(failure, isStale ? _pool.Leave(_connection, connector) : "");
        }
        finally
        {
            (_usedAt, _hasFailed) = (JournalHold.Now, !keeps);
            if (!keeps || _session?.IsKept != true)
                Close();
            _gate.Release();
            if (_isDisposed)
                CloseIfIdle();
        }
    }

    private void Connect(CancellationToken closing)
    {
        if (_connection is not null && (_isExpired || (JournalHold.Now - _usedAt >= TrustedTime && !TrySend("SELECT 1", closing))))
            Close();
        if (_connection is not null)
            return;
        _isExpired = false;
        _connection = connector.Open(IsOwn, closing);
        _session = _connection.Run(UsualLimit, connection => new SqlSession(connection, connector.Dialect,
            isKept: IsOwn || SharedPool.SizeOf(connection.ConnectionString) >= smallestPool, IsOwn), closing);
        if (!_hasFailed)
            return;
        Reconnected?.Invoke();

        // The failure may have been a wait for such a transaction. A server may deny this.
        if (smallestPool is not null && connector.Dialect.EndAbandoned is { } sweep)
            TrySend(sweep, closing);
    }

    /// <returns>False if the driver has reported a failure. After a timeout, it throws.</returns>
    private bool TrySend(string query, CancellationToken closing)
    {
        try
        {
            return Send(_connection!, new Sql(query), closing).Count > 0;
        }
        catch (Exception failure) when (failure is DbException or IOException or InvalidOperationException)
        {
            return false;
        }
    }

    /// <summary>The wait continues while rows keep arriving, or the thread pool is exhausted, which a new connection needs too.</summary>
    private List<object[]> Send(TimedConnection timed, Sql sql, CancellationToken closing)
    {
        // Waiting for the connection may have taken long.
        if (JournalHold.Now >= sql.Deadline)
            throw new TimeoutException("A write has waited too long for its connection.");
        var (session, rows, seen) = (_session!, new List<object[]>(), 0);
        TimedConnection.Wait(timed.Start(connection => session.ExecuteAsync(connection, sql, rows)), TimedConnection.LimitOf(sql.Seconds),
            hasProgressed: () => seen < (seen = rows.Count) || !Task.Run(() => { }, closing).Wait(PoolMilliseconds, closing), closing);
        return rows;
    }

    private void Close()
    {
        _connection?.Dispose();
        (_connection, _session) = (null, null);
    }
}
