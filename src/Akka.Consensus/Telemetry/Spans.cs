using System.Diagnostics;

namespace Akka.Consensus.Telemetry;

/// <summary>Starts and stops activities without changing <see cref="Activity.Current"/>, and without a listener's exception.</summary>
internal static class Spans
{
    public static bool HasListeners => ConsensusTelemetry.Source?.HasListeners() == true;

    /// <param name="name">The activity's name.</param>
    /// <param name="parent">By default, the current activity.</param>
    /// <param name="kind">Its kind.</param>
    /// <returns>Null if it is not sampled.</returns>
    public static Activity? Start(string name, ActivityContext parent, ActivityKind kind = ActivityKind.Internal)
    {
        using var outer = Enter(span: null);
        return ListenerFailures.Catch(() => ConsensusTelemetry.Source?.StartActivity(name, kind, parent));
    }

    public static void Stop(Activity? span)
    {
        if (span is null)
            return;
        using var outer = Enter(span: null);
        ListenerFailures.Catch(() =>
        {
            span.Dispose();
            return span;
        });
    }

    /// <summary>Makes an activity the current one, unless it is null. Disposing the result restores the one before.</summary>
    public static Scope Enter(Activity? span)
    {
        var outer = Activity.Current;
        if (span is not null)
            Activity.Current = span;
        return new Scope(outer);
    }

    internal readonly struct Scope(Activity? outer) : IDisposable
    {
        public void Dispose()
        {
            if (Activity.Current != outer)
                Activity.Current = outer is { IsStopped: true } ? null : outer;
        }
    }
}
