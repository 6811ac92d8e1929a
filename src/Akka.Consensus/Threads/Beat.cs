using Akka.Actor;

namespace Akka.Consensus.Threads;

/// <summary>
/// A beat of 250 ms that the regular work of this library and of Akka's cluster shares, because waking up costs an idle process more than
/// the work does. Thread-safe.
/// </summary>
internal static class Beat
{
    private const long Length = 250 * TimeSpan.TicksPerMillisecond;
    private const long Early = Length / 5;

    // Each process has its own phase: nodes that tick at the same moment would compete in elections.
    private static readonly TimeSpan Phase = TimeSpan.FromTicks(Random.Shared.NextInt64(Length));

    /// <summary>
    /// Whether an actor's timers may be moved onto the beat. The application's may not, because they would fire early. Not all of
    /// <c>/system</c> qualifies: sharded entities live there too.
    /// </summary>
    public static bool Suits(ActorPath path) => path.Elements is ["system", var top, ..]
        && (top is "cluster" or "remote-watcher" or "transports" or "endpointManager" or "distributedPubSubMediator"
            || top.StartsWith("consensus", StringComparison.Ordinal));

    /// <summary>
    /// The delay until the next run of regular work. To get on the beat, it is once up to 200 ms shorter or 50 ms longer than the interval.
    /// An interval that is not a multiple of the beat stays as it is.
    /// </summary>
    public static TimeSpan Until(TimeSpan interval) => Until(interval, TimerThread.Now + Phase);

    /// <summary>The same, at a time on a clock whose zero is on the beat.</summary>
    public static TimeSpan Until(TimeSpan interval, TimeSpan now) =>
        interval.Ticks % Length == 0 ? interval - TimeSpan.FromTicks((now.Ticks + Early) % Length - Early) : interval;
}
