using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Consensus.Telemetry;

namespace Akka.Consensus.Transactions.Runtime;

/// <summary>The metrics of the transactions that this process begins, coordinates or takes part in.</summary>
internal static class TransactionInstruments
{
    private static readonly ConcurrentDictionary<ActiveTransactions, KeyValuePair<string, object?>[]> Members = new();

    private static readonly Tally Outcomes = new(
        ConsensusTelemetry.Meter, "akka.consensus.transactions", "{transaction}", "Transactions that the process has begun, by outcome.");

    private static readonly Tally Refusals = new(ConsensusTelemetry.Meter, "akka.consensus.transactions.overloaded", "{transaction}",
        "Transactions that the process has begun, and that were refused for overload.");

    private static readonly DurationHistogram Duration = new(
        ConsensusTelemetry.Meter, "akka.consensus.transaction.duration", "Time from sending a transaction until its outcome arrives.");

    static TransactionInstruments() => ListenerFailures.Catch(() => ConsensusTelemetry.Meter.CreateObservableGauge(
        "akka.consensus.transaction.oldest", Observe, "s", "The age of the oldest unfinished transaction in the process; 0 without one."));

    /// <summary>A member has started: reports its gauge.</summary>
    public static void Started(ActiveTransactions active, string group, string node) =>
        Members[active] = node.Length > 0 ? [ConsensusTelemetry.Group(group), new("node", node)] : [ConsensusTelemetry.Group(group)];

    public static void Stopped(ActiveTransactions active) => Members.TryRemove(active, out _);

    /// <summary>A caller's wait for a transaction has ended.</summary>
    public static void Ended(string group, string outcome, TimeSpan duration)
    {
        Outcomes.Add(1, ConsensusTelemetry.Group(group), new("outcome", outcome));
        Duration.Record(duration, ConsensusTelemetry.Group(group), new("outcome", outcome));
    }

    /// <summary>A call has met a limit. It also counts as ended.</summary>
    public static void Overloaded(string group) => Refusals.Add(1, ConsensusTelemetry.Group(group));

    private static IEnumerable<Measurement<double>> Observe() =>
        Members.Select(member => new Measurement<double>(member.Key.Oldest?.Age.TotalSeconds ?? 0, member.Value));
}
