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

    /// <summary>A copy with another rate for one fault.</summary>
    public FaultRates With(Fault fault, long rate)
    {
        var rates = (long[])_rates.Clone();
        rates[(int)fault] = rate;
        return new FaultRates(rates);
    }

    public override string ToString() => string.Join(", ", Active.Select(f => $"{FaultTable.Name(f)} {Describe(f)}"));

    private string Describe(Fault fault) => FaultTable.Rows[(int)fault].Measure == Measure.Interval
        ? string.Create(CultureInfo.InvariantCulture, $"every {this[fault] / Schedule.Millisecond} ms")
        : string.Create(CultureInfo.InvariantCulture, $"{this[fault] / 10_000m:0.##} %");
}
