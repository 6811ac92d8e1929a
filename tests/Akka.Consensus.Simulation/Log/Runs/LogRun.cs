using Akka.Consensus.Simulation.Faults;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Log.Applications;
using Akka.Consensus.Simulation.Log.Checks;
using Akka.Consensus.Simulation.Machines;

namespace Akka.Consensus.Simulation.Log.Runs;

/// <summary>
/// One run of a log. First safety is checked under faults. Then a quorum is healed, the rest stays broken, and progress is required.
/// </summary>
internal sealed class LogRun(LogCluster cluster)
{
    private readonly Workloads _workloads = new(cluster);

    private World World => cluster.World;

    /// <summary>Runs a seed, with all checkers.</summary>
    public static RunResult Of(RunRequest request, LogCores cores)
    {
        var cluster = LogCluster.New(request, cores);
        cluster.Watch.Add(LogChecks.All(cluster.Watch));
        return new LogRun(cluster).Run(request.Seed);
    }

    /// <summary>Runs the simulation.</summary>
    /// <param name="seed">The seed of the run.</param>
    /// <param name="begin">Starts additional participants.</param>
    public RunResult Run(ulong seed, Action? begin = null)
    {
        var run = RunResult.Of(seed, World, cluster.Plan.Describe(), Play, () => cluster.Watch.Chosen.Last.Value);
        return run with { Size = new RunSize(cluster.Plan.Nodes, cluster.Plan.Clients, cluster.Plan.Locks) };

        void Play()
        {
            begin?.Invoke();
            this.Play();
        }
    }

    /// <summary>The learners that had trouble start again, with the other roles that are down.</summary>
    private void CureStateMachines()
    {
        if (cluster.Deployment is not { Plan.Trouble: not Trouble.None } deployment)
            return;
        foreach (var voter in cluster.Voters.Where(v => deployment.Afflicted.Contains(v.Node)))
        {
            deployment.Cure(voter.Node);
            voter.Learner.Crash();
        }
    }

    private void Play()
    {
        var faults = new FaultInjector(World, new LogFaultModel(cluster, _workloads.Add));
        faults.Start();
        _workloads.Begin();
        faults.Begin();
        cluster.Deployment?.Begin(() => World.Random.Pick(cluster.Voters).Node);
        World.PassUntil(World.Plan.FaultyTime);
        CureStateMachines();
        var healthy = faults.Heal().Select(n => cluster.Voters[n.Number]).ToList();
        _workloads.EndFaults();
        var recovery = new Recovery(cluster, healthy);
        World.RunUntilLive();
        Departure.Demand(cluster, recovery, healthy);
        World.RunUntilLive();
        if (World.Random.Percent(50))
            LearnerLoss.Demand(cluster, recovery, healthy);
        else
            Suspicions.Demand(cluster, recovery, healthy);
        World.RunUntilLive();
        if (World.Conditions.IsPartitioned)
            World.Probes.Hit(LogProbe.RecoveredInAPartialPartition);
        cluster.Watch.Finish();
    }
}
