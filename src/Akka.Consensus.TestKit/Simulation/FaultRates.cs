using System.Globalization;

namespace Akka.Consensus.Simulation;

/// <summary>
/// The intensity of each fault in one run, in the unit of its row in the <see cref="FaultTable"/>; 0 means never. Immutable.
/// </summary>
internal sealed class FaultRates
{
    private readonly long[] _rates;

    private FaultRates(long[] rates) => _rates = rates;

    /// <summary>No faults.</summary>
    public static FaultRates None { get; } = new(new long[FaultTable.Rows.Count]);

    public long this[Fault fault] => _rates[(int)fault];

    /// <summary>The enabled faults.</summary>
    public IEnumerable<Fault> Active => FaultTable.Rows.Where(r => this[r.Fault] > 0).Select(r => r.Fault);

    /// <summary>
    /// Draws the enabled faults and their intensities. Half of the intensities come from the top third of their range: at low rates, an
    /// acceptor that loses state goes unnoticed for millions of steps.
    /// </summary>
    public static FaultRates Draw(Prng random)
    {
        var rates = new long[FaultTable.Rows.Count];
        foreach (var row in FaultTable.Rows.Where(r => r.Share > 0 || r.Measure == Measure.None))
        {
            var takesPart = random.Percent(row.Share);
            var extent = random.Percent(50) ? random.Between(0, 1000) : random.Between(700, 1000);
            if (takesPart)
                rates[(int)row.Fault] = row.Mildest + (row.Hardest - row.Mildest) * extent / 1000;
        }

        return new FaultRates(rates);
    }

    /// <summary>A copy with one fault disabled.</summary>
    public FaultRates Without(Fault fault) => With(fault, 0);

    /// <summary>A copy with another rate for one fault.</summary>
    public FaultRates With(Fault fault, long rate)
    {
        var rates = (long[])_rates.Clone();
        rates[(int)fault] = rate;
        return new FaultRates(rates);
    }

    /// <summary>A copy with the fault frequencies scaled to a percentage.</summary>
    public FaultRates Scaled(int percent)
    {
        var rates = FaultTable.Rows.Select(r => r.Measure switch
        {
            Measure.Chance when this[r.Fault] > 0 => Math.Max(1, this[r.Fault] * percent / 100),
            Measure.Interval => this[r.Fault] * 100 / percent,
            _ => this[r.Fault],
        });
        return new FaultRates([.. rates]);
    }

    public override string ToString() => string.Join(", ", Active.Select(f => $"{FaultTable.Name(f)} {Describe(f)}"));

    private string Describe(Fault fault) => FaultTable.Rows[(int)fault].Measure == Measure.Interval
        ? string.Create(CultureInfo.InvariantCulture, $"every {this[fault] / Schedule.Millisecond} ms")
        : string.Create(CultureInfo.InvariantCulture, $"{this[fault] / 10_000m:0.##} %");
}
