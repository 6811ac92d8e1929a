using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Driver;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Log;

namespace Akka.Consensus.Core.Tests.Traces;

/// <summary>The nodes and clients of one trace. Nothing is random, and nothing happens without a command.</summary>
internal sealed class TraceWorld
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan TurnInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan FirstClientTurn = TimeSpan.FromMilliseconds(60);

    private readonly Dictionary<Node, long> _copies = [];
    private readonly List<TraceClient> _clients = [];
    private readonly World _world;

    /// <param name="report">Receives the output.</param>
    public TraceWorld(TraceReport report)
    {
        Report = report;
        Network = new TraceNetwork(this);
        Script = new Script(Network.Send);
        Printer = new TracePrinter(this);
        _world = new World(seed: 1, FaultPlan.None, new Trace(), schedule: Script) { Shell = Shell };
    }

    public TraceReport Report { get; }

    public TraceFilter Filter { get; } = new();

    public TraceNetwork Network { get; }

    public Script Script { get; }

    public TracePrinter Printer { get; }

    public RecordingShell Shell { get; } = new();

    /// <summary>The replicated log; null where there is none.</summary>
    public LogCluster? Log { get; private set; }

    /// <summary>The registers; null where there are none.</summary>
    public TraceRegisters? Registers { get; private set; }

    /// <summary>All nodes and clients.</summary>
    public IEnumerable<Process> Processes => [.. _world.Nodes, .. _clients.Select(c => c.Process)];

    /// <summary>Starts the voters of a log.</summary>
    public void StartLog(IReadOnlyList<string> names, GroupSettings settings, bool isNew)
    {
        var nodes = names.Select(_world.AddNode).ToList();
        var contacts = new Dictionary<ClientProcess, int>();
        Log = TraceCores.NewCluster(_world, nodes, settings, isNew);
        Log.AnyNode = client => nodes[(contacts[client] = contacts.GetValueOrDefault(client, -1) + 1) % nodes.Count].Id;

        // Never skip a tick that the script requests.
        Log.Group.SlowTickInterval = TimeSpan.Zero;
        Log.Group.Observers.Add(Printer);
        nodes.ForEach(n => Act(n, n.Start));
    }

    /// <summary>Starts register nodes.</summary>
    /// <param name="names">Their names.</param>
    /// <param name="waits">Whether a proposer backs off after a rejection.</param>
    public void StartRegisters(IReadOnlyList<string> names, bool waits)
    {
        Registers = new TraceRegisters(this, [.. names.Select(_world.AddNode)], new Group(_world), waits);
        foreach (var node in _world.Nodes)
            Act(node, node.Start);
    }

    public Process Find(string name) => Processes.FirstOrDefault(p => p.Name == name) ?? throw new TraceException($"there is no '{name}'");

    public Node Node(string name) => Find(name) as Node ?? throw new TraceException($"{name} is not a node");

    public Voter Voter(string name)
    {
        var node = Find(name);
        return Log?.Voters.FirstOrDefault(v => v.Node == node) ?? throw new TraceException($"{name} is not a node of a log");
    }

    public TraceClient Client(string name)
    {
        var process = Find(name);
        return _clients.Find(c => c.Process == process) ?? throw new TraceException($"{name} is not a client");
    }

    public void AddClient(string name, ClientSettings settings) =>
        _clients.Add(new TraceClient(this, (Log ?? throw new TraceException("clients need a log")).AddClient(name, settings)));

    /// <summary>Runs an action in a process, then all local events that follow from it. This may stop a node.</summary>
    public void Act(Process process, Action act)
    {
        Do(process, act);
        while (Script.Next() is var (node, next))
            Do(node, next.Happen);
        _clients.ForEach(c => c.PrintSession());
    }

    public void TakeTurn(Process process)
    {
        if (process.IsUp)
            Act(process, process.TakeTurn);
    }

    /// <summary>Crashes a node.</summary>
    /// <param name="node">The node.</param>
    /// <param name="kept">How many of the pending writes reach the disk.</param>
    public static void Crash(Node node, int kept)
    {
        if (!node.IsUp)
            throw new TraceException($"{node.Name} is down already");
        foreach (var role in node.Roles)
        {
            role.Disk.Survivors = Math.Min(kept, role.Disk.Waiting.Count);
            kept -= role.Disk.Survivors.Value;
        }

        node.Crash();
    }

    /// <summary>Restarts a node from its disk.</summary>
    public void Restart(Node node) => Act(RequireDown(node), node.Start);

    public static void Wipe(Node node) => RequireDown(node).Wipe();

    /// <summary>Copies the disk of a node as it is now.</summary>
    public void BackUp(Node node)
    {
        _copies[node] = Script.Now;

        // Later writes are not part of the copy.
        Script.Pass(TimeSpan.FromMicroseconds(1));
    }

    /// <summary>Restores the disk of a node from its copy.</summary>
    public void Restore(Node node) => RequireDown(node).GoBack(
        _copies.TryGetValue(node, out var moment) ? moment : throw new TraceException($"there is no copy of the disk of {node.Name}"),
        withMarks: true);

    /// <summary>Completes the waiting writes, and everything that waited for them.</summary>
    public void Write(Node node) => Act(node, () => Script.Write(node));

    /// <summary>
    /// A node stands for election. The failure detectors of the given voters report the leader as gone, so no timeout is needed, and the
    /// candidate goes first. The only heartbeat message shown is the reply that makes it take over.
    /// </summary>
    public void Stand(Voter candidate, IReadOnlyList<Voter> others)
    {
        Voter[] all = [candidate, .. others];
        var doubting = all.Where(v => v.ProposerCore!.Leader > Ballot.Zero).ToList();
        foreach (var voter in doubting)
        {
            var longAgo = voter.Node.Now - TimeSpan.FromMinutes(1);
            foreach (var absent in Log!.Voters.Except(all).Select(v => v.Id).Append(voter.ProposerCore!.Leader.Node))
                voter.ProposerCore.Suspect(longAgo, absent, new Effects());
        }

        var before = candidate.ProposerCore!.Proposer.Ballot;
        var among = Among(all.Select(v => v.Node.Name));
        foreach (var voter in doubting.Where(v => v != candidate).Append(candidate))
        {
            Quietly(() => TakeTurn(voter.Node));
            Quietly(() => Network.Stabilise(m => among(m) && m.Message is not HeartbeatReply));
        }

        // A former leader may still consider its followers alive, and would not poll them.
        Quietly(() => candidate.Proposer.Call<LeaderRole>((core, _, effects) => core.Election.Ask(effects)));
        Quietly(() => Network.Stabilise(m => among(m) && m.Message is not HeartbeatReply));
        if (doubting.Exists(v => v != candidate))
            Quietly(() => Network.Drop(m => among(m) && m.Message is HeartbeatReply && m.Names.To != candidate.Node.Name));
        Network.Stabilise(m => among(m) && m.Message is HeartbeatReply);
        if (candidate.ProposerCore.Proposer.Ballot == before)
            TakeTurn(candidate.Node);
    }

    /// <summary>A node stands for election. If it wins, the others follow it.</summary>
    public void Elect(Voter candidate, IReadOnlyList<Voter> others)
    {
        Voter[] all = [candidate, .. others];
        Stand(candidate, others);
        Network.Stabilise(Among(all.Select(v => v.Node.Name)));
        Quietly(() => TakeTurns([.. others, .. others, .. others, candidate], all));
    }

    /// <summary>Clients outside the trace open sessions, which are the simplest log entries. A leader proposes them as one batch.</summary>
    public void Propose(Voter voter, IReadOnlyList<string> clients)
    {
        var openings = clients.Select(c => new OpenSession(new ClientId(c), 1, SessionTable.MaxTimeToLive)).ToList();
        foreach (var opening in openings)
            Log!.Watch.SentByAttacker(RoleAddress.Client(opening.Client), voter.Proposer.Address,
                new ClientCommands(opening.Client, [opening]));
        Act(voter.Node, () =>
        {
            if (voter.ProposerCore!.Proposer.Phase is not Phase.Leading)
            {
                foreach (var opening in openings)
                    voter.Proposer.Receive(RoleAddress.Client(opening.Client), new ClientCommands(opening.Client, [opening]));
                return;
            }

            voter.Proposer.Call<LeaderRole>((core, _, effects) =>
            {
                openings.ForEach(o => core.Requests.Propose(o));
                core.Proposer.Flush(effects);
            });
        });
    }

    /// <summary>Matches messages among the given processes, and messages to processes that are down.</summary>
    public Predicate<Envelope> Among(IEnumerable<string> names)
    {
        var among = names.ToHashSet();
        return m => (among.Contains(m.Names.From) && among.Contains(m.Names.To)) || !Find(m.Names.To).IsUp;
    }

    /// <summary>Advances time. Processes tick at staggered times, and messages arrive at once.</summary>
    public void Advance(TimeSpan time)
    {
        var end = Report.Now + time;
        while (Report.Now < end)
        {
            Script.Pass(Step);
            Report.Now += Step;
            foreach (var process in Processes.Where(IsTurnOf).ToList())
            {
                TakeTurn(process);
                Network.Stabilise(_ => true);
            }
        }
    }

    private bool IsTurnOf(Process process)
    {
        var at = process is Node ? Step * process.Number : FirstClientTurn + Step * _clients.FindIndex(c => c.Process == process);
        return !process.IsPaused && Report.Now.Ticks % TurnInterval.Ticks == at.Ticks;
    }

    private void Do(Process process, Action act)
    {
        try
        {
            act();
        }
        catch (Exception e) when (RoleDriver.IsFatal(e))
        {
            Report.Note(process.Name, $"stops: {e.Message.Split(". ")[0]}");
            Crash((Node)process, 0);
        }
    }

    private static Node RequireDown(Node node) => !node.IsUp ? node : throw new TraceException($"{node.Name} has not crashed");

    private void TakeTurns(IReadOnlyList<Voter> turns, IReadOnlyList<Voter> among)
    {
        foreach (var voter in turns)
        {
            TakeTurn(voter.Node);
            Network.Stabilise(Among(among.Select(v => v.Node.Name)));
        }
    }

    private void Quietly(Action action)
    {
        var wasQuiet = Report.IsQuiet;
        Report.IsQuiet = true;
        action();
        Report.IsQuiet = wasQuiet;
    }
}
