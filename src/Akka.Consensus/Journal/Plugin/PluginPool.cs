using System.Text.RegularExpressions;

namespace Akka.Consensus.Journal.Plugin;

/// <summary>The driver's connection pool behind one of a voter's plugins. Thread-safe.</summary>
/// <remarks>
/// After a switchover, a pool keeps its connections to the former primary, because they still work for reads. A connection lifetime would
/// end them too. But it would also end the good ones, and a server without a free connection would then stop the voter.
/// </remarks>
/// <param name="connector">Reaches the database.</param>
/// <param name="own">The connection string of a pool that only voters use; null if the plugin shares the application's pool.</param>
internal sealed partial class PluginPool(PluginConnector connector, string? own)
{
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(3);

    // A database may stay read-only for hours. The application's reads should not have to reconnect for each of the voter's retries.
    private static readonly TimeSpan SharedInterval = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private TimeSpan? _usedAt;
    private TimeSpan? _sharedClearedAt;

    /// <summary>Whether <see cref="ClearOwnIfIdle"/> does anything.</summary>
    public bool ClearsWhenIdle { get; init; } = true;

    /// <summary>Whether a connection string limits its pool to one connection.</summary>
    public static bool HasOneConnection(string connectionString) => PoolOfOne().IsMatch(connectionString);

    public void NoteUse()
    {
        lock (_gate)
            _usedAt = JournalHold.Now;
    }

    /// <summary>Clears the pool if its server is read-only. Call it when the failed statement has returned its connection.</summary>
    /// <returns>The message, followed by the remedy for a pool that may be out of reach.</returns>
    public string NoteFailure(Exception cause, string message)
    {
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
        if (own is not null)
            connector.ClearPool(own);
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
