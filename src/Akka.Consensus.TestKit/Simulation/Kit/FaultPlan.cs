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

    /// <summary>The actual drift bound. If it exceeds <see cref="Drift"/>, only guarantees that rely on clocks may be violated.</summary>
    public long WidestDrift => Math.Max(Drift, Rates[Fault.ExcessiveDrift]);

    /// <summary>Whether all clocks stay within the bound that clients assume.</summary>
    public bool IsDriftWithinBound => WidestDrift == Drift;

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

    /// <summary>Draws a plan for protocols that decide within a few messages.</summary>
    public static FaultPlan Draw(Prng random) => new()
    {
        Rates = DrawRates(random),
        Drift = random.Percent(50) ? 10_000 : random.Between(0, 30_000),
        DelayMin = random.Between(50, 2 * Ms),
        DelayMax = random.Pick([3 * Ms, 3 * Ms, 10 * Ms, 50 * Ms, 200 * Ms]),
        LocalDelayMax = random.Pick([ShortMailboxDelay, ShortMailboxDelay, Ms, 10 * Ms]),
        DiskMax = random.Pick([Ms / 5, 2 * Ms, 20 * Ms]),
        DownMax = random.Pick([10 * Ms, 100 * Ms, Second, 5 * Second]),
        PartitionMax = random.Pick([Second, 3 * Second]),
        FaultyTime = random.Between(3, 8) * Second,
    };

    private static FaultRates DrawRates(Prng random)
    {
        var rates = FaultRates.Draw(random);
        return random.Percent(30) ? rates.With(Fault.FlippedBit, random.Between(1, 8) * Second) : rates;
    }

    /// <summary>Describes the plan in a few lines.</summary>
    public IEnumerable<string> Describe() =>
    [
        $"faults for {FaultyTime / Ms} ms: {Rates}",
        $"messages take {DelayMin} to {DelayMax} µs, {LocalDelayMax} within a process; writes up to {DiskMax}; clocks drift by {Drift} ppm",
        $"nodes stay down for up to {DownMax / Ms} ms, links are cut for up to {PartitionMax / Ms} ms",
    ];
}
