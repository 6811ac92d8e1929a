namespace Akka.Consensus.Simulation;

/// <summary>The unit of a fault's intensity.</summary>
internal enum Measure
{
    /// <summary>Occurrences per million messages, writes, or other targets.</summary>
    Chance,

    /// <summary>The mean interval between occurrences, in microseconds.</summary>
    Interval,

    /// <summary>A magnitude, in parts per million.</summary>
    Extent,

    /// <summary>No intensity: the fault results from other faults.</summary>
    None,
}

/// <summary>The swarm testing parameters of a fault.</summary>
/// <param name="Fault">The fault.</param>
/// <param name="Measure">The unit of its intensity.</param>
/// <param name="Share">The percentage of seeds that enable it; 0 if a plan draws that itself.</param>
/// <param name="Mildest">The mildest intensity.</param>
/// <param name="Hardest">The most severe intensity.</param>
internal sealed record FaultRow(Fault Fault, Measure Measure, int Share = 0, long Mildest = 0, long Hardest = 0);

/// <summary>All faults, with their frequencies and intensities.</summary>
/// <remarks>
/// A new value of <see cref="Fault"/> needs a row at the same position. Its effect belongs in the simulator's DiskFaults, LinkFaults or
/// ProcessFaults, and FaultInjector schedules it. A fault of single messages or writes belongs in Network or Disk instead. The log, the
/// registers and the transactions then all get it. Three-phase commit gets only the faults in TransactionsPlan.Timely.
/// </remarks>
internal static class FaultTable
{
    private const long Ms = Schedule.Millisecond;
    private const long Second = Schedule.Second;

    /// <summary>In the order of <see cref="Fault"/>.</summary>
    public static IReadOnlyList<FaultRow> Rows { get; } =
    [
        new(Fault.Loss, Measure.Chance, 60, 1_000, 300_000),
        new(Fault.Doubling, Measure.Chance, 50, 1_000, 500_000),
        new(Fault.Overtaking, Measure.Chance, 40, 1_000, 200_000),
        new(Fault.Straggling, Measure.Chance, 30, 100, 10_000),
        new(Fault.Clogging, Measure.Interval, 40, 6 * Second, 300 * Ms),
        new(Fault.Split, Measure.Interval, 30, 8 * Second, Second),
        new(Fault.OneWay, Measure.Interval, 30, 8 * Second, Second),
        new(Fault.Partial, Measure.Interval, 30, 8 * Second, Second),
        new(Fault.Isolation, Measure.Interval, 40, 8 * Second, 500 * Ms),
        new(Fault.ClientCut, Measure.Interval, 30, 8 * Second, Second),
        new(Fault.CutMessage, Measure.None),
        new(Fault.SlowWrite, Measure.Chance, 50, 10_000, 300_000),
        new(Fault.HungWrite, Measure.Chance, 30, 500, 10_000),
        new(Fault.FailedWrite, Measure.Chance, 35, 1_000, 50_000),
        new(Fault.FullDisk, Measure.Interval, 25, 10 * Second, 2 * Second),
        new(Fault.WipedDisk, Measure.Interval, 30, 8 * Second, Second),
        new(Fault.RevertedDisk, Measure.Interval, 30, 8 * Second, Second),
        new(Fault.NodeCrash, Measure.Interval, 60, 12 * Second, 500 * Ms),
        new(Fault.CrashOfAll, Measure.Interval, 25, 15 * Second, 2 * Second),
        new(Fault.RoleCrash, Measure.Interval, 50, 10 * Second, 500 * Ms),
        new(Fault.NodePause, Measure.Interval, 40, 15 * Second, Second),
        new(Fault.Leave, Measure.Interval, 40, 10 * Second, Second),
        new(Fault.ClientCrash, Measure.Interval, 50, 15 * Second, Second),
        new(Fault.ClientPause, Measure.Interval, 50, 15 * Second, Second),
        new(Fault.ExcessiveDrift, Measure.Extent, 10, 50_000, 500_000),
        new(Fault.LeftBroken, Measure.Chance, 75, 1_000_000, 1_000_000),
        new(Fault.FlippedBit, Measure.Interval, 0, 8 * Second, Second),
        new(Fault.RefusedSnapshot, Measure.Interval, 0, 4 * Second, Second / 2),
        new(Fault.LaggingStandby, Measure.Interval, 0, 60 * Second, 10 * Second),
        new(Fault.LostStandby, Measure.Interval, 0, 120 * Second, 30 * Second),
    ];

    /// <summary>The command-line names, in the order of <see cref="Fault"/>.</summary>
    public static IReadOnlyList<string> Names { get; } = [.. Rows.Select(r => Kebab(r.Fault.ToString()))];

    public static string Name(Fault fault) => Names[(int)fault];

    private static string Kebab(string name) =>
        string.Concat(name.Select((c, i) => char.IsUpper(c) ? (i > 0 ? "-" : "") + char.ToLowerInvariant(c) : c.ToString()));
}
