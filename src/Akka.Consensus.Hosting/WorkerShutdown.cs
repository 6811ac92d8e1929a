using Akka.Actor;

namespace Akka.Consensus.Hosting;

/// <summary>Stops a worker in a shutdown that Akka begins. The host learns of that only after the session has been closed.</summary>
internal static class WorkerShutdown
{
    /// <summary>A downed member or a failed voter is of no use until its restart, which a stuck worker must not delay for long.</summary>
    public static void HurryIfNodeEnds(ActorSystem system, WorkerCancellation cancellation)
    {
        // Akka starts an actor for each registration.
        if (!system.Settings.HasCluster || !cancellation.TryBecomeWatcher())
            return;

        // A member that leaves gracefully is removed only after its workers have ended.
        Cluster.Cluster.Get(system).RegisterOnMemberRemoved(cancellation.Hurry);
        Consensus.Get(system).Failed.ContinueWith(_ => cancellation.Hurry(), TaskScheduler.Default);
    }

    /// <param name="system">The ActorSystem whose session holds the worker's lock.</param>
    /// <param name="stop">Cancels the worker, and waits until it has ended or its time is up. Never throws.</param>
    /// <param name="isInWorker">True in the worker's own flow of control.</param>
    public static void Register(ActorSystem system, Func<Task> stop, AsyncLocal<bool> isInWorker)
    {
        var shutdown = CoordinatedShutdown.Get(system);
        var stopping = new Lazy<Task>(stop);
        shutdown.AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "consensus-cancel-worker", () =>
        {
            _ = stopping.Value;
            return Task.FromResult(Done.Instance);
        });

        // A phase's timeout begins when its callbacks have returned. So blocking gives the worker the host's timeout, while its session is
        // still renewed, and leaves the phases as the application has configured them. The first phase must not block, because it runs on
        // the thread that began the shutdown, which may be the cluster daemon's.
        shutdown.AddTask(CoordinatedShutdown.PhaseServiceRequestsDone, "consensus-await-worker", async () =>
        {
            // A worker that has begun the shutdown may await it. And the phases continue on an actor that has begun it in ReceiveAsync.
            var mayBlock = !isInWorker.Value && TaskScheduler.Current == TaskScheduler.Default;
            if (mayBlock)
                stopping.Value.GetAwaiter().GetResult();
            await stopping.Value.ConfigureAwait(false);
            return Done.Instance;
        });

        // Those phases may be over already.
        if (shutdown.ShutdownReason is not null)
            _ = stopping.Value;
    }
}
