namespace Akka.Consensus.Simulation.Kit;

/// <summary>Generates and describes the <see cref="FaultPlan"/> of a seed.</summary>
internal static class FaultPlans
{
    private const long Ms = Schedule.Millisecond;
    private const long Second = Schedule.Second;

    extension(FaultPlan plan)
    {
        /// <summary>The actual drift bound. If it exceeds the assumed one, only guarantees that rely on clocks may be violated.</summary>
        public long WidestDrift => Math.Max(plan.Drift, plan.Rates[Fault.ExcessiveDrift]);

        /// <summary>Whether all clocks stay within the bound that clients assume.</summary>
        public bool IsDriftWithinBound => plan.WidestDrift == plan.Drift;

        /// <summary>Draws a plan for protocols that decide within a few messages.</summary>
        public static FaultPlan Draw(Prng random) => new()
        {
            Rates = DrawRates(random),
            Drift = random.Percent(50) ? 10_000 : random.Between(0, 30_000),
            DelayMin = random.Between(50, 2 * Ms),
            DelayMax = random.Pick([3 * Ms, 3 * Ms, 10 * Ms, 50 * Ms, 200 * Ms]),
            LocalDelayMax = random.Pick([FaultPlan.ShortMailboxDelay, FaultPlan.ShortMailboxDelay, Ms, 10 * Ms]),
            DiskMax = random.Pick([Ms / 5, 2 * Ms, 20 * Ms]),
            DownMax = random.Pick([10 * Ms, 100 * Ms, Second, 5 * Second]),
            PartitionMax = random.Pick([Second, 3 * Second]),
            FaultyTime = random.Between(3, 8) * Second,
        };

        /// <summary>Describes the plan in a few lines.</summary>
        public IEnumerable<string> Describe() =>
        [
            $"faults for {plan.FaultyTime / Ms} ms: {plan.Rates}",
            $"messages take {plan.DelayMin} to {plan.DelayMax} µs, {plan.LocalDelayMax} within a process; "
                + $"writes up to {plan.DiskMax}; clocks drift by {plan.Drift} ppm",
            $"nodes stay down for up to {plan.DownMax / Ms} ms, links are cut for up to {plan.PartitionMax / Ms} ms",
        ];
    }

    private static FaultRates DrawRates(Prng random)
    {
        var rates = FaultRates.Draw(random);
        return random.Percent(30) ? rates.With(Fault.FlippedBit, random.Between(1, 8) * Second) : rates;
    }
}
