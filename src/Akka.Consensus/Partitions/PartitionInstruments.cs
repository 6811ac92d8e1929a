using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Consensus.Telemetry;

namespace Akka.Consensus.Partitions;

/// <summary>The metrics of one partitioned worker in this process. Thread-safe.</summary>
internal sealed class PartitionInstruments : IDisposable
{
    private static readonly ConcurrentDictionary<PartitionInstruments, bool> All = new();

    private static readonly Tally Failures = new(
        ConsensusTelemetry.Meter, "akka.consensus.partitions.failures", "{failure}", "Exceptions of the workers of partitions.");

    private readonly string _group;
    private readonly string _worker;
    private volatile int _owned;
    private volatile int _unowned;

    static PartitionInstruments()
    {
        Observe("akka.consensus.partitions.owned", "Partitions that this process runs.", same => same.Sum(one => one._owned));
        Observe("akka.consensus.partitions.unowned", "Partitions that no process owns.", same => same.Max(one => one._unowned));
    }

    public PartitionInstruments(PartitionLocks locks)
    {
        (_group, _worker, _unowned) = (locks.Client.Settings.Group, locks.Name, locks.Count);

        // A crashed process of a simulation never disposes of anything.
        if (locks.Client.Runtime != ClientRuntime.Real)
            return;
        All[this] = true;
        Failures.Declare(Tags);
    }

    private KeyValuePair<string, object?>[] Tags => [ConsensusTelemetry.Group(_group), new("worker", _worker)];

    public void SetOwned(int count) => _owned = count;

    public void SetUnowned(int count) => _unowned = count;

    public void Failed() => Failures.Add(1, Tags);

    public void Dispose() => All.TryRemove(this, out _);

    private static void Observe(string name, string description, Func<IEnumerable<PartitionInstruments>, int> read) =>
        ListenerFailures.Catch(() => ConsensusTelemetry.Meter.CreateObservableGauge(name,
            () => All.Keys.GroupBy(one => (one._group, one._worker)).Select(same => new Measurement<long>(read(same), same.First().Tags)),
            "{partition}", description));
}
