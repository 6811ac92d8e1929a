namespace Akka.Consensus.Threads;

/// <summary>
/// Threads for locks that must not wait for the .NET thread pool. Shared by all ActorSystems of the process. Thread-safe.
/// </summary>
internal static class OwnThreads
{
    // The limit is high because an application's callback may block its thread for any length of time. Idle threads end.
    private const int MostCallbacks = 256;

    // A command must find the same stack on every platform.
    private const int JobStackBytes = 16 * 1024 * 1024;

    /// <summary>Runs the actions that end locks and sessions at their deadline.</summary>
    public static TimerThread Deadlines { get; } = new("akka.consensus.deadlines", _ => { });

    /// <summary>Runs the application's callbacks. A callback added here must not throw.</summary>
    public static WorkerThreads<Action> Callbacks { get; } = new("akka.consensus.callbacks", MostCallbacks, callback => callback());

    /// <summary>Runs the jobs of the cores, and so the application's state machines. A job added here must not throw.</summary>
    public static WorkerThreads<Action> Jobs { get; } = new("akka.consensus.jobs", MostCallbacks, job => job(), JobStackBytes);
}
