using Akka.Consensus.Locks;

namespace Akka.Consensus.Partitions;

/// <summary>The back-off of a worker that throws, and whether it keeps throwing. Not thread-safe.</summary>
internal sealed class Restarts(ClientRuntime runtime)
{
    private const int FailuresInARow = 3;

    // A worker runs again within 5 s after the end of an outage, however long that has lasted.
    private static readonly TimeSpan FirstDelay = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LongestDelay = TimeSpan.FromSeconds(3);

    // Longer than the usual timeout of a call that a worker makes.
    private static readonly TimeSpan LongestGap = TimeSpan.FromSeconds(150);

    private readonly RetryDelay _delay = new(FirstDelay, LongestDelay, runtime.Random);
    private TimeSpan _last;
    private int _failures;

    /// <summary>Counts an exception.</summary>
    /// <returns>If the worker keeps throwing, the time without another exception after which it counts as recovered; else null.</returns>
    public TimeSpan? Failed()
    {
        var now = runtime.Now;
        var gap = now - _last;
        if (gap > LongestGap)
        {
            _failures = 0;
            _delay.Reset();
        }

        (_last, _failures) = (now, Math.Min(_failures + 1, FailuresInARow));
        return _failures == FailuresInARow ? 2 * (gap + LongestDelay) : null;
    }

    /// <summary>Waits before the next run. A cancellation ends the wait without an exception.</summary>
    public async Task BackOffAsync(CancellationToken stop) =>
        await runtime.DelayAsync(_delay.Next(), stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
