using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Seats.Joint;

/// <summary>Branches that runs should cover.</summary>
internal enum JointProbe
{
    FormerHolderRanBesideItsSuccessor,
    MessageWasDroppedForLackOfAHold,
    VotersShrankToOne,
    AllReplicasStopped,
    LockWasGrantedAfterARestore,
    GroupStartedAfterARepair,
    LockWasGrantedAfterARollback,
    LockWasGrantedAfterASwap,
    GroupGrewAfterAWipe,
    SeatHadLostVotes,
    LastReplicaInheritedATransactionInDoubt,
}

/// <summary>
/// Paxos on seats. The oracles of <see cref="SeatsSubject"/> apply too, but the mutants here show what a broken rule of seats does to the
/// group and its clients.
/// </summary>
internal sealed class JointSeatsSubject : Subject
{
    public override string Name => "joint-seats";

    public override string Unit => "entries chosen";

    public override IReadOnlyList<Enum> Probes { get; } =
    [
        .. Kit.Probes.Of<JointProbe>(), SeatsProbe.HolderLearnedOfItsTakeover, SeatsProbe.WaitingProcessWasKilled,
        SeatsProbe.ReservationWasInVain, SeatsProbe.VotersSeatWasBorrowed, SeatsProbe.FormerVotersSeatWasBorrowed,
        SeatsProbe.BorrowerWasKilled, SeatsProbe.TrimmedRowWasInserted,
        SeatsProbe.LateInsertTookTheRowsOfASuccessor, SeatsProbe.CommitWasCancelled, SeatsProbe.StandbyWasReached,
        SeatsProbe.FormerPrimaryWasReached, SeatsProbe.LostCommitsWereRecorded, SeatsProbe.DeletedRowsWereRecorded,
        SeatsProbe.SurvivorExitedForARollback, SeatsProbe.ProcessLeftARestoredDatabase, SeatsProbe.StragglerExitedWithoutARepair,
        SeatsProbe.VoterFoundItsJournalEmpty,
    ];

    public override IReadOnlyList<string> Oracles { get; } =
    [
        "L1", "L2", "R1", "R2", SeatedGroup.OneGroup, SeatedGroup.Odd, Operations.Quorum, Operations.Crashes,
        Liveness.Rule(Operations.Serves), Liveness.Rule(Operations.Settles), Liveness.Rule(RowLosses.Repairs), Operations.Survivors,
        Liveness.Rule(LastReplica.Serves), Liveness.Rule(LastReplica.Alone), Liveness.Rule(LastReplica.Decides), Operations.Replaced,
        SeatsChecker.ReadsAll,
    ];

    public override IReadOnlyList<Mutant> Mutants { get; } =
    [
        New("rule 2: journal read before the take", SeatFlaw.ReadsFirst, "R2"),
        New("rule 2: log not loaded last", SeatFlaw.LogLoadedFirst, SeatsChecker.ReadsAll),
        InDuels("rule 3: write not confirmed", SeatFlaw.RowsNotConfirmed, "R1"),
        InDuels("rule 4: messages leave without a hold", SeatFlaw.SendsWithoutAHold, "L1"),
        New("rule 7: every seat bootstraps", GroupFlaw.EverySeatBootstraps, SeatedGroup.OneGroup),
        New("rule 8: tokens not raised", GroupFlaw.TokensNotRaised, "L2"),
        new("rule 8: locks granted before format 7", request => Run(request, GroupFlaw.GrantsInFormat6, SeatFlaw.None, hasOldLog: true),
            Seeds: 100, "L2"),
        New("rule 10: rows never written again", SeatFlaw.NeverRewrites, Liveness.Rule(RowLosses.Repairs)),
        New("rule 11: no wait after a rollback", SeatFlaw.RollbackDoesNotWait, "L1"),
        New("rule 11: survivors outlive a rollback", SeatFlaw.SurvivorsOutliveARollback, Operations.Survivors),
        New("rule 11: seat that alone has lost votes never replaced", SeatFlaw.LoneLossNotReplaced, Operations.Replaced),
        New("rule 11: learners write no rows", GroupFlaw.LearnersWriteNoRows, Liveness.Rule(RowLosses.Repairs)),
        New("rule 12: seats never borrowed", SeatFlaw.NeverBorrows, Liveness.Rule(LastReplica.Serves)),
        InChanges("rule 12: former voters' seats never borrowed", SeatFlaw.FormerVotersNotBorrowed, Liveness.Rule(LastReplica.Alone)),
        New("rule 12: seats never returned", SeatFlaw.NeverReturns, Liveness.Rule(LastReplica.Alone)),
        New("rule 12: borrowed node without an acceptor of Paxos Commit", SeatFlaw.BorrowsOnlyTheLog, Liveness.Rule(LastReplica.Decides)),
        New("rule 13: loss not recorded by a process that exits", SeatFlaw.LossNotReported, "L1"),
        New("voter starts on an empty journal", SeatFlaw.EmptyVoterStarts, Liveness.Rule(Operations.Settles)),
        New("learner starts on an empty journal", SeatFlaw.EmptySpareStarts, Liveness.Rule(Operations.Settles)),
        New("spare seat without a journal keeps its id", SeatFlaw.EmptySpareKeepsItsId, Liveness.Rule(Operations.Settles)),
        InDuels("silent seat never taken", SeatFlaw.NeverTakes, Liveness.Rule(Operations.Serves)),
        New("voters never shrink to one", GroupFlaw.PolicyOfDisks, Operations.Quorum),
        New("voters grow one by one", GroupFlaw.GrowsOneByOne, SeatedGroup.Odd),
        New("voters never grow", GroupFlaw.NeverGrows, Liveness.Rule(Operations.Settles)),
        New("voters shrink for a crash", GroupFlaw.ShrinksForACrash, Operations.Crashes),
    ];

    /// <summary>Every fourth seed is a duel of a former holder and its successor. Every third begins in format 6.</summary>
    public override RunResult Run(RunRequest request) =>
        Run(request, GroupFlaw.None, SeatFlaw.None, isDuel: request.Seed % 4 == 0, hasOldLog: request.Seed % 3 == 0);

    private static RunResult Run(RunRequest request, GroupFlaw group, SeatFlaw seat, bool isDuel = false, bool hasOldLog = false) =>
        new JointRun(request, JointPlan.Of(request, isDuel), new SeatedGroupCores(group) { HasOldLog = hasOldLog }, new SeatCores(seat))
            .Run(request.Seed);

    private static Mutant InChanges(string name, SeatFlaw flaw, string oracle) => new(name,
        request => new JointRun(request, JointPlan.Of(request, isDuel: false) with { CrashesInChange = true },
            new SeatedGroupCores(GroupFlaw.None), new SeatCores(flaw)).Run(request.Seed), Seeds: 300, oracle);

    private static Mutant InDuels(string name, SeatFlaw flaw, string oracle) =>
        new(name, request => Run(request, GroupFlaw.None, flaw, isDuel: true), Seeds: 300, oracle);

    private static Mutant New(string name, SeatFlaw flaw, string oracle) =>
        new(name, request => Run(request, GroupFlaw.None, flaw), Seeds: 300, oracle);

    private static Mutant New(string name, GroupFlaw flaw, string oracle) =>
        new(name, request => Run(request, flaw, SeatFlaw.None), Seeds: 100, oracle);
}
