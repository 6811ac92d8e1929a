using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Inspection;

/// <summary>Past events, as far as the answering node remembers them.</summary>
/// <param name="Since">The node remembers all events after this position.</param>
/// <param name="Events">The events in log order.</param>
/// <param name="Times">Their times, as far as they are known.</param>
internal sealed record PastEvents(EventPosition Since, IReadOnlyList<LockEvent> Events,
    IReadOnlyDictionary<EventPosition, DateTimeOffset> Times)
{
    public DateTimeOffset? TimeOf(LockEvent happened) => Times.TryGetValue(happened.Position, out var time) ? time : null;
}

/// <summary>Reads past events, page by page.</summary>
/// <param name="locks">The locks to query.</param>
/// <param name="name">Only events of this lock; null for all.</param>
internal sealed class EventReader(IReplicatedLocks locks, string? name)
{
    /// <summary>The one node that answers, without a quorum; null for the leader.</summary>
    public NodeId? Only { get; init; }

    /// <summary>Returns the next page.</summary>
    public Task<EventPage> NextAsync(EventPosition? after, CancellationToken stop) => Only is null
        ? locks.ListEventsAsync(after, name, Consistency.Linearizable, timeout: null, stop)
        : ((ReplicatedLocks)locks).ListEventsAsync(after, name, Consistency.Eventual, Only, timeout: null, stop);

    /// <summary>Returns the position after the latest event.</summary>
    public async Task<EventPosition> EndAsync(CancellationToken stop) =>
        (await NextAsync(EventPosition.End, stop).ConfigureAwait(false)).UpTo;

    /// <summary>Returns all events so far after a position; null for all that the node remembers.</summary>
    public async Task<PastEvents> AllAsync(EventPosition? after, CancellationToken stop)
    {
        var end = await EndAsync(stop).ConfigureAwait(false);
        var page = await NextAsync(after, stop).ConfigureAwait(false);
        var events = new List<LockEvent>(page.Events);
        var (since, times) = (page.Since, page.Times.ToDictionary());
        while (!page.IsComplete && page.UpTo < end)
        {
            page = await NextAsync(page.UpTo, stop).ConfigureAwait(false);
            events.AddRange(page.Events);
            foreach (var (position, time) in page.Times)
                times[position] = time;
        }

        return new PastEvents(since, events, times);
    }

    /// <summary>Returns the first page with a token above a floor, from that event on; else the last page, without its events.</summary>
    public async Task<EventPage> AboveAsync(long floor, CancellationToken stop)
    {
        var page = await NextAsync(null, stop).ConfigureAwait(false);
        while (!page.IsComplete && page.Events.All(e => e.Token.Number <= floor))
            page = await NextAsync(page.UpTo, stop).ConfigureAwait(false);
        return page with { Events = [.. page.Events.SkipWhile(e => e.Token.Number <= floor)] };
    }

    /// <summary>Returns the latest events.</summary>
    public async Task<PastEvents> LastAsync(int count, CancellationToken stop)
    {
        // There may be many events, so they are read from the end.
        var end = (await EndAsync(stop).ConfigureAwait(false)).Index.Value;
        for (var back = 2L * count; ; back *= 4)
        {
            var after = EventPosition.After(new LogIndex(Math.Max(0, end - back)));
            var found = await AllAsync(after, stop).ConfigureAwait(false);
            if (found.Events.Count >= count || after <= found.Since || back >= end)
                return Last(found, count);
        }
    }

    private static PastEvents Last(PastEvents found, int count) => found with { Events = [.. found.Events.TakeLast(count)] };
}
