using Akka.Consensus.Core;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Inspection;

/// <summary>A value that a node has reported.</summary>
/// <param name="Value">The reported value.</param>
/// <param name="ReadAt">When, on this process's clock.</param>
/// <param name="IsConfirmed">Whether a quorum has confirmed that it is current. If not, it is what one node knew last.</param>
/// <param name="AnsweredBy">The id of that node, or of the leader.</param>
public sealed record Reading<T>(T Value, DateTimeOffset ReadAt, bool IsConfirmed, string AnsweredBy)
{
    /// <summary>If it is not confirmed, how long that node has had no leader to update its state; null if that is unknown.</summary>
    public TimeSpan? MinimumAge { get; init; }
}

/// <summary>Who waits for whom. Candidates of elections and standbys of <c>RunWhileHeldAsync</c> do not count.</summary>
/// <param name="Blockers">The holders at the roots of the wait chains. The one that causes the most waiting is first.</param>
/// <param name="Locks">The locks with the most waiters: at most 128, fewer if names and labels are long.</param>
/// <param name="Count">The number of all locks with waiters.</param>
public sealed record Contention(IReadOnlyList<RootBlocker> Blockers, IReadOnlyList<ContendedLock> Locks, int Count);

/// <summary>A lock with waiters.</summary>
/// <param name="Name">The lock.</param>
/// <param name="Holding">The number of its holders.</param>
/// <param name="Waiting">The number of its waiters. One that waits for several locks counts at one of them.</param>
/// <param name="Waited">The sum of their waits so far; in a long queue, of the first 128.</param>
/// <param name="FirstWaiter">The first in the queue.</param>
/// <param name="BlockedBy">At most 8 of the claims in its way. Empty if only a lock delay is.</param>
public sealed record ContendedLock(string Name, int Holding, int Waiting, TimeSpan Waited, ClaimStatus FirstWaiter,
    IReadOnlyList<BlockingClaim> BlockedBy)
{
    /// <summary>
    /// Whether <see cref="Waited"/> is only a lower bound, because the queue is long, or a wait began before the answering node started.
    /// </summary>
    public bool IsWaitedPartial { get; init; }
}

/// <summary>A holder that keeps others waiting, or the first waiter if it waits for another lock too.</summary>
/// <param name="Claim">The claim.</param>
/// <param name="WaitsFor">The lock for which the same <see cref="LockOwner"/>, or the same trace of that process, waits; or null.</param>
public sealed record BlockingClaim(ClaimStatus Claim, string? WaitsFor);

/// <summary>A holder that keeps others waiting, and itself waits for no lock, unless it is part of a cycle.</summary>
/// <param name="Name">Its lock.</param>
/// <param name="Holder">The holder; null for a lock delay.</param>
/// <param name="Waiting">The number of waiters behind it, directly or through other holders.</param>
/// <param name="Waited">The sum of their waits so far.</param>
/// <param name="Locks">The locks for which they wait.</param>
public sealed record RootBlocker(string Name, ClaimStatus? Holder, int Waiting, TimeSpan Waited, IReadOnlyList<string> Locks)
{
    /// <summary>Whether it waits for itself through others. The group refuses that only among requests that name their owner.</summary>
    public bool IsInCycle { get; init; }

    /// <inheritdoc cref="ContendedLock.IsWaitedPartial"/>
    public bool IsWaitedPartial { get; init; }
}

/// <summary>What the locks have done lately, as one node has seen it since its start.</summary>
/// <param name="Window">The time that the counts cover: at most five minutes.</param>
/// <param name="Prefixes">The counts by prefix: the 128 with the most waiting, in that order.</param>
/// <param name="Incidents">The latest deadlocks, losses and changes of leader, newest first: at most 32 of each kind.</param>
public sealed record LockActivity(TimeSpan Window, IReadOnlyList<PrefixActivity> Prefixes, IReadOnlyList<Incident> Incidents);

/// <summary>What the locks with one prefix have done.</summary>
/// <param name="Prefix">Their names up to the first slash, colon or digit. Empty for all that came after 256 others in a minute.</param>
/// <param name="Acquires">The number of grants.</param>
/// <param name="Waits">The number of completed waits, whether or not the lock was granted.</param>
/// <param name="Waited">The sum of those waits.</param>
/// <param name="Held">The total duration of the completed holds.</param>
/// <param name="Losses">The number of holds that were lost or force-released.</param>
public sealed record PrefixActivity(string Prefix, long Acquires, long Waits, TimeSpan Waited, TimeSpan Held, long Losses);

/// <summary>A deadlock, a loss or a change of leader.</summary>
/// <param name="Kind">Which of them.</param>
/// <param name="Time">When, on this process's clock.</param>
/// <param name="Name">The first of its locks, or the new leader.</param>
/// <param name="Who">The client, or the former leader.</param>
/// <param name="Text">The cycle of a deadlock, or the operator who caused a loss; else empty.</param>
/// <param name="Count">The number of locks that the client lost at that time; else 1.</param>
public sealed record Incident(IncidentKind Kind, DateTimeOffset Time, string Name, string Who, string Text, int Count)
{
    /// <summary>The node of the client; null if it is unknown, or if the client is outside the cluster.</summary>
    public string? Node { get; init; }
}

/// <summary>How a group is.</summary>
/// <param name="IsHealthy">Whether a quorum answers, and no voter, state machine, transaction or participant has a problem.</param>
/// <param name="Health">Whether the group serves locks, and how many more failures it can tolerate.</param>
/// <param name="Problems">A sentence for each problem, with what to do.</param>
/// <param name="Status">The voters and state machines.</param>
/// <param name="Contention">The lock contention; null until all voters are upgraded.</param>
public sealed record GroupSummary(bool IsHealthy, string Health, IReadOnlyList<string> Problems, GroupStatus Status,
    Contention? Contention)
{
    /// <summary>
    /// The members of Akka clusters that <c>ConsensusDowningProvider</c> has downed, newest first. A decision is listed for ten minutes, or
    /// until the member that made it stops.
    /// </summary>
    public IReadOnlyList<DownedMember> Downed { get; init; } = [];

    /// <summary>
    /// Singletons that have stopped, and risks in the group's settings, with what to do. They do not affect <see cref="IsHealthy"/>.
    /// </summary>
    /// <remarks>Empty without a quorum, when a restart would only prolong the outage.</remarks>
    public IReadOnlyList<string> Notices => LacksQuorum
        ? []
        : [.. StoppedSingletons.Select(s => StoppedSingleton.Describe(s.Path, s.Node)), .. Diagnosis.NoticesOf(Status)];

    internal bool LacksQuorum { get; init; }

    internal IReadOnlyList<StoppedSingleton> StoppedSingletons { get; init; } = [];
}

/// <summary>A decision to down a member of an Akka cluster.</summary>
/// <param name="Address">The member, as <c>system@host:port</c>.</param>
/// <param name="Reason">Why it was downed.</param>
public sealed record DownedMember(string Address, string Reason)
{
    /// <summary>Whether a new instance is up at this address.</summary>
    public bool IsUpAgain { get; init; }
}
