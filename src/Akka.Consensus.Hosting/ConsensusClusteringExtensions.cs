using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Clustering;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Clustering.Workarounds;
using Akka.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>Lets the replicated log decide the membership of an application's Akka cluster.</summary>
public static class ConsensusClusteringExtensions
{
    private const string SeedsKey = "akka.cluster.seed-nodes";

    // Akka.Hosting copies the defaults of singletons and shards into the application's configuration, so those count as not set.
    private static readonly (string Key, int? Copied, int Ours)[] Milliseconds =
    [
        // Each of these intervals adds to every failover.
        ("akka.cluster.gossip-interval", null, 250),
        ("akka.cluster.leader-actions-interval", null, 250),
        ("akka.cluster.unreachable-nodes-reaper-interval", null, 250),
        ("akka.cluster.singleton-proxy.singleton-identification-interval", 1000, 250),
        ("akka.cluster.sharding.retry-interval", 2000, 500),

        // After an outage of this length, the members would quarantine each other.
        ("akka.remote.initial-system-message-delivery-timeout", null, 86_400_000),
    ];

    /// <summary>
    /// Makes singletons and shards fail over as soon as their node's session has expired. Call it on every member. It selects
    /// <see cref="ConsensusDowningProvider"/>, gives every singleton, shard and shard coordinator a lease, and shortens the intervals that
    /// delay a failover, unless the application has changed them. With <c>Peers</c> and no seed nodes, the cluster forms by itself.
    /// Seed nodes are used only if the log knows no cluster.
    /// The host stops with a non-zero exit code if its node is downed or removed.
    /// </summary>
    /// <remarks>A process that pauses for longer than <c>akka.consensus.client.session-ttl</c> is downed.</remarks>
    public static AkkaConfigurationBuilder WithConsensusClustering(this AkkaConfigurationBuilder builder)
    {
        HostSetup.Of(builder).SelectDowning(nameof(WithConsensusClustering), SettingsOver);
        return builder.StartActors((system, _) => LeaseCheck.Require(system.Settings.Config)).AddStartup((system, _) => Start(system))
            .WithConsensusLease();
    }

    internal static Config SettingsOver(Config present)
    {
        var provider = typeof(ConsensusDowningProvider);
        var settings = new Hocon("").Add("akka.cluster.downing-provider-class", $"{provider.FullName}, {provider.Assembly.GetName().Name}");
        settings.Add("akka.cluster.roles", [.. present.GetStringList("akka.cluster.roles").Union([LeaseCheck.Role])]);
        var sections = LeaseCheck.SectionsIn(present).ToList();
        foreach (var key in sections.Select(section => $"{section}.use-lease").Where(k => present.GetString(k, "").Length == 0))
            settings.Add(key, LeaseCheck.LeasePath);
        foreach (var (key, copied, ours) in Milliseconds.Concat(sections.Select(s => ($"{s}.lease-retry-interval", (int?)5000, 500))))
        {
            if (!present.HasPath(key) || present.GetTimeSpan(key).TotalMilliseconds == copied)
                settings.Add(key, TimeSpan.FromMilliseconds(ours));
        }

        if (present.GetStringList(SeedsKey, []) is { Count: > 0 } seeds)
            settings.Add("akka.consensus.seed-nodes", seeds.ToList());

        // Without the workaround, only an empty list keeps Akka from joining before the log and the seeds have been checked.
        if (Workaround.AreOff(present))
            settings.Add(SeedsKey, new List<string>());
        return settings.ToConfig();
    }

    private static void Start(ActorSystem system)
    {
        LeaseCheck.Of(system).Require();
        LeaseCheck.Of(system).Report();
        HostStop.WhenNodeEnds(system);
        PersistenceWarmUp.Begin(system);
    }
}
