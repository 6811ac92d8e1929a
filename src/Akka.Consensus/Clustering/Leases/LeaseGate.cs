using Akka.Actor;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Clustering.Leases;

/// <summary>
/// Whether this process may take leases. A downed member can open a new session before it learns of the decision. It would then start its
/// singletons again, and keep them from their new host. Always open without our downing provider. Thread-safe.
/// </summary>
internal sealed class LeaseGate : IExtension
{
    private volatile bool _isRequired;
    private volatile LockHandle? _memberLock;
    private TaskCompletionSource _changed = NewSignal();

    /// <summary>Whether a lease may be taken now.</summary>
    public bool IsOpen => !_isRequired || HoldsMemberLock;

    private bool HoldsMemberLock => _memberLock is { State: LockState.Held or LockState.Suspended };

    public static LeaseGate Of(ActorSystem system) => SystemExtension<LeaseGate>.Of(system, _ => new());

    /// <summary>From now on, leases are taken only while this lock is held; none while it is null.</summary>
    public void DependOn(LockHandle? memberLock)
    {
        var previous = Interlocked.Exchange(ref _memberLock, memberLock);
        _isRequired = true;
        if (previous != memberLock)
            Interlocked.Exchange(ref _changed, NewSignal()).SetResult();
    }

    /// <summary>A lost lock is never held again, so only another lock can end the wait.</summary>
    public async Task WaitForMemberLockAsync(CancellationToken timeout)
    {
        // The signal is read before the lock, so that no change falls between the two.
        for (var changed = Volatile.Read(ref _changed); !HoldsMemberLock; changed = Volatile.Read(ref _changed))
            await changed.Task.WaitAsync(timeout).ConfigureAwait(false);
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
