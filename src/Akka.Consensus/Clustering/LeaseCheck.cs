using Akka.Actor;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Akka.Event;

namespace Akka.Consensus.Clustering;

/// <summary>
/// Finds singletons and shard regions without a lease. A member can be downed while it still runs, so only a lease keeps their successors
/// from starting too early. Not thread-safe.
/// </summary>
internal sealed class LeaseCheck(ActorSystem system)
{
    public const string LeasePath = "akka.coordination.lease.consensus";

    // An actor with more children hosts entities, not singletons.
    private const int MaxChildren = 1000;

    private readonly HashSet<ActorPath> _reported = [];

    /// <summary>The sections whose <c>use-lease</c> applies to singletons, shards, and sharded daemon processes.</summary>
    public static IReadOnlyList<string> Sections { get; } =
        ["akka.cluster.singleton", "akka.cluster.sharding", "akka.cluster.sharded-daemon-process.sharding"];

    /// <exception cref="ConsensusConfigurationException">The configuration lets a singleton or a shard run without a lease.</exception>
    public static void Require(Config config)
    {
        var coordinator = config.GetString("akka.cluster.sharding.coordinator-singleton", Sections[0]);
        if (Sections.Append(coordinator)
            .FirstOrDefault(section => config.GetString($"{section}.use-lease", "").Length == 0) is { } unleased)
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

    /// <summary>Logs an error for each that was started after the host.</summary>
    public void Report(ILoggingAdapter log)
    {
        foreach (var unleased in FindUnleased().Where(_reported.Add))
            log.Error("{0}", Describe(unleased));
    }

    private static string Describe(ActorPath unleased) =>
        $"{unleased.ToStringWithoutAddress()} has no lease, so with {nameof(ConsensusDowningProvider)} it can run on two nodes at once. "
        + "Create its settings from the ActorSystem's configuration, and do not remove their LeaseSettings.";

    private IEnumerable<ActorPath> FindUnleased()
    {
        var extended = (ExtendedActorSystem)system;
        var top = ChildrenOf(extended.Guardian).Concat(ChildrenOf(extended.SystemGuardian)).ToList();
        return top.Concat(top.SelectMany(ChildrenOf)).Where(actor => LacksLease(actor.Underlying.Props)).Select(actor => actor.Path);
    }

    private static IEnumerable<ActorRefWithCell> ChildrenOf(IActorRef actor) =>
        (actor as ActorRefWithCell)?.Children.Take(MaxChildren).OfType<ActorRefWithCell>() ?? [];

    // This package does not reference Akka.Cluster.Sharding. A region's proxy has no entity Props, and needs no lease.
    private static bool LacksLease(Props props) => props.Arguments.Any(argument => argument switch
    {
        ClusterSingletonManagerSettings singleton => singleton.LeaseSettings is null,
        _ => argument?.GetType() is { FullName: "Akka.Cluster.Sharding.ClusterShardingSettings" } type
            && props.Arguments.OfType<Func<string, Props>>().Any() && type.GetField("LeaseSettings") is { } lease
            && lease.GetValue(argument) is null,
    });
}
