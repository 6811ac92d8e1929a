using System.Collections.Immutable;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Replication.Commit;
using Akka.Consensus.Replication.Copies;
using Akka.Consensus.Replication.Masters;
using Akka.Consensus.Replication.Primary;
using Akka.Consensus.Transactions;
using Akka.Pattern;

namespace Akka.Consensus.Replication;

/// <summary>Starts the maps that are not in the log. <see cref="Maps.StrategyPackage"/> finds this type by its name.</summary>
internal sealed class OtherStrategies : IOtherStrategies
{
    private const double RandomPart = 0.2;

    public static Config DefaultConfig() =>
        ConfigurationFactory.FromResource<OtherStrategies>("Akka.Consensus.Replication.Strategies.reference.conf");

    public IEnumerable<ReplicatedMap> Start(ExtendedActorSystem system, ImmutableArray<MapSettings> declared,
        Func<string, ReplicatedMap> paxos)
    {
        var consensus = Consensus.Get(system);
        system.Settings.InjectTopLevelFallback(DefaultConfig());
        if (HasCopies(consensus) && declared.Any(m => m.Strategy != Strategies.Paxos))
            MapJournal.Configure(system, consensus.Settings);
        var maps = declared.ToImmutableSortedDictionary(m => m.Name,
            m => m.Strategy == Strategies.Paxos ? paxos(m.Name) : Create(system, m, consensus), StringComparer.Ordinal);
        var own = maps.Values.Where(m => m.Guarantees.Strategy != Strategies.Paxos).ToList();
        if (!system.Settings.HasCluster)
        {
            foreach (var map in own)
                map.Unusable = $"The map '{map.Name}' can only be used by members of the cluster. "
                    + "Only Paxos maps are available outside it.";
            return own;
        }

        var (self, others) = (consensus.Settings.NodeId.Value, new CopyPlaces(system, consensus, StrategyCheck.Name));
        system.SystemActorOf(Props.Create(() => new StrategyCheck(self, others, maps)), StrategyCheck.Name);
        Func<string, IReplicatedMap> find = name => maps.GetValueOrDefault(name) ?? throw new ArgumentException(
            $"akka.consensus.maps has no map '{name}', and a map without an entry there uses Paxos. "
            + (maps.IsEmpty ? "It has no entries." : $"Its entries are {string.Join(", ", maps.Keys)}."));
        if (HasCopies(consensus))
            system.SystemActorOf(Props.Create(() => new MapAdmin(find, consensus.Settings.Limits.OperatorSecret)), MapAdmin.Name);
        return own;
    }

    // Only maps by Paxos follow a change of members. The copies of other maps stay on the founders.
    private static bool HasCopies(Consensus consensus) => consensus.Settings.Members.Contains(consensus.Settings.NodeId);

    private static ReplicatedMap Create(ExtendedActorSystem system, MapSettings settings, Consensus consensus)
    {
        var actor = $"consensus-map-{settings.Name}";
        var places = new CopyPlaces(system, consensus, actor);
        if (HasCopies(consensus))
            system.SystemActorOf(CopyOf(settings, consensus.Settings, places), actor);
        return settings.Strategy switch
        {
            Strategies.MasterSlave or Strategies.Backups => new PrimaryMap(settings, consensus.Settings, places),
            Strategies.MultiMaster => new MultiMasterMap(settings, consensus.Settings, places),
            _ => new CommitMap(system, settings, consensus.Settings, places),
        };
    }

    private static Props CopyOf(MapSettings settings, ConsensusSettings consensus, CopyPlaces places)
    {
        var (map, self, retry) = (settings.Name, consensus.NodeId.Value, consensus.Client.RetryInterval);
        TimeSpan? interval = settings.Strategy == Strategies.Backups ? settings.BackupInterval : null;
        return settings.Strategy switch
        {
            Strategies.MasterSlave or Strategies.Backups => Supervised(
                Props.Create(() => new CopyActor(map, self, places, interval, retry)), consensus),
            Strategies.MultiMaster => Supervised(Props.Create(() => new MasterCopy(map, self, places, retry)), consensus),
            _ => ParticipantActor.Supervised(Props.Create(() => new CommitCopy(map, self, places, retry)).WithDeploy(Deploy.Local)),
        };
    }

    /// <summary>When its journal fails, a persistent actor stops. This one starts it again.</summary>
    private static Props Supervised(Props copy, ConsensusSettings consensus) => BackoffSupervisor.Props(
        Backoff.OnStop(copy.WithDeploy(Deploy.Local), "copy", consensus.MinBackoff, consensus.MaxBackoff, RandomPart, maxNrOfRetries: -1));
}
