using Akka.Consensus.Simulation.Checks;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Log.Checks;
using Akka.Consensus.Simulation.Machines;

namespace Akka.Consensus.Simulation.Log.Runs;

/// <summary>The replicated log with its locks, sessions and clients.</summary>
internal sealed class LogSubject : Subject
{
    public override string Name => "";

    public override string Unit => "commands chosen";

    public override IReadOnlyList<Enum> Probes { get; } =
        [.. Kit.Probes.Of<Probe>(), .. Kit.Probes.Of<LogProbe>(), .. Kit.Probes.Of<MachineProbe>()];

    public override IReadOnlyList<string> Oracles { get; } =
    [
        // P5 and M1 are checked where votes are counted. Each liveness rule is checked by the class that requires it.
        .. LogChecks.All(LogCluster.New(new RunRequest(1), LogCores.Correct).Watch).Where(c => c is not LogProbes).Select(c => c.Id),
        "P5", "M1", DurableAcceptor.Id, "B3", "invariant", "journal", "D1",
        .. new[]
        {
            Recovery.Leader, Recovery.NothingPending, Recovery.FewBallots, Recovery.Answers, Recovery.EqualReplicas,
                Recovery.LocksOfTheDead,
            Departure.Successor, Departure.Meanwhile, Departure.LostLock, LearnerLoss.Successor, Suspicions.Harmless, Suspicions.Successor,
        }.Select(Liveness.Rule),
    ];

    public override IReadOnlyList<Mutant> Mutants => LogMutants.All;

    public override bool HasSize => true;

    public override RunResult Run(RunRequest request) => LogRun.Of(request, LogCores.Correct);
}
