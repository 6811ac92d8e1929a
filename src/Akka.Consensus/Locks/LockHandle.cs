using System.Runtime.CompilerServices;
using Akka.Consensus.Client;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Locks;
using Akka.Consensus.Locks.Session;

namespace Akka.Consensus;

/// <summary>A held lock, or several that were acquired together. Dispose of it to release the lock. Thread-safe.</summary>
/// <remarks>
/// The process may pause between a check of this handle and the action that follows. If something must never happen twice, check the
/// <see cref="Token"/> at the resource.
/// </remarks>
public sealed class LockHandle : IAsyncDisposable
{
    private readonly CancellationTokenSource _lost = new();
    private readonly SessionLease _lease;
    private readonly HandleActions _actions;
    private TaskCompletionSource _changed;
    private Ending? _ending;
    private Task? _release;

    internal LockHandle(AcquireCall call, Acquired acquired, SessionLease lease, HandleActions actions)
    {
        var request = call.Request;
        Name = request.Name;
        Mode = request.Mode;
        Token = acquired.Token;
        if (request.Others.Count > 0)
            Tokens = request.Demands.Select(d => d.Name).Zip(acquired.Others.Prepend(acquired.Token), KeyValuePair.Create).ToDictionary();
        Message = acquired.Note;
        Owner = call.Owner;
        Operation = call.Operation;
        Request = new RequestId(acquired.Session, acquired.Sequence);
        _lease = lease;
        _actions = actions;
        _changed = new TaskCompletionSource(Runtime.Completion);
        HoldUntil = call.Terms.EndOfHold(Runtime.Now);
        Delay = request.Delay;
        Value = request.Value;
        Label = request.Caller?.Label;
    }

    /// <summary>The lock's name; of several locks, the first name.</summary>
    public string Name { get; }

    /// <summary>The mode in which it is held.</summary>
    public LockMode Mode { get; }

    /// <summary>
    /// The fencing token, higher than that of every earlier grant. Still available after the lock is lost. Of several locks, the first
    /// one's.
    /// </summary>
    public FencingToken Token { get; }

    /// <summary>The token of each acquired lock, by name. Pass each resource the token of its own lock.</summary>
    public IReadOnlyDictionary<string, FencingToken> Tokens => field ??= new Dictionary<string, FencingToken> { [Name] = Token };

    /// <summary>The message that the previous holder left with its release; null if there is none.</summary>
    public string? Message { get; }

    /// <summary>The owner. Further acquires by it do not wait for this handle.</summary>
    public LockOwner Owner { get; }

    /// <summary>The request that acquired the lock, for <see cref="IReplicatedLocks.ResolveAsync"/>.</summary>
    public RequestId Request { get; }

    /// <summary>
    /// Cancelled when the lock is lost, at the latest by the client's own deadline, even if no node can be reached. A release does not
    /// cancel it. An exception in a callback is logged and does not affect other callbacks. Reading this property compares the deadline
    /// with the clock, so after a pause of the process the returned token is already cancelled. A token that was read earlier is cancelled
    /// as soon as a thread is free.
    /// </summary>
    public CancellationToken Lost
    {
        get => State == LockState.Lost ? new CancellationToken(canceled: true) : _lost.Token;
    }

    /// <summary>Why the lock was lost; null if it was not.</summary>
    public Loss? Loss => State == LockState.Lost ? (Volatile.Read(ref _ending) as Ending.Lost)?.Loss : null;

    /// <summary>The present state of the lock.</summary>
    public LockState State
    {
        get
        {
            if (Volatile.Read(ref _ending) is null)
            {
                if (HoldUntil is { } end && Runtime.Now >= end)
                    OnLost(LossReason.HeldTooLong, by: null);
                else if (_lease.State is var state && state != LockState.Lost)
                    return state;
                else
                    OnLost(LossReason.SessionEnded, by: null);
            }

            if (Volatile.Read(ref _ending) is not Ending.Lost)
                return LockState.Released;

            // The thread that found the loss may not have reported it yet.
            Owner.OnLost();
            return LockState.Lost;
        }
    }

    /// <summary>Raised on any thread when the state may have changed. Unlike <see cref="StatesAsync"/>, it needs no thread pool.</summary>
    internal event Action? Changed;

    internal long Operation { get; }

    internal Akka.Event.ILoggingAdapter Log => _actions.Log;

    internal Fencing.ForeignTokens? ForeignTokens => _actions.ForeignTokens;

    internal ClientRuntime Runtime => _lease.Runtime;

    internal SessionLease Lease => _lease;

    internal SessionId Session => _lease.Session;

    /// <summary>When the hold ends at the latest, by the client's clock; null for no limit.</summary>
    internal TimeSpan? HoldUntil { get; }

    /// <summary>See <see cref="LockOptions.Delay"/>.</summary>
    internal TimeSpan Delay { get; }

    /// <summary>See <see cref="LockOptions.Value"/>.</summary>
    internal string? Value { get; }

    /// <summary>See <see cref="LockOptions.Label"/>.</summary>
    internal string? Label { get; }

    /// <summary>How long the lock is certain to be held if the cluster does not answer again.</summary>
    internal TimeSpan Left => Deadline - Runtime.Now;

    private TimeSpan Deadline => HoldUntil is { } end && end < _lease.Deadline ? end : _lease.Deadline;

    /// <summary>
    /// The states of the handle in order, beginning with the present one. Ends after <see cref="LockState.Lost"/> or
    /// <see cref="LockState.Released"/>. Each state is current when it is returned; states that came and went between two reads are
    /// skipped.
    /// </summary>
    public async IAsyncEnumerable<LockState> StatesAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        LockState? last = null;
        while (last is not (LockState.Lost or LockState.Released))
        {
            var changed = Volatile.Read(ref _changed).Task;
            var state = State;
            if (state == last)
                await Runtime.WaitAsync(changed, cancellationToken).ConfigureAwait(false);
            else
                yield return state;
            last = state;
        }
    }

    /// <summary>
    /// The deadlines until which the lock is certain to be held, by the client's clock: the present one, then each extension at once. Ends
    /// when the lock is lost or released.
    /// </summary>
    internal async IAsyncEnumerable<TimeSpan> DeadlinesAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        while (true)
        {
            // Taken before the deadline is read, so that no extension is missed.
            var (changed, extended) = (Volatile.Read(ref _changed).Task, _lease.Extended);
            if (State is LockState.Lost or LockState.Released)
                yield break;
            yield return Deadline;
            await Runtime.WaitAsync(Task.WhenAny(changed, extended), cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Asks the cluster whether the lock is still held (a linearizable read). The answer was true when a quorum confirmed it; afterwards
    /// only the <see cref="Token"/> protects a resource.
    /// </summary>
    /// <exception cref="ConsensusUnavailableException">No answer arrived in time.</exception>
    public async Task<bool> ConfirmAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        _ = Durations.Wait(timeout, nameof(timeout));
        if (State is LockState.Lost or LockState.Released)
            return false;
        var outcome = await _actions.Resolve(Request, timeout, cancellationToken).ConfigureAwait(false);
        return outcome.State == RequestState.Held && outcome.Token == Token && State is LockState.Held or LockState.Suspended;
    }

    /// <summary>
    /// Upgrades a <c>Shared</c> or <c>Upgradeable</c> hold to an exclusive one, ahead of all waiters. This handle keeps its own hold
    /// meanwhile, and after the exclusive one is released. If two shared holders upgrade, the second gets a <see cref="DeadlockException"/>
    /// and should release its hold. The new handle has the <see cref="LockOptions.Delay"/> and the value of this one, and ends at the same
    /// <see cref="LockOptions.MaxHold"/>.
    /// </summary>
    /// <returns>A new handle with its own token: use that token while the handle is held. Null if others still hold the lock after the
    /// timeout; a null timeout is no limit.</returns>
    /// <exception cref="DeadlockException">Another shared holder waits for its own upgrade.</exception>
    /// <exception cref="LockLostException">This handle is no longer held, or was lost before the upgrade was granted.</exception>
    /// <exception cref="InvalidOperationException">This handle's mode cannot be upgraded.</exception>
    public Task<LockHandle?> TryUpgradeAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        _actions.Upgrade(this, timeout, cancellationToken);

    /// <summary>
    /// Releases the lock. Completes when the cluster confirms it, or when the lock is lost. Further calls have no effect.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting, but not the release.</param>
    public Task ReleaseAsync(CancellationToken cancellationToken = default) =>
        Runtime.WaitAsync(ReleaseOnce(message: null), cancellationToken);

    /// <summary>Releases the lock and leaves a message to the next holder, if one waits.</summary>
    /// <param name="message">At most 1024 characters. The next holder finds it in <see cref="Message"/>. It is dropped if no owner
    /// waits.</param>
    /// <param name="cancellationToken">Stops waiting, but not the release.</param>
    public Task ReleaseAsync(string message, CancellationToken cancellationToken = default)
    {
        LockOptions.CheckText(message, nameof(message));
        return Runtime.WaitAsync(ReleaseOnce(message), cancellationToken);
    }

    /// <summary>Releases the lock. Waits for the cluster for <c>request-timeout</c> at most, and never throws.</summary>
    public async ValueTask DisposeAsync()
    {
        try
        {
            var released = ReleaseAsync();
            if (!BlockingCall.IsOn || released.IsCompleted)
                await released.WaitAsync(_actions.DisposeTimeout, Runtime.Time).ConfigureAwait(false);
        }
        catch (Exception unconfirmed) when (unconfirmed is TimeoutException or OperationCanceledException)
        {
            // The client keeps sending the request. At worst the lock is free when the session ends.
        }
    }

    private Task ReleaseOnce(string? message)
    {
        // A lock whose deadline has passed is lost, even if no check has noticed it yet. It must not look released.
        _ = State;
        Interlocked.CompareExchange(ref _ending, new Ending.Released(), null);
        var mine = new TaskCompletionSource<Task>(Runtime.Completion);
        if (Interlocked.CompareExchange(ref _release, mine.Task.Unwrap(), null) is { } running)
            return running;
        _lease.Remove(this);
        Owner.Remove(this);
        OnChanged();
        var release = _actions.Release(this, message);
        mine.SetResult(release);
        return release;
    }

    internal void OnLost(LossReason reason, string? by)
    {
        if (Interlocked.CompareExchange(ref _ending, new Ending.Lost(new Loss(reason, by)), null) is not null)
            return;
        Owner.OnLost();
        ClientInstruments.LockLost(reason, _actions.Group);
        OnChanged();
        TellOfLoss(_lost);
        if (reason != LossReason.SessionEnded)
            _actions.Losses?.Lost(string.Join(", ", Tokens.Keys), reason, by);
    }

    /// <summary>
    /// Cancels the token that tells the application of the loss. Application callbacks run on a thread of their own: they cannot delay
    /// other handles or the actor, and do not wait for the .NET thread pool, which the application may have exhausted. Their exceptions are
    /// logged and do not affect other callbacks.
    /// </summary>
    internal void TellOfLoss(CancellationTokenSource lost) => Runtime.RunCallbacks(() =>
    {
        try
        {
            lost.Cancel();
        }
        catch (AggregateException failures)
        {
            foreach (var failure in failures.Flatten().InnerExceptions)
                _actions.Log.Error(failure, "A callback on the loss of '{0}' failed: {1}", Name, failure.Message);
        }
    });

    internal void OnChanged()
    {
        Runtime.Complete(Interlocked.Exchange(ref _changed, new TaskCompletionSource(Runtime.Completion)));
        Changed?.Invoke();
    }

    /// <summary>How the hold ended. It ends once: a lock that was released cannot be lost any more, and the reverse.</summary>
    private abstract record Ending
    {
        public sealed record Lost(Loss Loss) : Ending;

        public sealed record Released : Ending;
    }
}
