using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Seats;

/// <summary>Processes that take seats in the application's database. The mutants name the rules of seats that they break.</summary>
internal sealed class SeatsSubject : Subject
{
    public override string Name => "seats";

    public override string Unit => "configurations begun";

    public override IReadOnlyList<Enum> Probes { get; } = [.. Kit.Probes.Of<SeatsProbe>()];

    public override IReadOnlyList<string> Oracles { get; } =
    [
        SeatsChecker.OneHolder, SeatsChecker.Original, SeatsChecker.ReadsAll, SeatsChecker.Fenced, SeatsChecker.NoGap,
        SeatsChecker.OneFounder, SeatsChecker.Kept, SeatsChecker.EndsInTime, SeatsRun.Recovers, SeatsRun.NoWait, SeatsRun.Bounded,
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
        New("rule 4: hold timed from the answer", SeatFlaw.HoldTimedFromTheAnswer, SeatsChecker.EndsInTime),
        New("rule 5: snapshots numbered by the clock", SeatFlaw.SnapshotsNumberedByTheClock, SeatsChecker.ReadsAll),
        New("rule 5: snapshot not confirmed", SeatFlaw.SnapshotsNotConfirmed, SeatsChecker.Fenced),
        New("rule 6: hold lasts beyond the release", SeatFlaw.HoldsWhileReleasing, SeatsChecker.OneHolder),
        New("rule 7: any id of the first seat bootstraps", SeatFlaw.AnyIdOfTheFirstSeatFounds, SeatsChecker.OneFounder),
        New("rule 9: rows not checked after a failure", SeatFlaw.RowsNotChecked, SeatsChecker.NoGap),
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
