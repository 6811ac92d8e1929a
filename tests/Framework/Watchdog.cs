using System.Collections.Concurrent;
using System.Diagnostics;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Consensus.Tests;

/// <summary>
/// Exits the process when a test runs far longer than any should: nothing else can stop such a test. Cancels the run when several tests
/// have waited in vain: if no cluster starts, every further test would wait as long.
/// </summary>
internal sealed class Watchdog : LongLivedMarshalByRefObject, IMessageSink, IDisposable
{
    private const int MaxVainWaits = 4;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan VainWait = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<ITest, long> _running = [];
    private readonly IMessageSink _next;
    private readonly Timer _timer;
    private int _vainWaits;

    public Watchdog(IMessageSink next)
    {
        _next = next;
        _timer = new Timer(_ => Look(), null, Limit / 20, Limit / 20);
    }

    public bool OnMessage(IMessageSinkMessage message)
    {
        if (message is ITestStarting { Test: var starting })
            _running[starting] = Stopwatch.GetTimestamp();
        else if (message is ITestFinished { Test: var finished })
            _running.TryRemove(finished, out _);
        else if (message is ITestFailed failed && Stopwatch.GetElapsedTime(_running[failed.Test]) > VainWait)
            Interlocked.Increment(ref _vainWaits);
        return _next.OnMessage(message) && Volatile.Read(ref _vainWaits) < MaxVainWaits;
    }

    public void Dispose() => _timer.Dispose();

    private void Look()
    {
        foreach (var (test, since) in _running)
        {
            if (Stopwatch.GetElapsedTime(since) < Limit)
                continue;
            Console.Error.WriteLine($"'{test.DisplayName}' has not ended within {Limit.TotalMinutes} minutes");
            Environment.Exit(1);
        }
    }
}
