namespace Akka.Consensus.Simulation.Commands;

/// <summary>The faults that the command line can switch on and off.</summary>
internal static class FaultSwitches
{
    private static readonly Fault[] Faults = [.. FaultTable.Rows.Where(r => r.Measure != Measure.None).Select(r => r.Fault)];

    public static IReadOnlyList<string> Names { get; } = [.. Faults.Select(FaultTable.Name)];

    /// <summary>The fault with this name; null if there is none, or it cannot be switched.</summary>
    public static Fault? Find(string name) => Faults.Where(f => FaultTable.Name(f) == name).Cast<Fault?>().FirstOrDefault();
}
