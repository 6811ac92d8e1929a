using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Cli;

/// <summary>Past events, as far as the answering node remembers them.</summary>
/// <param name="Since">The node remembers all events after this position.</param>
/// <param name="Events">The events in log order.</param>
internal sealed record PastEvents(EventPosition Since, IReadOnlyList<LockEvent> Events);

/// <summary>Reads past events, page by page.</summary>
/// <param name="locks">The locks to query.</param>
/// <param name="name">Only events of this lock; null for all.</param>
internal sealed class EventReader(IReplicatedLocks locks, string? name)
{
    /// <summary>Returns the next page.</summary>
    public Task<EventPage> NextAsync(EventPosition? after, CancellationToken stop) =>
        locks.ListEventsAsync(after, name, Consistency.Linearizable, ClusterQuery.Patience, stop);

    /// <summary>Returns the position after the latest event.</summary>
    public async Task<EventPosition> EndAsync(CancellationToken stop) => (await NextAsync(EventPosition.End, stop)).UpTo;

    /// <summary>Returns all events so far after a position; null for all that the node remembers.</summary>
    public async Task<PastEvents> AllAsync(EventPosition? after, CancellationToken stop)
    {
        var end = await EndAsync(stop);
        var page = await NextAsync(after, stop);
        var events = new List<LockEvent>(page.Events);
        var since = page.Since;
        while (!page.IsComplete && page.UpTo < end)
        {
            page = await NextAsync(page.UpTo, stop);
            events.AddRange(page.Events);
        }

        return new PastEvents(since, events);
    }

    /// <summary>Returns the first page with a token of an epoch, from that event on; else the last page, without its events.</summary>
    public async Task<EventPage> EpochAsync(int epoch, CancellationToken stop)
    {
        var page = await NextAsync(null, stop);
        while (!page.IsComplete && page.Events.All(e => e.Token.Epoch != epoch))
            page = await NextAsync(page.UpTo, stop);
        return page with { Events = [.. page.Events.SkipWhile(e => e.Token.Epoch != epoch)] };
    }

    /// <summary>Returns the latest events.</summary>
    public async Task<PastEvents> LastAsync(int count, CancellationToken stop)
    {
        // The nodes filter the events of one lock. There may be many events of all locks, so these are read from the end.
        if (name is not null)
            return Last(await AllAsync(null, stop), count);
        var end = (await EndAsync(stop)).Index.Value;
        for (var back = 2L * count; ; back *= 4)
        {
            var after = EventPosition.After(new LogIndex(Math.Max(0, end - back)));
            var found = await AllAsync(after, stop);
            if (found.Events.Count >= count || after <= found.Since || back >= end)
                return Last(found, count);
        }
    }

    private static PastEvents Last(PastEvents found, int count) => found with { Events = [.. found.Events.TakeLast(count)] };
}
