using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Clustering.Joining;
using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Consensus.Hosting;

/// <summary>
/// Like <see cref="QuorumHealthCheck"/> until that has passed once, so that a rollout waits for each node. From then on it is at worst
/// degraded: a problem of the group affects all replicas, and they can still serve the requests that need no lock. Only a node
/// that has stopped permanently, after its removal for example, is unhealthy again. The first pass also waits for
/// <see cref="ClusterReadiness"/>.
/// </summary>
internal sealed class ReadinessHealthCheck : IAkkaHealthCheck
{
    public const string Name = "akka.consensus.ready";

    // A member that waits for min-nr-of-members must not block its rollout.
    private static readonly TimeSpan LongestJoin = TimeSpan.FromSeconds(30);

    // Kubernetes fails a probe that takes a second, whatever its result.
    private readonly QuorumHealthCheck _quorum = new(TimeSpan.FromMilliseconds(500));
    private readonly Lazy<TimeSpan> _firstQuorumAt = new(() => Clock.Now);
    private volatile bool _wasReady;

    public async Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var result = await _quorum.CheckHealthAsync(context, cancellationToken).ConfigureAwait(false);
        var isFirstPass = result.Status != HealthStatus.Unhealthy && !_wasReady;
        if (isFirstPass && await FindClusterWaitAsync(context.ActorSystem).ConfigureAwait(false) is { } wait)
            return HealthCheckResult.Unhealthy($"A quorum is available, but singletons and shards are not. {wait}", data: result.Data);
        if (result.Status != HealthStatus.Unhealthy)
            _wasReady = true;
        else if (_wasReady && !Consensus.Get(context.ActorSystem).Failed.IsCompleted)
            return HealthCheckResult.Degraded(result.Description, data: result.Data);
        else if (await Migration.IsUnderWayAsync(context.ActorSystem).ConfigureAwait(false))
            return HealthCheckResult.Degraded($"Too few members run a consensus node. {result.Description}", data: result.Data);
        return result;
    }

    private Task<string?> FindClusterWaitAsync(ActorSystem system)
    {
        var consensus = Consensus.Get(system);
        var end = _firstQuorumAt.Value + consensus.Settings.Client.SessionTimeToLive + LongestJoin;
        return ClusterReadiness.FindWaitAsync(system, waitsForAll: consensus.Setup.IsReadyOnlyInCluster && Clock.Now < end);
    }
}
