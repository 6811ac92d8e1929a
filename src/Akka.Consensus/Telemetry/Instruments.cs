using System.Diagnostics.Metrics;

namespace Akka.Consensus.Telemetry;

/// <summary>A counter that tolerates listeners that throw. Thread-safe.</summary>
internal sealed class Tally(Meter meter, string name, string unit, string description)
{
    private readonly Counter<long>? _counter = ListenerFailures.Catch(() => meter.CreateCounter<long>(name, unit, description));

    /// <summary>Whether a listener is attached.</summary>
    public bool Enabled => _counter is { Enabled: true };

    /// <summary>Makes a series exist before its first event. A monitor sees no increase in a series that begins with a burst.</summary>
    public void Declare(params ReadOnlySpan<KeyValuePair<string, object?>> tags) => Add(0, tags);

    public void Add(long count, params ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        try
        {
            _counter?.Add(count, tags);
        }
        catch (Exception failure)
        {
            ListenerFailures.Log(failure);
        }
    }
}

/// <summary>A histogram of durations, in seconds, that tolerates listeners that throw. Thread-safe.</summary>
internal sealed class DurationHistogram(Meter meter, string name, string description)
{
    // OpenTelemetry's default buckets suit milliseconds: the first ends at 5. These reach from a fast disk to a long wait for a lock.
    private static readonly InstrumentAdvice<double> Advice = new()
    {
        HistogramBucketBoundaries =
            [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60],
    };

    private readonly Histogram<double>? _histogram = ListenerFailures.Catch(
        () => meter.CreateHistogram<double>(name, "s", description, tags: null, Advice));

    /// <summary>Whether a listener is attached.</summary>
    public bool Enabled => _histogram is { Enabled: true };

    public void Record(TimeSpan duration, params ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        try
        {
            _histogram?.Record(duration.TotalSeconds, tags);
        }
        catch (Exception failure)
        {
            ListenerFailures.Log(failure);
        }
    }
}
