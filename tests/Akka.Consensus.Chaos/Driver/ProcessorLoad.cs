using System.Collections.Concurrent;
using System.Globalization;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>Samples how busy the host's cores are. Thread-safe.</summary>
internal sealed class ProcessorLoad : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentQueue<(double At, long Idle, long Total)> _samples = [];
    private readonly Timer _timer;

    public ProcessorLoad()
    {
        Sample();
        _timer = new Timer(_ => Sample(), null, Interval, Interval);
    }

    /// <summary>The mean number of busy cores between the samples that enclose a past period.</summary>
    public double CoresBetween(double from, double to)
    {
        Sample();
        var first = _samples.LastOrDefault(sample => sample.At <= from, _samples.First());
        var last = _samples.First(sample => sample.At >= to);
        return Environment.ProcessorCount * (1 - (double)(last.Idle - first.Idle) / Math.Max(1, last.Total - first.Total));
    }

    public void Dispose() => _timer.Dispose();

    private void Sample()
    {
        // The columns are user, nice, system, idle, iowait, irq, softirq and steal.
        var ticks = File.ReadLines("/proc/stat").First().Split(' ', StringSplitOptions.RemoveEmptyEntries)[1..9]
            .Select(number => long.Parse(number, CultureInfo.InvariantCulture)).ToList();
        _samples.Enqueue((Record.Now, ticks[3] + ticks[4], ticks.Sum()));
    }
}
