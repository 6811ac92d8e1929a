using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Consensus.Core.Schedules;
using Akka.Consensus.Telemetry;

namespace Akka.Consensus.Hosting.Schedules;

/// <summary>The metrics of a scheduled job. Only the process that has the job reports its gauges. Thread-safe.</summary>
internal sealed class ScheduleInstruments : IDisposable
{
    private const string Succeeded = "succeeded";
    private const string Failed = "failed";
    private const string Interrupted = "interrupted";

    private static readonly ConcurrentDictionary<ScheduleInstruments, bool> All = new();

    private static readonly Tally Attempts = new(
        ConsensusTelemetry.Meter, "akka.consensus.schedules.attempts", "{attempt}", "Attempts of scheduled jobs that have ended.");

    private readonly KeyValuePair<string, object?>[] _tags;
    private volatile ScheduleRecord? _record;

    static ScheduleInstruments()
    {
        Observe("akka.consensus.schedules.next_time", "s", "The Unix time of a job's next occurrence.", record => record.Next / 1000);
        Observe("akka.consensus.schedules.failing", "{job}", "1 if a job's last attempt failed, otherwise 0.",
            record => record.Last is { Result: not RunResult.Succeeded } ? 1 : 0);
    }

    public ScheduleInstruments(ReplicatedLocks locks, string job)
    {
        _tags = [ConsensusTelemetry.Group(locks.Client.Settings.Group), new("worker", job)];

        // A crashed process of a simulation never disposes of anything.
        if (locks.Client.Runtime != ClientRuntime.Real)
            return;
        All[this] = true;
        foreach (var result in (string[])[Succeeded, Failed, Interrupted])
            Attempts.Declare([.. _tags, new("result", result)]);
    }

    public void Show(ScheduleRecord record) => _record = record;

    public void Ended(bool hasThrown, bool isInterrupted) =>
        Attempts.Add(1, [.. _tags, new("result", isInterrupted ? Interrupted : hasThrown ? Failed : Succeeded)]);

    public void Dispose() => All.TryRemove(this, out _);

    private static void Observe(string name, string unit, string description, Func<ScheduleRecord, long?> read) =>
        ListenerFailures.Catch(() => ConsensusTelemetry.Meter.CreateObservableGauge(name,
            () => All.Keys.SelectMany(one => one._record is { } record && read(record) is { } value
                ? [new Measurement<long>(value, one._tags)]
                : Array.Empty<Measurement<long>>()),
            unit, description));
}
