namespace Akka.Consensus.Core.Members;

/// <summary>The times of all automatic changes of members. Only availability depends on them.</summary>
/// <param name="Timeout">The election timeout.</param>
internal sealed record VoterTimes(TimeSpan Timeout)
{
    /// <summary>
    /// How long the leader collects reports before it acts on a stop. Nodes that stop together then cause one change, and none if all stop.
    /// </summary>
    public TimeSpan Gather => Timeout / 2;

    /// <summary>How long a stopping voter waits for a leader, or for a learner that is catching up.</summary>
    public TimeSpan HandOverPatience => 3 * Timeout;

    /// <summary>The longest that a node waits for its vote to be handed over.</summary>
    public TimeSpan LongestHandOver => 9 * Timeout;

    /// <summary>With seats, how long a learner must keep up with the log before it gets a vote that the group does not need.</summary>
    public TimeSpan WarmUp => 3 * Timeout;

    /// <summary>A node that has not responded for this long counts as stopped.</summary>
    public TimeSpan Stopped => 5 * Timeout;

    /// <summary>How long a node without a group looks for other members before it lets a restored group add it.</summary>
    public TimeSpan Search => 10 * Timeout;

    /// <summary>
    /// How long a leader that awaits a format waits for a silent member, which may be a paused process of an older version. The raise would
    /// shut that out. This exceeds the default time to live of a session, so such a process is downed then, and restarts.
    /// </summary>
    public TimeSpan FormatPatience => 12 * Timeout;

    /// <summary>How long a voter may be unresponsive before it swaps roles with a learner. A restart takes less.</summary>
    public TimeSpan Swap { get; init; } = 30 * Timeout;

    /// <summary>
    /// How long a node must run, after a restart or an outage, before it gets a vote that the group does not need. A crash loop is shorter.
    /// </summary>
    public TimeSpan Probation { get; init; } = 60 * Timeout;

    /// <summary>The same for a node that has just joined.</summary>
    public TimeSpan FirstProbation => Probation / 6;

    /// <summary>How long one voter may be away, with no learner to take its place, before the voters become fewer.</summary>
    public TimeSpan Absence => Swap + 2 * Probation;

    /// <summary>When an unresponsive learner is removed. One that was scaled away must not hold back the next format.</summary>
    public TimeSpan Forget => 600 * Timeout;
}
