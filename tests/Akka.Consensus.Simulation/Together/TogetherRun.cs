using Akka.Consensus.Core;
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

    /// <param name="request">The run to execute.</param>
    /// <param name="cores">The cores to use.</param>
    public TogetherRun(RunRequest request, TogetherCores cores)
    {
        _plan = TogetherPlan.Draw(new Prng(request.Seed, RandomStream.Plan), request.Changes);
        _world = request.NewWorld(_plan.Faults);
        var nodes = _world.AddNodes(_plan.Log.Nodes);
        var first = new LogCluster(_world, _plan.Log, cores.Log, nodes);
        LogCluster[] logs = _plan.Second is { } second ? [first, new LogCluster(_world, second, cores.Log, nodes, "second")] : [first];
        _logs = [.. logs.Select(l => new Workloads(l))];
        _registers = new RegisterCluster(_world, _plan.Registers, RegisterCores.Correct, nodes, first.Group);
        _bank = new Bank(_world, _plan.Transactions, TransactionCores.Correct, first.Group);
        _transfers = new Transfers(_bank);
        var probes = new TogetherProbes(_world);
        first.Group.Observers.Add(probes);
        _bank.Group.Observers.Add(probes);
        foreach (var log in logs)
            log.Watch.Add([.. LogChecks.All(log.Watch), new GroupsKeepApart(log.Watch, [.. logs.Where(l => l != log)])]);
        if (!cores.KeepsGroupsApart && logs is [_, var confused])
            confused.Group.Add(RoleAddress.Proposer(nodes[0].Id), first.Voters[0].Proposer);
    }

    /// <summary>Runs the simulation.</summary>
    public RunResult Run(ulong seed) => RunResult.Of(seed, _world, _plan.Describe(), Play,
        () => _logs.Sum(l => l.Cluster.Watch.Chosen.Last.Value) + _registers.Facts.Count + _bank.Facts.Committed) with
    {
        Size = new RunSize(_plan.Log.Nodes, _plan.Log.Clients, _plan.Log.Locks),
    };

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

        foreach (var log in _logs.Select(l => l.Cluster))
            _ = new Recovery(log, [.. log.Voters.Where(v => healthy.Contains(v.Node))]);
        _world.RunUntilLive();
        _logs.ForEach(l => l.Cluster.Watch.Finish());
    }
}
