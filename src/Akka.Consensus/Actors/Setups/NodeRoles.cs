using Akka.Configuration;
using Akka.Consensus.Core;
using Akka.Consensus.Journal;

namespace Akka.Consensus.Actors.Setups;

/// <summary>The settings that follow from a node's id or name. Akka needs them before the ActorSystem exists.</summary>
internal static class NodeRoles
{
    private const string RolesKey = "akka.cluster.roles";

    /// <summary>The id, the cluster roles, and no seed nodes for a drill. Without a configured id, the data directory has it.</summary>
    /// <param name="system">The ActorSystem's configuration, with the library's defaults.</param>
    /// <param name="joins">Whether the node may be added to a running group.</param>
    public static Config Of(Config system, bool joins)
    {
        var own = system.GetConfig("akka.consensus");
        var (id, folder) = (new NodeId(own.GetString("node-id", "")), DataDirectoryPath.In(own));
        if (id.Value.Length == 0)
            id = NodeIdentity.Resolve(own.GetString("name"), folder);
        List<string> needed = [own.GetString("role", ""), ConsensusSettings.RoleOf(id)];
        if (joins)
            needed.Add(ConsensusSettings.RoleOfGroup(own.GetString("group")));
        return ConfigurationFactory.ParseString($"""
            akka.consensus.node-id = {SettingValues.Quoted(id.Value)}
            {RolesKey} = [{string.Join(", ", system.GetStringList(RolesKey, []).Union(needed).Select(SettingValues.Quoted))}]
            {(DrillMark.Exists(folder) ? "akka.cluster.seed-nodes = []" : "")}
            """);
    }
}
