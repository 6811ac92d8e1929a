using System.Collections.Concurrent;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Locks.Session;

/// <summary>
/// The deadline of one session, shared by all its handles. Each check compares it with the clock, so a handle is right even while the
/// client's actor does not run. A separate timer ends the handles on time. Thread-safe.
/// </summary>
internal sealed class SessionLease : IDisposable
{
    private readonly ConcurrentDictionary<long, LockHandle> _handles = new();
    private long _deadline;
    private long _suspendedFrom;
    private int _isLost;
    private int _wasSuspended;
    private long _alarm;
    private volatile bool _isOver;
    private TaskCompletionSource? _extension;

    public SessionLease(SessionId session, TimeSpan deadline, TimeSpan suspendedFrom, ClientRuntime? runtime = null)
    {
        (Session, Runtime) = (session, runtime ?? ClientRuntime.Real);
        Extend(deadline, suspendedFrom);
        CheckAndWait();
    }

    /// <summary>The number of locks that the session holds now.</summary>
    public int CountHeld() => Held.Count();

    /// <summary>The locks that the session holds now.</summary>
    public IEnumerable<LockHandle> Held => _handles.Select(h => h.Value).Where(h => h.State is LockState.Held or LockState.Suspended);

    /// <summary>The session.</summary>
    public SessionId Session { get; }

    public ClientRuntime Runtime { get; }

    /// <summary>Null if nothing is logged, as when the application closes the session.</summary>
    public SessionLog? Log { get; set; }

    public LockState State
    {
        get
        {
            var now = Runtime.Now.Ticks;
            if (Volatile.Read(ref _isLost) == 1)
                return LockState.Lost;
            if (now < Interlocked.Read(ref _deadline))
                return now < Interlocked.Read(ref _suspendedFrom) ? LockState.Held : LockState.Suspended;
            Lose();
            return LockState.Lost;
        }
    }

    /// <summary>The time, by <see cref="ClientRuntime.Now"/>, from which the session counts as lost.</summary>
    public TimeSpan Deadline => new(Interlocked.Read(ref _deadline));

    /// <summary>Completes at the next extension of the deadline.</summary>
    public Task Extended
    {
        get
        {
            var mine = new TaskCompletionSource(Runtime.Completion);
            return (Interlocked.CompareExchange(ref _extension, mine, null) ?? mine).Task;
        }
    }

    /// <summary>Whether the session is lost. Final, whatever the cluster answers later.</summary>
    public bool IsLost => State == LockState.Lost;

    public void Extend(TimeSpan deadline, TimeSpan suspendedFrom)
    {
        Interlocked.Exchange(ref _suspendedFrom, suspendedFrom.Ticks);
        if (Interlocked.Exchange(ref _deadline, deadline.Ticks) < deadline.Ticks)
            Interlocked.Exchange(ref _extension, null)?.TrySetResult();
        if (Volatile.Read(ref _wasSuspended) == 1 && State == LockState.Held)
            Announce(isSuspended: false);
    }

    public LockHandle? Find(long operation) => _handles.GetValueOrDefault(operation);

    public void Add(LockHandle handle)
    {
        _handles[handle.Operation] = handle;
        if (Volatile.Read(ref _isLost) == 1)
            handle.OnLost(LossReason.SessionEnded, by: null);
    }

    public void Remove(LockHandle handle) => _handles.TryRemove(handle.Operation, out _);

    /// <summary>Marks the session as lost. Final.</summary>
    /// <param name="cause">For the log; null if the session has expired or the group has closed it.</param>
    /// <param name="byOperators">The losses that operators have caused. Their handles learn who did it.</param>
    public void Lose(string? cause = null, IEnumerable<Lost>? byOperators = null)
    {
        // The application disposes of its handles as soon as they are lost.
        var handles = _handles.Values;
        foreach (var lost in byOperators ?? [])
        {
            Find(lost.Operation)?.OnLost(lost.Reason, lost.By);
            cause = lost.Reason == LossReason.SessionEnded ? $"was closed by {lost.By}" : cause;
        }

        if (Interlocked.Exchange(ref _isLost, 1) == 1)
            return;
        Abandon();
        Dispose();
        cause ??= Runtime.Now >= Deadline
            ? "has expired, because no leader confirmed it within session-ttl (no quorum, a network failure, or a pause of this process)"
            : "was closed by the group";
        var names = handles.Where(h => h.Loss?.Reason == LossReason.SessionEnded).SelectMany(h => h.Tokens.Keys);
        Log?.Ended(Session, cause, [.. names.Distinct()]);
    }

    /// <summary>Marks all handles as lost, although the session is not closed yet.</summary>
    public void Abandon()
    {
        foreach (var handle in _handles.Values)
            handle.OnLost(LossReason.SessionEnded, by: null);
    }

    public void Dispose() => _isOver = true;

    private void CheckAndWait()
    {
        var state = State;
        if (state == LockState.Lost)
            return;
        Announce(state == LockState.Suspended);
        var next = state == LockState.Suspended ? Interlocked.Read(ref _deadline) : Interlocked.Read(ref _suspendedFrom);
        var left = new TimeSpan(next) - Runtime.Now;

        // Only one timer at a time: each one sets the next when it fires, so a second would never end.
        var mine = Interlocked.Increment(ref _alarm);
        Runtime.SetDeadline(left > TimeSpan.Zero ? left + TimeSpan.FromMilliseconds(1) : TimeSpan.Zero, CheckAndWait,
            isCancelled: () => _isOver || Interlocked.Read(ref _alarm) != mine);
    }

    private void Announce(bool isSuspended)
    {
        if (Interlocked.Exchange(ref _wasSuspended, isSuspended ? 1 : 0) == (isSuspended ? 1 : 0))
            return;
        foreach (var handle in _handles.Values)
            handle.OnChanged();
        if (isSuspended)
        {
            Log?.Suspended(Session, _handles.Count, Deadline - Runtime.Now);
            return;
        }

        Log?.Resumed(Session);
        CheckAndWait();
    }
}
