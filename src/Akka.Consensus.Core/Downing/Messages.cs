namespace Akka.Consensus.Core.Downing;

/// <summary>A member of the Akka cluster, as this process sees it.</summary>
/// <param name="Id">Its unique address: see <see cref="ClusterLocks"/>.</param>
/// <param name="Node">Its consensus node; null if it has none.</param>
internal sealed record ClusterMember(string Id, NodeId? Node)
{
    /// <summary>Whether some member's failure detector reports it, according to gossip.</summary>
    public bool IsUnreachable { get; init; }

    /// <summary>Whether this process's own failure detector reports it.</summary>
    public bool IsSuspectedHere { get; init; }

    /// <summary>Whether it is exiting or down. Akka then removes it without a decision.</summary>
    public bool IsGoing { get; init; }

    /// <summary>Whether it is down. Unlike an exiting member, it has handed nothing over.</summary>
    public bool IsDown { get; init; }

    /// <summary>Whether it has declared that its singletons and shards have leases, which is known before it registers.</summary>
    public bool HasLeases { get; init; }
}

/// <summary>The times of the <see cref="DowningRule"/>.</summary>
/// <param name="SessionTimeToLive">The time to live of a member's session.</param>
/// <param name="StableAfter">How long Akka's resolver would tolerate an unreachable member.</param>
internal sealed record DowningSettings(TimeSpan SessionTimeToLive, TimeSpan StableAfter)
{
    /// <summary>
    /// How long a member without this rule must be unreachable before it is downed: as long as Akka's resolver takes to down it, and
    /// then waits for it to stop.
    /// </summary>
    public TimeSpan UnregisteredWait => 2 * StableAfter + TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long a link must be dead before one end is downed. It may only be busy, so this is no shorter than with Akka's resolver. One
    /// end may have crashed, so its session must have time to expire, also across a change of leader. If both ends report the
    /// link, <see cref="StableAfter"/> is enough.
    /// </summary>
    public TimeSpan LinkWait => StableAfter > 2 * SessionTimeToLive ? StableAfter : 2 * SessionTimeToLive;

    /// <summary>How long no lease is taken after the removal of a downed member that has none; zero if Akka waits by itself.</summary>
    public TimeSpan MarginWithoutLeases { get; init; } = StableAfter;

    /// <summary>Whether unrelated clusters with the same name may use the group. See <see cref="Namesakes"/>.</summary>
    public bool MayShareName { get; init; }

    /// <inheritdoc cref="MultiPaxos.GroupSettings.HasSeats"/>
    public bool HasSeats { get; init; }

    /// <summary>See <see cref="ClusterLocks.RetainsMessages"/>.</summary>
    public bool RetainsMessages { get; init; } = true;

    /// <summary>How long a decision stays visible, for operators and for a downed member that was cut off or paused.</summary>
    public TimeSpan Retention { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The time between two reads of the registry while a decision may be due.</summary>
    public TimeSpan ReadInterval { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The time between two reads while a witness may be about to report. It grows in clusters of more than ten members.</summary>
    public static TimeSpan WitnessInterval { get; } = TimeSpan.FromMilliseconds(100);
}

/// <summary>Acquire a lock. Report its grant, and report when the acquire fails or the lock is lost.</summary>
internal sealed record TakeLock(long Operation, string Name, string? Value, bool Waits) : IOutcome;

/// <summary>Cancel an acquire, or release its lock.</summary>
internal sealed record DropLock(long Operation) : IOutcome;

/// <summary>Read the <see cref="Registry"/>, and report it or the failure.</summary>
internal sealed record ReadRegistry : IOutcome;

/// <summary>Identify the processes at the seed nodes, and report those that respond.</summary>
internal sealed record IdentifySeeds : IOutcome;

/// <summary>Connect to the address of a removed member, and report if its process answers.</summary>
internal sealed record ProbeMember(string Id) : IOutcome;

/// <summary>Down a member, which may be this one.</summary>
internal sealed record DownMember(string Id, string Reason) : IOutcome;

/// <summary>Let a member leave the cluster gracefully. It may be this one.</summary>
internal sealed record LeaveMember(string Id, string Reason) : IOutcome;

/// <summary>Whether a member keeps Akka's system messages across a failed connection. Until this says otherwise, it does.</summary>
internal sealed record RetentionChanged(string Id, bool Retains) : IOutcome;

/// <summary>A link is dead, but no downing would repair the cluster.</summary>
internal sealed record LinkUnresolved(Link Link) : IOutcome;
