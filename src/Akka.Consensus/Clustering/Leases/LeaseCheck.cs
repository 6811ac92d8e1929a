using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Akka.Consensus.Internals;
using Akka.Coordination;

namespace Akka.Consensus.Clustering.Leases;

/// <summary>
/// Finds singletons and shard regions without a lease. A member can be downed while it still runs, so only a lease keeps their successors
/// from starting too early. Thread-safe.
/// </summary>
internal sealed class LeaseCheck(ActorSystem system) : IExtension
{
    public const string LeasePath = "akka.coordination.lease.consensus";

    /// <summary>The cluster role of a member whose singletons and shards have leases.</summary>
    public const string Role = "consensus-leases";

    // An actor with more children hosts entities, not singletons.
    private const int MaxChildren = 1000;

    private readonly ConcurrentDictionary<string, bool> _reported = [];

    /// <summary>The paths at which the singletons and shard coordinators of this process would run.</summary>
    public IEnumerable<ActorPath> Singletons =>
        from manager in TopActors()
        let settings = manager.SingletonSettings()
        where settings is not null
        select manager.Path / settings.SingletonName;

    /// <summary>The roles on which this process expects singletons and shards.</summary>
    public IEnumerable<string> NeededRoles => TopActors()
        .Select(actor => AkkaSharding.SettingsOf(actor)?.Role ?? actor.Argument<ClusterSingletonProxySettings>()?.Role ?? "")
        .Where(role => role.Length > 0);

    /// <summary>Whether this process has started a singleton, a shard region, or a proxy of either.</summary>
    public bool NeedsCluster => TopActors().Any(actor => actor.SingletonSettings() is not null || AkkaSharding.SettingsOf(actor) is not null
        || actor.Argument<ClusterSingletonProxySettings>() is not null);

    public static LeaseCheck Of(ActorSystem system) => SystemExtension<LeaseCheck>.Of(system, s => new(s));

    /// <summary>The sections whose <c>use-lease</c> applies to singletons, shards, their coordinators, and daemon processes.</summary>
    public static IEnumerable<string> SectionsIn(Config config)
    {
        const string Singleton = "akka.cluster.singleton";
        string[] sharding = ["akka.cluster.sharding", "akka.cluster.sharded-daemon-process.sharding"];
        return sharding.Prepend(Singleton).Union(sharding.Select(key => config.GetString($"{key}.coordinator-singleton", Singleton)));
    }

    /// <exception cref="ConsensusConfigurationException">A singleton or a shard could run without a lease.</exception>
    public static void Require(Config config)
    {
        if (!AkkaSharding.IsKnown)
        {
            throw new ConsensusConfigurationException($"{nameof(ConsensusDowningProvider)} does not recognize the shard regions of "
                + $"{LocalActors.AkkaVersion}, so it cannot stop shards whose leases are lost. Upgrade Akka.Consensus.");
        }

        if (SectionsIn(config).FirstOrDefault(section => config.GetString($"{section}.use-lease", "").Length == 0) is { } unleased)
        {
            throw new ConsensusConfigurationException($"{nameof(ConsensusDowningProvider)} requires a lease for every singleton and shard. "
                + $"Set {unleased}.use-lease = \"{LeasePath}\".");
        }
    }

    /// <summary>Whether singletons or shards use a lease whose loss does not stop them ahead of their queued messages.</summary>
    public static bool ConfiguresOtherLease(Config config) => SectionsIn(config)
        .Any(section => config.GetString($"{section}.use-lease", "") is [_, ..] path && !IsOurs(config, path));

    /// <exception cref="ConsensusConfigurationException">See <see cref="FindProblem()"/>.</exception>
    public void Require()
    {
        if (FindProblem() is { } problem)
            throw new ConsensusConfigurationException(problem);
    }

    /// <summary>Describes a running singleton or region whose successor could start too early; null if there is none.</summary>
    public string? FindProblem()
    {
        var singletons =
            from manager in TopActors()
            let settings = manager.SingletonSettings()
            where settings is not null
            select FindProblem(manager.Path, settings.LeaseSettings, settings.RemovalMargin);
        var regions =
            from region in AkkaSharding.Regions(system)
            let settings = AkkaSharding.SettingsOf(region)
            where settings is not null
            select FindProblem(region.Path, settings.Lease, ownMargin: TimeSpan.Zero);
        return singletons.Concat(regions).FirstOrDefault(problem => problem is not null);
    }

    /// <summary>Logs, once, each region without a durable coordinator, and an outdated Sharding.</summary>
    public void Report()
    {
        var inMemory = AkkaSharding.Regions(system).Where(region => AkkaSharding.UsesInMemoryJournal(system, region));
        foreach (var region in inMemory.Select(region => region.Path.Name).Where(IsNew))
        {
            system.ConsensusLog().Warning("The coordinator of the shard region '{0}' keeps its state in the in-memory journal. After a "
                + "failover it allocates running shards again, which are unavailable until they have moved. Set StateStoreMode.DData "
                + "(akka.cluster.sharding.state-store-mode = ddata), or use a journal that all members share.", region);
        }

        // No package of ours depends on Sharding, so NuGet does not raise its version with that of Akka.
        var version = AkkaSharding.Assembly?.GetName().Version;
        if (version < new Version(1, 5, 74) && AkkaSharding.TypeNames(system).Any() && IsNew($"{version}"))
        {
            system.ConsensusLog().Warning("With Akka.Cluster.Sharding {0}, a shard can be unavailable for handoff-timeout after its member "
                + "has stopped. Upgrade that package, or Akka.Cluster.Hosting, to 1.5.74 or later.", version!.ToString(3));
        }

        bool IsNew(string finding) => _reported.TryAdd(finding, true);
    }

    // The section of LeasePath may be added after the provider is created.
    private static bool IsOurs(Config config, string path) => path == LeasePath
        || config.GetString($"{path}.lease-class", "").Split(',')[0].Trim() == "Akka.Consensus.Lease.ConsensusLease";

    private string? FindProblem(ActorPath actor, LeaseUsageSettings? lease, TimeSpan ownMargin)
    {
        if (lease is null)
        {
            return $"{actor.ToStringWithoutAddress()} has no lease, so with {nameof(ConsensusDowningProvider)} it can run on two nodes at "
                + "once. Create its settings from the ActorSystem's configuration, and do not remove their LeaseSettings.";
        }

        var config = system.Settings.Config;
        var hasMargin = ownMargin > TimeSpan.Zero || ConsensusDowningProvider.HasMargin(config);
        return hasMargin || IsOurs(config, lease.LeaseImplementation) ? null
            : $"{actor.ToStringWithoutAddress()} uses the lease {lease.LeaseImplementation}, so it can still process queued messages while "
                + "its successor runs. Remove its own LeaseImplementation, or set akka.cluster.down-removal-margin, for example to 20s.";
    }

    private IEnumerable<IActorRef> TopActors() => ChildrenOf(system.FindLocal("user")).Concat(ChildrenOf(system.FindLocal("system")))
        .SelectMany(top => ChildrenOf(top).Prepend(top));

    private static IEnumerable<IActorRef> ChildrenOf(IActorRef actor) => actor.Children().Take(MaxChildren);
}
