using System.Collections.Immutable;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Replication.Commit;
using Akka.Consensus.Replication.Copies;
using Akka.Consensus.Replication.Masters;
using Akka.Consensus.Replication.Paxos;
using Akka.Consensus.Replication.Primary;
using Akka.Consensus.Transactions;
using Akka.Pattern;

namespace Akka.Consensus.Replication;

/// <summary>
/// The replicated maps of an ActorSystem, as configured in <c>akka.consensus.maps</c>. Every voter has a copy of each map, and must create
/// this extension when it starts. Any other member of the cluster can use the maps. Thread-safe.
/// </summary>
public sealed class ReplicatedMaps : IExtension
{
    private const double RandomPart = 0.2;

    private readonly ImmutableSortedDictionary<string, ReplicatedMap> _maps;

    internal ReplicatedMaps(ExtendedActorSystem system)
    {
        var consensus = Consensus.Get(system);
        system.Settings.InjectTopLevelFallback(DefaultConfig());
        var settings = MapSettings.Read(system.Settings.Config, consensus.Settings);
        if (HasCopies(consensus))
            MapJournal.Configure(system, consensus.Settings);
        _maps = settings.ToImmutableSortedDictionary(m => m.Name, m => Create(system, m, consensus), StringComparer.Ordinal);
        if (!system.Settings.HasCluster)
        {
            foreach (var map in _maps.Values.Where(m => m.Guarantees.Strategy != Strategies.Paxos))
                map.Unusable = $"The map '{map.Name}' can only be used by members of the cluster. "
                    + "Only Paxos maps are available outside it.";
            return;
        }

        var (self, others) = (consensus.Settings.NodeId.Value, new CopyPlaces(system, consensus, StrategyCheck.Name));
        system.SystemActorOf(Props.Create(() => new StrategyCheck(self, others, _maps)), StrategyCheck.Name);
        Func<string, IReplicatedMap> find = Get;
        if (HasCopies(consensus))
            system.SystemActorOf(Props.Create(() => new MapAdmin(find, consensus.Settings.Limits.OperatorSecret)), MapAdmin.Name);
    }

    /// <summary>Returns the maps of an ActorSystem. On a voter, starts its copies if necessary.</summary>
    /// <exception cref="ConsensusConfigurationException">A setting below <c>akka.consensus</c> is invalid.</exception>
    public static ReplicatedMaps Get(ActorSystem system) => system.WithExtension<ReplicatedMaps, ReplicatedMapsProvider>();

    /// <summary>Returns a map.</summary>
    /// <param name="name">Its name in <c>akka.consensus.maps</c>.</param>
    /// <exception cref="ArgumentException">No map of that name is configured.</exception>
    public IReplicatedMap Get(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return _maps.GetValueOrDefault(name) ?? throw new ArgumentException($"akka.consensus.maps has no map '{name}'. "
            + (_maps.IsEmpty ? "No maps are configured." : $"The maps are {string.Join(", ", _maps.Keys)}."), nameof(name));
    }

    internal static Config DefaultConfig() =>
        ConfigurationFactory.FromResource<ReplicatedMaps>("Akka.Consensus.Replication.reference.conf");

    // Only maps by Paxos follow a change of members. The copies of other maps stay on the founders.
    private static bool HasCopies(Consensus consensus) => consensus.Settings.Members.Contains(consensus.Settings.NodeId);

    private static ReplicatedMap Create(ExtendedActorSystem system, MapSettings settings, Consensus consensus)
    {
        if (settings.Strategy == Strategies.Paxos)
        {
            var machines = (ReplicatedStateMachines)ReplicatedStateMachines.Get(system);
            return new PaxosMap(machines, settings, settings.Nearest(consensus.Settings));
        }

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

/// <summary>Creates the extension.</summary>
[System.ComponentModel.EditorBrowsable(System.ComponentModel.EditorBrowsableState.Never)]
internal sealed class ReplicatedMapsProvider : ExtensionIdProvider<ReplicatedMaps>
{
    /// <inheritdoc/>
    public override ReplicatedMaps CreateExtension(ExtendedActorSystem system) => new(system);
}
