using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Seats;

/// <summary>Voters whose ids and journals are in the application's database. The mutants name the rules of seats that they break.</summary>
internal sealed class SeatsSubject : Subject
{
    public override string Name => "seats";

    public override string Unit => "configurations begun";

    public override IReadOnlyList<Enum> Probes { get; } = [.. Kit.Probes.Of<SeatsProbe>()];

    public override IReadOnlyList<string> Oracles { get; } =
    [
        SeatsChecker.OneHolder, SeatsChecker.Original, SeatsChecker.ReadsAll, SeatsChecker.Fenced, SeatsChecker.NoGap,
        SeatsChecker.OneFounder, SeatsChecker.Kept, SeatsRun.Recovers, SeatsRun.NoWait, SeatsRun.Bounded,
        "L2", SeatedGroupRun.OneGroup, SeatedGroupRun.Odd, SeatedGroupRun.Quorum, SeatedGroupRun.Crashes,
        Liveness.Rule(SeatedGroupRun.Settles),
    ];

    public override IReadOnlyList<Mutant> Mutants { get; } =
    [
        New("rule 1: seat taken after half the wait", SeatFlaw.TakesEarly, SeatsChecker.OneHolder),
        New("rule 1: overlapping waits added", SeatFlaw.AddsOverlappingWaits, SeatsChecker.OneHolder),
        New("rule 1: deleted row trusted", SeatFlaw.TrustsDeletedRows, SeatsChecker.Original),
        New("rule 2: journal read before the take", SeatFlaw.ReadsFirst, SeatsChecker.ReadsAll),
        New("rule 3: write not confirmed", SeatFlaw.RowsNotConfirmed, SeatsChecker.Fenced),
        New("rule 4: hold confirmed despite a challenge", SeatFlaw.ChallengeIgnored, SeatsChecker.OneHolder),
        New("rule 4: clock drift ignored", SeatFlaw.DriftIgnored, SeatsChecker.OneHolder),
        New("rule 5: snapshots numbered by the clock", SeatFlaw.SnapshotsNumberedByTheClock, SeatsChecker.ReadsAll),
        New("rule 5: snapshot not confirmed", SeatFlaw.SnapshotsNotConfirmed, SeatsChecker.Fenced),
        New("rule 6: hold lasts beyond the release", SeatFlaw.HoldsWhileReleasing, SeatsChecker.OneHolder),
        New("rule 7: any id of the first seat bootstraps", SeatFlaw.AnyIdOfTheFirstSeatFounds, SeatsChecker.OneFounder),
        New("rule 7: every seat bootstraps", GroupFlaw.EverySeatBootstraps, SeatedGroupRun.OneGroup),
        New("rule 8: tokens not raised", GroupFlaw.TokensNotRaised, "L2"),
        New("rule 9: rows not checked after a failure", SeatFlaw.RowsNotChecked, SeatsChecker.NoGap),
        New("journal of a member discarded", SeatFlaw.DiscardsMembers, SeatsChecker.Kept),
        New("journal with transactions discarded", SeatFlaw.DiscardsTransactions, SeatsChecker.Kept),
        New("silent seat never taken", SeatFlaw.NeverTakes, SeatsRun.Recovers),
        New("seat never released", SeatFlaw.NeverReleases, SeatsRun.NoWait),
        New("table never trimmed", SeatFlaw.TableNotTrimmed, SeatsRun.Bounded),
        New("voters never shrink to one", GroupFlaw.PolicyOfDisks, SeatedGroupRun.Quorum),
        New("voters grow one by one", GroupFlaw.GrowsOneByOne, SeatedGroupRun.Odd),
        New("voters never grow", GroupFlaw.NeverGrows, Liveness.Rule(SeatedGroupRun.Settles)),
        New("voters shrink for a crash", GroupFlaw.ShrinksForACrash, SeatedGroupRun.Crashes),
    ];

    /// <summary>Every fifth run has Paxos instead of the database.</summary>
    public override RunResult Run(RunRequest request) => request.Seed % 5 == 0
        ? new SeatedGroupRun(request, new SeatedGroupCores()).Run(request.Seed)
        : new SeatsRun(request, new SeatCores()).Run(request.Seed);

    private static Mutant New(string name, SeatFlaw flaw, string oracle) =>
        new(name, request => new SeatsRun(request, new SeatCores(flaw)).Run(request.Seed), Seeds: 1000, oracle);

    private static Mutant New(string name, GroupFlaw flaw, string oracle) =>
        new(name, request => new SeatedGroupRun(request, new SeatedGroupCores(flaw)).Run(request.Seed), Seeds: 100, oracle);
}
