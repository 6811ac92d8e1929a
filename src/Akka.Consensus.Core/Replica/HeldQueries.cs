using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.StateMachines;

namespace Akka.Consensus.Core.Replica;

/// <summary>The queries that wait at a replica until their answer has a change: see <see cref="Query.MayWait"/>. Not thread-safe.</summary>
/// <remarks>
/// The replica polls on the client's behalf when the log grows. Each empty answer gives the query that continues after it, so changes of
/// other keys do not push a watch out of the history. The client gets one of these ordinary answers. So a late check, or a dropped query,
/// can delay a change but cannot lose it.
/// <para>A node holds no query without a leader, and ends all waits when the leader changes. A client that gets an empty answer
/// immediately asks again after a pause.</para>
/// </remarks>
internal sealed class HeldQueries(GroupSettings settings)
{
    // The client learns its new position only from an answer, and needs a recent one to continue at another member.
    private static readonly TimeSpan HoldTime = TimeSpan.FromSeconds(5);

    // A rate limit, so that many watches do not slow down a busy log: each check uses up this much time, and may run that far ahead.
    private static readonly TimeSpan TimePerCheck = TimeSpan.FromMicroseconds(50);
    private static readonly TimeSpan Burst = TimeSpan.FromMilliseconds(10);

    // One for each feed, and one for each query without a feed.
    private readonly Dictionary<(ClientId Client, long Feed, long Id), Held> _held = [];
    private LogIndex _checkedUpTo;
    private TimeSpan _usedUntil = TimeSpan.MinValue;
    private TimeSpan _confirmAt = TimeSpan.MinValue;

    /// <summary>Whether a query may have to be checked against the log up to an index.</summary>
    public bool IsBehind(LogIndex applied) => _held.Count > 0 && _checkedUpTo < applied;

    /// <summary>
    /// Answers the held query of a feed that has sent a later one. So the client learns how far the node has checked, and a feed whose
    /// watches come and go leaves no queries behind.
    /// </summary>
    public void Supersede(Query query, Effects effects)
    {
        if (query.Feed > 0 && _held.TryGetValue(KeyOf(query), out var held) && held.First.Id < query.Id)
            End(held, held.Empty, effects);
    }

    /// <summary>Takes a client's query that may wait, after <see cref="Supersede"/>.</summary>
    /// <returns>The query to put to the state machine; null if it is here already. Beyond the limit, it may not wait.</returns>
    public Query? Admit(TimeSpan now, Query query, Effects effects)
    {
        if (_held.TryGetValue(KeyOf(query), out var known))
        {
            if (known.First.Id != query.Id)
                return query with { MayWait = false };
            if (known.Empty is not null)
                Confirm(query, effects);
            return null;
        }

        if (_held.Count >= settings.MaxWatches)
            return query with { MayWait = false };
        _held.Add(KeyOf(query), new Held(query, now + HoldTime) { Current = query });
        return query;
    }

    /// <summary>Takes an answer of the built-in state machine, or a refusal.</summary>
    public void Answer(Query query, ReplicaAnswer answer, Effects effects)
    {
        Query? next = (query, answer) is (StateMachineQuery watch, StateMachineQueryAnswer { NextQuestion: { } question })
            ? watch with { Question = question }
            : null;
        if (query is EventQuery { After: { } after } asked && answer is EventQueryAnswer page && page.Since <= after)
        {
            // The earlier checks found no event between the client's position and this one, so forgetting that part leaves no gap.
            if (Find(query)?.First is EventQuery { After: { } first } && first < page.Since)
                answer = page with { Since = first };
            if (page is { IsComplete: true, Events.Count: 0 } && page.UpTo >= after)
                next = asked with { After = page.UpTo };
        }

        Answer(query, answer, next, effects);
    }

    /// <summary>Sends an answer, unless it is empty and its query may wait.</summary>
    /// <param name="query">The query that was put to the state machine.</param>
    /// <param name="answer">Its answer.</param>
    /// <param name="next">The query that continues after an empty answer; null for any other answer.</param>
    /// <param name="effects">Takes the messages.</param>
    public void Answer(Query query, ReplicaAnswer answer, Query? next, Effects effects)
    {
        if (!query.MayWait)
        {
            effects.Send(RoleAddress.Client(query.Client), answer);
            return;
        }

        if (Find(query) is not { } held)
            return;
        if (next is null)
        {
            End(held, answer, effects);
            return;
        }

        if (held.Empty is null)
            Confirm(query, effects);
        (held.Current, held.Empty, held.IsBeingChecked) = (next, answer, false);

        // The log may have grown while a job was answering.
        if (answer.Applied < _checkedUpTo)
            _checkedUpTo = answer.Applied;
    }

    /// <summary>The queries to put to the state machine again.</summary>
    /// <param name="now">The time on the node's monotonic clock.</param>
    /// <param name="applied">The index of the last applied entry.</param>
    /// <param name="lastChangeOf">The last index that may have changed the answer to a query.</param>
    public List<Query> TakeDue(TimeSpan now, LogIndex applied, Func<Query, LogIndex> lastChangeOf)
    {
        List<Query> due = [];
        if (_usedUntil > now + Burst)
            return due;
        _usedUntil = (_usedUntil > now ? _usedUntil : now) + _held.Count * TimePerCheck;
        _checkedUpTo = applied;
        foreach (var held in _held.Values.Where(h => !h.IsBeingChecked && h.Empty!.Applied < lastChangeOf(h.Current)))
        {
            held.IsBeingChecked = true;
            due.Add(held.Current);
        }

        return due;
    }

    /// <summary>Answers the queries whose time is over, and confirms the others.</summary>
    public void Tick(TimeSpan now, Effects effects)
    {
        if (_held.Count == 0)
            return;
        foreach (var held in _held.Values.Where(h => now >= h.Until).ToList())
            End(held, held.Empty, effects);
        if (now < _confirmAt)
            return;
        _confirmAt = now + QueriesHeld.Interval;
        foreach (var client in _held.Values.Where(h => h.Empty is not null).GroupBy(h => h.First.Client, h => h.First.Id))
        {
            foreach (var ids in client.Chunk(QueriesHeld.MaxIds))
                effects.Send(RoleAddress.Client(client.Key), new QueriesHeld(ids));
        }
    }

    /// <summary>Ends all waits. The clients ask again.</summary>
    public void Release(Effects effects)
    {
        foreach (var held in _held.Values.ToList())
            End(held, held.Empty, effects);
    }

    private static (ClientId, long, long) KeyOf(Query query) => (query.Client, query.Feed, query.Feed > 0 ? 0 : query.Id);

    private static void Confirm(Query query, Effects effects) =>
        effects.Send(RoleAddress.Client(query.Client), new QueriesHeld([query.Id]));

    // A job may return after its wait has ended, and after a resend has begun another.
    private Held? Find(Query query) =>
        _held.TryGetValue(KeyOf(query), out var held) && ReferenceEquals(held.Current, query) ? held : null;

    private void End(Held held, ReplicaAnswer? answer, Effects effects)
    {
        _held.Remove(KeyOf(held.First));
        if (answer is not null)
            effects.Send(RoleAddress.Client(held.First.Client), answer);
    }

    private sealed class Held(Query first, TimeSpan until)
    {
        public Query First => first;

        public TimeSpan Until => until;

        public required Query Current { get; set; }

        /// <summary>The last answer; null until the first check has ended.</summary>
        public ReplicaAnswer? Empty { get; set; }

        public bool IsBeingChecked { get; set; } = true;
    }
}
