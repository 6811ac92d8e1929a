namespace Akka.Consensus.Cli.Lab.Compare;

/// <summary>The parameters of a run of <c>compare</c>.</summary>
/// <param name="Strategies">The strategies, in the order of the table's columns.</param>
/// <param name="Copies">The number of copies that the table is about.</param>
/// <param name="Time">How long each strategy is measured, without the faults and the start of nodes.</param>
/// <param name="LosesDisk">Whether the killed node loses its folder, too.</param>
internal sealed record ComparePlan(IReadOnlyList<Strategy> Strategies, int Copies, TimeSpan Time, bool LosesDisk)
{
    /// <summary>The numbers of copies with which the throughput is measured.</summary>
    public static IReadOnlyList<int> Sizes { get; } = [1, 3, 5];

    /// <summary>How long a message takes from one copy to another.</summary>
    public TimeSpan Delay { get; init; }

    /// <summary>How long the latency is measured, and the throughput with each number of copies.</summary>
    public TimeSpan SpeedTime => Time / 6;

    /// <summary>How long each of the two rounds of transfers takes.</summary>
    public TimeSpan TransferTime => Time / 6;
}
