namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// The faults of one run. Each seed enables or disables each class of faults and draws its intensity, because a run with everything at
/// medium intensity rarely reaches deep corner cases (Groce and others, "Swarm Testing", ISSTA 2012). Times are in microseconds. Immutable:
/// a test that needs other conditions modifies a copy of <see cref="None"/>.
/// </summary>
internal sealed record FaultPlan
{
    /// <summary>The maximum mailbox delay in an idle process.</summary>
    public const long ShortMailboxDelay = 30;

    private const long Ms = Schedule.Millisecond;
    private const long Second = Schedule.Second;

    /// <summary>No faults. Messages and writes take about a millisecond.</summary>
    public static FaultPlan None { get; } = new();

    /// <summary>The intensity of each fault.</summary>
    public FaultRates Rates { get; init; } = FaultRates.None;

    /// <summary>The drift bound that clients assume: each clock's rate is within this many parts per million of real time.</summary>
    public long Drift { get; init; }

    /// <summary>The minimum delay of a message between two processes.</summary>
    public long DelayMin { get; init; } = Ms;

    /// <summary>The normal maximum delay of a message between two processes.</summary>
    public long DelayMax { get; init; } = 2 * Ms;

    /// <summary>The maximum delay of a message within a process.</summary>
    public long LocalDelayMax { get; init; } = ShortMailboxDelay;

    /// <summary>The normal maximum duration of a write.</summary>
    public long DiskMax { get; init; } = Ms;

    /// <summary>The maximum downtime of a crashed node.</summary>
    public long DownMax { get; init; } = Second;

    /// <summary>The maximum time for which links stay cut.</summary>
    public long PartitionMax { get; init; } = Second;

    /// <summary>The duration of the fault phase.</summary>
    public long FaultyTime { get; init; } = 3 * Second;
}
