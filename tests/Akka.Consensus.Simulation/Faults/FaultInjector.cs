using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Faults;

/// <summary>
/// Injects process, link and disk faults during the fault phase. Then heals at least a quorum, and leaves the rest broken.
/// </summary>
internal sealed class FaultInjector
{
    private const long Ms = Schedule.Millisecond;

    private readonly World _world;
    private readonly FaultModel _model;
    private readonly Prng _random;
    private readonly ProcessFaults _processes;
    private readonly LinkFaults _links;
    private readonly DiskFaults _disks;

    public FaultInjector(World world, FaultModel model)
    {
        _world = world;
        _model = model;
        _random = new Prng(world.RandomSeed, RandomStream.Faults);
        _processes = new ProcessFaults(world, model, _random);
        _links = new LinkFaults(world, model, _random);
        _disks = new DiskFaults(world, model, _random, _processes);
    }

    /// <summary>Starts all nodes, and all clients that are nodes, within 50 ms.</summary>
    public void Start()
    {
        foreach (var node in _world.All)
            _world.Schedule.After(_random.Between(0, 50 * Ms), node.Start);
    }

    /// <summary>Starts injecting faults.</summary>
    public void Begin()
    {
        Inject(Fault.NodeCrash, _processes.CrashNode);
        Inject(Fault.CrashOfAll, _processes.CrashAll);
        Inject(Fault.RoleCrash, _processes.CrashRole);
        Inject(Fault.NodePause, _processes.PauseNode);
        Inject(Fault.Leave, _processes.LeaveNode);
        Inject(Fault.ClientCrash, _processes.CrashClient);
        Inject(Fault.ClientPause, _processes.PauseClient);
        Inject(Fault.Split, _links.Split);
        Inject(Fault.OneWay, _links.CutOneWay);
        Inject(Fault.Partial, _links.CutPartially);
        Inject(Fault.Isolation, _links.Isolate);
        Inject(Fault.ClientCut, _links.CutOffClient);
        Inject(Fault.Clogging, _links.Clog);
        Inject(Fault.FullDisk, _disks.Fill);
        Inject(Fault.WipedDisk, _disks.Wipe);
        Inject(Fault.RevertedDisk, _disks.Revert);
        Inject(Fault.FlippedBit, _disks.FlipBit);
        Inject(Fault.RefusedSnapshot, _disks.RefuseSnapshots);
    }

    /// <summary>Ends the faults for at least a quorum of the voters, for all other nodes, and for all running clients.</summary>
    /// <returns>The healthy nodes.</returns>
    public IReadOnlyList<Node> Heal()
    {
        _world.Trace.Note("everything", "is as it is left: the faults end");

        // The healthy nodes include a quorum that has kept its state. Otherwise some state might exist only on the broken nodes.
        var shuffled = _model.Voters.Where(n => !n.IsGone).Select(n => (Node: n, Order: _random.Next()))
            .OrderBy(n => _disks.NodesWithAmnesia.Contains(n.Node)).ThenBy(n => n.Order).Select(n => n.Node).ToList();
        var least = _model.IsFounded && _random.Chance(_world.Plan.Rates[Fault.LeftBroken]) ? _model.Quorum : shuffled.Count;
        var count = (int)_random.Between(least, shuffled.Count);
        var others = _world.Nodes.Except(_model.Voters).Where(n => !n.IsGone);
        var healthy = shuffled.Take(count).Concat(others).OrderBy(n => n.Number).ToList();
        _world.Conditions.Heal(healthy.Select(n => n.Number));
        _world.Network.Reconnect();
        foreach (var broken in shuffled.Skip(count))
            LeaveBroken(broken, _random.Pick(healthy));
        foreach (var lost in _world.Nodes.Where(n => n.IsLost))
            _world.Conditions.CutOff(lost.Number);
        _world.Faults.IsOver = true;
        foreach (var node in healthy)
            node.Repair();
        foreach (var client in _model.Clients.ToList())
            client.Resume();
        foreach (var client in _world.Clients.OfType<Node>())
            client.Repair();
        return healthy;
    }

    /// <summary>
    /// Leaves a node down, isolated, or linked to one healthy node (the chained and constrained-election scenarios of OmniPaxos, §2).
    /// </summary>
    private void LeaveBroken(Node node, Node link)
    {
        switch (_random.Below(3))
        {
            case 0:
                // Its messages may be in flight for seconds, and would make it seem alive.
                _world.Faults.Note(Fault.LeftBroken, node.Name, "stays dead");
                node.Crash();
                _world.Conditions.CutOff(node.Number);
                break;
            case 1:
                _world.Faults.Note(Fault.LeftBroken, node.Name, "stays cut off");
                _world.Conditions.CutOff(node.Number);
                break;
            default:
                _world.Faults.Note(Fault.LeftBroken, node.Name, $"reaches {link.Name} only");
                _world.Conditions.LeaveOneLink(node.Number, link.Number);
                node.Repair();
                break;
        }
    }

    private void Inject(Fault fault, Action inject)
    {
        var mean = _world.Plan.Rates[fault];
        if (mean == 0)
            return;
        _world.Schedule.After(_random.Between(1, 2 * mean), () =>
        {
            if (_world.Faults.IsOver)
                return;
            inject();
            Inject(fault, inject);
        });
    }
}
