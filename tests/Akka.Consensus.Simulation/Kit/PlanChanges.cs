using System.Globalization;
using System.Text;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// How a run differs from the plan of its seed: the command-line options after a seed, and the changes that a shrinker tries.
/// </summary>
internal sealed record PlanChanges
{
    public static PlanChanges None { get; } = new();

    /// <summary>The faults to disable.</summary>
    public IReadOnlyList<Fault> Without { get; init; } = [];

    /// <summary>The faults to enable in every seed, at maximum intensity if the seed has not drawn them.</summary>
    public IReadOnlyList<Fault> With { get; init; } = [];

    public int? Nodes { get; init; }

    public int? Clients { get; init; }

    public int? Locks { get; init; }

    /// <summary>The duration of the fault phase, in microseconds.</summary>
    public long? Until { get; init; }

    /// <summary>The fault frequency, in percent of the drawn one.</summary>
    public int Rates { get; init; } = 100;

    /// <summary>Whether the limits of the group and of the clients are the usual ones, instead of small ones.</summary>
    public bool HasUsualLimits { get; init; }

    /// <summary>Selects other random numbers for the same plan; 0 is the seed's own.</summary>
    public int Variation { get; init; }

    /// <summary>Applies the fault changes to a drawn plan.</summary>
    public FaultPlan Apply(FaultPlan drawn)
    {
        var rates = drawn.Rates.Scaled(Rates);
        foreach (var fault in Without)
            rates = rates.Without(fault);
        foreach (var fault in With.Where(f => rates[f] == 0))
            rates = rates.With(fault, FaultTable.Rows[(int)fault].Hardest);
        return drawn with { Rates = rates, FaultyTime = Until ?? drawn.FaultyTime };
    }

    /// <summary>The changes as command-line options, with a space before each.</summary>
    public override string ToString()
    {
        var text = new StringBuilder();
        Add("without", Without);
        Add("with", With);
        Add("nodes", Nodes);
        Add("clients", Clients);
        Add("locks", Locks);
        if (Until is { } until)
            text.Append(CultureInfo.InvariantCulture, $" --until {(decimal)until / Schedule.Second:0.######}s");
        Add("rates", Rates == 100 ? null : Rates);
        if (HasUsualLimits)
            text.Append(" --usual-limits");
        Add("variation", Variation == 0 ? null : Variation);
        return text.ToString();

        void Add(string option, object? value)
        {
            if (value is IReadOnlyList<Fault> { Count: > 0 } faults)
                text.Append(CultureInfo.InvariantCulture, $" --{option} {string.Join(',', faults.Select(FaultTable.Name))}");
            else if (value is int number)
                text.Append(CultureInfo.InvariantCulture, $" --{option} {number}");
        }
    }
}
