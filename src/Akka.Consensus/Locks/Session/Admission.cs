using Akka.Actor;

namespace Akka.Consensus.Locks.Session;

/// <summary>
/// Whether this process may take leases. A downed member can open a new session before it learns of the decision. It would then start its
/// singletons again, and keep them from their new host. Always open without our downing provider. Thread-safe.
/// </summary>
internal sealed class Admission : IExtension
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private volatile bool _isRequired;
    private volatile LockHandle? _memberLock;

    /// <summary>Why this member was downed; null if it was not, or if the reason is unknown.</summary>
    public string? DownReason { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Describes a second Akka cluster that competes for the leases; null if none is known.</summary>
    public string? SecondCluster { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether no other member is up, so that nothing can be handed over.</summary>
    public bool IsLastMember { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether this process is a member of a cluster with our downing provider.</summary>
    public bool IsRequired => _isRequired;

    /// <summary>Whether a lease may be taken now.</summary>
    public bool IsOpen => !_isRequired || HoldsMemberLock;

    private bool HoldsMemberLock => _memberLock is { State: LockState.Held or LockState.Suspended };

    public static Admission Of(ActorSystem system) => system.WithExtension<Admission, Provider>();

    /// <summary>From now on, leases are taken only while this lock is held; none while it is null.</summary>
    public void DependOn(LockHandle? memberLock) => (_memberLock, _isRequired) = (memberLock, true);

    /// <summary>Completes when a lease may be taken.</summary>
    public Task WaitAsync(CancellationToken timeout) => _isRequired ? WaitForMemberLockAsync(timeout) : Task.CompletedTask;

    public async Task WaitForMemberLockAsync(CancellationToken timeout)
    {
        while (!HoldsMemberLock)
            await Task.Delay(Pause, timeout).ConfigureAwait(false);
    }

    private sealed class Provider : ExtensionIdProvider<Admission>
    {
        public override Admission CreateExtension(ExtendedActorSystem system) => new();
    }
}
