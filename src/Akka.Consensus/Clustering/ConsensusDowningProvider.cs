using Akka.Actor;
using Akka.Cluster;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Clustering.Workarounds;
using Akka.Consensus.Internals;

namespace Akka.Consensus.Clustering;

/// <summary>
/// A downing provider that downs a member only by a decision in the replicated log: when it is unreachable and its session has expired, or
/// when it is the chosen end of a dead link. Without a quorum, no member is downed. Select it with <c>WithConsensusClustering</c>, or in
/// <c>akka.cluster.downing-provider-class</c>. Every singleton and shard region must use a lease.
/// </summary>
internal sealed class ConsensusDowningProvider : IDowningProvider
{
    internal const string StableAfterKey = "akka.cluster.split-brain-resolver.stable-after";

    private const string MarginKey = "akka.cluster.down-removal-margin";

    private readonly Cluster.Cluster _cluster;
    private readonly bool _defersSeeds;
    private readonly TimeSpan _margin;
    private readonly bool _isMarginForAll;

    /// <summary>Called by Akka.Cluster.</summary>
    public ConsensusDowningProvider(ActorSystem system, Cluster.Cluster cluster)
    {
        ArgumentNullException.ThrowIfNull(system);
        var config = system.Settings.Config;
        (_margin, _isMarginForAll) = (config.GetTimeSpan(IsMarginSet(config) ? MarginKey : StableAfterKey), HasMargin(config));
        var seeds = config.GetStringList("akka.cluster.seed-nodes", []);
        (_cluster, _defersSeeds) = (cluster, seeds.Count > 0 && seeds.SequenceEqual(config.GetStringList("akka.consensus.seed-nodes", [])));
    }

    /// <summary>
    /// <c>akka.cluster.down-removal-margin</c>, if it is set. Otherwise zero, because the leases prevent two instances from running, or
    /// <c>stable-after</c> if another lease implementation is configured, or for the <see cref="CoordinatorMargins"/>.
    /// </summary>
    public TimeSpan DownRemovalMargin =>
        _isMarginForAll || CoordinatorMargins.Of(_cluster.System).IsNeededByCaller() ? _margin : TimeSpan.Zero;

    /// <inheritdoc/>
    public Props DowningActorProps =>
        Props.Create<ClusteringGuardian>(_cluster, _defersSeeds && Workaround.SeedNodes.IsOn(_cluster.System) && AkkaSeeds.TryDefer())
            .WithDeploy(Deploy.Local);

    internal static bool IsUsedBy(ActorSystem system) => Actors.DowningCheck.HasOurProvider(system);

    /// <summary>A margin that the user has set counts even if it is zero.</summary>
    internal static bool HasMargin(Configuration.Config config) => IsMarginSet(config) || LeaseCheck.ConfiguresOtherLease(config);

    private static bool IsMarginSet(Configuration.Config config) => config.GetString(MarginKey, "off") is not ("off" or "false" or "no");
}
