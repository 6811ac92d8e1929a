using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Akka.Consensus.Internals;

namespace Akka.Consensus.Clustering;

/// <summary>
/// Finds singletons and shard regions without a lease. A member can be downed while it still runs, so only a lease keeps their successors
/// from starting too early. Thread-safe.
/// </summary>
internal sealed class LeaseCheck(ActorSystem system) : IExtension
{
    public const string LeasePath = "akka.coordination.lease.consensus";

    // An actor with more children hosts entities, not singletons.
    private const int MaxChildren = 1000;

    private readonly ConcurrentDictionary<string, bool> _reported = [];

    /// <summary>The shard regions of this process, without the proxies.</summary>
    public IEnumerable<ActorRefWithCell> Regions => TopActors().Where(actor => AkkaSharding.OfRegion(actor.Underlying.Props) is not null);

    /// <summary>The paths at which the singletons and shard coordinators of this process would run.</summary>
    public IEnumerable<ActorPath> Singletons =>
        from manager in TopActors()
        from settings in manager.Underlying.Props.Arguments.OfType<ClusterSingletonManagerSettings>()
        select manager.Path / settings.SingletonName;

    /// <summary>The roles on which this process expects singletons and shards.</summary>
    public IEnumerable<string> NeededRoles => TopActors().Select(actor => actor.Underlying.Props)
        .Select(props => AkkaSharding.RoleOf(props) ?? props.Arguments.OfType<ClusterSingletonProxySettings>().FirstOrDefault()?.Role ?? "")
        .Where(role => role.Length > 0);

    public static LeaseCheck Of(ActorSystem system) => system.WithExtension<LeaseCheck, Provider>();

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
            throw new ConsensusConfigurationException($"{nameof(ConsensusDowningProvider)} does not recognize the shards of this version "
                + "of Akka.Cluster.Sharding, so it cannot stop them when their leases are lost. Upgrade Akka.Consensus.");
        }

        if (SectionsIn(config).FirstOrDefault(section => config.GetString($"{section}.use-lease", "").Length == 0) is { } unleased)
        {
            throw new ConsensusConfigurationException($"{nameof(ConsensusDowningProvider)} requires a lease for every singleton and shard. "
                + $"Set {unleased}.use-lease = \"{LeasePath}\".");
        }
    }

    /// <exception cref="ConsensusConfigurationException">A singleton or region was started with settings that have no lease.</exception>
    public void Require()
    {
        if (FindUnleased().FirstOrDefault() is { } unleased)
            throw new ConsensusConfigurationException(Describe(unleased));
    }

    /// <summary>Logs, once, each actor that was started later without a lease, and each region without a durable coordinator.</summary>
    public void Report()
    {
        foreach (var problem in FindUnleased().Select(Describe).Where(IsNew))
            system.ConsensusLog().Error("{0}", problem);
        foreach (var region in Regions.Where(AkkaSharding.UsesInMemoryJournal).Select(region => region.Path.Name).Where(IsNew))
        {
            system.ConsensusLog().Warning("The coordinator of the shard region '{0}' keeps its state in the in-memory journal. After a "
                + "failover it allocates running shards again, which are unavailable until they have moved. Set StateStoreMode.DData "
                + "(akka.cluster.sharding.state-store-mode = ddata), or use a journal that all members share.", region);
        }

        bool IsNew(string finding) => _reported.TryAdd(finding, true);
    }

    private static string Describe(ActorPath unleased) =>
        $"{unleased.ToStringWithoutAddress()} has no lease, so with {nameof(ConsensusDowningProvider)} it can run on two nodes at once. "
        + "Create its settings from the ActorSystem's configuration, and do not remove their LeaseSettings.";

    private IEnumerable<ActorPath> FindUnleased() => TopActors().Where(actor => LacksLease(actor.Underlying.Props)).Select(a => a.Path);

    private IEnumerable<ActorRefWithCell> TopActors()
    {
        var extended = (ExtendedActorSystem)system;
        var top = ChildrenOf(extended.Guardian).Concat(ChildrenOf(extended.SystemGuardian)).ToList();
        return top.Concat(top.SelectMany(ChildrenOf));
    }

    private static IEnumerable<ActorRefWithCell> ChildrenOf(IActorRef actor) =>
        (actor as ActorRefWithCell)?.Children.Take(MaxChildren).OfType<ActorRefWithCell>() ?? [];

    private static bool LacksLease(Props props) => AkkaSharding.OfRegion(props) is { HasLease: false }
        || props.Arguments.Any(argument => argument is ClusterSingletonManagerSettings { LeaseSettings: null });

    private sealed class Provider : ExtensionIdProvider<LeaseCheck>
    {
        public override LeaseCheck CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
