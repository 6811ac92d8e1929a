using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Locks;
using Akka.Consensus.Locks.Session;

namespace Akka.Consensus;

/// <summary>
/// An owner of locks. Its acquires do not exclude each other: it can acquire a lock that it holds again, with the same token, up to 64
/// times. Each handle is released separately. This object identifies the owner, not a thread or an async flow. Thread-safe.
/// </summary>
/// <remarks>
/// Deadlocks are detected between owners. An acquire without an explicit owner has a new owner, which holds nothing while it waits. An
/// owner that has lost a lock can acquire no more locks, because its work under the lost lock may be inconsistent.
/// </remarks>
public sealed class LockOwner
{
    private static readonly Comparer<LockHandle> ByEndOfHold = Comparer<LockHandle>.Create((a, b) =>
        (a.HoldUntil ?? TimeSpan.MaxValue, a.Operation).CompareTo((b.HoldUntil ?? TimeSpan.MaxValue, b.Operation)));

    private static long _last;

    // The handles that are not released, usually of one session. No set is empty. Lock the dictionary to use it.
    private readonly Dictionary<SessionLease, SortedSet<LockHandle>> _handles = [];
    private volatile bool _hasLost;

    /// <summary>Its number within the process, for display.</summary>
    public long Id { get; } = Interlocked.Increment(ref _last);

    /// <summary>Whether it has lost a lock. Then it can acquire no more locks.</summary>
    public bool HasLost
    {
        get
        {
            // A handle reports its loss, but notices a deadline only when its state is read. No deadline in a session comes before that
            // of the first handle, so only this one is read. If another thread has just released it, the next one takes its place.
            while (!_hasLost && Array.Find(FirstOfEachSession(), first => first.State == LockState.Released) is { } released)
                Remove(released);
            return _hasLost;
        }
    }

    /// <summary>The session of its locks; null if it holds none.</summary>
    internal SessionId? Session => FirstOfEachSession() is [var first, ..] ? first.Session : null;

    internal void OnLost() => _hasLost = true;

    internal void Add(LockHandle handle)
    {
        lock (_handles)
        {
            if (!_handles.TryGetValue(handle.Lease, out var ofSession))
                _handles.Add(handle.Lease, ofSession = new SortedSet<LockHandle>(ByEndOfHold));
            ofSession.Add(handle);
        }
    }

    internal void Remove(LockHandle handle)
    {
        if (handle.State == LockState.Lost)
            OnLost();
        lock (_handles)
        {
            if (_handles.TryGetValue(handle.Lease, out var ofSession) && ofSession.Remove(handle) && ofSession.Count == 0)
                _handles.Remove(handle.Lease);
        }
    }

    // A copy, because reading a handle's state may run callbacks, which must not run under the lock.
    private LockHandle[] FirstOfEachSession()
    {
        lock (_handles)
            return _handles.Count == 0 ? [] : [.. _handles.Values.Select(ofSession => ofSession.Min!)];
    }
}
