using System.Data.Common;
using Akka.Consensus.Actors;
using Akka.Consensus.Seats.Database;
using Akka.Event;

namespace Akka.Consensus.Transactions;

/// <summary>The connection for direct rows. It opens in the background, so no write waits for it. Not thread-safe.</summary>
internal sealed class RowConnection(PluginConnector connector, ILoggingAdapter log)
{
    private const int LongestPauseSeconds = 30;

    private readonly int _seconds = (int)Math.Clamp(connector.Settings.GetTimeSpan("circuit-breaker.call-timeout").TotalSeconds, 1, 3600);
    private Task<Link>? _link;
    private int _pauseSeconds;
    private TimeSpan _pausedUntil;

    /// <summary>Whether the connection is open. If not, it starts to connect, unless it is backing off after a failure.</summary>
    public bool TryOpen()
    {
        if (_link is { Exception.InnerException: { } failure })
            Fail(failure);
        if (_link is null && Clock.Now >= _pausedUntil)
            _link = Task.Factory.StartNew(Open, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        return _link is { IsCompletedSuccessfully: true };
    }

    /// <summary>Runs a statement as one transaction. Call it only after <see cref="TryOpen"/> has returned true.</summary>
    /// <returns>True for a commit; false if the server has refused a row, and stored none; null if the outcome is unknown.</returns>
    public async Task<bool?> TryCommitAsync(Sql sql)
    {
        try
        {
            var (timed, session) = await _link!.ConfigureAwait(false);
            await timed.Start(connection => session.ExecuteAsync(connection, sql with { Seconds = _seconds }, []))
                .WaitAsync(TimedConnection.LimitOf(_seconds)).ConfigureAwait(false);
            _pauseSeconds = 0;
            return true;
        }
        catch (DbException refused) when (refused.SqlState is ['2', '2' or '3', ..]) // invalid data, or a violated constraint
        {
            return false;
        }
        catch (Exception failure)
        {
            Fail(failure);
            return null;
        }
    }

    /// <summary>Does not wait, because closing blocks if the server is unreachable.</summary>
    public void Close()
    {
        _ = _link?.ContinueWith(link => link.Result.Connection.Dispose(), default,
            TaskContinuationOptions.OnlyOnRanToCompletion | TaskContinuationOptions.LongRunning, TaskScheduler.Default);
        _link = null;
    }

    /// <summary>The server may be a standby by now. A new connection resolves the host again.</summary>
    private void Fail(Exception failure)
    {
        if (_pauseSeconds == 0)
        {
            log.Warning("A direct write to the journal's table has failed ({0}). Participants use the journal plugin until direct writes "
                + "work again.", ConnectionMistakes.WordsOf(failure));
        }

        _pauseSeconds = Math.Clamp(2 * _pauseSeconds, 1, LongestPauseSeconds);
        _pausedUntil = Clock.Now + TimeSpan.FromSeconds(_pauseSeconds);
        Close();
    }

    private Link Open()
    {
        // A connection that is kept must not take the only one of the application's pool.
        var timed = connector.Open(isOwn: true);
        try
        {
            return timed.Run(TimedConnection.LimitOf(_seconds),
                open => new Link(timed, new SqlSession(open, connector.Dialect, isKept: true, isOwn: false)));
        }
        catch
        {
            timed.Dispose();
            throw;
        }
    }

    private sealed record Link(TimedConnection Connection, SqlSession Session);
}
