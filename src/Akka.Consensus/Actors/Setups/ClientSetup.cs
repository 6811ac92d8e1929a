using Akka.Actor.Setup;
using Akka.Configuration;

namespace Akka.Consensus.Actors.Setups;

/// <summary>A process without a node.</summary>
internal sealed class ClientSetup(Config config) : NodeSetup(config)
{
    public override Config Identify(ActorSystemSetup setup) => Config.Empty;

    public override void CheckVoter() =>
        throw new ConsensusConfigurationException($"A node with the cluster role '{Settings.Role}' votes. Set akka.consensus.node-id.");
}
