using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Core;
using Akka.Consensus.Journal;

namespace Akka.Consensus;

/// <summary>The settings that follow from a node's id or name. Akka needs them before the ActorSystem exists.</summary>
internal static class NodeRoles
{
    private const string RolesKey = "akka.cluster.roles";

    /// <summary>The id, the cluster roles, and no seed nodes for a drill; empty for a process without an id or a name.</summary>
    public static Config Of(Config system, ActorSystemSetup setup)
    {
        var complete = system.WithFallback(ReferenceConfig.Read());
        if (!complete.GetConfig("akka.consensus").GetSwitch("in-database", "akka.consensus."))
            return OfNode(system);
        var seat = SeatStart.Choose(complete, setup);
        return OfNode(seat.WithFallback(system)).WithFallback(seat);
    }

    private static Config OfNode(Config system)
    {
        var own = system.WithFallback(ReferenceConfig.Read()).GetConfig("akka.consensus");
        var (name, id) = (own.GetString("name", ""), new NodeId(own.GetString("node-id", "")));
        if (name.Length == 0 && id.Value.Length == 0)
            return Config.Empty;
        var folder = DataDirectoryPath.Expand(own.GetString("data-dir", ""));
        if (id.Value.Length == 0)
            id = NodeIdentity.Resolve(name, folder);
        List<string> needed = [own.GetString("role", ""), ConsensusSettings.RoleOf(id)];
        if (name.Length > 0 || own.GetSwitch("join", "akka.consensus."))
            needed.Add(ConsensusSettings.RoleOfGroup(own.GetString("group")));
        return ConfigurationFactory.ParseString($"""
            akka.consensus.node-id = {SettingValues.Quoted(id.Value)}
            {RolesKey} = [{string.Join(", ", system.GetStringList(RolesKey, []).Union(needed).Select(SettingValues.Quoted))}]
            {(DrillMark.Exists(folder) ? "akka.cluster.seed-nodes = []" : "")}
            """);
    }
}
