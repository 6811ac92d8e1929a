using Akka.Consensus.Core.Members;
using Akka.Consensus.Simulation.Faults;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Registers;

/// <summary>One register run: checks safety during the faults, and afterwards that all requests are answered.</summary>
internal sealed class RegistersRun
{
    private readonly World _world;
    private readonly RegistersPlan _plan;
    private readonly RegisterCluster _cluster;

    /// <param name="request">Specifies the run.</param>
    /// <param name="cores">Which cores take part.</param>
    public RegistersRun(RunRequest request, RegisterCores cores)
    {
        var plan = RegistersPlan.Draw(new Prng(request.Seed, RandomStream.Plan));
        _plan = plan with { Faults = request.Changes.Apply(plan.Faults) };
        _world = request.NewWorld(_plan.Faults);
        _cluster = new RegisterCluster(_world, _plan, cores, _world.AddNodes(_plan.Quorum.Members.Length));
    }

    /// <summary>Runs it.</summary>
    public RunResult Run(ulong seed) => RunResult.Of(seed, _world, _plan.Describe(), Play, () => _cluster.Facts.Count);

    private void Play()
    {
        var faults = new FaultInjector(_world, new Model(_world, _plan.Quorum));
        faults.Start();
        faults.Begin();
        _cluster.Begin();
        _world.PassUntil(_plan.Faults.FaultyTime);
        faults.Heal();
        _cluster.Demand();
        _world.RunUntilLive();
    }

    /// <summary>Registers tolerate the loss of nodes as long as a quorum of each phase remains.</summary>
    private sealed class Model(World world, Quorum quorum) : FaultModel(world)
    {
        public override IReadOnlyList<Node> Voters => World.Nodes;

        public override int Quorum { get; } = Math.Max(quorum.Phase1, quorum.Phase2);
    }
}
