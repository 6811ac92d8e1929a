using Akka.Actor.Setup;
using Akka.Configuration;

namespace Akka.Consensus.Actors.Setups;

/// <summary>A node with <c>akka.consensus.node-id</c>, in a group whose members an operator changes.</summary>
internal sealed class FixedIdSetup(Config config) : NodeSetup(config)
{
    public override Config Identify(ActorSystemSetup setup) =>
        NodeRoles.Of(Config, joins: Config.GetConfig("akka.consensus").GetSwitch("join", SettingRanges.Section));

    public override void CheckVoter()
    {
        if (!Settings.Members.Contains(Settings.NodeId) && !Settings.Join)
        {
            throw new ConsensusConfigurationException(
                $"'{Settings.NodeId}' is not one of akka.consensus.members ({string.Join(", ", Settings.Members)}). "
                + "Correct node-id or members, or set akka.consensus.join = on (node --join) to add this node to a running group.");
        }
    }
}
