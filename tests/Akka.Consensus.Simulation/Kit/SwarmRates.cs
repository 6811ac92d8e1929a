namespace Akka.Consensus.Simulation.Kit;

/// <summary>Generates and varies the <see cref="FaultRates"/> of a seed.</summary>
internal static class SwarmRates
{
    extension(FaultRates rates)
    {
        /// <summary>
        /// Draws the enabled faults and their intensities. Half of the intensities come from the top third of their range: at low rates,
        /// an acceptor that loses state goes unnoticed for millions of steps.
        /// </summary>
        public static FaultRates Draw(Prng random)
        {
            var drawn = FaultRates.None;
            foreach (var row in FaultTable.Rows.Where(r => r.Share > 0 || r.Measure == Measure.None))
            {
                var takesPart = random.Percent(row.Share);
                var extent = random.Percent(50) ? random.Between(0, 1000) : random.Between(700, 1000);
                if (takesPart)
                    drawn = drawn.With(row.Fault, row.Mildest + (row.Hardest - row.Mildest) * extent / 1000);
            }

            return drawn;
        }

        /// <summary>A copy with one fault disabled.</summary>
        public FaultRates Without(Fault fault) => rates.With(fault, 0);

        /// <summary>A copy with the fault frequencies scaled to a percentage.</summary>
        public FaultRates Scaled(int percent) => FaultTable.Rows.Aggregate(rates, (scaled, row) => row.Measure switch
        {
            Measure.Chance when rates[row.Fault] > 0 => scaled.With(row.Fault, Math.Max(1, rates[row.Fault] * percent / 100)),
            Measure.Interval => scaled.With(row.Fault, rates[row.Fault] * 100 / percent),
            _ => scaled,
        });
    }
}
