using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Seats;

/// <summary>Processes that take seats in the application's database. The mutants name the rules of seats that they break.</summary>
internal sealed class SeatsSubject : Subject
{
    public override string Name => "seats";

    public override string Unit => "configurations begun";

    public override IReadOnlyList<Enum> Probes { get; } =
        [.. Kit.Probes.Of<SeatsProbe>().Except([SeatsProbe.SurvivorExitedForARollback, SeatsProbe.VoterFoundItsJournalEmpty])];

    public override IReadOnlyList<string> Oracles { get; } =
    [
        SeatsChecker.OneHolder, SeatsChecker.Original, SeatsChecker.ReadsAll, SeatsChecker.Fenced, SeatsChecker.NoGap,
        SeatsChecker.OneFounder, SeatsChecker.Kept, SeatsChecker.EndsInTime, SeatsChecker.NoFalseLoss, SeatsRun.Recovers, SeatsRun.NoWait,
        SeatsRun.Bounded, RowLosses.Repairs, RowLosses.NoFounding, RowLosses.GivesWay, RowLosses.Reports,
        HistoryChecker.OwnHistory, HistoryChecker.OwnDatabase,
    ];

    public override IReadOnlyList<Mutant> Mutants { get; } =
    [
        New("rule 1: seat taken after half the wait", SeatFlaw.TakesEarly, SeatsChecker.OneHolder),
        New("rule 1: overlapping waits added", SeatFlaw.AddsOverlappingWaits, SeatsChecker.OneHolder),
        New("rule 2: journal read before the take", SeatFlaw.ReadsFirst, SeatsChecker.ReadsAll),
        New("rule 3: write not confirmed", SeatFlaw.RowsNotConfirmed, SeatsChecker.Fenced),
        New("rule 3: read begun before the commit", SeatFlaw.ReadsBeforeTheCommit, SeatsChecker.Fenced),
        New("rule 3: own rows not counted", SeatFlaw.OwnRowsNotCounted, SeatsChecker.ReadsAll),
        New("rule 4: hold confirmed despite a challenge", SeatFlaw.ChallengeIgnored, SeatsChecker.OneHolder),
        New("rule 4: clock drift ignored", SeatFlaw.DriftIgnored, SeatsChecker.OneHolder),
        New("rule 4: hold timed from the answer", SeatFlaw.HoldTimedFromTheAnswer, SeatsChecker.EndsInTime),
        New("rule 5: snapshots numbered by the clock", SeatFlaw.SnapshotsNumberedByTheClock, SeatsChecker.ReadsAll),
        New("rule 5: snapshot not confirmed", SeatFlaw.SnapshotsNotConfirmed, SeatsChecker.Fenced),
        New("rule 6: hold lasts beyond the release", SeatFlaw.HoldsWhileReleasing, SeatsChecker.OneHolder),
        New("rule 7: any id of the first seat bootstraps", SeatFlaw.AnyIdOfTheFirstSeatFounds, SeatsChecker.OneFounder),
        New("rule 7: group bootstrapped beside rows of seats", SeatFlaw.FoundsBesideRemains, RowLosses.NoFounding),
        New("rule 9: read renews the hold", SeatFlaw.ReadRenewsTheHold, SeatsChecker.EndsInTime),
        New("rule 9: cancelled update trusted", SeatFlaw.CancelledUpdateTrusted, SeatsChecker.Original),
        New("rule 9: slow insert trusted", SeatFlaw.CancelledInsertTrusted, SeatsChecker.ReadsAll),
        New("rule 9: warning of a cancelled insert ignored", SeatFlaw.WarningIgnored, SeatsChecker.ReadsAll),
        New("rule 9: row found by a retry trusted", SeatFlaw.FoundRowTrusted, SeatsChecker.ReadsAll),
        New("rule 9: replay not confirmed", SeatFlaw.ReplayNotConfirmed, SeatsChecker.ReadsAll),
        New("rule 9: latest snapshot not confirmed", SeatFlaw.LatestSnapshotNotConfirmed, SeatsChecker.ReadsAll),
        New("rule 10: row before a write not checked", SeatFlaw.RowBeforeNotChecked, SeatsChecker.NoGap),
        New("rule 10: rows counted on any server", SeatFlaw.LossBelievedFromARead, SeatsChecker.NoFalseLoss),
        New("rule 10: old rows never counted", SeatFlaw.NeverAudits, RowLosses.Repairs),
        New("rule 10: rows never written again", SeatFlaw.NeverRewrites, RowLosses.Repairs),
        New("rule 12: seat borrowed before it is free", SeatFlaw.BorrowsASilentSeat, SeatsChecker.OneHolder),
        New("rule 12: borrowed seat freed before its hold ends", SeatFlaw.FreesARunningLoan, SeatsChecker.OneHolder),
        New("rule 13: rows written back without a hold", SeatFlaw.RepairsWithoutAHold, HistoryChecker.OwnHistory),
        New("rule 13: table from before the take overwritten", SeatFlaw.RepairsBeforeItsTake, HistoryChecker.OwnHistory),
        New("rule 13: unknown take overwritten", SeatFlaw.RepairsOverUnknownTakes, HistoryChecker.OwnHistory),
        New("rule 13: rows counted, but not compared", SeatFlaw.RowsNotCompared, HistoryChecker.OwnHistory),
        New("rule 13: write sent long after the last check", SeatFlaw.WritesAfterAPause, HistoryChecker.OwnHistory),
        New("rule 13: loss recorded during a restore", SeatFlaw.IndexIgnored, HistoryChecker.OwnHistory),
        New("rule 13: loss of a seat without a hold not recorded", SeatFlaw.LateLossNotReported, RowLosses.Reports),
        New("rule 13: process stays beside another history", SeatFlaw.NeverGivesWay, RowLosses.GivesWay),
        New("rule 14: any recent address contacted", SeatFlaw.ContactsAnyRecentAddress, HistoryChecker.OwnDatabase),
        New("journal of a member discarded", SeatFlaw.DiscardsMembers, SeatsChecker.Kept),
        New("journal with transactions discarded", SeatFlaw.DiscardsTransactions, SeatsChecker.Kept),
        New("silent seat never taken", SeatFlaw.NeverTakes, SeatsRun.Recovers),
        New("seat never released", SeatFlaw.NeverReleases, SeatsRun.NoWait),
        New("table never trimmed", SeatFlaw.TableNotTrimmed, SeatsRun.Bounded),
    ];

    public override RunResult Run(RunRequest request) => new SeatsRun(request, new SeatCores()).Run(request.Seed);

    private static Mutant New(string name, SeatFlaw flaw, string oracle) =>
        new(name, request => new SeatsRun(request, new SeatCores(flaw)).Run(request.Seed), Seeds: 1000, oracle);
}
