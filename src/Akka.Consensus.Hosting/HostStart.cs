using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Clustering.Leases;
using Akka.DependencyInjection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>
/// Delays the join of the Akka cluster until the host starts Akka's actors. An application that uses a lock before that, as for a
/// migration, already has an ActorSystem. As a member without its shard regions, it would stall the coordinators of the other replicas.
/// </summary>
/// <remarks>
/// The join does not wait for the end of the host's start, because a later hosted service may need an entity to start. Nor does it wait
/// if earlier code has started a singleton, a proxy or a region by hand. Earlier code may also wait for the cluster in a way that we cannot
/// see. So once the host is starting, the delay has a limit. Thread-safe.
/// </remarks>
internal sealed class HostStart
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan ReportAfter = TimeSpan.FromSeconds(5);

    // How long the services that precede Akka's can delay the join.
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(20);

    private readonly TaskCompletionSource _mayJoin = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void HostBegins() => _ = Task.Delay(Limit).ContinueWith(_ => ActorsBegin(), TaskScheduler.Default);

    public void ActorsBegin() => _mayJoin.TrySetResult();

    public async Task WaitAsync(ActorSystem system)
    {
        if (_mayJoin.Task.IsCompleted || !WillReportItsStart(system))
            return;
        TimeSpan? reportAt = Clock.Now + ReportAfter;
        while (!_mayJoin.Task.IsCompleted && !Watchdog.IsShuttingDown(system) && !LeaseCheck.Of(system).NeedsCluster)
        {
            if (Clock.Now >= reportAt)
            {
                reportAt = null;
                system.ConsensusLog().Info("This node joins the Akka cluster when its host starts. Its locks work already.");
            }

            await Task.WhenAny(_mayJoin.Task, Task.Delay(Interval)).ConfigureAwait(false);
        }
    }

    private static bool WillReportItsStart(ActorSystem system) =>
        DependencyResolver.For(system).Resolver.GetService<IServiceProviderIsService>() is { } services
        && services.IsService(typeof(IHostApplicationLifetime)) && services.IsService(typeof(SeatLifetime));
}
