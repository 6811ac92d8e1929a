using Akka.Actor;
using Akka.Consensus.Clustering.Workarounds;
using Akka.Consensus.Core.Downing;

namespace Akka.Consensus.Clustering.Downing;

/// <summary>Reads the settings of the <see cref="DowningRule"/>, and warns of those that make a fault worse.</summary>
internal static class DowningSetup
{
    private const string DeliveryTimeout = "akka.remote.initial-system-message-delivery-timeout";

    // Each costs every member a lock.
    private const int MaxIdentifiedSeeds = 5;

    public static IEnumerable<Address> SeedsOf(Cluster.Cluster cluster) =>
        cluster.Settings.SeedNodes.Union(Consensus.Get(cluster.System).Settings.SeedNodes).Take(MaxIdentifiedSeeds);

    public static DowningSettings Read(Cluster.Cluster cluster)
    {
        var system = cluster.System;
        var (settings, config, log) = (Consensus.Get(system).Settings, system.Settings.Config, system.ConsensusLog());
        var mayShareName = settings.IsOutside && settings.Environment.Length == 0;
        if (mayShareName && !SeedsOf(cluster).Any())
        {
            log.Warning("This member uses contact points without seed nodes or akka.consensus.environment, so it cannot tell a split of "
                + "its cluster from another deployment, and resolves neither. Set that key while all members are stopped.");
        }

        if (config.GetTimeSpan(DeliveryTimeout) is { TotalHours: < 1 } timeout)
        {
            log.Warning("After a network outage of more than {0}, the members will quarantine each other, and most will have to restart. "
                + "Set {1} = 1d on every member.", Durations.Text(timeout), DeliveryTimeout);
        }

        if (Workaround.AreOff(config))
        {
            log.Warning("akka.consensus.akka-workarounds is off. After a network outage, proxies and watchers on any member may miss that "
                + "an actor has stopped. If a singleton or a shard then stays unreachable, restart this member.");
        }

        var stableAfter = config.GetTimeSpan(ConsensusDowningProvider.StableAfterKey);
        return new DowningSettings(settings.Client.SessionTimeToLive, stableAfter)
        {
            MarginWithoutLeases = ConsensusDowningProvider.HasMargin(config) ? TimeSpan.Zero : stableAfter,
            MayShareName = mayShareName,
            HasSeats = settings.Limits.HasSeats,
            RetainsMessages = Workaround.SystemMessages.IsOn(system),
        };
    }
}
