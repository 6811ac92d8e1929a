namespace Akka.Consensus.Cli.Lab.Compare;

/// <summary>A property of a strategy that <c>compare</c> measures: a row of its table.</summary>
internal enum Property
{
    Consistency,
    Transactions,
    Latency,
    Throughput,
    DataLoss,
    Failover,
}

/// <summary>A way to keep copies in agreement: a column of the table.</summary>
/// <param name="Word">Its name on the command line, and in <c>akka.consensus.maps.NAME.strategy</c>.</param>
/// <param name="Title">Its name in the table.</param>
/// <param name="Slide">
/// What Ryan Barrett, "Transactions Across Datacenters" (2009), says of each <see cref="Property"/>, in their order; null if his table does
/// not have the strategy.
/// </param>
internal sealed record Strategy(string Word, string Title, IReadOnlyList<string>? Slide)
{
    /// <summary>All strategies; those of Barrett's table first, in its order.</summary>
    public static IReadOnlyList<Strategy> All { get; } =
    [
        new("backups", "backups", [Verdicts.Weak, Verdicts.None, Verdicts.Low, Verdicts.High, Verdicts.Lots, Verdicts.Down]),
        new("master-slave", "master/slave",
            [Verdicts.Eventual, Verdicts.Full, Verdicts.Low, Verdicts.High, Verdicts.Some, Verdicts.ReadOnly]),
        new("multi-master", "multi-master",
            [Verdicts.Eventual, Verdicts.Local, Verdicts.Low, Verdicts.High, Verdicts.Some, Verdicts.ReadWrite]),
        new("two-phase", "2PC", [Verdicts.Strong, Verdicts.Full, Verdicts.High, Verdicts.Low, Verdicts.None, Verdicts.ReadWrite]),
        new("paxos", "Paxos", [Verdicts.Strong, Verdicts.Full, Verdicts.High, Verdicts.Medium, Verdicts.None, Verdicts.ReadWrite]),
        new("three-phase", "3PC", Slide: null),
        new("paxos-commit", "Paxos Commit", Slide: null),
    ];

    /// <summary>The strategies that Barrett's table compares.</summary>
    public static IReadOnlyList<Strategy> InBarrettsTable { get; } = [.. All.Where(s => s.Slide is not null)];

    /// <summary>What Barrett's table says; null if it says nothing.</summary>
    public string? BarrettSays(Property property) => Slide?[(int)property];
}

/// <summary>The words of Barrett's table, with which <c>compare</c> answers too.</summary>
internal static class Verdicts
{
    public const string None = "none";
    public const string Weak = "weak";
    public const string Eventual = "eventual";
    public const string Strong = "strong";
    public const string Local = "local";
    public const string Full = "full";
    public const string Low = "low";
    public const string Medium = "medium";
    public const string High = "high";
    public const string Some = "some";
    public const string Lots = "lots";
    public const string Down = "down";
    public const string ReadOnly = "read only";
    public const string ReadWrite = "read/write";

    /// <summary>Not in Barrett's table: for what is relative, with nothing that it could be relative to.</summary>
    public const string Alone = "alone";
}
