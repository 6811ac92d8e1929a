using Akka.Consensus.Core;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Faults;

/// <summary>Process faults: a process crashes, alone or with all others, loses a single role, or is paused.</summary>
internal sealed class ProcessFaults(World world, FaultModel model, Prng random)
{
    private const long Ms = Schedule.Millisecond;
    private const long LongestPause = 6 * Schedule.Second;

    /// <summary>Half of the crashes are timed to hit a write in progress, when there is more to lose.</summary>
    public void CrashNode()
    {
        var node = random.Pick(world.Nodes);
        if (random.Percent(50))
        {
            Crash(node);
            return;
        }

        // Acceptors write most.
        List<RoleHost> writers = [.. node.Roles.Where(r => r.HasJournal).SelectMany(r => IsAcceptor(r) ? new[] { r, r } : [r])];
        random.Pick(writers).Disk.OnNextWrite = time => IfNotOver(random.Between(1, Math.Min(time, 20 * Ms)), () => Crash(node));
    }

    public void CrashAll()
    {
        var up = world.Nodes.Where(n => n.IsUp).ToList();
        if (up.Count == 0)
            return;
        world.Faults.Note(Fault.CrashOfAll, "all nodes", "crash");
        foreach (var node in up)
        {
            node.Crash();
            StartLater(node);
        }

        world.Probes.Hit(Probe.QuorumWasDown);
    }

    public void Crash(Node node)
    {
        if (!node.IsUp)
            return;
        var lost = node.Crash();
        if (lost > 0)
            world.Probes.Hit(Probe.CrashLostUnwrittenEvents);
        if (model.Voters.Count(n => n.IsUp) < model.Quorum)
            world.Probes.Hit(Probe.QuorumWasDown);
        world.Faults.Note(Fault.NodeCrash, node.Name, $"crashes and loses {lost} events");
        StartLater(node);
    }

    public void CrashRole()
    {
        var node = random.Pick(world.Nodes);
        var role = random.Pick(node.Roles);
        if (!node.IsUp || node.IsPaused || role.Core is null)
            return;
        var lost = role.Crash();
        world.Faults.Note(Fault.RoleCrash, role.Name, $"stops alone and loses {lost} events");
        world.Probes.Hit(Probe.RoleRestartedAlone);
        role.Supervisor.StartAfter(random.Between(0, Math.Max(300 * Ms, world.Plan.DownMax)));
    }

    public void PauseNode()
    {
        var node = random.Pick(world.Nodes);
        if (node.IsPaused || !node.IsUp)
            return;
        node.Pause();
        world.Faults.Note(Fault.NodePause, node.Name, "stands still");
        world.Schedule.After(random.Between(10 * Ms, LongestPause), () => GoOn(node));
    }

    /// <summary>Asks a node to stop, usually the leader. In most cases the node then stops.</summary>
    public void LeaveNode()
    {
        var node = model.Leader is { } leader && random.Percent(70) ? leader : random.Pick(world.Nodes);
        if (!node.IsUp)
            return;
        model.Leave(node);
        world.Faults.Note(Fault.Leave, node.Name, "is asked to stop");
        if (random.Percent(80))
            IfNotOver(random.Between(Ms, 1500 * Ms), () => Crash(node));
    }

    public void CrashClient()
    {
        if (PickClient() is not { } client)
            return;
        client.Crash();
        world.Faults.Note(Fault.ClientCrash, client.Name, "crashes");
        model.Crashed(client, random);
    }

    public void PauseClient()
    {
        if (PickClient() is not { IsPaused: false } client)
            return;
        client.Pause();
        world.Faults.Note(Fault.ClientPause, client.Name, "stands still");
        world.Schedule.After(random.Between(10 * Ms, model.LongestClientPause), () =>
        {
            model.Resuming(client);
            GoOn(client);
        });
    }

    private static bool IsAcceptor(RoleHost role) => role.Address.Role is Role.Acceptor or Role.RegisterAcceptor or Role.CommitAcceptor;

    private void GoOn(Process process)
    {
        if (process.IsPaused)
            world.Trace.Note(process.Name, "goes on");
        process.Resume();
    }

    private Process? PickClient() => model.Clients.ToList() is { Count: > 0 } alive ? random.Pick(alive) : null;

    private void StartLater(Node node) => IfNotOver(random.Between(Ms, world.Plan.DownMax), node.Start);

    private void IfNotOver(long delay, Action action) => world.Schedule.After(delay, () =>
    {
        if (!world.Faults.IsOver)
            action();
    });
}
