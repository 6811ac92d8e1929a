using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Consensus.Telemetry;

namespace Akka.Consensus.Tests.Telemetry;

/// <summary>Records the activities of this library and of Npgsql, only in its own traces: other tests run in the same process.</summary>
internal sealed class Traces : IDisposable
{
    private const string Prefix = "akka.consensus.transaction.";

    private readonly ConcurrentDictionary<ActivityTraceId, bool> _own = [];
    private readonly ConcurrentQueue<Activity> _started = [];
    private readonly ConcurrentQueue<Activity> _ended = [];
    private readonly ActivityListener _listener;

    public Traces()
    {
        _listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name is ConsensusTelemetry.Name or "Npgsql",
            Sample = (ref options) =>
                _own.ContainsKey(options.Parent.TraceId) ? ActivitySamplingResult.AllDataAndRecorded : ActivitySamplingResult.None,
            ActivityStarted = _started.Enqueue,
            ActivityStopped = _ended.Enqueue,
        };
        ActivitySource.AddActivityListener(_listener);
    }

    /// <summary>The tags of a transaction's activity.</summary>
    public static object?[] Tags(Activity span, params string[] names) => [.. names.Select(name => span.GetTagItem($"transaction.{name}"))];

    /// <summary>Begins a call in a new trace, as a web server would.</summary>
    public (ActivityTraceId Trace, T Call) Run<T>(Func<T> call)
    {
        using var request = new Activity("request");
        _own[request.Start().TraceId] = true;
        return (request.TraceId, call());
    }

    public bool HasStarted(ActivityTraceId trace, string step) =>
        _started.Any(span => span.TraceId == trace && span.OperationName == Prefix + step);

    public IEnumerable<Activity> Ended(ActivityTraceId trace, string? step = null) =>
        _ended.Where(span => span.TraceId == trace && (step is null || span.OperationName == Prefix + step));

    public IEnumerable<Activity> AncestorsOf(Activity child) =>
        _started.FirstOrDefault(span => span.SpanId == child.ParentSpanId) is { } parent ? AncestorsOf(parent).Prepend(parent) : [];

    public void Dispose() => _listener.Dispose();
}
