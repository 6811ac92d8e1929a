using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Consensus.Telemetry;

namespace Akka.Consensus.Actors.Metrics;

/// <summary>The metrics of the voters in this process. There is usually one; the tag <c>node</c> distinguishes them.</summary>
internal static class NodeInstruments
{
    private static readonly ConcurrentDictionary<NodeView, bool> Nodes = new();

    static NodeInstruments()
    {
        CreateGauge("akka.consensus.leader", n => n.Leads ? 1 : 0, null, "1 on the node that leads and answers, 0 on the others.");
        CreateGauge("akka.consensus.log.applied", n => n.Applied, "{entry}", "The last entry of the log that the node has applied.");
        CreateGauge("akka.consensus.log.lag", n => n.Behind, "{entry}", "Entries that the node knows to be chosen and has not applied.");
    }

    public static Tally LeaderChanges { get; } = new(
        ConsensusTelemetry.Meter, "akka.consensus.leader.changes", "{change}", "How often the node saw a new leader.");

    public static DurationHistogram JournalWrites { get; } = new(
        ConsensusTelemetry.Meter, "akka.consensus.journal.write.duration",
            "Time from handing a row to the journal until it is on disk.");

    public static DurationHistogram Stages { get; } = new(
        ConsensusTelemetry.Meter, "akka.consensus.leader.stage.duration", "How long sampled commands took in each stage of the leader.");

    public static Tally JournalFailures { get; } = new(
        ConsensusTelemetry.Meter, "akka.consensus.journal.write.failures", "{write}",
            "Writes that the journal failed or refused; the role starts again.");

    public static Tally Refused { get; } = new(
        ConsensusTelemetry.Meter, "akka.consensus.requests.refused", "{message}",
            "Client messages that the node refused, in whole or in part, because it is overloaded.");

    public static Tally Dropped { get; } = new(
        ConsensusTelemetry.Meter, "akka.consensus.messages.dropped", "{message}",
            "Messages dropped because a queue was full; they are sent again.");

    /// <summary>A voter has started: reports its gauges.</summary>
    public static void Started(NodeView node) => Nodes[node] = true;

    /// <summary>A voter has stopped: no longer reports its gauges.</summary>
    public static void Stopped(NodeView node) => Nodes.TryRemove(node, out _);

    private static void CreateGauge(string name, Func<NodeView, long> value, string? unit, string description) =>
        ListenerFailures.Catch(() => ConsensusTelemetry.Meter.CreateObservableGauge(name, () => Observe(value), unit, description));

    private static IEnumerable<Measurement<long>> Observe(Func<NodeView, long> value) =>
        Nodes.Keys.Select(n => new Measurement<long>(value(n), ConsensusTelemetry.Group(n.Group), new("node", n.Node)));
}
