using Akka.Actor;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Event;

namespace Akka.Consensus.Locks.Session;

/// <summary>
/// Turns calls into messages to a <see cref="LockClientShell"/>, and its answers into tasks. Limits, cancels and times out the calls.
/// Locks, leases and the application's state machines share one instance, and so one session. Thread-safe.
/// </summary>
internal sealed class SessionClient
{
    private static readonly TimeSpan BlockingGrace = TimeSpan.FromSeconds(1);

    private readonly Action<object> _post;
    private readonly CallLimit _acquires;
    private readonly CallLimit _queries;
    private readonly EarlyRefusals _refusals;
    private readonly SystemTermination _end;
    private long _lastId;

    /// <param name="settings">The settings.</param>
    /// <param name="log">The log for exceptions of the application's callbacks.</param>
    /// <param name="ended">Completes when the host has stopped for good.</param>
    /// <param name="start">Starts the host of the shell, and returns how to post a message to it.</param>
    /// <param name="losses">The log for losses; null if the host reports them itself.</param>
    public SessionClient(LockClientSettings settings, ILoggingAdapter log, Task ended, Func<ShellFactory, Action<object>> start,
        SessionLog? losses = null)
    {
        (Settings, Log) = (settings, log);
        ForeignTokens = new(() => settings.Runtime.Now);
        _end = new SystemTermination(ended);
        _acquires = new CallLimit(settings.Core.MaxOperations);
        _queries = new CallLimit(settings.Core.MaxQueries);
        _refusals = new EarlyRefusals(settings.Runtime.Completion);
        var actions = new HandleActions(ReleaseAsync, ResolveAsync, UpgradeAsync, settings.RequestTimeout)
        {
            Group = settings.Group,
            Log = log,
            Losses = losses,
            ForeignTokens = ForeignTokens,
        };
        _post = start(host =>
            new LockClientShell(host, settings, actions, new PendingCalls(_acquires, _queries), Current, _refusals));
    }

    /// <summary>Starts a client that runs in a system actor with this name.</summary>
    public static SessionClient Start(ExtendedActorSystem system, IClientTransport transport, string name)
    {
        var consensus = Consensus.Get(system);
        var settings = consensus.Settings.ForLocks with { FindObstacle = () => consensus.Setup.Store?.Obstacle };
        return new SessionClient(settings, system.ConsensusLog(), system.WhenTerminated, shell =>
        {
            var props = Props.Create(() => new LockClientActor(shell, transport, settings.TickInterval));
            var actor = system.SystemActorOf(props.WithDispatcher("akka.consensus.dispatcher"), name);
            return message => actor.Tell(message);
        }, new SessionLog(system.ConsensusLog("session"), settings.Runtime))
        {
            Epoch = () => transport.Epoch,
            RestoredAt = () => transport.Stamp?.RestoredAt ?? 0,
            Callers = CallerSource.Of(system),
        };
    }

    public LockClientSettings Settings { get; }

    public ILoggingAdapter Log { get; }

    public ClientRuntime Runtime => Settings.Runtime;

    /// <inheritdoc cref="IClientTransport.Epoch"/>
    public required Func<int> Epoch { get; init; }

    /// <inheritdoc cref="Core.Members.Membership.RestoredAt"/>
    public Func<long> RestoredAt { get; init; } = () => 0;

    public CallerSource Callers { get; init; } = new(node: null);

    public CurrentSession Current { get; } = new();

    public Fencing.ForeignTokens ForeignTokens { get; }

    /// <summary>Acquires a lock. The caller interprets a failure.</summary>
    public Task<AcquireResult> AcquireAsync(Acquire request, LockOptions options, TimeSpan? timeout, Action<int>? queued,
        CancellationToken cancellationToken) => AcquireMeasurement.IsWanted
            ? MeasuredAcquireAsync(request, options, timeout, queued, cancellationToken)
            : AcquireAcrossSessionsAsync(request, options, timeout, queued, cancellationToken);

    /// <summary>Has an application's state machine apply a command, in the session that the locks use.</summary>
    /// <returns>A <see cref="CommandAnswered"/> or a <see cref="NotAcquired"/>.</returns>
    public async Task<IOutcome> ApplyAsync(ApplyCommand request, TimeSpan limit, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (!_acquires.TryEnter())
            return new NotAcquired(0, AcquireFailure.TooManyHere);
        var call = new ApplyCall(NextId(), request, limit,
            new TaskCompletionSource<IOutcome>(Runtime.Completion));
        _post(call);
        using var registration = CancelWith(call.Operation, call.Result, cancellationToken);
        return await _end.WaitUnlessTerminatedAsync(call.Result.Task).ConfigureAwait(false);
    }

    /// <summary>Revokes a lock or ends a session, in the name of an operator.</summary>
    public async Task<bool> RevokeAsync(string by, Func<Request> request, Func<string, string> unknown, TimeSpan? timeout,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(by);
        LockOptions.CheckText(by, nameof(by));
        cancellationToken.ThrowIfCancellationRequested();
        var limit = Limit(timeout);
        if (!_queries.TryEnter())
            throw ConsensusOverloadedException.OfQuestions(Settings);
        var (id, result) = (NextId(), new TaskCompletionSource<bool?>(Runtime.Completion));
        _post(new ForceReleaseCall(id, request(), limit, result));
        using var registration = CancelWith(id, result, cancellationToken);
        return await _end.WaitUnlessTerminatedAsync(result.Task).ConfigureAwait(false)
            ?? throw Settings.NoResponse(unknown(Within(limit)));
    }

    /// <summary>Sends a query to the group's state machine, at a level of consistency.</summary>
    public Task<TAnswer> AskAsync<TAnswer>(Func<long, Query> query, Consistency consistency, TimeSpan? timeout,
        CancellationToken cancellationToken, NodeId? only = null)
        where TAnswer : class, IQueryAnswer
    {
        var atLeast = consistency.AtLeast(Current.Seen);
        return AskAsync<TAnswer>(id => query(id) with { IsLinearizable = consistency.IsLinearizable, AtLeast = atLeast }, timeout,
            cancellationToken, only);
    }

    /// <summary>Sends a query to the group's state machine.</summary>
    public async Task<TAnswer> AskAsync<TAnswer>(Func<long, Query> query, TimeSpan? timeout, CancellationToken cancellationToken,
        NodeId? only = null)
        where TAnswer : class, IQueryAnswer
    {
        var limit = Limit(timeout);
        var answer = await Ask((id, result) => new QueryCall(query(id), limit, result, only), limit, cancellationToken)
            .ConfigureAwait(false);
        return answer as TAnswer ?? throw Settings.NoResponse(
            $"No node responded {Within(limit)}{(limit < Settings.RequestTimeout ? "" : ", or there is no quorum")}.");
    }

    /// <inheritdoc cref="IReplicatedLocks.ResolveAsync"/>
    public async Task<RequestOutcome> ResolveAsync(RequestId request, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var answer = await AskAsync<RequestQueryAnswer>(id => new RequestQuery(default, id, request), timeout, cancellationToken)
            .ConfigureAwait(false);
        return new RequestOutcome(answer.State, answer.Token, answer.IsSessionOpen, answer.WasGranted, answer.IsRemembered);
    }

    /// <summary>Asks one node, or any, what it knows of the group.</summary>
    public async Task<StatusAnswer> StatusAsync(TimeSpan? timeout, CancellationToken cancellationToken, NodeId? only = null)
    {
        var limit = Limit(timeout);
        var answer = await Ask((id, result) => new StatusCall(id, limit, result, only), limit, cancellationToken).ConfigureAwait(false);
        return answer as StatusAnswer ?? throw Settings.NoResponse($"No node responded {Within(limit)}.");
    }

    /// <inheritdoc cref="LockClient.HasUnfinished"/>
    public Task<bool> HasUnfinishedAsync(string name)
    {
        var result = new TaskCompletionSource<bool>(Runtime.Completion);
        _post(new UnfinishedCall(name, result));
        return _end.WaitUnlessTerminatedAsync(result.Task);
    }

    /// <inheritdoc cref="LockClient.CloseOther"/>
    /// <exception cref="ConsensusUnavailableException">The group has not confirmed it within the limit.</exception>
    public Task CloseOtherAsync(SessionId session, ClientSecret secret, TimeSpan limit, CancellationToken cancellationToken)
    {
        var taken = new TaskCompletionSource(Runtime.Completion);
        _post(new CloseOtherCall(session, secret, taken));

        // The client holds this query back until the session has ended.
        return Task.WhenAll(_end.WaitUnlessTerminatedAsync(taken.Task), ResolveAsync(new RequestId(session, 1), limit, cancellationToken));
    }

    /// <summary>Closes the client's session and waits for the cluster's confirmation, up to the limit.</summary>
    /// <returns>Whether the group has confirmed the end of each session of this client.</returns>
    public async Task<bool> CloseAsync(TimeSpan limit)
    {
        var closed = new TaskCompletionSource<bool>(Runtime.Completion);
        _post(new CloseCall(closed));
        await _end.WaitUnlessTerminatedAsync((Task)closed.Task).WaitAsync(limit, Runtime.Time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return closed.Task is { IsCompletedSuccessfully: true, Result: true };
    }

    // A method of its own, so that an acquire that is not measured allocates no closure.
    private Task<AcquireResult> MeasuredAcquireAsync(Acquire request, LockOptions options, TimeSpan? timeout, Action<int>? queued,
        CancellationToken cancellationToken) => AcquireMeasurement.MeasureAsync(request, Settings.Group,
            () => AcquireAcrossSessionsAsync(request, options, timeout, queued, cancellationToken));

    /// <summary>
    /// Acquires a lock and keeps waiting in a new session if its session ends, because of an outage or an operator. A grant in the old
    /// session is lost with it. No handle was returned, so no work was done under it, and its outcome need not be resolved.
    /// </summary>
    private async Task<AcquireResult> AcquireAcrossSessionsAsync(Acquire request, LockOptions options, TimeSpan? timeout,
        Action<int>? queued, CancellationToken cancellationToken)
    {
        var begun = Runtime.Now;
        while (true)
        {
            var result = await PlainAcquireAsync(request, options, Left(), queued, cancellationToken).ConfigureAwait(false);
            if (!request.Waits || result.Failure is not { Reason: AcquireFailure.SessionLost, Unresolved: not null })
                return result;
            if (Left() == TimeSpan.Zero)
                return AcquireResult.Failed(AcquireFailure.Unavailable);
        }

        TimeSpan? Left() =>
            timeout is not { } limit ? null : limit - (Runtime.Now - begun) is var left && left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }

    private async Task<AcquireResult> PlainAcquireAsync(Acquire request, LockOptions options, TimeSpan? timeout, Action<int>? queued,
        CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var owner = options.Owner ?? new LockOwner();
        if (owner.HasLost)
            return AcquireResult.Failed(AcquireFailure.OwnerLost);
        if (_end.IsTerminated)
            return AcquireResult.Failed(AcquireFailure.Closed);
        if (owner.Session is null && (request.Waits ? timeout : TimeSpan.Zero) is { } wait
            && _refusals.TryRefuse(wait > Settings.RequestTimeout ? wait : Settings.RequestTimeout) is { } pause)
        {
            // A thread that blocks measures the pause itself, as it does the timeout below.
            if (_end.WaitFor(pause, Settings.TickInterval))
                await pause.ConfigureAwait(false);
            return AcquireResult.Failed(AcquireFailure.Overloaded);
        }

        if (!_acquires.TryEnter())
            return AcquireResult.Failed(AcquireFailure.TooManyHere);

        // Only a shared hold can be upgraded, and for that the cluster must be able to identify its owner.
        var isAlone = options.Owner is null && (request.Others.Count > 0 || request.Mode is LockMode.Exclusive or LockMode.Permits);
        var asked = request with
        {
            OwnerId = isAlone ? 0 : owner.Id,
            Delay = options.Delay,
            Value = options.Value,
            Caller = Callers.Current(options, Runtime.Now),
        };
        var terms = new AcquireTerms
        {
            Timeout = request.Waits ? timeout : TimeSpan.Zero,
            AnswerWithin = Settings.RequestTimeout,
            MaxHold = options.MaxHold,
            HoldUntil = options.HoldUntil,
            Within = owner.Session,
        };
        var call = new AcquireCall(NextId(), asked, terms, owner, queued,
            new TaskCompletionSource<AcquireResult>(Runtime.Completion));
        _post(call);
        using var registration = CancelWith(call.Operation, call.Result, cancellationToken);

        // A thread that blocks measures the timeout itself, because the client's timers may need a thread of the pool. The grace period
        // lets the client answer first.
        if (terms.Timeout is { } most
            && !_end.WaitFor(call.Result.Task, (most > terms.AnswerWithin ? most : terms.AnswerWithin) + BlockingGrace)
            && call.Result.TrySetResult(AcquireResult.Failed(AcquireFailure.Unavailable)))
        {
            _post(new CancelCall(call.Operation));
        }

        await _end.WaitUnlessTerminatedAsync((Task)call.Result.Task).ConfigureAwait(false);
        return call.Result.Task.IsCompleted ? await call.Result.Task.ConfigureAwait(false) : AcquireResult.Failed(AcquireFailure.Closed);
    }

    private Task ReleaseAsync(LockHandle handle, string? message)
    {
        var result = new TaskCompletionSource(Runtime.Completion);
        _post(new ReleaseCall(handle.Operation, message, result));
        if (!_end.WaitFor(result.Task, Settings.RequestTimeout))
            return result.Task;
        return _end.WaitUnlessTerminatedAsync((Task)result.Task);
    }

    private Task<LockHandle?> UpgradeAsync(LockHandle handle, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        _ = Durations.Wait(timeout, nameof(timeout));
        if (handle.State is LockState.Lost or LockState.Released)
            throw new LockLostException($"'{handle.Name}' is no longer held.");
        var request = handle.Tokens.Count == 1 && handle.Mode is LockMode.Shared or LockMode.Upgradeable
            ? new Acquire(handle.Name, Waits: true)
            : throw new InvalidOperationException(
                $"'{handle.Name}' cannot be upgraded, because it is not held in the mode Shared or Upgradeable.");
        var options = new LockOptions { Owner = handle.Owner, Delay = handle.Delay, Value = handle.Value, HoldUntil = handle.HoldUntil };
        return new ReplicatedLock(request, options with { Label = handle.Label }, this)
            .TryAcquireAsync(timeout ?? Timeout.InfiniteTimeSpan, cancellationToken);
    }

    private async Task<IQueryAnswer?> Ask(Func<long, TaskCompletionSource<IQueryAnswer?>, Call> call, TimeSpan limit,
        CancellationToken cancellationToken)
    {
        var (id, result) = (NextId(), new TaskCompletionSource<IQueryAnswer?>(Runtime.Completion));
        _post(Admit(call(id, result)));
        using var registration = CancelWith(id, result, cancellationToken);
        if (limit < TimeSpan.MaxValue && !_end.WaitFor(result.Task, limit + BlockingGrace))
            result.TrySetResult(null);
        return await _end.WaitUnlessTerminatedAsync(result.Task).ConfigureAwait(false);
    }

    /// <summary>Counts a question towards its limit. Watches limit their own.</summary>
    private Call Admit(Call call) => call is QueryCall { Query.IsOrdinary: false } || _queries.TryEnter()
        ? call
        : throw ConsensusOverloadedException.OfQuestions(Settings);

    /// <summary>When the caller cancels, ends its task at once, and tells the client.</summary>
    private CancellationTokenRegistration CancelWith<T>(long operation, TaskCompletionSource<T> result, CancellationToken token) =>
        !token.CanBeCanceled ? default : Runtime.OnCancel(() =>
        {
            if (result.TrySetCanceled(token))
                _post(new CancelCall(operation));
        }, token);

    private TimeSpan Limit(TimeSpan? timeout) => Durations.Answer(timeout, Settings.RequestTimeout, nameof(timeout));

    /// <summary>Without a limit, the client itself gave up because its session ended.</summary>
    private static string Within(TimeSpan limit) =>
        limit == TimeSpan.MaxValue ? "before the client's session was lost" : $"within {Durations.Text(limit)}";

    /// <summary>A positive number that this client has not used.</summary>
    public long NextId() => Interlocked.Increment(ref _lastId);
}
