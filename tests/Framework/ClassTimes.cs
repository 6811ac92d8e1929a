using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Consensus.Tests;

/// <summary>
/// Records how long each class of tests took with its fixtures, and how idle the machine was meanwhile. That distinguishes a class that
/// waits from one that computes. Does nothing unless <c>AKKA_CONSENSUS_TEST_TIMES</c> names a folder, on Linux.
/// </summary>
internal sealed class ClassTimes(IMessageSink next) : LongLivedMarshalByRefObject, IMessageSink
{
    private readonly string? _folder = Environment.GetEnvironmentVariable("AKKA_CONSENSUS_TEST_TIMES");
    private readonly ConcurrentDictionary<string, Sample> _starts = [];

    public bool OnMessage(IMessageSinkMessage message)
    {
        if (_folder is not null && OperatingSystem.IsLinux())
        {
            if (message is ITestClassStarting starting)
                _starts[starting.TestClass.Class.Name] = Sample.Take();
            else if (message is ITestClassFinished finished)
                File.AppendAllLines(Path.Combine(_folder, $"{Environment.ProcessId}.times"), [Describe(finished)]);
        }

        return next.OnMessage(message);
    }

    private string Describe(ITestClassFinished finished)
    {
        var name = finished.TestClass.Class.Name;
        var (start, end) = (_starts[name], Sample.Take());
        var seconds = Stopwatch.GetElapsedTime(start.Timestamp, end.Timestamp).TotalSeconds;
        var idle = 100 * (end.IdleTicks - start.IdleTicks) / Math.Max(1, end.AllTicks - start.AllTicks);
        return string.Create(CultureInfo.InvariantCulture, $"{seconds,6:0.0} s {idle,3} % idle {finished.TestsRun,4} tests  {name}");
    }

    private readonly record struct Sample(long Timestamp, long IdleTicks, long AllTicks)
    {
        // The columns are user, nice, system, idle, iowait, irq, softirq and steal.
        public static Sample Take()
        {
            var columns = File.ReadLines("/proc/stat").First().Split(' ', StringSplitOptions.RemoveEmptyEntries)[1..9];
            var ticks = Array.ConvertAll(columns, column => long.Parse(column, CultureInfo.InvariantCulture));
            return new Sample(Stopwatch.GetTimestamp(), ticks[3] + ticks[4], ticks.Sum());
        }
    }
}
