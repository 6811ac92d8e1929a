using System.Collections.Immutable;
using Akka.Actor;

namespace Akka.Consensus.Replication;

/// <summary>What the package Akka.Consensus.Replication.Strategies adds: see <see cref="Maps.StrategyPackage"/>.</summary>
internal interface IOtherStrategies
{
    /// <summary>Starts the maps whose strategy is not Paxos, and a voter's copies of them.</summary>
    /// <param name="system">The ActorSystem.</param>
    /// <param name="declared">All maps of the configuration.</param>
    /// <param name="paxos">Returns a Paxos map by its name.</param>
    IEnumerable<ReplicatedMap> Start(ExtendedActorSystem system, ImmutableArray<MapSettings> declared, Func<string, ReplicatedMap> paxos);
}
