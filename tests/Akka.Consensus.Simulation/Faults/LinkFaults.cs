using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Faults;

/// <summary>Link faults. Links are clogged, or cut: between groups, in one direction, partially, or around one process.</summary>
internal sealed class LinkFaults(World world, FaultModel model, Prng random)
{
    private const long Ms = Schedule.Millisecond;

    private IReadOnlyList<Process> Nodes => model.Nodes;

    private IReadOnlyList<Process> Clients => [.. model.Clients];

    public void Split()
    {
        var all = Nodes.Concat(Clients).ToList();
        var side = all.Where(_ => random.Percent(50)).ToList();
        Cut(Fault.Split, side, all.Except(side), isOneWay: false);
    }

    /// <summary>Cuts one direction of all links of a node, or of one link.</summary>
    public void CutOneWay()
    {
        var one = random.Pick(Nodes);
        List<Process> others = random.Percent(50) ? [.. Nodes, .. random.Percent(50) ? Clients : []] : [random.Pick(Nodes)];
        if (random.Percent(50))
            Cut(Fault.OneWay, [one], others, isOneWay: true);
        else
            Cut(Fault.OneWay, others, [one], isOneWay: true);
    }

    /// <summary>Cuts one link, all links except a chain, all except those of one node, or a random set.</summary>
    public void CutPartially()
    {
        var centre = random.Below(Nodes.Count);
        var shape = random.Below(4);
        var (first, second) = (random.Below(Nodes.Count), random.Below(Nodes.Count));
        var links = new List<(Process, Process)>();
        for (var from = 0; from < Nodes.Count; from++)
        {
            for (var to = from + 1; to < Nodes.Count; to++)
            {
                var isCut = shape switch
                {
                    0 => from == Math.Min(first, second) && to == Math.Max(first, second),
                    1 => to != from + 1,
                    2 => from != centre && to != centre,
                    _ => random.Percent(40),
                };
                if (isCut)
                    links.Add((Nodes[from], Nodes[to]));
            }
        }

        Cut(Fault.Partial, links, isOneWay: false);
    }

    public void Isolate()
    {
        var clients = random.Percent(50) ? Clients : [];
        Cut(Fault.Isolation, [random.Pick(Nodes)], Nodes.Concat(clients), isOneWay: false);
    }

    public void CutOffClient()
    {
        if (Clients is { Count: > 0 } clients)
            Cut(Fault.ClientCut, [random.Pick(clients)], Nodes, isOneWay: random.Percent(30));
    }

    /// <summary>
    /// Clogs one link or all links of a node, in one or both directions. Messages sent meanwhile arrive in a burst, and each counts as a
    /// fault.
    /// </summary>
    public void Clog()
    {
        var duration = random.Between(50 * Ms, 2000 * Ms);
        var one = random.Pick(Nodes);
        List<Process> others = random.Percent(50) ? [random.Pick(Nodes)] : [.. Nodes, .. Clients];
        var isOneWay = random.Percent(50);
        foreach (var other in others.Where(o => o != one))
        {
            world.Conditions.Clog(one.Number, other.Number, duration);
            if (!isOneWay)
                world.Conditions.Clog(other.Number, one.Number, duration);
        }
    }

    private void Cut(Fault fault, IEnumerable<Process> left, IEnumerable<Process> right, bool isOneWay) =>
        Cut(fault, [.. left.SelectMany(l => right.Where(r => r != l).Select(r => (l, r)))], isOneWay);

    private void Cut(Fault fault, List<(Process From, Process To)> links, bool isOneWay)
    {
        if (links.Count == 0)
            return;
        var duration = random.Between(50 * Ms, world.Plan.PartitionMax);
        foreach (var (from, to) in links)
        {
            world.Conditions.Cut(from.Number, to.Number, duration);
            if (!isOneWay)
                world.Conditions.Cut(to.Number, from.Number, duration);
        }

        var arrow = isOneWay ? ">" : "-";
        var named = string.Join(" ", links.Select(l => $"{l.From.Name}{arrow}{l.To.Name}"));
        world.Faults.Note(fault, "links", $"are cut for {duration / Ms} ms: {named}");
    }
}
