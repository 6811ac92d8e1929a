using Akka.Actor;
using Akka.Cluster;
using Akka.Consensus.Clustering.Workarounds;
using Akka.Consensus.Internals;

namespace Akka.Consensus.Clustering;

/// <summary>
/// A downing provider that downs a member only by a decision in the replicated log: when it is unreachable and its session has expired, or
/// when it is the chosen end of a dead link. Without a quorum, no member is downed. Select it with <c>WithConsensusClustering</c>, or in
/// <c>akka.cluster.downing-provider-class</c>. Every singleton and shard region must use a lease.
/// </summary>
public sealed class ConsensusDowningProvider : IDowningProvider
{
    private const string MarginKey = "akka.cluster.down-removal-margin";

    private readonly Cluster.Cluster _cluster;
    private readonly bool _defersSeeds;

    /// <summary>Called by Akka.Cluster.</summary>
    public ConsensusDowningProvider(ActorSystem system, Cluster.Cluster cluster)
    {
        ArgumentNullException.ThrowIfNull(system);
        var config = system.Settings.Config;
        DownRemovalMargin = config.GetString(MarginKey, "off") is "off" or "false" or "no" ? TimeSpan.Zero : config.GetTimeSpan(MarginKey);
        var seeds = config.GetStringList("akka.cluster.seed-nodes", []);
        (_cluster, _defersSeeds) = (cluster, seeds.Count > 0 && seeds.SequenceEqual(config.GetStringList("akka.consensus.seed-nodes", [])));
    }

    /// <summary>Zero, unless <c>akka.cluster.down-removal-margin</c> is set. The leases prevent two instances from running.</summary>
    public TimeSpan DownRemovalMargin { get; }

    /// <inheritdoc/>
    public Props DowningActorProps =>
        Props.Create<ClusteringGuardian>(_cluster, _defersSeeds && Workaround.SeedNodes.IsOn(_cluster.System) && AkkaSeeds.TryDefer())
            .WithDeploy(Deploy.Local);

    internal static bool IsUsedBy(ActorSystem system) => Actors.DowningCheck.HasOurProvider(system);
}
