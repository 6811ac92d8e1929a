using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Simulation.Checks;

namespace Akka.Consensus.Simulation.Log.Checks;

/// <summary>
/// Finds the log indexes at which an answer is true: every field matches, and a page omits nothing. Answers of an application's state
/// machine are not covered.
/// </summary>
internal sealed class AnsweredStates(Watch watch)
{
    /// <summary>The first index at or above a floor at which an answer is true; null if there is none.</summary>
    public LogIndex? First(LogIndex floor, Query query, IQueryAnswer answer)
    {
        if (query is EventQuery asked)
            return answer is EventQueryAnswer events ? IndexOf(floor, asked, events) : null;
        for (var index = floor; index <= watch.Chosen.Last; index = index.Next)
        {
            if (IsAt(index, query, answer))
                return index;
        }

        return null;
    }

    /// <summary>The last index at which an answer is true; null if there is none.</summary>
    public LogIndex? Last(Query query, IQueryAnswer answer)
    {
        if (query is EventQuery)
            return First(LogIndex.Zero, query, answer);
        for (var index = watch.Chosen.Last.Value; index >= 0; index--)
        {
            if (IsAt(new LogIndex(index), query, answer))
                return new LogIndex(index);
        }

        return null;
    }

    private bool IsAt(LogIndex index, Query query, IQueryAnswer answer) => (query, answer) switch
    {
        (LockQuery asked, LockQueryAnswer told) => IsAt(index, asked, told),
        (QueueQuery asked, QueueQueryAnswer told) => IsAt(index, asked, told),
        (SessionQuery asked, SessionQueryAnswer told) => IsAt(index, asked, told),
        (RequestQuery asked, RequestQueryAnswer told) => IsAt(index, asked, told),
        _ => false,
    };

    private bool IsAt(LogIndex index, LockQuery query, LockQueryAnswer answer)
    {
        var held = watch.Locks.At(index)
            .Where(s => query.Name is null ? string.CompareOrdinal(s.Key, query.After) > 0 : s.Key == query.Name)
            .Where(s => answer.IsComplete || string.CompareOrdinal(s.Key, answer.UpTo) <= 0);
        var goesOn = answer.IsComplete || string.CompareOrdinal(answer.UpTo, query.After) > 0;
        var replicated = answer.Locks.Select(l => l with { Caller = null });
        return goesOn && replicated.SequenceEqual(held.Select(s => new HeldLock(s.Key, s.Value.Token, s.Value.Holder.Session,
            ClientOf(s.Value.Holder), s.Value.Waiting.Count)
        {
            Mode = s.Value.Holders[0].Mode,
            Holders = s.Value.Holders.Count,
            Permits = s.Value.Permits,
            Value = s.Value.Holders[0].Value,
        }));
    }

    private bool IsAt(LogIndex index, SessionQuery query, SessionQueryAnswer answer)
    {
        var open = watch.Locks.Sessions.At(index).Where(s => s.View.Session > query.After);
        return IsPage([.. answer.Sessions.Select(Sent)], open.Select(Sent), answer.IsComplete);
    }

    /// <summary>The idleness of a session is for leaders only, and is not sent. Its node is no part of the replicated state.</summary>
    private static ListedSession Sent(ListedSession opened) => new(opened.View with { Idleness = default }, opened.Requests);

    private bool IsAt(LogIndex index, QueueQuery query, QueueQueryAnswer answer)
    {
        var line = watch.Locks.LineAt(index, query.Name);
        return answer.Name == query.Name && answer.Waiting == line.Waiting.Count && answer.Holding == line.Holders.Count
            && answer.Permits == (line.Holders.Count > 0 ? line.Permits : 0)
            && AreTheFirstOf(answer.Holders, line.Holders) && AreTheFirstOf(answer.Waiters, line.Waiting)
            && answer.KeptBack.Select(k => new ReferenceLoss(k.Token, query.Name, k.Duration))
                .SequenceEqual(watch.Locks.KeptBackAt(index).Where(k => k.Name == query.Name).OrderBy(k => k.Token)
                    .Take(answer.KeptBack.Count))
            && (answer.KeptBack.Count > 0 || watch.Locks.KeptBackAt(index).All(k => k.Name != query.Name));
    }

    private bool AreTheFirstOf(IReadOnlyList<Claimant> told, IReadOnlyList<ClaimView> all) =>
        (told.Count > 0 || all.Count == 0) && told.Count <= all.Count
            && told.Select((claimant, i) => IsSame(claimant, all[i])).All(same => same);

    private bool IsSame(Claimant told, ClaimView claim) =>
        told.Claim with { Since = null } == claim && told.Client == ClientOf(claim.Owner) && told.Age is null or { Ticks: >= 0 };

    private bool IsAt(LogIndex index, RequestQuery query, RequestQueryAnswer answer)
    {
        var (owner, states) = (query.Request, watch.Locks.At(index));
        var isHeld = states.Values.Any(s => s.Of(owner) is not null);
        var isAwaited = !isHeld && watch.Locks.IsAwaitedAt(index, owner);
        var state = isHeld ? RequestState.Held : isAwaited ? RequestState.Waiting : RequestState.Gone;
        var isOpen = watch.Locks.Sessions.At(index).Any(s => s.View.Session == owner.Session);
        if (answer.State != state || answer.IsSessionOpen != isOpen || (answer.Token is not null) != isHeld
            || (answer.Token is { } token && !states.Values.Any(s => s.Of(owner)?.Token == token)))
            return false;
        var granted = watch.Locks.GrantsOf(owner).Where(g => g.Index <= index).Select(g => g.Token).ToList();
        return answer.WasGranted is { } was ? granted.Contains(was) : granted.Count == 0 || !answer.IsRemembered;
    }

    /// <summary>
    /// The events must be exactly those from the requested position, or from the start of the node's history, to the end that the answer
    /// reports.
    /// </summary>
    private LogIndex? IndexOf(LogIndex floor, EventQuery query, EventQueryAnswer answer)
    {
        var from = query.After is { } after && after > answer.Since ? after : answer.Since;
        var expected = watch.Locks.Events.Where(e => e.Position > from && e.Position <= answer.UpTo
            && (query.Name is null || e.Name == query.Name));
        var index = LogIndex.Min(answer.UpTo.Index, watch.Chosen.Last);
        var isPage = answer.UpTo > from && watch.Locks.Events.Any(e => e.Position == answer.UpTo);
        var isAll = answer.UpTo == EventPosition.After(index) && index >= floor;
        return answer.Events.SequenceEqual(expected) && (answer.IsComplete ? isAll : isPage) ? index : null;
    }

    private string ClientOf(RequestId owner) => watch.Locks.Sessions.ClientOf(owner.Session);

    /// <summary>
    /// Whether the page is a prefix of all items, is empty only if there are none, and reports its completeness correctly.
    /// </summary>
    private static bool IsPage<T>(IReadOnlyList<T> page, IEnumerable<T> all, bool isComplete)
    {
        var expected = all.ToList();
        return page.Count <= expected.Count && (page.Count > 0 || expected.Count == 0) && isComplete == (page.Count == expected.Count)
            && page.SequenceEqual(expected.Take(page.Count));
    }
}
