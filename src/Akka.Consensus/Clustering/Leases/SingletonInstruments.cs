using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Consensus.Telemetry;

namespace Akka.Consensus.Clustering.Leases;

/// <summary>The metric of the singletons whose managers have held a lease in this process. Thread-safe.</summary>
internal static class SingletonInstruments
{
    private static readonly ConcurrentDictionary<IActorRef, (string Group, string Path, bool HasStopped)> Singletons = new();

    static SingletonInstruments() => ListenerFailures.Catch(() => ConsensusTelemetry.Meter.CreateObservableGauge(
        "akka.consensus.singleton.stopped", Observe, "{singleton}", "1 if the singleton has stopped while the process holds its lease."));

    public static void Set(IActorRef watcher, string group, string path, bool hasStopped) =>
        Singletons[watcher] = (group, path, hasStopped);

    public static void Remove(IActorRef watcher) => Singletons.TryRemove(watcher, out _);

    // Several ActorSystems of one process may have the same singleton, and a series must have one value.
    private static IEnumerable<Measurement<long>> Observe() =>
        from singleton in Singletons.Values
        group singleton.HasStopped by (singleton.Group, singleton.Path) into series
        select new Measurement<long>(series.Contains(true) ? 1 : 0,
            ConsensusTelemetry.Group(series.Key.Group), new("singleton", series.Key.Path));
}
