using System.Diagnostics;
using System.Globalization;
using Akka.Configuration;
using Akka.Consensus.Cli;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Files;
using Akka.Consensus.Locks;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>
/// A cluster of real processes, one a node, in a folder of its own: run by <c>akka-consensus up</c>, or started one by one.
/// </summary>
public sealed class RealCluster : IAsyncDisposable
{
    // What a node does not answer by then is asked again.
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(1);

    // The session of this process must outlive whatever is done to the nodes.
    private static readonly ClientTimes Patient = new(SessionTtl: TimeSpan.FromHours(1));

    private readonly int[] _ports;
    private readonly List<LoggedProcess> _processes = [];
    private readonly Dictionary<string, LoggedProcess> _lastStarted = [];
    private readonly IReadOnlyList<string> _environment;
    private readonly string _command;
    private ClusterConnection? _connection;
    private LoggedProcess? _up;

    private RealCluster(int nodes, IReadOnlyList<string>? environment = null, string command = "node", int spares = 0)
    {
        _ports = [.. Enumerable.Range(FreePorts.Take(nodes + spares), nodes + spares)];
        _environment = environment ?? [];
        _command = command;
        Nodes = [.. Enumerable.Range(1, nodes).Select(i => $"node-{i}")];
    }

    /// <summary>The folder with the data of the nodes.</summary>
    public string Folder { get; } = Directory.CreateTempSubdirectory("akka-consensus-test-").FullName;

    /// <summary>The ids of the nodes.</summary>
    public IReadOnlyList<string> Nodes { get; private set; }

    /// <summary>The program with which nodes are started from now on.</summary>
    public string Program { get; set; } = Tool.Executable;

    /// <summary>The members, as this process sees and changes them.</summary>
    public IConsensusMembers Members => new ConsensusMembers(Connection.System, Patience);

    /// <summary>What a client is told in AKKA_CONSENSUS_CONTACT.</summary>
    public string Contacts => string.Join(',', Nodes.Select(ContactOf));

    /// <summary>The locks of this process, a client outside the cluster: where no command is tested, none need be started.</summary>
    public IReplicatedLocks Locks => Connection.Locks;

    private ClusterConnection Connection => _connection ??= ClusterConnection.Open(Access, Patient);

    /// <summary>The same for a client in this process.</summary>
    internal Access Access => new([.. Contacts.Split(',').Select(Actor.Address.Parse)], Config.Empty);

    /// <summary>Starts a cluster by <c>up</c>, and waits until it is ready.</summary>
    public static async Task<RealCluster> StartAsync(int nodes = 3, int spares = 0)
    {
        var cluster = new RealCluster(nodes, spares: spares);
        await cluster.UpAsync();
        return cluster;
    }

    /// <summary>Starts the nodes of a cluster one by one, with what <c>up</c> does not give them, and waits until they vote.</summary>
    /// <param name="settings">HOCON for each node: its id, and the port at which the others reach it; null for none.</param>
    /// <param name="environment">What <c>env</c> is told besides.</param>
    /// <param name="nodes">How many nodes.</param>
    /// <param name="command">What runs a node.</param>
    /// <param name="spares">For how many further nodes there are ports.</param>
    /// <param name="program">See <see cref="Program"/>.</param>
    public static async Task<RealCluster> StartNodesAsync(Func<string, int, string>? settings = null,
        IReadOnlyList<string>? environment = null, int nodes = 3, string command = "node", int spares = 0, string? program = null)
    {
        var cluster = new RealCluster(nodes, environment, command, spares) { Program = program ?? Tool.Executable };
        new LocalCluster(cluster.Folder, nodes, cluster._ports[0]).Write();
        foreach (var (node, port) in cluster.Nodes.Zip(cluster._ports))
        {
            if (settings is not null)
                PrivateAccess.Write(cluster.FurtherSettings(node), settings(node, port));
            cluster.Restart(node);
        }

        await cluster.UntilAllVoteAsync();
        return cluster;
    }

    /// <summary>Runs <c>up</c>, and waits until it says that the cluster is ready.</summary>
    /// <remarks>
    /// Ctrl+C counts even where these tests run in the background of a script, whose shell makes all that it starts so ignore it.
    /// </remarks>
    public async Task UpAsync()
    {
        _up = LoggedProcess.Start("env", "--default-signal=INT", Tool.Executable, "up", "--nodes", $"{Nodes.Count}", "--data", Folder,
            "--base-port", _ports[0].ToString(CultureInfo.InvariantCulture));
        _processes.Add(_up);
        await _up.SaidAsync("ready");
    }

    /// <summary>What a client is told to reach the cluster by one node.</summary>
    public string ContactOf(string node) =>
        string.Create(CultureInfo.InvariantCulture, $"akka.tcp://consensus@127.0.0.1:{PortOf(node)}");

    /// <summary>Where the others reach a node.</summary>
    public int PortOf(string node) => _ports[IndexOf(node)];

    /// <summary>Runs the tool against this cluster.</summary>
    /// <remarks>
    /// A lock is waited for as long as <see cref="Patience"/> where <c>--wait</c> does not say: how busy the machine is must not
    /// matter.
    /// </remarks>
    public Task<Ended> RunAsync(params string[] arguments) => Tool.EndAsync(Start(arguments));

    /// <summary>Starts the tool against this cluster.</summary>
    /// <remarks>It waits long for answers, too, except in the commands whose tests see that there is none.</remarks>
    public Process Start(params string[] arguments) =>
        Tool.Start(WithPatience(arguments), Folder, Contacts, timeout: arguments is ["health" or "tail", ..] ? "" : "2m");

    /// <summary>Starts a member in this process, and waits until it is up. The caller ends it.</summary>
    public async Task<Actor.ActorSystem> JoinAsync(Config further)
    {
        var voter = HoconFiles.Read(Path.Combine(FolderOf(Nodes[0]), NodeSettings.ConfigFileName));
        var member = Actor.ActorSystem.Create(LocalCluster.SystemName, ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = OFF
              stdout-loglevel = OFF
              actor.provider = cluster
              consensus.group-key = "{{voter.GetString("akka.consensus.group-key")}}"
              remote { retry-gate-closed-for = 200ms, dot-netty.tcp { hostname = "127.0.0.1", port = 0 } }
              cluster {
                seed-nodes = [{{string.Join(", ", Nodes.Select(n => $"\"{ContactOf(n)}\""))}}]
                log-info = off
                downing-provider-class = ""
              }
              coordinated-shutdown.run-by-clr-shutdown-hook = off
            }
            """).WithFallback(further));
        var peers = Consensus.Get(member).Peers;

        // Voters believe a participant only if it is a member, and a member needs the node that lets it in until all know of it.
        var isUp = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Akka.Cluster.Cluster.Get(member).RegisterOnMemberUp(isUp.SetResult);
        await isUp.Task.WaitAsync(Patience);
        await UntilAsync(() => Task.FromResult(peers.Members.Count() > Nodes.Count));
        return member;
    }

    /// <summary>Takes a lock and gives it back: a majority votes.</summary>
    /// <returns>The token.</returns>
    public async Task<long> GrantAsync(string name)
    {
        await using var held = await Locks.Get(name).AcquireAsync(Patience);
        return held.Token.Value;
    }

    /// <summary>Takes a lock away from its holder, however long a busy machine needs for that.</summary>
    public async Task ForceReleaseAsync(string name)
    {
        foreach (var holder in (await Locks.DescribeAsync(name, Patience)).Holders)
            await Locks.ForceReleaseAsync(name, holder.Token!.Value, "a test", Patience);
    }

    /// <summary>The id of the node that leads, when one does.</summary>
    public async Task<string> LeaderAsync()
    {
        using var patience = new CancellationTokenSource(Patience);
        return (await Leaders.WaitAsync(Locks, patience.Token)).Leader!;
    }

    /// <summary>Waits until some node sees a voter so.</summary>
    public async Task UntilSeenAsync(string node, Func<MemberStatus, bool> isSo)
    {
        GroupStatus? status = null;
        await UntilAsync(async () => (status = await Leaders.TryAskAsync(Locks, CancellationToken.None)) is not null
            && isSo(status.Members.Single(m => m.Id == node)), () => $"{string.Join('\n', status?.Members ?? [])}");
    }

    /// <summary>Waits until a node itself, and no other in its place, tells something of a lock's history.</summary>
    public async Task UntilToldAsync(string node, string name, Func<IReadOnlyList<LockEvent>, bool> isSo)
    {
        var gateway = new NodeGateway(Connection.System, Actor.Address.Parse(ContactOf(node)));
        EventQueryAnswer? told = null;
        await UntilAsync(async () =>
        {
            told = await gateway.TryAskAsync<EventQueryAnswer>(
                (client, id) => new EventQuery(client, id, null, name, IsLinearizable: false), Step, CancellationToken.None);
            return told is not null && isSo(told.Events);
        }, () => $"{node}: {string.Join('\n', told?.Events ?? [])}");
    }

    /// <summary>Ends what this process has to do with the cluster, until it is asked again.</summary>
    public async Task LeaveAloneAsync()
    {
        if (_connection is not null)
            await _connection.DisposeAsync();
        _connection = null;
    }

    /// <summary>The process of a node: the one that runs on its folder.</summary>
    public int ProcessOf(string node) => Assert.Single(ProcessesOn(FolderOf(node)));

    /// <summary>Ends a node with SIGKILL, and waits until it is gone.</summary>
    public Task KillAsync(string node) => KillAsync(ProcessOf(node));

    /// <summary>Asks a node to stop, with SIGTERM, and waits until it has.</summary>
    public async Task StopAsync(string node)
    {
        using var process = Process.GetProcessById(ProcessOf(node));
        Tool.Signal(process.Id, "TERM");
        await process.WaitForExitAsync().WaitAsync(Patience);
    }

    /// <summary>What a node has logged; nothing before its start.</summary>
    public string LogOf(string node)
    {
        if (!File.Exists(LogFileOf(node)))
            return "";
        using var log = new StreamReader(new FileStream(LogFileOf(node), FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return log.ReadToEnd();
    }

    /// <summary>Fails if a role of a node has failed: that other nodes are silent, or come and go, is no reason to.</summary>
    public void AssertNoRoleFailed() => Assert.DoesNotContain(Nodes.SelectMany(n => LogOf(n).Split('\n')),
        l => l.Contains(" ERROR ", StringComparison.Ordinal) && l.Contains("/system/consensus/", StringComparison.Ordinal));

    /// <summary>
    /// Starts a node again as a user does: with <c>node</c>, on its old folder. What it says goes to its log, as under <c>up</c>.
    /// </summary>
    public LoggedProcess Restart(string node, params string[] options)
    {
        string[] further = File.Exists(FurtherSettings(node))
            ? ["--config", Path.Combine(FolderOf(node), NodeSettings.ConfigFileName), "--config", FurtherSettings(node)] : [];
        var process = LoggedProcess.Start("env",
        [
            .. _environment, "sh", "-c", "log=$1; shift; exec \"$@\" >>\"$log\" 2>&1", "sh", LogFileOf(node),
            Program, _command, "--id", node, "--data", FolderOf(node), .. further, .. options,
        ]);
        _processes.Add(process);
        _lastStarted[node] = process;
        return process;
    }

    /// <summary>Gives the next id and port to a node that is not started yet.</summary>
    public string NewNode() => (Nodes = [.. Nodes, $"node-{Nodes.Count + 1}"])[^1];

    /// <summary>Starts a new node with <c>--join</c>, and waits until it waits to be added.</summary>
    /// <param name="insteadOf">A stopped node whose address and settings the new one gets; null for an address of its own.</param>
    public async Task<string> StartSpareAsync(string? insteadOf = null)
    {
        var node = NewNode();
        PrivateAccess.CreateFolder(FolderOf(node));
        if (insteadOf is not null)
        {
            _ports[IndexOf(node)] = PortOf(insteadOf);
            foreach (var file in Directory.GetFiles(FolderOf(insteadOf), "*.conf"))
                File.Copy(file, Path.Combine(FolderOf(node), Path.GetFileName(file)));
        }

        Restart(node, "--join");
        await UntilLoggedAsync(node, "waits to be added");
        await UntilLoggedAsync(node, "Welcome from");
        return node;
    }

    /// <summary>Waits until a node has logged these words.</summary>
    public Task UntilLoggedAsync(string node, string words) =>
        UntilAsync(() => LogOf(node).Contains(words, StringComparison.Ordinal), () => LogOf(node));

    /// <summary>Starts a node again at another port.</summary>
    public async Task RestartElsewhereAsync(string node)
    {
        var (file, former) = (Path.Combine(FolderOf(node), NodeSettings.ConfigFileName), _ports[IndexOf(node)]);
        var port = _ports[IndexOf(node)] = FreePorts.Take(1);
        var (own, there) = ($"tcp.port = {former}", $"tcp.port = {port}");
        var config = await File.ReadAllTextAsync(file);
        Assert.Contains(own, config, StringComparison.Ordinal);
        await File.WriteAllTextAsync(file, config.Replace(own, there, StringComparison.Ordinal));
        Restart(node);
    }

    /// <summary>Starts again whichever node does not run, and waits until all vote, and are in the cluster.</summary>
    public async Task HealAsync()
    {
        foreach (var node in Nodes.Where(n => !IsRunning(n)))
            Restart(node);
        await UntilAllVoteAsync();
        foreach (var node in Nodes)
            await UntilSeenAsync(node, m => m is { Reachable: true, IsMember: true });
    }

    /// <summary>Waits until every node votes and reaches a quorum: from then on the cluster bears the loss of some.</summary>
    private async Task UntilAllVoteAsync()
    {
        NodeHealth? health = null;
        foreach (var contact in Access.Contacts)
        {
            await UntilAsync(async () =>
            {
                health = await NodeHealth.OfAsync(Connection.System, contact, hasTls: false, CancellationToken.None);
                return health.IsHealthy;
            }, () => $"{health}");
        }
    }

    /// <summary>Interrupts <c>up</c>, as Ctrl+C does, and waits until it has ended.</summary>
    /// <returns>Its exit code.</returns>
    public Task<int> InterruptAsync()
    {
        _up!.Signal("INT");
        return _up.EndAsync();
    }

    /// <summary>Ends <c>up</c> alone, with SIGKILL, and waits until it is gone.</summary>
    public Task KillUpAsync() => _up!.KillAsync();

    /// <summary>Ends <c>up</c> and all nodes at once, with SIGKILL, and waits until they are gone.</summary>
    public async Task KillAllAsync()
    {
        if (_up is not null)
            await _up.KillAsync();
        await Task.WhenAll(ProcessesOn(Folder).Select(KillAsync));
        foreach (var process in _processes)
            await process.DisposeAsync();
        _processes.Clear();
        _lastStarted.Clear();
        _up = null;
    }

    /// <summary>The folder of a node.</summary>
    public string FolderOf(string node) => Path.Combine(Folder, node);

    public async ValueTask DisposeAsync()
    {
        await LeaveAloneAsync();
        await KillAllAsync();
        Directory.Delete(Folder, recursive: true);
    }

    // A node that was just started shows no arguments while it changes from one program to the next.
    private bool IsRunning(string node) =>
        (_lastStarted.TryGetValue(node, out var process) && !process.HasExited) || ProcessesOn(FolderOf(node)).Count > 0;

    private string FurtherSettings(string node) => Path.Combine(FolderOf(node), "further.conf");

    private string LogFileOf(string node) => Path.Combine(FolderOf(node), "node.log");

    private int IndexOf(string node) => Nodes.ToList().IndexOf(node);

    private static string[] WithPatience(string[] arguments) =>
        arguments is ["lock", var name, ..] && !arguments.Contains("--wait") && arguments.Contains("--")
        ? ["lock", name, "--wait", "5m", .. arguments[2..]]
        : arguments;

    /// <summary>
    /// What was started for a folder or for one below it. Not what <c>node.pid</c> says: after a kill that is the number of nobody, or by
    /// now of somebody else.
    /// </summary>
    private static List<int> ProcessesOn(string folder) =>
    [
        .. Directory.EnumerateDirectories("/proc")
            .Select(p => int.TryParse(Path.GetFileName(p), CultureInfo.InvariantCulture, out var id) ? id : 0)
            .Where(id => id > 0 && ArgumentsOf(id).Any(a => $"{a}/".StartsWith($"{folder}/", StringComparison.Ordinal))),
    ];

    private static string[] ArgumentsOf(int process)
    {
        try
        {
            return File.ReadAllText($"/proc/{process}/cmdline").Split('\0');
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    private static async Task KillAsync(int id)
    {
        try
        {
            using var process = Process.GetProcessById(id);
            process.Kill();
            await process.WaitForExitAsync().WaitAsync(Patience);
        }
        catch (ArgumentException)
        {
            // It has ended already.
        }
    }
}
