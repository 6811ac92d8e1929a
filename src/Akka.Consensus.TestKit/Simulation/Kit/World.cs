namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// The simulated environment: nodes, clients, virtual time, a network and disks, with the faults of the plan. The seed determines
/// everything. Not thread-safe.
/// </summary>
internal sealed class World
{
    private readonly List<Node> _nodes = [];
    private readonly List<Process> _clients = [];
    private readonly Prng _clocks;

    /// <param name="seed">The seed of all random numbers.</param>
    /// <param name="plan">The fault plan.</param>
    /// <param name="trace">Records the events.</param>
    /// <param name="maxNodes">The maximum number of nodes. The endpoints of clients follow theirs.</param>
    /// <param name="schedule">Orders the events; null to run each event when it is due.</param>
    public World(ulong seed, FaultPlan plan, Trace trace, int maxNodes = 16, Schedule? schedule = null)
    {
        RandomSeed = seed;
        Schedule = schedule ?? new Schedule();
        Plan = plan;
        Trace = trace;
        Trace.Schedule = Schedule;
        FirstClient = maxNodes;
        Faults = new FaultLog(trace);
        Random = new Prng(seed, RandomStream.Processes);
        Disks = new Prng(seed, RandomStream.Disks);
        Conditions = new Conditions(Schedule, maxNodes);
        Network = new Network(this, new Prng(seed, RandomStream.Network));
        Liveness = new Liveness(this);
        _clocks = new Prng(seed, RandomStream.Clocks);
    }

    public ulong RandomSeed { get; }

    public FaultPlan Plan { get; }

    public Trace Trace { get; }

    public Schedule Schedule { get; }

    /// <summary>The current faults of links and disks.</summary>
    public Conditions Conditions { get; }

    /// <summary>The injected faults.</summary>
    public FaultLog Faults { get; }

    /// <summary>The random numbers for processes.</summary>
    public Prng Random { get; }

    /// <summary>The random numbers for disks.</summary>
    public Prng Disks { get; }

    public Network Network { get; }

    /// <summary>The liveness conditions.</summary>
    public Liveness Liveness { get; }

    /// <summary>The probe hits.</summary>
    public Probes Probes { get; } = new();

    /// <summary>The rules to check.</summary>
    public Oracles Oracles { get; init; } = Oracles.All;

    /// <summary>Whether messages between processes pass through the serializer. That tests the product, and takes time.</summary>
    public bool Serializes { get; init; } = true;

    /// <summary>The shell that drives the roles.</summary>
    public Shell Shell { get; init; } = Shell.Correct;

    public IReadOnlyList<Node> Nodes => _nodes;

    /// <summary>All clients that ever existed, in order of creation.</summary>
    public IReadOnlyList<Process> Clients => _clients;

    /// <summary>The endpoint of the first client. Lower endpoints belong to nodes.</summary>
    public int FirstClient { get; }

    /// <summary>The number of endpoints, before those of clients, that belong to attackers.</summary>
    public int Attackers { get; init; }

    /// <summary>The endpoint of the next client.</summary>
    public int NextClient => FirstClient + Attackers + _clients.Count;

    public Node AddNode(string name) => AddNode(name, id: null);

    public Node AddNode(string name, Core.NodeId? id)
    {
        if (_nodes.Count == FirstClient)
            throw new InvalidOperationException($"there is room for {FirstClient} nodes");
        var node = new Node(this, _nodes.Count, name, NewClock(name)) { Id = id ?? new Core.NodeId(name) };
        _nodes.Add(node);
        return node;
    }

    /// <summary>Adds a client whose core is a role: a node that faults treat as a client.</summary>
    public Node AddClient(string name)
    {
        var client = new Node(this, NextClient, name, NewClock(name));
        _clients.Add(client);
        return client;
    }

    /// <summary>Adds a client of another kind, at the endpoint <see cref="NextClient"/>.</summary>
    public void AddClient(Process client) => _clients.Add(client);

    /// <summary>Creates a clock whose drift is within the bound, often exactly at it, and in some runs beyond it.</summary>
    public Clock NewClock(string whose)
    {
        var origin = _clocks.Between(0, 1000) * Schedule.Second;
        var excessive = Plan.Rates[Fault.ExcessiveDrift];
        var (least, most) = excessive > Plan.Drift && _clocks.Percent(50) ? (Plan.Drift, excessive) : (0, Plan.Drift);
        var drift = _clocks.Percent(50) ? most : _clocks.Between(least, most);
        if (_clocks.Percent(50))
            drift = -drift;
        if (Math.Abs(drift) > Plan.Drift)
            Faults.Note(Fault.ExcessiveDrift, whose, $"has a clock that goes {drift / 10_000} % too fast");
        return new Clock(origin, drift);
    }

    /// <summary>
    /// Whether two simulated processes represent the same real process. Every second client is hosted in a voter's process, and its
    /// messages to and from the roles there are not serialized.
    /// </summary>
    public bool AreColocated(Process one, Process other)
    {
        var (node, client) = one.Number < other.Number ? (one.Number, other.Number) : (other.Number, one.Number);
        var number = client - FirstClient - Attackers;
        return node < FirstClient && number % 2 == 1 && number / 2 % _nodes.Count == node;
    }

    /// <summary>Ends the run. Adds the positions of the random streams and the journal lengths to the hash.</summary>
    public void Finish()
    {
        foreach (var stream in new[] { Random, Disks, _clocks })
            Trace.Mix(stream.Next());
        foreach (var role in _nodes.SelectMany(n => n.Roles))
            Trace.Mix((ulong)role.Disk.Durable.Count);
        Trace.Mix((ulong)Schedule.Steps);
        Trace.Mix((ulong)Faults.Counts.Total);
    }
}
