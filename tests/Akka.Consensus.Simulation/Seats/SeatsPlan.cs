using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Seats;

/// <summary>The randomly drawn parameters of a run with seats.</summary>
/// <param name="Wait">The <c>takeover-wait</c>.</param>
/// <param name="Replicas">The number of replicas at the start.</param>
/// <param name="Faults">The faults, without the changes of the command line.</param>
internal sealed record SeatsPlan(long Wait, int Replicas, FaultPlan Faults)
{
    public const int MostReplicas = 6;

    private const long Second = Schedule.Second;

    /// <summary>No outage, pause or slow statement lasts longer.</summary>
    public long LongestFault => 3 * Wait;

    public static SeatsPlan Draw(Prng random) => Draw(random, random.Pick([12, 16, 30]) * Second);

    public static SeatsPlan Draw(Prng random, long wait)
    {
        FaultRow[] rows =
        [
            new(Fault.Loss, Measure.Chance, 50, 1_000, 100_000),
            new(Fault.FailedWrite, Measure.Chance, 60, 1_000, 100_000),
            new(Fault.HungWrite, Measure.Chance, 70, 1_000, 100_000),
            new(Fault.Doubling, Measure.Chance, 50, 1_000, 300_000),
            new(Fault.SlowWrite, Measure.Chance, 60, 1_000, 30_000),
            new(Fault.ExcessiveDrift, Measure.Extent, 25, 500_000, 500_000),
            new(Fault.Split, Measure.Interval, 40, 10 * wait, 3 * wait),
            new(Fault.Isolation, Measure.Interval, 60, 5 * wait, wait),
            new(Fault.NodePause, Measure.Interval, 60, 5 * wait, wait),
            new(Fault.NodeCrash, Measure.Interval, 60, 5 * wait, wait / 2),
            new(Fault.CrashOfAll, Measure.Interval, 30, 10 * wait, 3 * wait),
            new(Fault.Leave, Measure.Interval, 80, 3 * wait, 4 * Second),
            new(Fault.RevertedDisk, Measure.Interval, 30, 15 * wait, 5 * wait),
            new(Fault.FlippedBit, Measure.Interval, 25, 5 * wait, wait),
            new(Fault.LaggingStandby, Measure.Interval, 50, 4 * wait, wait / 2),
            new(Fault.LostStandby, Measure.Interval, 50, 5 * wait, wait),
        ];

        // A stopped clock also hides that a commit was slow.
        var rates = Add(FaultRates.None, rows, random);
        if (rates[Fault.LostStandby] > 0)
            rates = rates.Without(Fault.ExcessiveDrift);
        return new SeatsPlan(wait, (int)random.Between(1, MostReplicas), new FaultPlan
        {
            Rates = rates,
            Drift = random.Pick([10_000, 50_000]),
            DelayMax = random.Pick([3, 10, 50]) * Schedule.Millisecond,
            FaultyTime = random.Between(12, 24) * wait,
        });
    }

    /// <summary>Enables each of some faults in its share of the seeds.</summary>
    public static FaultRates Add(FaultRates rates, IEnumerable<FaultRow> rows, Prng random)
    {
        foreach (var row in rows.Where(row => random.Percent(row.Share)))
            rates = rates.With(row.Fault, random.Between(Math.Min(row.Mildest, row.Hardest), Math.Max(row.Mildest, row.Hardest)));
        return rates;
    }
}
