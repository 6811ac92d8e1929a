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
    private const string NameKey = "akka.consensus.name";
    private const string PeersKey = "akka.consensus.peers";
    private const string SeedsKey = "akka.cluster.seed-nodes";
    private const string Tcp = "akka.remote.dot-netty.tcp";

    /// <summary>Whether an application runs this node.</summary>
    public bool IsEmbedded { get; private init; }

    /// <param name="id">The node's id; null if the node has a name, or if a file has the id.</param>
    /// <param name="files">The configuration files. A later one wins.</param>
    /// <param name="data">The node's folder; null for that of the files, or the default.</param>
    /// <param name="options">The settings of TLS from the command line.</param>
    /// <param name="start">How a node without a journal comes to its group.</param>
    /// <param name="flags">The other settings from the command line.</param>
    public static NodeSettings Load(string? id, IReadOnlyList<string> files, string? data, Config options,
        NodeStart start = NodeStart.AsConfigured, Config? flags = null)
    {
        var layers = files.Reverse().Select(file => (File: file, Config: HoconFiles.Read(file))).ToList();
        var given = HoconFiles.Stack([flags ?? Config.Empty, .. layers.Select(layer => layer.Config)]);
        var name = given.GetString(NameKey, "") ?? "";
        id ??= given.GetString("akka.consensus.node-id", "") is { Length: > 0 } configured ? configured : null;
        if (id is null == (name.Length == 0))
            throw new CliException($"A node needs either --name ({NameKey}) or --id. See `akka-consensus node --help`.", ExitCodes.Usage);
        var usual = Path.Combine(LocalCluster.UsualFolder, id ?? name);
        data ??= given.GetString(DataKey) ?? (id is not null ? usual : throw new CliException("A node with a name needs a data directory "
            + $"on a durable disk. Give --data. If this node has run without it, its journal is in {Path.GetFullPath(usual)}.",
            ExitCodes.Usage));
        var folder = Path.GetFullPath(DataDirectoryPath.Expand(data));
        var own = Path.Combine(folder, ConfigFileName);
        if (files.Count == 0 && id is not null && start != NodeStart.AsConfigured)
            LocalCluster.WriteJoining(id, folder, isFirst: start == NodeStart.Restore);
        if (files.Count == 0 && File.Exists(own))
            (files, layers) = ([own], [(own, HoconFiles.Read(own))]);

        var config = Blame(layers, chosen => Combine(id, folder, HoconFiles.Stack([flags ?? Config.Empty, .. chosen]), options, start));
        config = Consensus.Identify(config);
        return new NodeSettings(config.GetString("akka.consensus.node-id"), folder, files, config);
    }

    public static NodeSettings OfApplication(string? id, string? data, IReadOnlyList<string> files, Config given)
    {
        var folder = Path.GetFullPath(DataDirectoryPath.Expand(data ?? given.GetString(DataKey)
            ?? throw new CliException("The settings have no DataDirectory. Give the node's directory with --data.", ExitCodes.Usage)));
        id ??= given.GetString("akka.consensus.node-id", "");
        if ((id.Length == 0) == (given.GetString(NameKey, "").Length == 0))
            throw new CliException("The node needs either a Name or a NodeId. Give --name or --id.", ExitCodes.Usage);
        var own = $"{DataKey} = {SettingValues.Quoted(folder)}, akka.consensus.node-id = {SettingValues.Quoted(id)}";
        var config = HoconFiles.Stack(ConfigurationFactory.ParseString(own), given, Persistence.Sql.SqlPersistence.DefaultConfiguration);
        ConsensusSettings.Create(config.WithFallback(Consensus.DefaultConfig()));
        config = Consensus.Identify(config);
        return new NodeSettings(config.GetString("akka.consensus.node-id"), folder, files, config) { IsEmbedded = true };
    }

    /// <summary>The library's errors name a key. Its file is the one without which that error goes away.</summary>
    private static Config Blame(List<(string File, Config Config)> layers, Func<IEnumerable<Config>, Config> combine)
    {
        try
        {
            return combine(layers.Select(layer => layer.Config));
        }
        catch (ConsensusConfigurationException wrong) when (layers.Count > 0)
        {
            var culprit = layers.Find(layer => ErrorWithout(layer.File) != wrong.Message).File;
            throw culprit is null ? wrong : HoconSource.Error(culprit, wrong.Message);
        }

        string? ErrorWithout(string file)
        {
            try
            {
                combine(layers.Where(layer => layer.File != file).Select(layer => layer.Config));
                return null;
            }
            catch (Exception other) when (other is ConsensusConfigurationException or CliException)
            {
                return other.Message;
            }
        }
    }

    /// <summary>Combines the sources, and reports a mistake before anything starts.</summary>
    private static Config Combine(string? id, string folder, Config given, Config options, NodeStart start)
    {
        var (tls, nameOf) = TlsOptions.Choose(options, given, Environment.GetEnvironmentVariable);
        var join = start == NodeStart.AsConfigured ? Config.Empty : ConfigurationFactory.ParseString(LocalCluster.JoinSetting);
        var below = HoconFiles.Stack(join, tls, given, HoconFiles.Node(), id is null ? NamedDefaults(folder) : LocalDefaults(id));
        ConsensusSettings.Create(below.WithFallback(Consensus.DefaultConfig()));
        var hasPeers = !HostAndPort.ListOf(below, PeersKey).IsEmpty;
        string[] needed =
            [$"{Tcp}.hostname", $"{Tcp}.port", hasPeers ? PeersKey : SeedsKey, id is null ? NameKey : "akka.consensus.members"];
        if (Array.Find(needed, key => !below.HasPath(key)) is { } missing)
        {
            throw new CliException(id is null
                ? $"{missing} is not set. A node with a name needs --listen and --peers, or a configuration file."
                : $"{missing} is not set for the node {id}, and only node-1 to node-3 have defaults. Give --config FILE.", ExitCodes.Usage);
        }

        if (id is null && PublicHostOf(below.GetConfig(Tcp)) is "0.0.0.0" or "::")
            throw new CliException("Other nodes cannot connect to 0.0.0.0. Give this host's name with --advertise.", ExitCodes.Usage);
        TlsSettings.RequireUsable(below, nameOf);
        var config = Own(id, folder, below).WithFallback(below);

        // An application gets the defaults of its plugin from code, so its settings lack them.
        if (config.GetString("akka.consensus.journal.store", "") == Journal.JournalSettings.Plugin)
            config = config.WithFallback(Persistence.Sql.SqlPersistence.DefaultConfiguration);
        ConsensusSettings.Create(config.WithFallback(Consensus.DefaultConfig()));
        Protections.Require(config);
        return config;
    }

    private static Config NamedDefaults(string folder) =>
        ConfigurationFactory.ParseString($"{Tcp}.port = {HostAndPort.UsualPort}, {DataKey} = {SettingValues.Quoted(folder)}");

    private static Config LocalDefaults(string id) =>
        LocalCluster.Default.Nodes.FirstOrDefault(node => node.Id == id) is { } node
            ? ConfigurationFactory.ParseString(LocalCluster.Default.ConfigurationOf(node))
            : Config.Empty;

    // The node itself is removed from the seed nodes, because the first seed node forms its own cluster whenever it reaches no other node:
    // see ClusterFormation. If it was the only one, it is its own peer, so that its search has a result.
    private static Config Own(string? id, string folder, Config below)
    {
        var tcp = below.GetConfig(Tcp);
        var scheme = TlsSettings.Create(below) is null ? "akka.tcp" : "akka.ssl.tcp";
        var seeds = below.GetStringList(SeedsKey, []).Where(seed => !IsSelf(SeedOf(seed, scheme), tcp)).ToList();
        var isAlone = id is null && seeds.Count == 0 && HostAndPort.ListOf(below, PeersKey).IsEmpty;
        return ConfigurationFactory.ParseString($"""
            akka.consensus.node-id = {SettingValues.Quoted(id ?? "")}
            {DataKey} = {SettingValues.Quoted(folder)}
            {SeedsKey} = [{string.Join(", ", seeds.Select(SettingValues.Quoted))}]
            {(isAlone ? $"{PeersKey} = \"{TcpTransport.HostOf(PublicHostOf(tcp))}:{tcp.GetInt("port")}\"" : "")}
            """);
    }

    private static string PublicHostOf(Config tcp) =>
        tcp.GetString("public-hostname", "") is { Length: > 0 } name ? name : tcp.GetString("hostname", "");

    /// <exception cref="CliException">The text is not an address, or has the wrong protocol.</exception>
    private static Address SeedOf(string text, string scheme)
    {
        if (!ActorPath.TryParseAddress(text, out var seed) || seed is not { Host.Length: > 0, Port: > 0 })
            throw new CliException($"{SeedsKey}: '{text}' is not an address. Give one such as "
                + $"{scheme}://{LocalCluster.SystemName}@10.0.0.1:4053.", ExitCodes.Usage);
        return seed.Protocol == scheme
            ? seed
            : throw new CliException($"{SeedsKey}: '{text}' must begin with {scheme}://, {(scheme == "akka.tcp" ? "without" : "with")} "
                + "akka.consensus.tls.", ExitCodes.Usage);
    }

    // Uses the node's public address, if it has one, as Akka does. Host names are case-insensitive, and IPv6 addresses may have brackets.
    private static bool IsSelf(Address seed, Config tcp)
    {
        var host = PublicHostOf(tcp);
        var port = tcp.GetInt("public-port") is > 0 and var open ? open : tcp.GetInt("port");
        return seed.Port == port
            && string.Equals(TcpTransport.HostOf(seed.Host!), TcpTransport.HostOf(host), StringComparison.OrdinalIgnoreCase);
    }
}
