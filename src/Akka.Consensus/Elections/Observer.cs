using System.Runtime.CompilerServices;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Elections;

/// <summary>
/// Follows an election through the events that the nodes remember. All replicas number the events alike, so any node can answer that still
/// remembers everything after the observer's position. Not thread-safe.
/// </summary>
/// <param name="log">The source of the events.</param>
/// <param name="interval">The time before a query is repeated that got no answer, or none without a gap.</param>
/// <param name="runtime">Has the timers.</param>
internal sealed class Observer(IElectionLog log, TimeSpan interval, ClientRuntime runtime)
{
    /// <summary>
    /// How often to ask all voters for events that one has forgotten. A voter that lags may remember them when it has caught up.
    /// </summary>
    private const int Attempts = 10;

    private int _epoch;
    private EventPosition _position;
    private ElectedLeader? _leader;

    public async IAsyncEnumerable<LeaderChange> RunAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await FindPresentAsync(cancellationToken).ConfigureAwait(false);
        yield return new LeaderChange(LeaderChangeKind.Present, _leader);
        while (true)
        {
            var (last, page) = (_leader, await NextAsync(cancellationToken).ConfigureAwait(false));
            if (page is null || _epoch != log.Epoch)
            {
                // Each grant has its own term. If the same leader still has the same term, nothing has changed.
                await FindPresentAsync(cancellationToken).ConfigureAwait(false);
                if (last is null || last != _leader)
                    yield return new LeaderChange(LeaderChangeKind.Missed, _leader);
                continue;
            }

            foreach (var happened in page.Events)
            {
                if (Apply(happened) is { } kind)
                    yield return new LeaderChange(kind, _leader);
            }

            Advance(page);
        }
    }

    /// <summary>Returns the next page; null if no node remembers all events after the present position.</summary>
    private async Task<EventPage?> NextAsync(CancellationToken cancellationToken)
    {
        for (var i = 0; i < Attempts; i++)
        {
            var page = await AskAsync(() => log.WaitAsync(_position, cancellationToken), cancellationToken).ConfigureAwait(false);
            if (Follows(page))
                return page;
            var others = await AskAsync(() => log.OthersAsync(_position, cancellationToken), cancellationToken).ConfigureAwait(false);
            var pages = await Task.WhenAll(others.Select(TryAskAsync)).ConfigureAwait(false);
            if (pages.FirstOrDefault(p => p is not null && Follows(p) && p.UpTo > _position) is { } remembered)
                return remembered;
            await runtime.DelayAsync(interval, cancellationToken).ConfigureAwait(false);
        }

        return null;
    }

    /// <summary>
    /// Finds a position and the leader at it. Reads a position, then the leader at some later point, then the events from the position up
    /// to a still later point. The last change among these events determines the leader. If there is none, the leader has not changed.
    /// </summary>
    private async Task FindPresentAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            _epoch = log.Epoch;
            _position = await AskAsync(() => log.StartAsync(cancellationToken), cancellationToken).ConfigureAwait(false);
            _leader = await AskAsync(() => log.LeaderAsync(cancellationToken), cancellationToken).ConfigureAwait(false);
            EventPage page;
            do
            {
                page = await AskAsync(() => log.ReadAsync(_position, cancellationToken), cancellationToken).ConfigureAwait(false);
                if (!Follows(page))
                    break;
                foreach (var happened in page.Events)
                    Apply(happened);
                Advance(page);
            }
            while (!page.IsComplete);

            if (page.IsComplete && Follows(page) && _epoch == log.Epoch)
                return;
            await runtime.DelayAsync(interval, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Whether no events are missing between the present position and a page.</summary>
    private bool Follows(EventPage page) => page.Since <= _position;

    /// <summary>Advances the position. It never moves back, even if a node that lags answers.</summary>
    private void Advance(EventPage page) => _position = page.UpTo > _position ? page.UpTo : _position;

    private LeaderChangeKind? Apply(LockEvent happened)
    {
        LeaderChangeKind? kind = happened.Kind switch
        {
            LockEventKind.Granted => LeaderChangeKind.Elected,
            LockEventKind.Released => LeaderChangeKind.Resigned,
            LockEventKind.Lost => LeaderChangeKind.Lost,
            LockEventKind.Revoked => LeaderChangeKind.Removed,
            _ => null,
        };
        if (kind is not null)
            _leader = kind == LeaderChangeKind.Elected ? new ElectedLeader(happened.Token, happened.Text ?? "") : null;
        return kind;
    }

    /// <summary>Repeats a request until it is answered.</summary>
    private async Task<T> AskAsync<T>(Func<Task<T>> question, CancellationToken cancellationToken)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                return await question().ConfigureAwait(false);
            }
            catch (Exception unanswered) when (unanswered is ConsensusUnavailableException or ConsensusOverloadedException)
            {
                // the cluster may answer soon
            }

            await runtime.DelayAsync(interval, cancellationToken).ConfigureAwait(false);
        }
    }

    private static async Task<EventPage?> TryAskAsync(Func<Task<EventPage>> question)
    {
        try
        {
            return await question().ConfigureAwait(false);
        }
        catch (Exception unanswered) when (unanswered is ConsensusUnavailableException or ConsensusOverloadedException)
        {
            return null;
        }
    }
}
