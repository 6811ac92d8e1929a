using System.Text.RegularExpressions;
using Akka.Consensus.Journal;

namespace Akka.Consensus.Seats.Database;

/// <summary>The driver's connection pool behind one of a voter's plugins. Thread-safe.</summary>
/// <remarks>
/// After a switchover, a pool keeps its connections to the former primary, because they still work for reads. A connection lifetime would
/// end them too. But it would also end the good ones, and a server without a free connection would then stop the voter.
/// <para>
/// A call of the plugin cannot be ended from outside. If its host has vanished, it keeps the pool's only connection for many minutes, and
/// the plugin makes later requests wait for it. So a voter has a few pools, each with an instance of the plugin, and moves to the next
/// one after a timeout. That is safe, because a failed statement may be executed at any later time anyway.
/// </para>
/// </remarks>
/// <param name="connector">Reaches the database.</param>
/// <param name="own">The connection strings of the pools that only voters use; null if the plugin shares the application's pool.</param>
internal sealed partial class PluginPool(PluginConnector connector, string[]? own)
{
    /// <summary>The number of pools. It bounds the connections that can be left behind.</summary>
    public const int Count = 4;

    private const string Busy = "The voter's connection is still waiting for an earlier statement. The database is slow, or unreachable.";

    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(3);

    // A database may stay read-only for hours. The application's reads should not have to reconnect for each of the voter's retries.
    private static readonly TimeSpan SharedInterval = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly Lock _moving = new();
    private int _present;
    private int? _stalled;
    private int _step;
    private TimeSpan? _usedAt;
    private TimeSpan? _sharedClearedAt;

    /// <summary>Whether <see cref="ClearOwnIfIdle"/> does anything.</summary>
    public bool ClearsWhenIdle { get; init; } = true;

    /// <summary>Whether a connection string limits its pool to one connection.</summary>
    public static bool HasOneConnection(string connectionString) => PoolOfOne().IsMatch(connectionString);

    /// <returns>Null for the application's pool.</returns>
    public string? ConnectionStringOf(int pool) => own?[pool];

    /// <summary>The pool for the next statement. After a timeout, it tries to connect with another one first.</summary>
    public int Choose()
    {
        lock (_moving)
        {
            if (_stalled != _present)
                return _present;

            // The next pool may still be waiting for an earlier host.
            _step = (_step % (Count - 1)) + 1;
            var next = (_present + _step) % Count;
            if (own is not null && !TryMove(own[_present], own[next]))
                return _present;
            (_stalled, _step) = (null, 0);
            return _present = next;
        }
    }

    /// <summary>A statement on a pool has timed out, and may never return its connection.</summary>
    public void NoteTimeout(int pool)
    {
        lock (_moving)
        {
            if (pool == _present)
                _stalled = pool;
        }
    }

    /// <inheritdoc cref="PluginConnector.Open" path="/exception"/>
    public TimedConnection Open()
    {
        var pool = Choose();
        try
        {
            var connection = connector.Open(own?[pool] ?? connector.ConnectionString);
            connection.Abandoned = () => NoteTimeout(pool);
            return connection;
        }
        catch (IOException failure) when (IsBusy(failure.Message))
        {
            throw connector.Explain(new TimeoutException(Busy));
        }
    }

    public void NoteUse()
    {
        lock (_gate)
            _usedAt = JournalHold.Now;
    }

    /// <summary>Clears the pool if its server is read-only. Call it when the failed statement has returned its connection.</summary>
    /// <returns>The message, followed by the remedy for a pool that may be out of reach.</returns>
    public string NoteFailure(Exception cause, string message)
    {
        if (IsBusy(message))
            return Busy;
        if (!DatabaseErrors.IsReadOnly(cause))
            return message;
        if (own is not null)
        {
            ClearOwn();
            return message;
        }

        if (TryBeginSharedClear())
            connector.ClearPoolOfApplication();
        var owner = connector.ConnectionString is null ? "DataOptions" : connector.Owner;
        return $"{message.TrimEnd('.', ' ')}. If this lasts after a switchover, the application's pool still uses the former primary. Add "
            + $"'Connection Lifetime=15' to the connection string of {owner}.";
    }

    /// <summary>Closes the connections of a pool of our own. Those that are in use are closed when their statements end.</summary>
    public void ClearOwn()
    {
        foreach (var connectionString in own ?? [])
            connector.ClearPool(connectionString);
    }

    /// <summary>Does <see cref="ClearOwn"/> once when a use has ended, because the drivers would wait for several minutes.</summary>
    public void ClearOwnIfIdle()
    {
        lock (_gate)
        {
            if (!ClearsWhenIdle || _usedAt is not { } usedAt || JournalHold.Now - usedAt < IdleTime)
                return;
            _usedAt = null;
        }

        ClearOwn();
    }

    [GeneratedRegex(@"Max(imum)? ?Pool ?Size\s*=\s*1\s*(;|$)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex PoolOfOne();

    /// <summary>The drivers advise to raise the pool's size, which has no effect on our pools.</summary>
    private bool IsBusy(string message) => own is not null && DatabaseErrors.IsPoolTimeout(message);

    /// <summary>
    /// The plugin's own timeout could end each attempt before the driver has tried the next of several hosts. And a server that is only
    /// slow may have no free connection, so the present one is kept until then.
    /// </summary>
    private bool TryMove(string from, string to)
    {
        try
        {
            connector.ClearPool(to);
            connector.Open(to).Dispose();
        }
        catch (IOException)
        {
            return false;
        }

        connector.ClearPool(from);
        return true;
    }

    private bool TryBeginSharedClear()
    {
        lock (_gate)
        {
            if (JournalHold.Now - _sharedClearedAt < SharedInterval)
                return false;
            _sharedClearedAt = JournalHold.Now;
            return true;
        }
    }
}
