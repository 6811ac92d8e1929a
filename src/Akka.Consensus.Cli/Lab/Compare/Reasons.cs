namespace Akka.Consensus.Cli.Lab.Compare;

/// <summary>Why a measurement contradicts Barrett's table, in one sentence.</summary>
internal static class Reasons
{
    public static string For(Strategy strategy, Property property, string measured, bool isDelayed) =>
        (isDelayed ? ForDelay(property, measured) : null) ?? For(strategy, property, measured);

    private static string? ForDelay(Property property, string measured) => (property, measured) switch
    {
        (Property.Latency, Verdicts.Low) => "the fastest strategy of this run is not much faster.",
        (Property.Throughput, Verdicts.Low or Verdicts.Medium) =>
            $"a write waits for another copy, and only {SpeedPhase.Clients} writes are under way at a time.",
        _ => null,
    };

    private static string For(Strategy strategy, Property property, string measured) => (strategy.Word, property, measured) switch
    {
        ("backups", Property.Consistency, _) =>
            "one node serves all requests, so it is consistent until it is lost, and the last backup was recent.",
        ("backups", Property.Transactions, _) => "one node serves alone, and can change several keys atomically.",
        ("master-slave", Property.Consistency, Verdicts.Strong) => "no slave was behind when it was read.",
        ("multi-master", Property.Transactions, Verdicts.None) =>
            "each key is merged by itself, so nothing ties two of them together, not even on one node.",
        ("two-phase", Property.Failover, _) => "every copy must vote, and one of them is gone.",
        ("paxos" or "two-phase", Property.Latency, Verdicts.Low) =>
            "these copies are on one machine, where a round of messages costs less than a write to the disk.",
        ("paxos" or "two-phase", Property.Throughput, _) => "writes of many clients share messages and writes to the disk.",
        (_, Property.Latency, _) => "the copies share one disk, for which every write waits.",
        (_, Property.Throughput, _) => "the copies share one machine, where the processor is the limit and not the network.",
        ("two-phase", Property.DataLoss, _) =>
            "that these writes were committed was only on the disk of their coordinator, which is lost.",
        (_, Property.DataLoss, Verdicts.None) => "the last write had reached another copy before the node was lost.",
        (_, Property.DataLoss, _) => "the writes of that time had not reached another copy when the node was lost.",
        (_, Property.Failover, _) => "the remaining nodes behave differently than Barrett's table says.",
        _ => "the recorded operations show it.",
    };
}
