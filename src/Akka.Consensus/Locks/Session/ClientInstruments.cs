using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Telemetry;

namespace Akka.Consensus.Locks.Session;

/// <summary>The client's metrics: the totals of all sessions of the process, by group.</summary>
internal static class ClientInstruments
{
    private static readonly ConcurrentDictionary<SessionLease, string> Leases = new();

    private static readonly Tally Lost = new(
        ConsensusTelemetry.Meter, "akka.consensus.locks.lost", "{lock}", "Locks that their holder lost.");

    private static readonly Tally SessionsLost = new(
        ConsensusTelemetry.Meter, "akka.consensus.sessions.lost", "{session}",
            "Sessions that were lost instead of being closed by their client.");

    static ClientInstruments() => ListenerFailures.Catch(() => ConsensusTelemetry.Meter.CreateObservableUpDownCounter(
        "akka.consensus.locks.held", Held, "{lock}", "Locks that this process holds."));

    public static Tally Acquires { get; } = new(
        ConsensusTelemetry.Meter, "akka.consensus.acquires", "{acquire}", "Acquires that have ended, by outcome and kind of lock.");

    public static DurationHistogram AcquireDuration { get; } = new(
        ConsensusTelemetry.Meter, "akka.consensus.acquire.duration",
            "Time from the call to its outcome, including the wait for other holders.");

    /// <summary>A session was opened. Its locks are counted from now on, unless it is simulated: another thread counts them.</summary>
    public static void Opened(SessionLease lease, string group)
    {
        if (lease.Runtime != ClientRuntime.Real)
            return;
        Leases[lease] = group;
        SessionsLost.Declare(ConsensusTelemetry.Group(group));
        foreach (var reason in Enum.GetValues<LossReason>())
            Lost.Declare(ConsensusTelemetry.Group(group), TagOf(reason));
    }

    /// <summary>A session ended.</summary>
    public static void Ended(SessionLease lease, bool isLost)
    {
        if (Leases.TryRemove(lease, out var group) && isLost)
            SessionsLost.Add(1, ConsensusTelemetry.Group(group));
    }

    /// <summary>A lock was lost.</summary>
    public static void LockLost(LossReason reason, string group) => Lost.Add(1, ConsensusTelemetry.Group(group), TagOf(reason));

    private static KeyValuePair<string, object?> TagOf(LossReason reason) => new("reason", reason switch
    {
        LossReason.SessionEnded => "session_ended",
        LossReason.Revoked => "revoked",
        _ => "held_too_long",
    });

    private static IEnumerable<Measurement<long>> Held() =>
        Leases.GroupBy(l => l.Value)
            .Select(g => new Measurement<long>(g.Sum(l => (long)l.Key.CountHeld()), ConsensusTelemetry.Group(g.Key)));
}
