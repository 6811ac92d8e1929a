using System.Diagnostics.Metrics;
using Akka.Consensus.Telemetry;
using Xunit;

namespace Akka.Consensus.Tests.Telemetry;

/// <summary>The buckets that the histograms recommend to an exporter.</summary>
public sealed class BucketAdviceSpec
{
    [Fact]
    public void The_buckets_should_tell_a_fast_write_from_a_slow_one_and_from_a_long_wait()
    {
        using var meter = new Meter(nameof(BucketAdviceSpec));
        IReadOnlyList<double>? bounds = null;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter == meter)
                bounds = ((Histogram<double>)instrument).Advice?.HistogramBucketBoundaries;
        };
        listener.Start();

        _ = new DurationHistogram(meter, "duration", "A duration.");

        double[] seconds = [0.0002, 0.002, 0.02, 0.2, 2, 20];
        Assert.NotNull(bounds);
        Assert.Distinct(seconds.Select(value => bounds.Count(bound => bound < value)));
    }
}
