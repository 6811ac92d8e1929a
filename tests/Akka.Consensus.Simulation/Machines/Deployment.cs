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

    public MachinePlan Plan => plan;

    /// <summary>The nodes that have computed otherwise, or may have the state of one that did.</summary>
    public HashSet<Node> Tainted { get; } = [];

    /// <summary>The nodes that are in trouble now.</summary>
    public IReadOnlyCollection<Node> Afflicted => _afflicted;

    /// <summary>What is wrong on a node now.</summary>
    public Trouble TroubleOf(Node node) => _afflicted.Contains(node) ? plan.Trouble : Trouble.None;

    /// <summary>What a node registers when it starts now.</summary>
    public IReadOnlyList<RegisteredStateMachine> RegisteredOn(Node node) => TroubleOf(node) switch
    {
        Trouble.Missing or Trouble.Abandoned => [],
        Trouble.RollOut or Trouble.RollBack => [.. sound.Select(machine => On(node, machine with { Version = 1 }))],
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
        else if (plan.Trouble is Trouble.Missing or Trouble.Abandoned or Trouble.RollBack)
            redeploy?.Invoke(nodes, Afflict);
        else
            _afflicted.UnionWith(nodes);
    });

    /// <summary>A node's trouble ends. A call that hangs, and code that is missing or old, stay until it starts again.</summary>
    public void Cure(Node node) => _afflicted.Remove(node);

    private void Afflict(Node node)
    {
        if (!world.Faults.IsOver || plan.Trouble == Trouble.Abandoned)
            _afflicted.Add(node);
    }

    private RegisteredStateMachine On(Node node, RegisteredStateMachine machine) =>
        machine with { Create = () => new TroubledMachine(machine, this, node) };
}
