using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;
using Akka.Consensus.Maps;
using Akka.Consensus.Replication.Paxos;

namespace Akka.Consensus.Replication;

/// <summary>The replicated maps of an ActorSystem that is a member or a client of the cluster. Thread-safe.</summary>
/// <remarks>If <c>akka.consensus.maps</c> has a strategy other than Paxos, every voter must create this extension when it starts.</remarks>
public sealed class ReplicatedMaps : IExtension
{
    // One instance for each name, because the watches of a map share their queries.
    private readonly ConcurrentDictionary<string, PaxosMap> _paxos = new(StringComparer.Ordinal);
    private readonly ImmutableDictionary<string, ReplicatedMap> _others;
    private readonly ImmutableArray<MapSettings> _declared;
    private readonly ActorSystem _system;

    internal ReplicatedMaps(ExtendedActorSystem system)
    {
        (_system, _declared) = (system, MapSettings.Read(system.Settings.Config, Consensus.Get(system).Settings));
        var strategies = StrategyPackage.Find() is { } type ? (IOtherStrategies?)Activator.CreateInstance(type) : null;
        _others = (strategies?.Start(system, _declared, GetPaxos) ?? []).ToImmutableDictionary(map => map.Name, StringComparer.Ordinal);
    }

    /// <summary>Returns the maps of an ActorSystem.</summary>
    /// <exception cref="ConsensusConfigurationException">A setting below <c>akka.consensus</c> is invalid.</exception>
    public static ReplicatedMaps Get(ActorSystem system) => system.WithExtension<ReplicatedMaps, ReplicatedMapsProvider>();

    /// <summary>Returns a map. It needs no declaration: its first write creates it, and until then it is empty.</summary>
    /// <param name="name">1 to 64 ASCII letters, digits, '-' or '_'.</param>
    /// <exception cref="ArgumentException">The name is invalid.</exception>
    public IReplicatedMap Get(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return _others.GetValueOrDefault(name) ?? GetPaxos(name);
    }

    private PaxosMap GetPaxos(string name) => _paxos.GetOrAdd(name, CreatePaxos);

    private PaxosMap CreatePaxos(string name)
    {
        var settings = _declared.FirstOrDefault(map => map.Name == name) ?? MapSettings.Undeclared(name);
        var machines = (ReplicatedStateMachines)ReplicatedStateMachines.Get(_system);
        return new PaxosMap(machines, settings, settings.Nearest(Consensus.Get(_system).Settings));
    }
}

/// <summary>Creates the extension.</summary>
[System.ComponentModel.EditorBrowsable(System.ComponentModel.EditorBrowsableState.Never)]
internal sealed class ReplicatedMapsProvider : ExtensionIdProvider<ReplicatedMaps>
{
    /// <inheritdoc/>
    public override ReplicatedMaps CreateExtension(ExtendedActorSystem system) => new(system);
}
