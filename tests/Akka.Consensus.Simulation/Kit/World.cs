using System.Globalization;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// Where everything takes place: nodes that crash, clients, virtual time, a network and disks as bad as the plan has it. All of it follows
/// from the seed. Not thread-safe.
/// </summary>
/// <remarks>
/// <code>
/// var world = new World(seed, FaultPlan.Draw(new Prng(seed, Dice.Plan)), new Trace(output));
/// var group = new Group(world);
/// group.Observers.Add(new SomeChecker());                                       // what must always hold
/// group.Add(world.AddNode("n1"), address, () => new Core(), told);              // who takes part
/// var faults = new FaultInjector(world, new FaultModel(world));
/// faults.Begin();                                                               // nodes start, faults begin
/// world.PassUntil(world.Plan.FaultyTime);                                       // the faulty time passes
/// faults.Heal();                                                                // some may stay broken
/// world.Liveness.Demand("all is answered within 1 s", Schedule.Second, IsDone); // what must come about
/// world.Settle();
/// </code>
/// A scripted test takes <see cref="FaultPlan.None"/>, starts, crashes and pauses nodes and cuts links by <see cref="Conditions"/> itself,
/// and lets time pass with <see cref="Pass"/>.
/// </remarks>
internal sealed class World
{
    private readonly List<Node> _nodes = [];
    private readonly List<Process> _clients = [];
    private readonly Prng _clocks;

    /// <param name="seed">What all luck follows from.</param>
    /// <param name="plan">How hard it is.</param>
    /// <param name="trace">Where it is told.</param>
    /// <param name="maxNodes">How many nodes there may be: the endpoints of clients begin behind them.</param>
    /// <param name="schedule">What happens when; null for all when it is due.</param>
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

    /// <summary>One of the run that was asked for.</summary>
    public World(RunRequest request, FaultPlan plan, int maxNodes = 16)
        : this(request.RandomSeed, plan, new Trace(request.Output, request.IsHashed), maxNodes) =>
        (Shell, Oracles) = (request.Shell, request.Oracles);

    public ulong RandomSeed { get; }

    public FaultPlan Plan { get; }

    public Trace Trace { get; }

    public Schedule Schedule { get; }

    /// <summary>What is broken now.</summary>
    public Conditions Conditions { get; }

    /// <summary>What has struck.</summary>
    public FaultLog Faults { get; }

    /// <summary>The luck of processes.</summary>
    public Prng Random { get; }

    /// <summary>The luck of disks.</summary>
    public Prng Disks { get; }

    public Network Network { get; }

    /// <summary>What must come about.</summary>
    public Liveness Liveness { get; }

    /// <summary>What was visited.</summary>
    public Probes Probes { get; } = new();

    /// <summary>Which rules are judged.</summary>
    public Oracles Oracles { get; init; } = Oracles.All;

    /// <summary>What drives the roles.</summary>
    public Shell Shell { get; init; } = Shell.Sound;

    public IReadOnlyList<Node> Nodes => _nodes;

    /// <summary>All clients that ever lived, in the order of their birth.</summary>
    public IReadOnlyList<Process> Clients => _clients;

    /// <summary>All nodes, and all clients whose core is a role.</summary>
    public IEnumerable<Node> All => _nodes.Concat(_clients.OfType<Node>());

    /// <summary>The endpoint of the first client: below it are those of nodes.</summary>
    public int FirstClient { get; }

    /// <summary>How many endpoints before those of clients belong to processes that mean ill.</summary>
    public int Strangers { get; init; }

    /// <summary>The endpoint of the next client.</summary>
    public int NextClient => FirstClient + Strangers + _clients.Count;

    public Node AddNode(string name)
    {
        if (_nodes.Count == FirstClient)
            throw new InvalidOperationException($"there is room for {FirstClient} nodes");
        var node = new Node(this, _nodes.Count, name, NewClock(name));
        _nodes.Add(node);
        return node;
    }

    /// <summary>Adds nodes n1, n2 and so on.</summary>
    public IReadOnlyList<Node> AddNodes(int count) =>
        [.. Enumerable.Range(1, count).Select(i => AddNode(string.Create(CultureInfo.InvariantCulture, $"n{i}")))];

    /// <summary>Adds a client whose core is a role: a node that faults treat as a client.</summary>
    public Node AddClient(string name)
    {
        var client = new Node(this, NextClient, name, NewClock(name));
        _clients.Add(client);
        return client;
    }

    /// <summary>Adds a client of another kind, at the endpoint <see cref="NextClient"/>.</summary>
    public void AddClient(Process client) => _clients.Add(client);

    /// <summary>A clock with a rate within the bound, often at its edge; in some runs beyond it.</summary>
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
    /// Whether two processes are one in truth: every other client lives in a voter's process. What it tells the roles there, and they tell
    /// it, goes through no serializer.
    /// </summary>
    public bool AreOne(Process one, Process other)
    {
        var (node, client) = one.Number < other.Number ? (one.Number, other.Number) : (other.Number, one.Number);
        var number = client - FirstClient - Strangers;
        return node < FirstClient && number % 2 == 1 && number / 2 % _nodes.Count == node;
    }

    /// <summary>Breaks a rule: nothing happens if it is not judged.</summary>
    public void Violate(string rule, string what)
    {
        if (Oracles.Include(rule))
            throw new ViolationException(rule, what);
    }

    /// <summary>Lets time pass, in microseconds.</summary>
    public void Pass(long time) => PassUntil(Schedule.Now + time);

    /// <summary>Lets time pass up to a moment.</summary>
    public void PassUntil(long end)
    {
        while (Schedule.Step(end))
        {
            // every step is watched
        }
    }

    /// <summary>Goes on until everything in <see cref="Liveness"/> has come about.</summary>
    public void EndFaults()
    {
        while (!Liveness.IsMet && Schedule.Step(long.MaxValue))
        {
            // every step is watched
        }
    }

    /// <summary>The run is over: its hash says, too, where every stream of luck has got to, and what the disks hold.</summary>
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
