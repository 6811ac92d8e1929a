using Akka.Consensus.Core.Locks;

namespace Akka.Consensus.Core.Downing;

/// <summary>
/// The members of an Akka cluster that hold no lock, but may have survived an outage of the quorum. Such a member first closes its lost
/// session, or lets it expire, and only then takes its lock again. So a <see cref="Registry"/> without members does not prove that no
/// cluster runs. Not thread-safe.
/// </summary>
/// <param name="system">The name of the cluster's ActorSystems.</param>
internal sealed class LostMembers(string system)
{
    private readonly SortedDictionary<string, Registration> _members = new(StringComparer.Ordinal);
    private SortedDictionary<string, Registration> _granted = new(StringComparer.Ordinal);

    /// <summary>The registrations that they have lost, by id.</summary>
    public IReadOnlyDictionary<string, Registration> All => _members;

    /// <summary>
    /// The members that have taken their locks since the last call, and still hold them. A <see cref="Registry"/> that was read before
    /// these events may lack them, and they are no longer in <see cref="All"/>.
    /// </summary>
    public IReadOnlyDictionary<string, Registration> TakeGranted()
    {
        (var granted, _granted) = (_granted, new(StringComparer.Ordinal));
        return granted;
    }

    /// <summary>Takes the next event of the log. Those of other locks are ignored.</summary>
    public void Observe(in LockEvent happened)
    {
        if (ClusterLocks.IdIn(happened.Name, ClusterLocks.DownedPrefix, system) is { } downed && happened.Kind == LockEventKind.Granted)
        {
            _members.Remove(downed);
            _granted.Remove(downed);
        }

        // A request without a value is that of another member, which has waited for the lock.
        if (ClusterLocks.IdIn(happened.Name, ClusterLocks.MemberPrefix, system) is not { } id || happened.Text is not { } value)
            return;

        // A cluster has run with a quorum since those losses, and has downed their members or replaced their cluster. A member that only
        // takes its lost lock again does not show that: the others may be about to do the same.
        if (happened.Kind == LockEventKind.Released || (happened.Kind == LockEventKind.Granted && !_members.Remove(id)))
            _members.Clear();
        var registration = Registration.Of(value, happened.Token, happened.Owner.Session);
        if (happened.Kind == LockEventKind.Lost)
            _members[id] = registration;
        if (happened.Kind == LockEventKind.Granted)
            _granted[id] = registration;
        else if (happened.Kind is LockEventKind.Lost or LockEventKind.Released or LockEventKind.Revoked)
            _granted.Remove(id);
    }
}
