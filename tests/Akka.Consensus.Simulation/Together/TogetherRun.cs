using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Simulation.Faults;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Log;
using Akka.Consensus.Simulation.Log.Applications;
using Akka.Consensus.Simulation.Log.Checks;
using Akka.Consensus.Simulation.Log.Runs;
using Akka.Consensus.Simulation.Registers;
using Akka.Consensus.Simulation.Transactions;

namespace Akka.Consensus.Simulation.Together;

/// <summary>
/// One run of all parts on the same nodes, as in an application. A node has the roles of one or two logs, of registers and of transactions,
/// and one crash stops them all. Each part is checked as when it runs alone.
/// </summary>
internal sealed class TogetherRun
{
    private readonly World _world;
    private readonly TogetherPlan _plan;
    private readonly List<Workloads> _logs;
    private readonly RegisterCluster _registers;
    private readonly Bank _bank;
    private readonly Transfers _transfers;
    private readonly LockingParticipants _locking;
    private readonly Prng _random;

    /// <param name="request">The run to execute.</param>
    /// <param name="cores">The cores to use.</param>
    public TogetherRun(RunRequest request, TogetherCores cores)
    {
        _plan = TogetherPlan.Draw(new Prng(request.Seed, RandomStream.Plan), request.Changes);
        _world = request.NewWorld(_plan.Faults);
        _random = new Prng(_world.RandomSeed, RandomStream.Attackers);
        var nodes = _world.AddNodes(_plan.Log.Nodes);
        var first = new LogCluster(_world, _plan.Log, cores.Log, nodes);
        LogCluster[] logs = _plan.Second is { } second ? [first, new LogCluster(_world, second, cores.Log, nodes, "second")] : [first];
        _logs = [.. logs.Select(l => new Workloads(l))];
        _registers = new RegisterCluster(_world, _plan.Registers, RegisterCores.Correct, nodes, first.Group);
        _bank = new Bank(_world, _plan.Transactions, TransactionCores.Correct, first.Group);
        _transfers = new Transfers(_bank) { Others = DrawHolds };
        _locking = new LockingParticipants(_bank);
        for (var i = 0; i < _plan.LockingParticipants; i++)
            _locking.Add($"h{i + 1}", _plan.Transactions.AreShared ? nodes[i % nodes.Count] : _world.AddNode($"h{i + 1}"),
                logs[^(1 + i % logs.Length)], cores.NewLocks, _random);
        var probes = new TogetherProbes(_world, _locking);
        first.Group.Observers.Add(probes);
        _bank.Group.Observers.Add(probes);
        foreach (var log in logs)
            Watch(log, [.. logs.Where(l => l != log)]);
        if (!cores.KeepsGroupsApart && logs is [_, var confused])
            confused.Group.Add(RoleAddress.Proposer(nodes[0].Id), first.Voters[0].Proposer);
    }

    /// <summary>Runs the simulation.</summary>
    public RunResult Run(ulong seed) => RunResult.Of(seed, _world, _plan.Describe(), Play,
        () => _logs.Sum(l => l.Cluster.Watch.Chosen.Last.Value) + _registers.Facts.Count + _bank.Facts.Committed) with
    {
        Size = new RunSize(_plan.Log.Nodes, _plan.Log.Clients, _plan.Log.Locks),
    };

    private void Watch(LogCluster log, IReadOnlyList<LogCluster> others)
    {
        var held = new LocksAreHeld(log.Watch, _locking);
        log.Watch.Add([.. LogChecks.All(log.Watch), held, new GroupsKeepApart(log.Watch, others)]);
        if (_world.Oracles.Include(held.Id))
            _bank.Group.Observers.Add(held);
    }

    private void Play()
    {
        var faults = new FaultInjector(_world, new TogetherFaultModel(_logs, _plan.Transactions));
        faults.Start();
        _logs.ForEach(l => l.Begin());
        _registers.Begin();
        _transfers.Begin();
        faults.Begin();
        _world.PassUntil(_plan.Faults.FaultyTime);
        var healthy = faults.Heal();
        _logs.ForEach(l => l.EndFaults());
        _registers.Demand();
        _transfers.Demand([.. healthy.Where(n => !n.HasForgotten)]);
        _world.RunUntilLive();
        _locking.Demand(healthy);
        _world.RunUntilLive();

        // A transaction that is never decided on a broken node would hold its locks forever.
        foreach (var broken in _world.Nodes.Except(healthy))
            broken.Crash();
        foreach (var log in _logs.Select(l => l.Cluster))
            _ = new Recovery(log, [.. log.Voters.Where(v => healthy.Contains(v.Node))]);
        _world.RunUntilLive();
        _logs.ForEach(l => l.Cluster.Watch.Finish());
    }

    /// <summary>In most transfers some participant holds locks that the log's clients request too.</summary>
    private List<(string, Operation)> DrawHolds() =>
        [.. _locking.All.Where(_ => _random.Percent(60)).Select(p => (p.Role.Address.Name, LockingParticipant.Hold(DrawLocks())))];

    private IEnumerable<string> DrawLocks()
    {
        var first = _random.Below(_plan.Log.Locks);
        return Enumerable.Range(0, _plan.Log.Locks).Where(i => i == first || _random.Percent(30)).Select(i => $"lock-{i}");
    }
}
