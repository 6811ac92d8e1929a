using System.Collections.Concurrent;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Locks;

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
    private static long _last;

    private readonly ConcurrentDictionary<long, LockHandle> _handles = new();
    private int _hasLost;

    /// <summary>Its number within the process, for display.</summary>
    public long Id { get; } = Interlocked.Increment(ref _last);

    /// <summary>Whether it has lost a lock. Then it can acquire no more locks.</summary>
    public bool HasLost
    {
        get
        {
            if (Volatile.Read(ref _hasLost) == 0 && _handles.Values.Any(h => h.State == LockState.Lost))
                Interlocked.Exchange(ref _hasLost, 1);
            return Volatile.Read(ref _hasLost) == 1;
        }
    }

    /// <summary>The session of its locks; null if it holds none.</summary>
    internal SessionId? Session => _handles.Values.FirstOrDefault()?.Session;

    internal void Add(LockHandle handle) => _handles[handle.Operation] = handle;

    internal void Remove(LockHandle handle)
    {
        if (handle.State == LockState.Lost)
            Interlocked.Exchange(ref _hasLost, 1);
        _handles.TryRemove(handle.Operation, out _);
    }
}
