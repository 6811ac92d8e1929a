using System.Diagnostics;
using System.Globalization;
using Akka.Configuration;
using Akka.Consensus.Cli;
using Akka.Consensus.Client;
using Akka.Consensus.Files;
using Akka.Consensus.Locks;
using Akka.Consensus.Transactions;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>
/// A cluster with one real process per node, in its own folder. It is run by <c>akka-consensus up</c>, or started node by node.
/// </summary>
public sealed class RealCluster : IAsyncDisposable
{
    // The session of this process must survive any fault of the nodes.
    private static readonly ClientTimes Patient = new(SessionTtl: TimeSpan.FromHours(1));

    private readonly int[] _ports;
    private readonly List<LoggedProcess> _processes = [];
    private readonly Dictionary<string, LoggedProcess> _lastStarted = [];
    private readonly IReadOnlyList<string> _environment;
    private readonly string _command;
    private readonly int _founders;
    private ClusterConnection? _connection;
    private LoggedProcess? _up;

    private RealCluster(int nodes, IReadOnlyList<string>? environment = null, string command = "node", int spares = 0)
    {
        _ports = [.. Enumerable.Range(FreePorts.Take(nodes + spares), nodes + spares)];
        _environment = environment ?? [];
        _command = command;
        _founders = nodes;
        Nodes = [.. Enumerable.Range(1, nodes).Select(i => $"node-{i}")];
    }

    /// <summary>The folder with the data of the nodes.</summary>
    public string Folder { get; } = Directory.CreateTempSubdirectory("akka-consensus-test-").FullName;

    /// <summary>The ids of the nodes.</summary>
    public IReadOnlyList<string> Nodes { get; private set; }

    /// <summary>The executable used for nodes that are started from now on.</summary>
    public string Program { get; set; } = Tool.Executable;

    /// <summary>The membership API, for use by this process.</summary>
    public IConsensusMembers Members => new ConsensusMembers(Connection.System, Patience);

    /// <summary>The value of AKKA_CONSENSUS_CONTACT for a client.</summary>
    public string Contacts => string.Join(',', Nodes.Select(ContactOf));

    /// <summary>The locks of this process, a client outside the cluster. Tests that do not test a command need not start one.</summary>
    public IReplicatedLocks Locks => Connection.Locks;

    private ClusterConnection Connection => _connection ??= ClusterConnection.Open(Access, Patient);

    /// <summary>The contacts for a client in this process.</summary>
    internal Access Access => new([.. Contacts.Split(',').Select(Actor.Address.Parse)], Config.Empty);

    /// <summary>Starts a cluster with <c>up</c>, and waits until it is ready.</summary>
    public static async Task<RealCluster> StartAsync(int nodes = 3, int spares = 0)
    {
        var cluster = new RealCluster(nodes, spares: spares);
        await cluster.UpAsync();
        return cluster;
    }

    /// <summary>Starts the nodes one by one, with settings that <c>up</c> does not offer, and waits until they vote.</summary>
    /// <param name="settings">Returns extra HOCON for a node, given its id and public port; null for none.</param>
    /// <param name="environment">Extra arguments for <c>env</c>.</param>
    /// <param name="nodes">The number of nodes.</param>
    /// <param name="command">The subcommand that runs a node.</param>
    /// <param name="spares">The number of ports to reserve for further nodes.</param>
    /// <param name="program">See <see cref="Program"/>.</param>
    public static async Task<RealCluster> StartNodesAsync(Func<string, int, string>? settings = null,
        IReadOnlyList<string>? environment = null, int nodes = 3, string command = "node", int spares = 0, string? program = null)
    {
        var cluster = await LaunchNodesAsync(settings, environment, nodes, command, spares, program);
        await cluster.UntilAllVoteAsync();

        // Another program may be an older release.
        if (program is null)
            await cluster.UntilLevelIsRaisedAsync();
        return cluster;
    }

    /// <summary>Like <see cref="StartNodesAsync"/>, without the wait. This process cannot ask a node before 1.0.</summary>
    public static async Task<RealCluster> LaunchNodesAsync(Func<string, int, string>? settings = null,
        IReadOnlyList<string>? environment = null, int nodes = 3, string command = "node", int spares = 0, string? program = null)
    {
        var cluster = new RealCluster(nodes, environment, command, spares) { Program = program ?? Tool.Executable };
        new LocalCluster(cluster.Folder, nodes, cluster._ports[0]).Write();
        foreach (var (node, port) in cluster.Nodes.Zip(cluster._ports))
        {
            // Only `node` takes a second file.
            var own = Path.Combine(cluster.FolderOf(node), NodeSettings.ConfigFileName);
            if (settings is not null && command == "node")
                cluster.Configure(node, settings(node, port));
            else if (settings is not null)
                await File.AppendAllTextAsync(own, $"\n{settings(node, port)}");
            cluster.Restart(node);
        }

        return cluster;
    }

    /// <summary>Runs <c>up</c>, and waits until it reports that the cluster is ready.</summary>
    /// <remarks>Restores the default SIGINT handling, because background processes of a shell script ignore Ctrl+C.</remarks>
    public async Task UpAsync()
    {
        _up = LoggedProcess.Start("env", "--default-signal=INT", Tool.Executable, "up", "--nodes", $"{Nodes.Count}", "--data", Folder,
            "--base-port", _ports[0].ToString(CultureInfo.InvariantCulture));
        _processes.Add(_up);
        await _up.SaidAsync("ready");
    }

    /// <summary>The contact address of one node.</summary>
    public string ContactOf(string node) =>
        string.Create(CultureInfo.InvariantCulture, $"akka.tcp://consensus@127.0.0.1:{PortOf(node)}");

    /// <summary>The public port of a node.</summary>
    public int PortOf(string node) => _ports[IndexOf(node)];

    /// <summary>Runs the tool against this cluster.</summary>
    /// <remarks>
    /// Without <c>--wait</c> and <c>--ttl</c>, both are long, so that the load of the machine does not matter.
    /// </remarks>
    public Task<Ended> RunAsync(params string[] arguments) =>
        Tool.RunAsync(WithPatience(arguments), Folder, Contacts, TimeoutOf(arguments));

    /// <summary>Starts the tool against this cluster.</summary>
    public Process Start(params string[] arguments) => Tool.Start(WithPatience(arguments), Folder, Contacts, TimeoutOf(arguments));

    /// <summary>Starts a member in this process, and waits until it is up. The caller must terminate it.</summary>
    public async Task<Actor.ActorSystem> JoinAsync(Config further)
    {
        var voter = HoconFiles.Read(Path.Combine(FolderOf(Nodes[0]), NodeSettings.ConfigFileName));
        var config = ConfigurationFactory.ParseString($$"""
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
            """).WithFallback(further);

        // Its participants keep their votes in memory.
        var member = Actor.ActorSystem.Create(LocalCluster.SystemName,
            Actor.BootstrapSetup.Create().WithConfig(config).And(new TestKitSetup(movableJournal: () => null)));
        var peers = Consensus.Get(member).Peers;

        // Voters accept a participant only if it is a member. A new member depends on the node that admits it until all nodes know it.
        var isUp = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Akka.Cluster.Cluster.Get(member).RegisterOnMemberUp(isUp.SetResult);
        await isUp.Task.WaitAsync(Patience);
        await UntilAsync(() => Task.FromResult(peers.Members.Count() > Nodes.Count));
        return member;
    }

    /// <summary>Acquires and releases a lock, which proves that a majority votes.</summary>
    /// <returns>The token.</returns>
    public async Task<long> GrantAsync(string name)
    {
        await using var held = await Locks.Get(name).AcquireAsync(Patience);
        return held.Token.Value;
    }

    /// <summary>Revokes a lock from its holders, with a timeout long enough for a busy machine.</summary>
    public async Task ForceReleaseAsync(string name)
    {
        foreach (var holder in (await Locks.DescribeAsync(name, Patience)).Holders)
            await Locks.ForceReleaseAsync(name, holder.Token!.Value, "a test", Patience);
    }

    /// <summary>Waits for a leader and returns its id.</summary>
    public async Task<string> LeaderAsync()
    {
        using var patience = new CancellationTokenSource(Patience);
        return (await Leaders.WaitAsync(Locks, patience.Token)).Leader!;
    }

    /// <summary>Waits until some node reports a voter's status that satisfies the condition.</summary>
    public async Task UntilSeenAsync(string node, Func<MemberStatus, bool> isSo)
    {
        GroupStatus? status = null;
        await UntilAsync(async () => (status = await Leaders.TryAskAsync(Locks, CancellationToken.None)) is not null
            && isSo(status.Members.Single(m => m.Id == node)), () => $"{string.Join('\n', status?.Members ?? [])}");
    }

    /// <summary>Asks one node directly, and no other.</summary>
    internal NodeGateway GatewayOf(string node) => new(Connection.System, Actor.Address.Parse(ContactOf(node)));

    /// <summary>Disconnects this process from the cluster until the connection is used again.</summary>
    public async Task LeaveAloneAsync()
    {
        if (_connection is not null)
            await _connection.DisposeAsync();
        _connection = null;
    }

    /// <summary>The id of the process that runs on a node's folder.</summary>
    public int ProcessOf(string node) => Assert.Single(FolderProcesses.On(FolderOf(node)));

    /// <summary>Kills a node with SIGKILL, and waits until it has exited.</summary>
    public Task KillAsync(string node) => FolderProcesses.KillAsync(ProcessOf(node));

    /// <summary>Stops a node with SIGTERM, and waits until it has exited.</summary>
    public async Task StopAsync(string node)
    {
        using var process = Process.GetProcessById(ProcessOf(node));
        Tool.Signal(process.Id, "TERM");
        await process.WaitForExitAsync().WaitAsync(Patience);
    }

    /// <summary>The log of a node; empty before its first start.</summary>
    public string LogOf(string node)
    {
        if (!File.Exists(LogFileOf(node)))
            return "";
        using var log = new StreamReader(new FileStream(LogFileOf(node), FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return log.ReadToEnd();
    }

    /// <summary>Asserts that no role has failed. Unresponsive or restarting peers must not make a role fail.</summary>
    public void AssertNoRoleFailed() => Assert.DoesNotContain(Nodes.SelectMany(n => LogOf(n).Split('\n')),
        l => l.Contains(" ERROR ", StringComparison.Ordinal) && l.Contains("/system/consensus/", StringComparison.Ordinal));

    /// <summary>
    /// Restarts a node as a user would: with <c>node</c>, on its existing folder. Its output goes to its log, as with <c>up</c>.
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

    /// <summary>Replaces a node's extra HOCON, from its next start on.</summary>
    public void Configure(string node, string settings) => PrivateAccess.Write(FurtherSettings(node), settings);

    /// <summary>Assigns the next id and port to a node that is not started yet.</summary>
    public string NewNode() => (Nodes = [.. Nodes, $"node-{Nodes.Count + 1}"])[^1];

    /// <summary>Starts a new node with <c>--join</c>, and waits until it is ready to be added.</summary>
    /// <param name="insteadOf">A stopped node whose address and settings the new one takes over; null for a new address.</param>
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
        await UntilLoggedAsync(node, "akka-consensus members add");
        await UntilLoggedAsync(node, "Welcome from");
        return node;
    }

    /// <summary>Waits until a node has logged the given text.</summary>
    public Task UntilLoggedAsync(string node, string words) =>
        UntilAsync(() => LogOf(node).Contains(words, StringComparison.Ordinal), () => LogOf(node));

    /// <summary>Restarts a node on another port.</summary>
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

    /// <summary>Restarts the stopped nodes, and checks that each voter votes.</summary>
    /// <param name="lost">The nodes that the test has removed for good, or has damaged on purpose.</param>
    public Task EachVoterVotesAsync(params string[] lost)
    {
        foreach (var node in Nodes.Except(lost).Where(n => !IsRunning(n)))
            Restart(node, IndexOf(node) < _founders ? [] : ["--join"]);
        return Voting.EachVoterVotesAsync(Connection.System, lost);
    }

    /// <summary>Restarts all stopped nodes, and waits until all nodes vote and are cluster members.</summary>
    public async Task HealAsync()
    {
        await EachVoterVotesAsync();
        await UntilWholeAsync();
    }

    /// <summary>Waits until all nodes are healthy and are cluster members.</summary>
    public async Task UntilWholeAsync()
    {
        await UntilAllVoteAsync();

        // Another node may still take the previous incarnation for the member.
        foreach (var node in Nodes)
            await this.UntilJoinedAsync(node);
        foreach (var node in Nodes)
            await UntilSeenAsync(node, m => m is { Reachable: true, IsMember: true });
    }

    /// <summary>Waits until every node has the current level. A new group reaches it just after its first election.</summary>
    public async Task UntilLevelIsRaisedAsync()
    {
        foreach (var gateway in Nodes.Select(GatewayOf))
        {
            await UntilAsync(async () =>
                await gateway.TryGetStatusAsync(TimeSpan.FromSeconds(1), default) is { Level: Core.Members.Versions.Current });
        }
    }

    /// <summary>Waits until every node votes and reaches a quorum. From then on, the cluster tolerates the loss of a minority.</summary>
    private async Task UntilAllVoteAsync()
    {
        NodeHealth? health = null;
        foreach (var contact in Access.Contacts)
        {
            await UntilAsync(async () =>
            {
                health = await NodeHealth.OfAsync(Connection.System, contact, CancellationToken.None);
                return health.IsHealthy;
            }, () => $"{health}");
        }
    }

    /// <summary>Interrupts <c>up</c>, as Ctrl+C does, and waits until it has exited.</summary>
    /// <returns>Its exit code.</returns>
    public Task<int> InterruptAsync()
    {
        _up!.Signal("INT");
        return _up.EndAsync();
    }

    /// <summary>Kills only <c>up</c> with SIGKILL, and waits until it has exited.</summary>
    public Task KillUpAsync() => _up!.KillAsync();

    /// <summary>Kills <c>up</c> and all nodes at once with SIGKILL, and waits until they have exited.</summary>
    public async Task KillAllAsync()
    {
        if (_up is not null)
            await _up.KillAsync();
        await Task.WhenAll(FolderProcesses.On(Folder).Select(FolderProcesses.KillAsync));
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

    // A node that was just started shows no arguments during exec.
    private bool IsRunning(string node) =>
        (_lastStarted.TryGetValue(node, out var process) && !process.HasExited) || FolderProcesses.On(FolderOf(node)).Count > 0;

    private string FurtherSettings(string node) => Path.Combine(FolderOf(node), "further.conf");

    private string LogFileOf(string node) => Path.Combine(FolderOf(node), "node.log");

    private int IndexOf(string node) => Nodes.ToList().IndexOf(node);

    // A stall of the machine must not cost a holder its lock, unless the test is about that.
    /// <summary>The answer timeout is long, except for the command whose tests expect no answer.</summary>
    private static string TimeoutOf(string[] arguments) => arguments is ["health", ..] ? "" : "2m";

    private static string[] WithPatience(string[] arguments)
    {
        if (arguments is not ["lock", var name, ..] || !arguments.Contains("--"))
            return arguments;
        return ["lock", name, .. Unless("--wait"), .. Unless("--ttl"), .. arguments[2..]];

        string[] Unless(string option) => arguments.Contains(option) ? [] : [option, "5m"];
    }
}
