using Akka.Actor;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Clustering.Leases;

/// <summary>
/// Whether this process may take leases. A downed member can open a new session before it learns of the decision. It would then start its
/// singletons again, and keep them from their new host. Always open without our downing provider. Thread-safe.
/// </summary>
internal sealed class LeaseGate : IExtension
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private volatile bool _isRequired;
    private volatile LockHandle? _memberLock;

    /// <summary>Whether a lease may be taken now.</summary>
    public bool IsOpen => !_isRequired || HoldsMemberLock;

    private bool HoldsMemberLock => _memberLock is { State: LockState.Held or LockState.Suspended };

    public static LeaseGate Of(ActorSystem system) => SystemExtension<LeaseGate>.Of(system, _ => new());

    /// <summary>From now on, leases are taken only while this lock is held; none while it is null.</summary>
    public void DependOn(LockHandle? memberLock) => (_memberLock, _isRequired) = (memberLock, true);

    public async Task WaitForMemberLockAsync(CancellationToken timeout)
    {
        while (!HoldsMemberLock)
            await Task.Delay(Pause, timeout).ConfigureAwait(false);
    }
}
