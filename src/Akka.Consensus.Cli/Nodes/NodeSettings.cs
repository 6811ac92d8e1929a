using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Journal;
using Akka.Consensus.Remoting;
using Akka.Consensus.Tls;

namespace Akka.Consensus.Cli;

/// <summary>A node's settings: from the command line, then the configuration files, then the defaults of a local cluster.</summary>
/// <param name="Id">The node's id.</param>
/// <param name="Folder">The folder of its journal.</param>
/// <param name="Files">The configuration files that were read, without the shipped ones.</param>
/// <param name="Config">The resulting configuration.</param>
internal sealed record NodeSettings(string Id, string Folder, IReadOnlyList<string> Files, Config Config)
{
    public const string ConfigFileName = "node.conf";

    private const string DataKey = "akka.consensus.data-dir";
    private const string RolesKey = "akka.cluster.roles";
    private const string SeedsKey = "akka.cluster.seed-nodes";
    private static readonly string[] Needed =
        ["akka.remote.dot-netty.tcp.hostname", "akka.remote.dot-netty.tcp.port", SeedsKey, "akka.consensus.members"];

    public static NodeSettings Load(string id, IReadOnlyList<string> files, string? data, Config options,
        NodeStart start = NodeStart.AsConfigured)
    {
        var join = start != NodeStart.AsConfigured;
        var given = HoconFiles.Stack(files.Reverse().Select(HoconFiles.Read));
        var folder = Path.GetFullPath(
            DataDirectoryPath.Expand(data ?? given.GetString(DataKey) ?? Path.Combine(LocalCluster.UsualFolder, id)));
        var own = Path.Combine(folder, ConfigFileName);
        if (files.Count == 0 && join)
            LocalCluster.WriteJoining(id, folder, isFirst: start == NodeStart.Restore);
        if (files.Count == 0 && File.Exists(own))
        {
            files = [own];
            given = HoconFiles.Read(own);
        }

        var (tls, nameOf) = TlsOptions.Choose(options, given, Environment.GetEnvironmentVariable);
        var below = HoconFiles.Stack(join ? ConfigurationFactory.ParseString(LocalCluster.JoinSetting) : Config.Empty, tls, given,
            HoconFiles.Node(), LocalDefaults(id));
        foreach (var key in Needed)
        {
            if (!below.HasPath(key))
            {
                throw new CliException(
                    $"node {id}: {key} is not set, and only node-1 to node-3 have defaults; give --config FILE.", ExitCodes.Usage);
            }
        }

        TlsSettings.RequireUsable(below, nameOf);
        var config = Own(id, folder, below).WithFallback(below);

        // An application gets the defaults of its plugin from code, so its settings lack them.
        if (config.GetString("akka.consensus.journal.store", "") == Journal.JournalSettings.Plugin)
            config = config.WithFallback(Persistence.Sql.SqlPersistence.DefaultConfiguration);
        ConsensusSettings.Create(config.WithFallback(Consensus.DefaultConfig())); // reports an error before anything starts
        PlaintextListening.Refuse(config);
        return new NodeSettings(id, folder, files, config);
    }

    private static Config LocalDefaults(string id) =>
        LocalCluster.Default.Nodes.FirstOrDefault(node => node.Id == id) is { } node
            ? ConfigurationFactory.ParseString(LocalCluster.Default.ConfigurationOf(node))
            : Config.Empty;

    // The roles tell other nodes which id runs at this node's address. The node itself is removed from the seed nodes, because the first
    // seed node forms its own cluster whenever it reaches no other node: see ClusterFormation.
    private static Config Own(string id, string folder, Config below)
    {
        var roles = below.GetStringList(RolesKey).Concat(["consensus", $"consensus-node.{id}"]).Distinct();
        if (below.GetString("akka.consensus.join") is "on" or "true" or "yes")
            roles = roles.Union([ConsensusSettings.RoleOfGroup(below.GetString("akka.consensus.group", "default"))]);
        var tcp = below.GetConfig("akka.remote.dot-netty.tcp");
        var scheme = TlsSettings.Create(below) is null ? "akka.tcp" : "akka.ssl.tcp";
        var seeds = below.GetStringList(SeedsKey).Where(seed => !IsSelf(SeedOf(seed, scheme), tcp));
        return ConfigurationFactory.ParseString($"""
            akka.consensus.node-id = {HoconFiles.Quoted(id)}
            {DataKey} = {HoconFiles.Quoted(folder)}
            {RolesKey} = [{string.Join(", ", roles.Select(HoconFiles.Quoted))}]
            {SeedsKey} = [{string.Join(", ", seeds.Select(HoconFiles.Quoted))}]
            """);
    }

    /// <exception cref="CliException">The text is not an address, or has the wrong protocol.</exception>
    private static Address SeedOf(string text, string scheme)
    {
        if (!ActorPath.TryParseAddress(text, out var seed) || seed is not { Host.Length: > 0, Port: > 0 })
            throw new CliException($"{SeedsKey}: '{text}' is not an address; write it like "
                + $"{scheme}://{LocalCluster.SystemName}@10.0.0.1:4053.", ExitCodes.Usage);
        return seed.Protocol == scheme
            ? seed
            : throw new CliException($"{SeedsKey}: '{text}' must begin with {scheme}://, {(scheme == "akka.tcp" ? "without" : "with")} "
                + "akka.consensus.tls.", ExitCodes.Usage);
    }

    // Uses the node's public address, if it has one, as Akka does. Host names are case-insensitive, and IPv6 addresses may have brackets.
    private static bool IsSelf(Address seed, Config tcp)
    {
        var host = tcp.GetString("public-hostname", "") is { Length: > 0 } name ? name : tcp.GetString("hostname", "");
        var port = tcp.GetInt("public-port") is > 0 and var open ? open : tcp.GetInt("port");
        return seed.Port == port
            && string.Equals(TcpTransport.HostOf(seed.Host!), TcpTransport.HostOf(host), StringComparison.OrdinalIgnoreCase);
    }
}
