using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Consensus.Core;
using Akka.Consensus.Telemetry;

namespace Akka.Consensus.Actors.Metrics;

/// <summary>The metrics of the voters in this process. There is usually one; the tag <c>node</c> distinguishes them.</summary>
/// <remarks>
/// To add a metric:
/// <list type="number">
/// <item>Declare it here, or in <c>ClientInstruments</c>. Use a <c>Tally</c> or a <c>DurationHistogram</c>, which tolerate a listener that
/// throws.</item>
/// <item>Record it in the shell, with the tag <c>group</c>, and on a node also <c>node</c>. Gauges read <c>NodeView</c>.</item>
/// <item>List it in docs/reference/metrics.md, and test it in <c>TelemetrySpec</c>.</item>
/// </list>
/// </remarks>
internal static class NodeInstruments
{
    private static readonly ConcurrentDictionary<NodeView, bool> Nodes = new();

    static NodeInstruments()
    {
        CreateGauge("akka.consensus.leader", n => n.Leads ? 1 : 0, null, "1 on the active leader, 0 on the other nodes.");
        CreateGauge("akka.consensus.log.applied", n => n.Applied, "{entry}", "The last entry of the log that the node has applied.");
        CreateGauge("akka.consensus.log.lag", n => n.Behind, "{entry}", "Entries that the node knows to be chosen and has not applied.");
        CreateGauge("akka.consensus.failures.tolerated", n => n.Leads ? n.ToleratedFailures : null, "{voter}",
            "How many more voters may fail. Only the leader reports it.");
        CreateGauge("akka.consensus.certificate.remaining", n => (long?)(n.CertificateExpiry?.Invoke() - DateTime.Now)?.TotalSeconds, "s",
            "The time until the node's certificate expires.");
        CreateGauge("akka.consensus.foreign_members", n => n.Foreign?.Recent.Count, "{node}",
            "Peers of the node that are members of a different group.");
        CreateGauge("akka.consensus.database.silence", n => (long?)n.Database?.Silence?.TotalSeconds, "s",
            "The time since the node last used the database of its seat successfully.");
        CreateMachineGauge("size", r => r.Bytes, "By", "The size of the state machine's last saved state.");
        CreateMachineGauge("limit", r => r.Limit, "By", "How large the state machine's saved state may be.");
        CreateMachineGauge("backlog", r => r.Backlog, "By", "The commands that the node keeps because no saved state includes them.");
        CreateMachineGauge("lag", r => r.Load.Lag.TotalSeconds, "s", "How long a command for the state machine would wait.");
        CreateMachineGauge("problem", r => r.Problem.Length > 0 ? 1L : 0, null, "1 if the state machine has a problem here, else 0.");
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
            "Writes that the journal failed or refused. Each one restarts the role.");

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

    private static void CreateGauge(string name, Func<NodeView, long?> value, string? unit, string description) =>
        ListenerFailures.Catch(() => ConsensusTelemetry.Meter.CreateObservableGauge(name, () => Observe(value), unit, description));

    private static IEnumerable<Measurement<long>> Observe(Func<NodeView, long?> value) =>
        from node in Nodes.Keys
        let measured = value(node)
        where measured is not null
        select new Measurement<long>(measured.Value, ConsensusTelemetry.Group(node.Group), new("node", node.Node));

    private static void CreateMachineGauge<T>(string name, Func<MachineReport, T> value, string? unit, string description)
        where T : struct => ListenerFailures.Catch(() => ConsensusTelemetry.Meter.CreateObservableGauge(
            $"akka.consensus.state_machine.{name}", () => ObserveMachines(value), unit, description));

    private static IEnumerable<Measurement<T>> ObserveMachines<T>(Func<MachineReport, T> value)
        where T : struct => Nodes.Keys.SelectMany(n => n.Machines.Select(r =>
            new Measurement<T>(value(r), ConsensusTelemetry.Group(n.Group), new("node", n.Node), new("state_machine", r.Name))));
}
