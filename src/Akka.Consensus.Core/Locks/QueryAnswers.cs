using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Locks;

/// <summary>
/// Answers queries about locks. Every answer fits into a message, however long the names and values of locks are. It tells whether there is
/// more.
/// </summary>
internal sealed class QueryAnswers(LockTable locks, History history, QueryLimits limits)
{
    private readonly int _pageBytes = limits.MaxPageBytes;

    public ReplicaAnswer Answer(TimeSpan now, LogIndex applied, Query query) => query switch
    {
        LockQuery q => Answer(q),
        QueueQuery q => Answer(now, q),
        EventQuery q => WithAges(now, Answer(applied, q)),
        RequestQuery q => Answer(q),
        _ => throw new InvariantException($"a query of an unknown kind was let in: {query.GetType().Name}"),
    };

    private LockQueryAnswer Answer(LockQuery query)
    {
        var (page, bytes, looked, upTo) = (new List<HeldLock>(), 0, 0, query.After);
        var (positions, mostItems) = (new Dictionary<HeldLock, int>(), query.IsCompact ? int.MaxValue : limits.MaxPageItems);
        var unheld = new List<UnheldLock>();
        foreach (var (name, view) in locks.Scan(query.Name, query.After))
        {
            if (!name.StartsWith(query.Prefix, StringComparison.Ordinal))
                break;
            var isListed = view is not null || query.WantsUnheld;
            var held = view is { } found ? Describe(found) : null;
            if (held is not null && query.IsCompact)
                held = ReferToEarlier(held, page.Count + 1, positions);
            bytes += held is not null ? SizeOf(held) : isListed ? WireSize.Of(2, name) : 0;
            var count = page.Count + unheld.Count;
            var isFull = count == mostItems || (count > 0 && bytes > _pageBytes);
            if (looked++ == limits.MaxScanned || (isListed && isFull))
                return new LockQueryAnswer(query.Id, page, IsComplete: false) { UpTo = upTo, Unheld = unheld };
            if (held is not null)
                page.Add(held);
            else if (isListed)
                unheld.Add(new UnheldLock(name, locks.CountWaiting(name), IsDelayed: locks.DelaysOf(name).Any()));
            upTo = name;
        }

        return new LockQueryAnswer(query.Id, page, IsComplete: true) { UpTo = upTo, Unheld = unheld };
    }

    private QueueQueryAnswer Answer(TimeSpan now, QueueQuery query)
    {
        var held = locks.View(query.Name, "").FirstOrDefault();
        var holders = limits.Page(locks.HoldersOf(query.Name).Select(c => locks.Describe(now, c)), c => c.Size, _pageBytes / 3, out _);
        var waiters = limits.Page(locks.WaitingFor(query.Name).Select(c => locks.Describe(now, c)), c => c.Size, _pageBytes / 3, out _);
        var delays = locks.DelaysOf(query.Name).Select(d => locks.Describe(now, d));
        return new QueueQueryAnswer(query.Id, query.Name, held.Permits, holders, waiters, locks.CountWaiting(query.Name))
        {
            Holding = held.Holders,
            KeptBack = limits.Page(delays, d => WireSize.Of(4, d.Client), _pageBytes / 3, out _),
        };
    }

    private EventQueryAnswer Answer(LogIndex applied, EventQuery query)
    {
        var from = query.After ?? history.Since;
        var (page, bytes, looked, upTo) = (new List<LockEvent>(), 0, 0, from);
        foreach (var happened in history.After(from))
        {
            var isMeant = (query.Name is null || happened.Name == query.Name)
                && (query.Filter is null || NameFilter.Passes(query.Filter.Bytes.Span, happened.Name));
            bytes += isMeant ? happened.Size : 0;
            if (looked++ == limits.MaxScanned || (isMeant && page.Count > 0 && bytes > _pageBytes))
                return new EventQueryAnswer(query.Id, history.Since, upTo, page, IsComplete: false);
            if (isMeant)
                page.Add(happened);
            upTo = happened.Position;
        }

        return new EventQueryAnswer(query.Id, history.Since, EventPosition.After(applied), page, IsComplete: true);
    }

    private RequestQueryAnswer Answer(RequestQuery query)
    {
        var request = query.Request;
        var opened = new EventPosition(new LogIndex(request.Session.Value), 1);
        var decided = history.DecisionOn(request);

        // A request that was withdrawn while it waited had not been granted before, even if older events are forgotten.
        return new RequestQueryAnswer(query.Id, locks.StateOf(request), locks.GrantOf(request)?.Token,
            locks.Usage.IsOpen(request.Session), decided is { Kind: LockEventKind.Granted } ? decided.Value.Token : null,
            history.Since < opened || decided is { Kind: LockEventKind.Cancelled });
    }

    private HeldLock Describe(LockView view)
    {
        var session = view.Holder.Session;
        return new HeldLock(view.Name, view.Token, session, ClientOf(session), view.Waiting)
        {
            Mode = view.Mode,
            Holders = view.Holders,
            Permits = view.Permits,
            Value = view.Value,
            Caller = locks.CallerOf(view.Holder),
        };
    }

    private EventQueryAnswer WithAges(TimeSpan now, EventQueryAnswer page) =>
        page with { Ages = [.. page.Events.Select(e => now - history.TimeOf(e))] };

    private string ClientOf(SessionId session) => locks.Usage.ClientOf(session).Value ?? "";

    private static HeldLock ReferToEarlier(HeldLock held, int position, Dictionary<HeldLock, int> positions)
    {
        var rest = held with { Name = "", Token = default };
        if (positions.TryGetValue(rest, out var earlier))
            return held with { Like = earlier };
        positions.Add(rest, position);
        return held;
    }

    private static int SizeOf(HeldLock held) => held.Like > 0 ? WireSize.Of(2, held.Name)
        : WireSize.Of(6, held.Name, held.Holder, held.Value) + (held.Caller?.Size ?? 0);
}
