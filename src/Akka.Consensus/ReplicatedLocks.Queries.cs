using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Locks;
using Akka.Consensus.Names;

namespace Akka.Consensus;

// The calls that only read.
public sealed partial class ReplicatedLocks
{
    /// <inheritdoc/>
    public async Task<IReadOnlyList<LockStatus>> ListAsync(string? name = null, Consistency consistency = default,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        LockNames.CheckQuestion(name, nameof(name));
        var found = new List<LockStatus>();
        var after = "";
        while (true)
        {
            var page = await AskAsync<LockQueryAnswer>(id => new LockQuery(default, id, name, after, IsLinearizable: true), consistency,
                timeout, cancellationToken).ConfigureAwait(false);
            found.AddRange(page.Locks.Select(StatusMapping.Of));
            if (page.IsComplete || string.CompareOrdinal(page.UpTo, after) <= 0)
                return found;
            after = page.UpTo;
        }
    }

    /// <inheritdoc/>
    public async Task<LockDetails> DescribeAsync(string name, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        LockNames.CheckQuestion(name, nameof(name));
        return StatusMapping.Of(await AskAsync<QueueQueryAnswer>(id => new QueueQuery(default, id, name, IsLinearizable: true), timeout,
            cancellationToken)
            .ConfigureAwait(false));
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<SessionStatus>> ListSessionsAsync(TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        var found = new List<SessionStatus>();
        for (var after = new SessionId(0); ; after = new SessionId(found[^1].Session))
        {
            var page = await AskAsync<SessionQueryAnswer>(id => new SessionQuery(default, id, after, IsLinearizable: true), timeout,
                cancellationToken)
                .ConfigureAwait(false);
            found.AddRange(page.Sessions.Select(s => new SessionStatus(s.View.Session.Value, s.View.Client.Value, s.View.TimeToLive,
                s.Requests)));
            if (page.IsComplete || page.Sessions.Count == 0)
                return found;
        }
    }

    /// <inheritdoc/>
    public async Task<EventPage> ListEventsAsync(EventPosition? after = null, string? name = null,
        Consistency consistency = default,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        LockNames.CheckQuestion(name, nameof(name));
        var page = await ListEventsAsync(after, name, consistency, only: null, timeout, cancellationToken).ConfigureAwait(false);

        // A node that lags must not move the caller's position back. Only a linearizable answer knows where the log ends.
        return !consistency.IsLinearizable && after is { } asked && asked > page.UpTo ? page with { UpTo = asked } : page;
    }

    /// <inheritdoc/>
    public async Task<RequestOutcome> ResolveAsync(RequestId request, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        var answer = await AskAsync<RequestQueryAnswer>(id => new RequestQuery(default, id, request), timeout, cancellationToken)
            .ConfigureAwait(false);
        return new RequestOutcome(answer.State, answer.Token, answer.IsSessionOpen, answer.WasGranted, answer.IsRemembered);
    }

    /// <inheritdoc/>
    public async Task<GroupStatus> GetStatusAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        var limit = Limit(timeout);
        var answer = await Ask((id, result) => new StatusCall(id, limit, result), limit, cancellationToken).ConfigureAwait(false);
        if (answer is not StatusAnswer status)
            throw new ConsensusUnavailableException($"no node answered {Within(limit)}");
        var leader = status.IsLeaderHeard ? status.Leader.Node.Value : null;
        var members = status.Voters.Select(v => new MemberStatus(v.Node.Value, v.Location, v.IsHeard, v.IsMember,
            v.Node.Value == leader ? "leader" : "follower"));
        return new GroupStatus(_settings.Group, leader, leader is null ? null : status.Leader.ToString(), status.Node.Value, [.. members])
        {
            Level = status.Level,
        };
    }

    /// <summary>Reads the events from one node, or from any. Outside the cluster a node cannot be chosen, and any node answers.</summary>
    internal async Task<EventPage> ListEventsAsync(EventPosition? after, string? name, Consistency consistency, NodeId? only,
        TimeSpan? timeout,
        CancellationToken cancellationToken)
    {
        var page = await AskAsync<EventQueryAnswer>(id => new EventQuery(default, id, after, name, IsLinearizable: true), consistency,
            timeout, cancellationToken, only).ConfigureAwait(false);
        return new EventPage(page.Since, page.UpTo, page.Events, page.IsComplete);
    }

    /// <summary>Sends a query to the locks' state machine, at a level of consistency.</summary>
    internal Task<TAnswer> AskAsync<TAnswer>(Func<long, Query> query, Consistency consistency, TimeSpan? timeout,
        CancellationToken cancellationToken, NodeId? only = null)
        where TAnswer : class, IQueryAnswer
    {
        var atLeast = consistency.AtLeast(Seen.Index);
        return AskAsync<TAnswer>(id => query(id) with { IsLinearizable = consistency.IsLinearizable, AtLeast = atLeast }, timeout,
            cancellationToken, only);
    }

    /// <summary>Sends a query to the locks' state machine.</summary>
    internal async Task<TAnswer> AskAsync<TAnswer>(Func<long, Query> query, TimeSpan? timeout, CancellationToken cancellationToken,
        NodeId? only = null)
        where TAnswer : class, IQueryAnswer
    {
        var limit = Limit(timeout);
        var answer = await Ask((id, result) => new QueryCall(query(id), limit, result, only), limit, cancellationToken)
            .ConfigureAwait(false);
        return answer as TAnswer ?? throw new ConsensusUnavailableException(
            $"no node answered {Within(limit)}{(limit < _settings.RequestTimeout ? "" : ", or there is no quorum")}");
    }

    private async Task<IQueryAnswer?> Ask(Func<long, TaskCompletionSource<IQueryAnswer?>, Call> call, TimeSpan limit,
        CancellationToken cancellationToken)
    {
        if (!_queries.TryEnter())
            throw ConsensusOverloadedException.OfQuestions(_settings.Client.MaxQueries);
        var (id, result) = (NextId(), new TaskCompletionSource<IQueryAnswer?>(TaskCreationOptions.RunContinuationsAsynchronously));
        _client.Tell(call(id, result));
        using var registration = CancelWith(id, result, cancellationToken);
        if (limit < TimeSpan.MaxValue && !_end.WaitFor(result.Task, limit + BlockingGrace))
            result.TrySetResult(null);
        return await _end.UnlessAsync(result.Task).ConfigureAwait(false);
    }
}
