using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Locks;
using Akka.Consensus.Locks.Elections;
using Akka.Consensus.Names;

namespace Akka.Consensus;

/// <summary>The locks of an ActorSystem. All requests of the process share one session. Thread-safe.</summary>
public sealed partial class ReplicatedLocks : IReplicatedLocks, IExtension
{
    private static readonly TimeSpan BlockingGrace = TimeSpan.FromSeconds(1);

    private readonly ConsensusSettings _settings;
    private readonly IClientTransport _transport;
    private readonly IActorRef _client;
    private readonly CallLimit _acquires;
    private readonly CallLimit _queries;
    private readonly SystemTermination _end;
    private readonly CurrentSession _session = new();
    private long _lastId;

    internal ReplicatedLocks(ExtendedActorSystem system)
        : this(system, ClientTransports.Get(system).Transport, "consensus-client")
    {
        Broker = system.SystemActorOf(Props.Create(() => new BrokerActor(this)).WithDispatcher("akka.consensus.dispatcher"),
            "consensus-locks");
        SessionShutdown.BeforeLeaving(system, this, _settings.LeaveTimeout);
    }

    private ReplicatedLocks(ExtendedActorSystem system, IClientTransport transport, string name)
    {
        _settings = Consensus.Get(system).Settings;
        _transport = transport;
        _end = new SystemTermination(system.WhenTerminated);
        _acquires = new CallLimit(MaxOperations);
        _queries = new CallLimit(_settings.Client.MaxQueries);
        var actions = new HandleActions(ReleaseAsync, ResolveAsync, UpgradeAsync, _settings.RequestTimeout)
        {
            Group = _settings.Group,
            Log = system.Log,
        };
        var client = Props.Create(() => new LockClientActor(_settings, transport, actions, _acquires, _queries, _session));
        _client = system.SystemActorOf(client.WithDispatcher("akka.consensus.dispatcher"), name);
    }

    /// <summary>The maximum number of acquires in this process that are in progress or hold their lock.</summary>
    internal int MaxOperations => _settings.Client.MaxOperations;

    /// <summary>The back-off before a request that failed is retried.</summary>
    internal TimeSpan MinBackoff => _settings.Client.MinBackoff;

    /// <summary>How long the client waits for an answer before it sends a request again.</summary>
    internal TimeSpan RetryInterval => _settings.Client.RetryInterval;

    /// <summary>Opens a further session of this process on the same connection, for benchmarks with many sessions.</summary>
    internal ReplicatedLocks Another(ActorSystem system, int number) =>
        new((ExtendedActorSystem)system, _transport, $"consensus-client-{number}")
        {
            Broker = Broker,
        };

    /// <inheritdoc/>
    public SessionState Session => _session.State;

    /// <inheritdoc/>
    public CausalToken Seen => new(_session.Seen);

    /// <inheritdoc cref="IClientTransport.Epoch"/>
    internal int Epoch => _transport.Epoch;

    /// <summary>The polling interval of observers.</summary>
    internal TimeSpan ObserveInterval => _settings.ObserveInterval;

    /// <inheritdoc/>
    public IActorRef Broker { get; private init; } = ActorRefs.Nobody;

    /// <summary>
    /// Returns the locks for an ActorSystem: a member of the cluster, or one with <c>akka.consensus.client.contact-points</c>.
    /// </summary>
    /// <exception cref="ConsensusConfigurationException">A setting below <c>akka.consensus</c> is invalid.</exception>
    public static IReplicatedLocks Get(ActorSystem system) => system.WithExtension<ReplicatedLocks, ReplicatedLocksProvider>();

    /// <inheritdoc/>
    public IReplicatedLock Get(string name, LockOptions? options = null)
    {
        LockNames.Check(name, nameof(name));
        var how = (options ?? LockOptions.Default).Checked();
        return new ReplicatedLock(new Acquire(name, Waits: true) { Mode = how.Mode }, how, this);
    }

    /// <inheritdoc/>
    public IReplicatedLock GetSemaphore(string name, int permits, int count = 1, LockOptions? options = null)
    {
        LockNames.Check(name, nameof(name));
        ArgumentOutOfRangeException.ThrowIfLessThan(permits, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(count, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, permits);
        return new ReplicatedLock(new Acquire(name, Waits: true) { Mode = LockMode.Permits, Count = count, Permits = permits },
            (options ?? LockOptions.Default).Checked(), this);
    }

    /// <inheritdoc/>
    public IReplicatedLock GetAll(IEnumerable<LockDemand> demands, LockOptions? options = null)
    {
        var all = LockNames.Checked(demands, nameof(demands));
        var first = all[0];
        var request = new Acquire(first.Name, Waits: true)
        {
            Mode = first.Mode,
            Count = first.Count,
            Permits = first.Permits,
            Others = [.. all.Skip(1)],
        };
        return new ReplicatedLock(request, (options ?? LockOptions.Default).Checked(), this);
    }

    /// <inheritdoc/>
    public IElection GetElection(string name) => new Election(name, this);

    /// <inheritdoc/>
    public Task<bool> ForceReleaseAsync(string name, FencingToken token, string by, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        LockNames.CheckQuestion(name, nameof(name));
        CheckNumber(token.Value, nameof(token));
        return RevokeAsync(by, () => new ForceRelease(name, token, by),
            limit => $"no answer came {limit}: '{name}' may have been taken away, or not",
            timeout, cancellationToken);
    }

    /// <inheritdoc/>
    public Task<bool> EndSessionAsync(long session, string by, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        CheckNumber(session, nameof(session));
        return RevokeAsync(by, () => new EndSession(new SessionId(session), by),
            limit => $"no answer came {limit}: session {session} may have ended, or not",
            timeout, cancellationToken);
    }

    /// <inheritdoc/>
    public Task CloseAsync() => CloseAsync(_settings.RequestTimeout);

    /// <summary>Closes the client's session and waits for the cluster's confirmation, up to the limit.</summary>
    internal async Task CloseAsync(TimeSpan limit)
    {
        var closed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _client.Tell(new CloseCall(closed));
        await _end.UnlessAsync(closed.Task).WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Acquires a lock. The caller interprets a failure.</summary>
    internal Task<AcquireResult> AcquireAsync(Acquire request, LockOptions options, TimeSpan? timeout, Action<int>? queued,
        CancellationToken cancellationToken) => AcquireMeasurement.IsWanted
            ? MeasuredAcquireAsync(request, options, timeout, queued, cancellationToken)
            : AcquireAcrossSessionsAsync(request, options, timeout, queued, cancellationToken);

    private Task<AcquireResult> MeasuredAcquireAsync(Acquire request, LockOptions options, TimeSpan? timeout, Action<int>? queued,
        CancellationToken cancellationToken) => AcquireMeasurement.MeasureAsync(request, _settings.Group,
            () => AcquireAcrossSessionsAsync(request, options, timeout, queued, cancellationToken));

    /// <summary>
    /// Acquires a lock and keeps waiting in a new session if its session ends, because of an outage or an operator. A grant in the old
    /// session is lost with it. No handle was returned, so no work was done under it, and its outcome need not be resolved.
    /// </summary>
    private async Task<AcquireResult> AcquireAcrossSessionsAsync(Acquire request, LockOptions options, TimeSpan? timeout,
        Action<int>? queued, CancellationToken cancellationToken)
    {
        var begun = Clock.Now;
        while (true)
        {
            var result = await PlainAcquireAsync(request, options, Left(), queued, cancellationToken).ConfigureAwait(false);
            if (!request.Waits || result.Failure is not { Reason: AcquireFailure.SessionLost, Unresolved: not null })
                return result;
            if (Left() == TimeSpan.Zero)
                return AcquireResult.Failed(AcquireFailure.Unavailable);
        }

        TimeSpan? Left() =>
            timeout is not { } limit ? null : limit - (Clock.Now - begun) is var left && left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }

    private async Task<AcquireResult> PlainAcquireAsync(Acquire request, LockOptions options, TimeSpan? timeout, Action<int>? queued,
        CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var owner = options.Owner ?? new LockOwner();
        if (owner.HasLost)
            return AcquireResult.Failed(AcquireFailure.OwnerLost);
        if (_end.HasCome)
            return AcquireResult.Failed(AcquireFailure.Closed);
        if (!_acquires.TryEnter())
            return AcquireResult.Failed(AcquireFailure.TooManyHere);

        // Only a shared hold can be upgraded, and for that the cluster must be able to identify its owner.
        var isAlone = options.Owner is null && (request.Others.Count > 0 || request.Mode is LockMode.Exclusive or LockMode.Permits);
        var asked = request with { OwnerId = isAlone ? 0 : owner.Id, Delay = options.Delay, Value = options.Value };
        var terms = new AcquireTerms
        {
            Timeout = request.Waits ? timeout : TimeSpan.Zero,
            AnswerWithin = _settings.RequestTimeout,
            MaxHold = options.MaxHold,
            HoldUntil = options.HoldUntil,
            Within = owner.Session,
        };
        var call = new AcquireCall(NextId(), asked, terms, owner, queued,
            new TaskCompletionSource<AcquireResult>(TaskCreationOptions.RunContinuationsAsynchronously));
        _client.Tell(call);
        using var registration = CancelWith(call.Operation, call.Result, cancellationToken);

        // A thread that blocks measures the timeout itself, because the client's timers may need a thread of the pool. The grace period
        // lets the client answer first.
        if (terms.Timeout is { } most
            && !_end.WaitFor(call.Result.Task, (most > terms.AnswerWithin ? most : terms.AnswerWithin) + BlockingGrace)
            && call.Result.TrySetResult(AcquireResult.Failed(AcquireFailure.Unavailable)))
        {
            _client.Tell(new CancelCall(call.Operation));
        }

        await _end.UnlessAsync((Task)call.Result.Task).ConfigureAwait(false);
        return call.Result.Task.IsCompleted ? await call.Result.Task.ConfigureAwait(false) : AcquireResult.Failed(AcquireFailure.Closed);
    }

    private Task ReleaseAsync(LockHandle handle, string? message)
    {
        var result = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _client.Tell(new ReleaseCall(handle.Operation, message, result));
        if (!_end.WaitFor(result.Task, _settings.RequestTimeout))
            return result.Task;
        return _end.UnlessAsync((Task)result.Task);
    }

    private Task<LockHandle?> UpgradeAsync(LockHandle handle, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        _ = Durations.Wait(timeout, nameof(timeout));
        if (handle.State is LockState.Lost or LockState.Released)
            throw new LockLostException($"'{handle.Name}' is not held any more");
        var request = handle.Tokens.Count == 1 && handle.Mode is LockMode.Shared or LockMode.Upgradeable
            ? new Acquire(handle.Name, Waits: true)
            : throw new InvalidOperationException($"'{handle.Name}' is not held in a mode that can be upgraded: Shared or Upgradeable");
        var options = new LockOptions { Owner = handle.Owner, Delay = handle.Delay, Value = handle.Value, HoldUntil = handle.HoldUntil };
        return new ReplicatedLock(request, options, this).TryAcquireAsync(timeout ?? Timeout.InfiniteTimeSpan, cancellationToken);
    }

    /// <summary>The voters drop a request with any other number, and the session's later requests would wait behind it for ever.</summary>
    private static void CheckNumber(long number, string name)
    {
        if (!Command.IsNumber(number))
            throw new ArgumentOutOfRangeException(name, number, "no token or session has this number: it is negative, or above 2^60");
    }

    private async Task<bool> RevokeAsync(string by, Func<Request> request, Func<string, string> unknown, TimeSpan? timeout,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(by);
        LockOptions.CheckText(by, nameof(by));
        cancellationToken.ThrowIfCancellationRequested();
        var limit = Limit(timeout);
        if (!_queries.TryEnter())
            throw ConsensusOverloadedException.OfQuestions(_settings.Client.MaxQueries);
        var (id, result) = (NextId(), new TaskCompletionSource<bool?>(TaskCreationOptions.RunContinuationsAsynchronously));
        _client.Tell(new ForceReleaseCall(id, request(), limit, result));
        using var registration = CancelWith(id, result, cancellationToken);
        return await _end.UnlessAsync(result.Task).ConfigureAwait(false)
            ?? throw new ConsensusUnavailableException(unknown(Within(limit)));
    }

    /// <summary>When the caller cancels, ends its task at once, and tells the client.</summary>
    private CancellationTokenRegistration CancelWith<T>(long operation, TaskCompletionSource<T> result, CancellationToken token) =>
        !token.CanBeCanceled ? default : token.Register(() =>
        {
            if (result.TrySetCanceled(token))
                _client.Tell(new CancelCall(operation));
        });

    private TimeSpan Limit(TimeSpan? timeout) => Durations.Answer(timeout, _settings.RequestTimeout, nameof(timeout));

    /// <summary>Without a limit, the client itself gave up because its session ended.</summary>
    private static string Within(TimeSpan limit) =>
        limit == TimeSpan.MaxValue ? "before the client's session ended" : $"within {Durations.Text(limit)}";

    private long NextId() => Interlocked.Increment(ref _lastId);
}

/// <summary>Creates the extension.</summary>
public sealed class ReplicatedLocksProvider : ExtensionIdProvider<ReplicatedLocks>
{
    /// <inheritdoc/>
    public override ReplicatedLocks CreateExtension(ExtendedActorSystem system) => new(system);
}
