using Akka.Actor;

namespace Akka.Consensus.Hosting;

/// <summary>Stops a worker in a shutdown that Akka begins. The host learns of that only after the session has been closed.</summary>
internal static class WorkerShutdown
{
    /// <param name="system">The ActorSystem whose session holds the worker's lock.</param>
    /// <param name="stop">Cancels the worker, and waits until it has ended or the token is cancelled. Never throws.</param>
    /// <param name="timeout">The host's shutdown timeout.</param>
    public static void Register(ActorSystem system, Func<CancellationToken, Task> stop, TimeSpan timeout)
    {
        var shutdown = CoordinatedShutdown.Get(system);
        var stopping = new Lazy<Task>(async () =>
        {
            using var limit = new CancellationTokenSource(timeout);
            await stop(limit.Token).ConfigureAwait(false);
        });
        shutdown.AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "consensus-cancel-worker", () =>
        {
            _ = stopping.Value;
            return Task.FromResult(Done.Instance);
        });

        // A phase's timeout begins when its callbacks have returned. So blocking gives the worker the host's timeout, while its session is
        // still renewed, and leaves the phases as the application has configured them. The first phase must not block, because it runs on
        // the thread that began the shutdown, which may be the cluster daemon's.
        shutdown.AddTask(CoordinatedShutdown.PhaseServiceRequestsDone, "consensus-await-worker", () =>
        {
            stopping.Value.GetAwaiter().GetResult();
            return Task.FromResult(Done.Instance);
        });

        // Those phases may be over already.
        if (shutdown.ShutdownReason is not null)
            _ = stopping.Value;
    }
}
