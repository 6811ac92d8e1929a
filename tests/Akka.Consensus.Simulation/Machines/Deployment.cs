using Akka.Consensus.Core;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Machines;

/// <summary>Decides which code each node has for the application's state machines, and when that code is in trouble.</summary>
/// <param name="world">The world.</param>
/// <param name="plan">The trouble.</param>
/// <param name="sound">The state machines without it.</param>
internal sealed class Deployment(World world, MachinePlan plan, IReadOnlyList<RegisteredStateMachine> sound)
{
    private readonly HashSet<Node> _afflicted = plan.Trouble == Trouble.RollOut ? [.. world.Nodes] : [];
    private readonly Dictionary<(Node Node, long Incarnation, LogIndex Command), long?> _fates = [];
    private readonly Dictionary<LogIndex, long?> _usualFates = [];
    private readonly Dictionary<(Node Node, string Name), CompletionMark> _marks = [];

    public MachinePlan Plan => plan;

    /// <summary>Whether the operator has made <see cref="MapRequests.Poison"/> an ordinary failure on all nodes.</summary>
    public bool RejectsPoison { get; set; }

    /// <summary>The nodes that have computed otherwise, or may have the state of one that did.</summary>
    public HashSet<Node> Tainted { get; } = [];

    /// <summary>The nodes that were given older code than they had.</summary>
    public HashSet<Node> RolledBack { get; } = [];

    /// <summary>The nodes that are in trouble now.</summary>
    public IReadOnlyCollection<Node> Afflicted => _afflicted;

    /// <summary>What is wrong on a node now.</summary>
    public Trouble TroubleOf(Node node) => _afflicted.Contains(node) ? plan.Trouble : Trouble.None;

    /// <summary>How long a heavy command takes in a node's present process; null if it runs out of memory.</summary>
    public long? DurationOf(Node node, LogIndex command)
    {
        // Most processes are alike, because a skip is considered only if many are stuck.
        if (!_usualFates.TryGetValue(command, out var usual))
            _usualFates.Add(command, usual = world.Random.Percent(50) ? null : DrawDuration());
        var call = (node, node.Incarnation, command);
        if (!_fates.TryGetValue(call, out var fate))
            _fates.Add(call, fate = world.Random.Percent(75) ? usual : DrawDuration());
        return fate;
    }

    /// <summary>A node's mark for a state machine. Half of the restarts lose it.</summary>
    public CompletionMark MarkOf(Node node, string name)
    {
        if (!_marks.TryGetValue((node, name), out var mark) || (mark.Incarnation != node.Incarnation && world.Random.Percent(50)))
            _marks[(node, name)] = mark = new CompletionMark();
        mark.Incarnation = node.Incarnation;
        return mark;
    }

    /// <summary>What a node registers when it starts now.</summary>
    public IReadOnlyList<RegisteredStateMachine> RegisteredOn(Node node) => TroubleOf(node) switch
    {
        Trouble.Missing or Trouble.Abandoned => [],
        Trouble.RollOut or Trouble.RollBack => [.. sound.Select(machine => On(node, machine with { Version = 1 }))],
        Trouble.LacksLocale => [.. sound.Select(machine => On(node, machine with { FindLocaleProblem = _ => "It lacks the locale." }))],
        _ => [.. sound.Select(machine => On(node, machine))],
    };

    /// <summary>Lets the trouble begin at its time.</summary>
    /// <param name="victim">Picks the node, if it concerns only one.</param>
    /// <param name="redeploy">Has nodes start again in turn. The action changes a node's code, and is called before its start.</param>
    public void Begin(Func<Node> victim, Action<IReadOnlyList<Node>, Action<Node>>? redeploy = null) => world.Schedule.At(plan.From, () =>
    {
        if (world.Faults.IsOver)
            return;
        IReadOnlyList<Node> nodes = plan.IsEverywhere ? [.. world.Nodes] : [victim()];
        world.Trace.Note(string.Join(", ", nodes.Select(n => n.Name)), $"the trouble begins: {plan.Trouble}");
        if (plan.Trouble == Trouble.RollOut)
            redeploy?.Invoke(nodes, Cure);
        else if (plan.Trouble is Trouble.Missing or Trouble.Abandoned or Trouble.RollBack or Trouble.LacksLocale)
            redeploy?.Invoke(nodes, Afflict);
        else
            _afflicted.UnionWith(nodes);
    });

    /// <summary>A node's trouble ends. A call that hangs, and code that is missing or old, stay until it starts again.</summary>
    public void Cure(Node node) => _afflicted.Remove(node);

    /// <summary>Near the limits for admission, queries, reports, stalls and retries, or a minute, or forever.</summary>
    private long DrawDuration()
    {
        var timeout = (long)new Core.MultiPaxos.GroupSettings().ElectionTimeout.TotalMicroseconds;
        var near = (long)(timeout * world.Random.Pick([0, 0, 0, 0.25, 0.5, 1, 2, 3, 10, 10.5, 10.5, 11, 11, 12, 30, 60]));
        return world.Random.Percent(8) ? Node.Forever : Math.Max(0, near + world.Random.Between(0, timeout / 2) - timeout / 4);
    }

    private void Afflict(Node node)
    {
        if (!world.Faults.IsOver || plan.Trouble == Trouble.Abandoned)
            _afflicted.Add(node);
        if (TroubleOf(node) == Trouble.RollBack)
            RolledBack.Add(node);
    }

    private RegisteredStateMachine On(Node node, RegisteredStateMachine machine) =>
        machine with { Create = () => new TroubledMachine(machine, this, node) };
}
