using System.Globalization;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>Samples the processor time of the members. Thread-safe.</summary>
/// <remarks>The runtime's background compiler does not count: nothing waits for it, and in a young process it fills every pause.</remarks>
internal sealed class ProcessorLoad : IDisposable
{
    private const double TicksPerSecond = 100;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private readonly List<(double At, long Ticks)> _samples = [];
    private readonly Dictionary<string, long> _ticks = [];
    private readonly Dictionary<string, bool> _isCompiler = [];
    private readonly IEnumerable<MemberProcess> _processes;
    private readonly Timer _timer;

    public ProcessorLoad(IEnumerable<MemberProcess> processes)
    {
        _processes = processes;
        Sample();
        _timer = new Timer(_ => Sample(), null, Interval, Interval);
    }

    /// <summary>The mean number of busy cores between the samples that enclose a past period.</summary>
    public double CoresBetween(double from, double to)
    {
        lock (_samples)
        {
            if (_samples[^1].At <= to)
                Sample();
            var (first, last) = (_samples.LastOrDefault(s => s.At <= from, _samples[0]), _samples.First(s => s.At > to));
            return (last.Ticks - first.Ticks) / TicksPerSecond / (last.At - first.At);
        }
    }

    public void Dispose() => _timer.Dispose();

    private static long TicksOf(string folder)
    {
        // These fields after the name are utime and stime.
        var fields = File.ReadAllText($"{folder}/stat").Split(") ")[^1].Split(' ');
        return fields[11..13].Sum(field => long.Parse(field, CultureInfo.InvariantCulture));
    }

    private void Sample()
    {
        lock (_samples)
        {
            foreach (var process in _processes.Where(process => process.ExitedAt is null))
                Read($"/proc/{process.Id}");
            _samples.Add((Record.Now, _ticks.Values.Sum()));
        }
    }

    private void Read(string process)
    {
        try
        {
            _ticks[process] = TicksOf(process);
            foreach (var thread in Directory.EnumerateDirectories($"{process}/task").Where(IsCompiler))
                _ticks[thread] = -TicksOf(thread);
        }
        catch (IOException)
        {
            // The process or the thread has exited, and keeps its last time.
        }
    }

    private bool IsCompiler(string thread) => _isCompiler.TryGetValue(thread, out var known)
        ? known
        : _isCompiler[thread] = File.ReadAllText($"{thread}/comm").StartsWith(".NET Tiered", StringComparison.Ordinal);
}
