using System.Diagnostics;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Telemetry;

namespace Akka.Consensus.Locks;

/// <summary>Records metrics and an activity for one acquire, if anything listens.</summary>
internal static class AcquireMeasurement
{
    private const string ActivityName = "akka.consensus.acquire";

    private static readonly LockKinds Kinds = new();

    /// <summary>Whether anything listens.</summary>
    public static bool IsWanted =>
        ClientInstruments.Acquires.Enabled || ClientInstruments.AcquireDuration.Enabled
            || ConsensusTelemetry.Source?.HasListeners() == true;

    /// <summary>Runs an acquire and records its result.</summary>
    public static async Task<AcquireResult> MeasureAsync(Acquire request, string group, Func<Task<AcquireResult>> acquire)
    {
        var activity = ListenerFailures.Catch(() => ConsensusTelemetry.Source?.StartActivity(ActivityName, ActivityKind.Client));
        activity?.SetTag("lock.name", request.Name);
        var begun = Stopwatch.GetTimestamp();
        var outcome = "failed";
        try
        {
            var result = await acquire().ConfigureAwait(false);
            outcome = result.Failure is { } failure ? OutcomeOf(failure.Reason) : "granted";
            activity?.SetTag("lock.token", result.Handle?.Token.Value);
            return result;
        }
        catch (OperationCanceledException)
        {
            outcome = "cancelled";
            throw;
        }
        finally
        {
            KeyValuePair<string, object?> result = new("outcome", outcome), kind = new("kind", Kinds.Of(request.Name));
            ClientInstruments.Acquires.Add(1, ConsensusTelemetry.Group(group), result, kind);
            ClientInstruments.AcquireDuration.Record(Stopwatch.GetElapsedTime(begun), ConsensusTelemetry.Group(group), result, kind);
            activity?.SetTag("lock.outcome", outcome);
            if (outcome is not ("granted" or "denied" or "timed_out" or "cancelled"))
                activity?.SetStatus(ActivityStatusCode.Error, outcome);
            Stop(activity);
        }
    }

    private static void Stop(Activity? activity)
    {
        try
        {
            activity?.Dispose();
        }
        catch (Exception failure)
        {
            ListenerFailures.Log(failure);
        }
    }

    private static string OutcomeOf(AcquireFailure reason) => reason switch
    {
        AcquireFailure.Denied => "denied",
        AcquireFailure.TimedOut => "timed_out",
        AcquireFailure.Unavailable => "unavailable",
        AcquireFailure.Overloaded or AcquireFailure.QueueTooLong => "overloaded",
        AcquireFailure.TooManyHere or AcquireFailure.TooManyInGroup or AcquireFailure.TooManyReentries => "too_many",
        AcquireFailure.Cancelled => "cancelled",
        AcquireFailure.SessionLost => "session_lost",
        AcquireFailure.Closed => "closed",
        AcquireFailure.Deadlock => "deadlock",
        AcquireFailure.Revoked => "revoked",
        AcquireFailure.OwnerLost => "owner_lost",
        _ => "refused",
    };
}
