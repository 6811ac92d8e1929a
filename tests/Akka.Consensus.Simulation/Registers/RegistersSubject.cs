using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Registers;

/// <summary>Single-decree Paxos: write-once registers.</summary>
internal sealed class RegistersSubject : Subject
{
    public override string Name => "registers";

    public override string Unit => "values chosen";

    public override IReadOnlyList<Enum> Probes { get; } = [.. Kit.Probes.Of<RegisterProbe>()];

    public override IReadOnlyList<string> Oracles { get; } =
    [
        .. RegisterChecker.All(RegisterLimits.Standard,
            new RegisterFacts(new World(1, FaultPlan.None, new Trace()), Quorum.Majority([new NodeId("n1")])))
            .Select(c => c.Id),
        "P5", "journal", "D1", Liveness.Rule(RegisterCluster.AllAnswered), Liveness.Rule(RegisterCluster.ChosenIsRead),
    ];

    public override IReadOnlyList<Mutant> Mutants { get; } =
    [
        New("promise not persisted", new PromiseNotPersisted(), 10, "P8"),
        New("accepted sent before durable", new AcceptedSentBeforeDurable(), 10, "P8"),
        New("accepts one ballot too low", new AcceptsOneBallotTooLow(), 10, "P1"),
        New("newest value ignored in phase 2", new NewestValueIgnored(), 100, "P4"),
        New("ballot reused after restart", new BallotReused(), 10, "P8"),
        New("a promise counted twice", new PromiseCountedTwice(), 50, "P4"),
        New("phase-1 quorum too small by one", new PhaseOneQuorumTooSmall(), 10, "P4"),
        New("phase-2 quorum too small by one", new PhaseTwoQuorumTooSmall(), 10, "P7"),
        New("a stale promise counted", new StalePromiseCounted(), 50, "P4"),
        New("vote after amnesia", new VoteAfterAmnesia(), 100, "amnesia"),
        New("ballot used after amnesia", new ProposesAfterAmnesia(), 100, "amnesia"),
        New("any number of proposals", new ProposalsWithoutABound(), 500, "B1"),
        New("any number of registers", new RegistersWithoutABound(), 50, "B4"),
        New("vote below the promise", new VotesBelowThePromise(), 50, "P2"),
        New("proposal altered", new ProposalAltered(), 10, "P6"),
        New("phase-1 quorum too small by one, seen by those who promised", new PhaseOneQuorumTooSmall(), 10, "P9"),
        New("refuses without asking", new RefusesWithoutAsking(), 200, "reads"),
        New("no room for proposals", new NoRoomForProposals(), 10, Liveness.Rule(RegisterCluster.AllAnswered)),
        New("old values not read", new OldValuesNotRead(), 200, Liveness.Rule(RegisterCluster.ChosenIsRead)),
        New("replacing row deleted", new ReplacingRowDeleted(), 50, "journal"),
        New("rows not checked", new RowsNotChecked(), 100, "D1"),
        New("vote after amnesia, seen by its harm", new VoteAfterAmnesia(), 1000, "P5"),
        New("ballot used after amnesia, seen when it is used twice", new ProposesAfterAmnesia(), 100, "P3"),
        New("promise not persisted, seen by its harm", new PromiseNotPersisted(), 2000, "P5"),
        New("accepted sent before durable, seen by its harm", new AcceptedSentBeforeDurable(), 20, "P7"),
        New("newest value ignored in phase 2, seen by its harm", new NewestValueIgnored(), 200, "P5"),
        New("ballot reused after restart, seen when it is used twice", new BallotReused(), 50, "P3"),
        New("a promise counted twice, seen by its harm", new PromiseCountedTwice(), 300, "P5"),
        New("phase-1 quorum too small by one, seen by its harm", new PhaseOneQuorumTooSmall(), 50, "P5"),
        New("phase-2 quorum too small by one, seen by its harm", new PhaseTwoQuorumTooSmall(), 20, "P7"),
        New("a stale promise counted, seen by its harm", new StalePromiseCounted(), 500, "P5"),
    ];

    public override RunResult Run(RunRequest request) => Run(request, RegisterCores.Correct);

    private static Mutant New(string name, RegisterCores cores, int seeds, string oracle) =>
        new(name, request => Run(request, cores), seeds, oracle);

    private static Mutant New(string name, Shell shell, int seeds, string oracle) =>
        new(name, request => Run(request with { Shell = shell }, RegisterCores.Correct), seeds, oracle);

    private static RunResult Run(RunRequest request, RegisterCores cores) => new RegistersRun(request, cores).Run(request.Seed);
}
