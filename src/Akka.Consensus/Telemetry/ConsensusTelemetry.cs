using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace Akka.Consensus.Telemetry;

/// <summary>
/// The <see cref="System.Diagnostics.Metrics.Meter"/> and the <see cref="System.Diagnostics.ActivitySource"/> of this library. They cost
/// almost nothing while no listener is attached.
/// </summary>
internal static class ConsensusTelemetry
{
    /// <summary>The name of both: pass it to <c>AddMeter</c> and <c>AddSource</c> of OpenTelemetry.</summary>
    public const string Name = "Akka.Consensus";

    internal static Meter Meter { get; } = new(Name);

    /// <summary>Null if a listener threw when the source was created. No activities are recorded then.</summary>
    internal static ActivitySource? Source { get; } = ListenerFailures.Catch(() => new ActivitySource(Name));

    internal static KeyValuePair<string, object?> Group(string group) => new("group", group);
}
