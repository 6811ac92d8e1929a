using System.Collections.Concurrent;
using Akka.Actor;

namespace Akka.Consensus.Telemetry;

/// <summary>
/// Catches the exceptions of metric and activity listeners. Listeners belong to the application and run inside the measured code, which
/// must not fail because of them. Each ActorSystem logs the first failure as an error and ignores the others. Thread-safe.
/// </summary>
internal static class ListenerFailures
{
    private static readonly ConcurrentDictionary<ActorSystem, Told> Systems = new();

    /// <summary>Logs the first failure to this ActorSystem's log. Ends when the system terminates.</summary>
    public static void LogTo(ActorSystem system)
    {
        if (Systems.TryAdd(system, new Told()))
            system.RegisterOnTermination(() => Systems.TryRemove(system, out _));
    }

    /// <summary>Runs code that calls listeners.</summary>
    /// <returns>The result; null if a listener threw.</returns>
    public static T? Catch<T>(Func<T?> tell)
        where T : class
    {
        try
        {
            return tell();
        }
        catch (Exception failure)
        {
            Log(failure);
            return null;
        }
    }

    /// <summary>Logs an exception that a listener threw.</summary>
    public static void Log(Exception failure)
    {
        foreach (var (system, told) in Systems)
        {
            if (Interlocked.Exchange(ref told.Once, 1) == 0)
                system.ConsensusLog().Error(failure, "A listener of metrics or activities failed: {0}. Further failures are not logged.",
                    failure.Message);
        }
    }

    private sealed class Told
    {
        public int Once;
    }
}
