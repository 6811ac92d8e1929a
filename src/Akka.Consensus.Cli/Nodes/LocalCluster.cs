using System.Security.Cryptography;
using Akka.Actor;
using Akka.Consensus.Files;

namespace Akka.Consensus.Cli;

/// <summary>A cluster on this machine: node-1 on the base port, node-2 on the next, and so on, each with its own folder.</summary>
internal sealed class LocalCluster
{
    public const string SystemName = "consensus";
    public const string Host = "127.0.0.1";
    public const int UsualNodes = 3;
    public const int UsualBasePort = 4053;
    public const string UsualFolder = "akka-consensus-data";
    public const string JoinSetting = "akka.consensus.join = on";
    private const string IdPrefix = "node-";
    private const int Attempts = 100;
    private const string KeySetting = "akka.consensus.group-key = ";

    private readonly int _founders;

    public LocalCluster(string folder, int nodes, int basePort)
        : this(folder, basePort, nodes, Enumerable.Range(1, nodes).Select(n => (n, false)))
    {
    }

    private LocalCluster(string folder, int basePort, int founders, IEnumerable<(int Number, bool Joins)> nodes)
    {
        _founders = founders;
        Folder = Path.GetFullPath(folder);
        Nodes = [.. nodes.Select(n => Node(IdOf(n.Number), basePort + n.Number - 1) with { Joins = n.Joins })];
    }

    private sealed record WrittenNode(int Number, int BasePort, int Founders, bool Joins);

    /// <summary>The cluster that <c>up</c> starts by default, and that nodes and clients use by default.</summary>
    public static LocalCluster Default { get; } = new(UsualFolder, UsualNodes, UsualBasePort);

    /// <summary>
    /// Returns a cluster on unused ports. They are below the system's ephemeral range, so that no outgoing connection takes one meanwhile.
    /// </summary>
    public static LocalCluster OnFreePorts(string folder, int nodes)
    {
        var found = Enumerable.Range(0, Attempts)
            .Select(_ => new LocalCluster(folder, nodes, Random.Shared.Next(20_000, 30_000)))
            .FirstOrDefault(LocalClusterChecks.PortsAreFree)
            ?? throw new CliException("No free ports were found. Choose ports with --base-port.");
        LocalClusterChecks.Require(found);
        return found;
    }

    /// <summary>The cluster that a folder holds, with further nodes if more are wanted; a new cluster if it holds none.</summary>
    public static LocalCluster In(string folder, int? nodes, int basePort)
    {
        var written = WrittenIn(folder);
        if (written.Count == 0)
            return new LocalCluster(folder, nodes ?? UsualNodes, basePort);
        if (nodes < written.Count)
        {
            throw new CliException($"{Path.GetFullPath(folder)} holds a cluster of {written.Count} nodes. Give --nodes {written.Count}, or "
                + "another folder with --data. To shrink it, use `members remove`, then delete that node's folder.", ExitCodes.Usage);
        }

        // The id of a founder whose folder is lost is not used again.
        var last = written.Max(n => n.Joins ? n.Number : Math.Max(n.Number, n.Founders));
        var added = Enumerable.Range(last + 1, (nodes ?? written.Count) - written.Count).Select(n => (n, true));

        // A sole founder that gets company must never found again. The lowest id gets the base port, where clients look first.
        var kept = written.Select(n => (n.Number, n.Joins || (n.Founders == 1 && nodes > 1)));
        return new LocalCluster(folder, basePort - written[0].Number + 1, written[0].Founders, [.. kept, .. added]);
    }

    /// <summary>
    /// Configures a node to join the cluster in the folders beside its own, or to be the first of them. Does nothing if it is configured,
    /// or if its id and folder are not named as <c>up</c> names them.
    /// </summary>
    public static void WriteJoining(string id, string folder, bool isFirst)
    {
        var own = new DirectoryInfo(folder);
        if (NumberOf(id) is not { } number || own.Name != id || File.Exists(Path.Combine(folder, NodeSettings.ConfigFileName)))
            return;
        var written = WrittenIn(own.Parent!.FullName);
        if (isFirst && written.Count > 0)
            throw new CliException($"{own.Parent.FullName} contains the nodes of another group. Move them away, or give another --data.");
        if (isFirst)
            written = [new WrittenNode(number, UsualBasePort - number + 1, UsualNodes, Joins: true)];
        var (basePort, founders) = written is [var first, ..] ? (first.BasePort, first.Founders) : (UsualBasePort, UsualNodes);
        var others = written.Count > 0 ? written.Select(n => n.Number) : Enumerable.Range(1, UsualNodes);
        var cluster = new LocalCluster(own.Parent.FullName, basePort, founders, others.Union([number]).Select(n => (n, n == number)));
        cluster.Write(cluster.Nodes.Single(n => n.Joins), cluster.FindKey());
    }

    public string Folder { get; }

    public IReadOnlyList<LocalNode> Nodes { get; }

    public IReadOnlyList<Address> Contacts => [.. Nodes.Select(node => node.Address)];

    /// <summary>The configuration of a node, which <c>node</c> reads from the node's folder.</summary>
    public string ConfigurationOf(LocalNode node) => $$"""
        # Written by `akka-consensus up` each time it starts. `akka-consensus node --id {{node.Id}} --data DIR` reads it from DIR.

        akka.remote.dot-netty.tcp.hostname = "{{Host}}"
        akka.remote.dot-netty.tcp.port = {{node.Port}}

        # Who has founded the group. Not to be edited: `akka-consensus members` shows and changes who votes now.
        akka.consensus.members = [{{Join(Enumerable.Range(1, _founders).Select(IdOf))}}]
        {{(node.Joins ? JoinSetting + "\n" : "")}}
        # Whom to ask for the way into the cluster. The same on every node.
        akka.cluster.seed-nodes = [{{Join(Contacts.Select(c => c.ToString()))}}]

        """;

    /// <summary>
    /// Creates the folders and writes each node's configuration, readable only by the owner, with a group key that distinguishes nodes from
    /// clients.
    /// </summary>
    public void Write()
    {
        var key = FindKey() ?? DrawKey();
        foreach (var node in Nodes)
            Write(node, key);
    }

    private void Write(LocalNode node, string? key)
    {
        PrivateAccess.CreateFolder(node.Folder);
        PrivateAccess.Write(node.ConfigFile, key is null ? ConfigurationOf(node) : $"""
            {ConfigurationOf(node)}
            # Tells the nodes from their clients, who do not know it. The same on every node; drawn when the cluster was new.
            {key}

            """);
    }

    private static List<WrittenNode> WrittenIn(string folder) => !Directory.Exists(folder) ? [] :
    [
        .. from own in Directory.EnumerateDirectories(folder)
           let number = NumberOf(Path.GetFileName(own))
           let file = Path.Combine(own, NodeSettings.ConfigFileName)
           where number is not null && File.Exists(file)
           orderby number
           let config = HoconFiles.Read(file)
           select new WrittenNode(number.Value, config.GetInt("akka.remote.dot-netty.tcp.port") - number.Value + 1,
               config.GetStringList("akka.consensus.members", []).Count, config.GetSwitch("akka.consensus.join")),
    ];

    private static string IdOf(int number) => $"{IdPrefix}{number}";

    private static int? NumberOf(string id) => id.StartsWith(IdPrefix, StringComparison.Ordinal)
        && byte.TryParse(id.AsSpan(IdPrefix.Length), out var number) && number > 0 && IdOf(number) == id ? number : null;

    private string? FindKey() => Nodes.Select(KeyOf).FirstOrDefault(k => k is not null);

    /// <summary>The configuration line with a node's existing key; null if it has none.</summary>
    private static string? KeyOf(LocalNode node) => !File.Exists(node.ConfigFile)
        ? null
        : File.ReadLines(node.ConfigFile).FirstOrDefault(line => line.StartsWith(KeySetting, StringComparison.Ordinal));

    private static string DrawKey() => $"{KeySetting}\"{Convert.ToBase64String(RandomNumberGenerator.GetBytes(32))}\"";

    private LocalNode Node(string id, int port) => new(id, port, Path.Combine(Folder, id));

    private static string Join(IEnumerable<string> items) => string.Join(", ", items.Select(item => $"\"{item}\""));
}
