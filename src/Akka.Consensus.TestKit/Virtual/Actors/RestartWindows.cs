using Akka.Actor;
using Akka.Actor.Internal;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>
/// Measures a supervisor's <c>withinTimeRange</c> in virtual time. Akka reads the real clock, by which all failures of a run fall into one
/// window, and would stop a child that fails once an hour.
/// </summary>
internal sealed class RestartWindows
{
    private readonly Dictionary<ChildRestartStats, TimeSpan> _begunAt = [];

    /// <summary>A child has failed, and its supervisor is about to decide.</summary>
    public void Advance(ActorCell supervisor, TimeSpan now)
    {
        var window = WindowOf(supervisor);
        foreach (var child in window > TimeSpan.Zero ? supervisor.ChildrenContainer.Stats : [])
        {
            // A window that begins in the future never ends by the real clock.
            typeof(ChildRestartStats).Field("_restartTimeWindowStartTicks").SetValue(child, long.MaxValue);
            if (child.MaxNrOfRetriesCount > 0 && now - _begunAt.GetValueOrDefault(child) <= window)
                continue;
            typeof(ChildRestartStats).Field("_maxNrOfRetriesCount").SetValue(child, 0u);
            _begunAt[child] = now;
        }
    }

    private static TimeSpan WindowOf(ActorCell supervisor)
    {
        object? strategy = null;
        if (typeof(ActorCell).Property("Actor").GetValue(supervisor) is { } actor)
            supervisor.UseThreadContext(() => strategy = typeof(ActorBase).Property("SupervisorStrategyInternal").GetValue(actor));
        return TimeSpan.FromMilliseconds((strategy as OneForOneStrategy)?.WithinTimeRangeMilliseconds
            ?? (strategy as AllForOneStrategy)?.WithinTimeRangeMilliseconds ?? 0);
    }
}
