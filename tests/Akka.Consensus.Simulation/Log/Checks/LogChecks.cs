using Akka.Consensus.Simulation.Checks;

namespace Akka.Consensus.Simulation.Log.Checks;

/// <summary>Every checker of a run. P5 and M1 are checked where votes are counted, in <see cref="ChosenLog"/>.</summary>
internal static class LogChecks
{
    public static List<LogChecker> All(Watch watch) =>
    [
        new PromisesNeverGoDown(watch),
        new NoVoteAfterAmnesia(watch),
        new NoVoteBelowThePromise(watch),
        new OneValueForABallot(watch),
        new AcceptsAreJustified(watch),
        new ChosenWasProposed(watch),
        new LearnedWasChosen(watch),
        new SentStateIsDurable(watch),
        new QuorumsMeet(watch),
        new ReplicasAgree(watch),
        new AppliedWithoutGaps(watch),
        new SnapshotsAreReplays(watch),
        new TrimmedIsSnapshotted(watch),
        new ReadsAreCurrent(watch),
        new OpenSessionsAreNotReportedEnded(watch),
        new AcknowledgedSurvives(watch),
        new SessionsAreTheirClients(watch),
        new ForeignReleasesDoNothing(watch),
        new TableIsExact(watch),
        new HistoryIsTrue(watch),
        new OneHolder(watch),
        new TokensRise(watch),
        new GuardedResource(watch),
        new OwnersLeaveByThemselves(watch),
        new NoSessionExpiresEarly(watch),
        new FirstInFirstOut(watch),
        new OneTokenForARequest(watch),
        new FreeMeansGranted(watch),
        new LostLocksAreKeptBack(watch),
        new ExactlyOnce(watch),
        new CommandsMakeOneChain(watch),
        new ClientsNeverGoBack(watch),
        new TokensAreHonoured(watch),
        new BelievedLocksAreHeld(watch),
        new MaxHoldIsKept(watch),
        new LosersGetNothing(watch),
        new HandOversDeposeNobodyElse(watch),
        new NothingGrowsWithoutABound(watch),
        new NoDuplicatesInFlight(watch),
        new LogProbes(watch),
    ];
}
