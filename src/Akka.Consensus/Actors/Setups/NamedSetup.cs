using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Journal;

namespace Akka.Consensus.Actors.Setups;

/// <summary>A node with <c>akka.consensus.name</c>. Its id is in its data directory.</summary>
internal sealed class NamedSetup(Config config) : NodeSetup(config)
{
    public override bool ManagesMembers => true;

    public override Config Identify(ActorSystemSetup setup)
    {
        RequireDataDirectory();
        DataDirectoryPath.RefuseNewWithVariable(DataDirectoryPath.In(Config.GetConfig("akka.consensus")));
        return NodeRoles.Of(Config, joins: true);
    }

    public override GroupSettings Complete(GroupSettings limits) => limits with { MayBootstrap = MayBootstrap(Settings.Name) };

    public override void Check()
    {
        RequireDataDirectory();
        SettingChecks.CheckManagedMembers(Settings, "akka.consensus.name", "Use the strategy paxos, or configure node-id and members.");
    }

    public override void CheckVoter()
    {
        if (NodeName.Of(Settings.NodeId) != Settings.Name)
        {
            throw new ConsensusConfigurationException("akka.consensus.name is set, so this node's id comes from its data directory. Do not "
                + "set akka.consensus.node-id. "
                + "Create the ActorSystem with Consensus.Identify(config), or call WithConsensus.");
        }
    }

    public override void StartWithoutRole(ActorSystem system) => CheckVoter();

    /// <summary>With more names than voters, some of them can bootstrap a group while the members with the data are unreachable.</summary>
    public override string? FindBootstrapRisk(Membership membership)
    {
        var allowed = membership.Members.Select(m => NodeName.Of(m.Id)).Distinct().Where(MayBootstrap).ToList();
        if (!allowed.Contains(Settings.Name) || allowed.Count <= Voters)
            return null;
        var first = allowed.Select(name => new NodeId(name)).Order(NodeName.Order).Take(Voters);
        return $"{allowed.Count} nodes may bootstrap a group of {Voters} voters. If {Voters} of them start with empty data directories "
            + "while the others are unreachable, they create a second group. Set akka.consensus.bootstrap-nodes (--bootstrap-nodes) to "
            + $"{string.Join(",", first)}.";
    }

    public override int WantedVoters(int present) => Math.Clamp(present, Settings.Voters, Settings.MaxVoters);

    private bool MayBootstrap(string name) => !Settings.Join && Settings.BootstrapNodes.Contains(name);

    /// <summary>In a container, the working directory is usually lost with each restart, and the node would not notice.</summary>
    private void RequireDataDirectory()
    {
        if (Config.GetString("akka.consensus.data-dir") is not null)
            return;
        throw new ConsensusConfigurationException("A node with a name needs a data directory on a durable disk. Set "
            + "akka.consensus.data-dir (DataDirectory). If this node has run without that setting, its journal is in "
            + $"'{Path.GetFullPath(DataDirectoryPath.Default)}'. Set that path, or move the directory while the node is stopped.");
    }
}
