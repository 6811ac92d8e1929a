using Akka.Consensus.Simulation.Checks;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Log.Mutants;

namespace Akka.Consensus.Simulation.Log.Runs;

/// <summary>The known-wrong variants of the log's cores and of the shell that drives them.</summary>
internal static class LogMutants
{
    /// <summary>A core detected an impossible state and stopped.</summary>
    private const string Stopped = "invariant";

    /// <summary>The oracles for actual harm: two values chosen, replicas that differ, two owners, a false answer.</summary>
    private static readonly string[] Harm = ["P5", "M1", "M2", "M4", "M7", "L1", "L10"];

    public static IReadOnlyList<Mutant> All { get; } =
    [
        New("promise not persisted", new PromiseNotPersisted(), 10, "P8"),
        New("promise not persisted, seen after a restart", new PromiseNotPersisted(), 10, "P1"),
        New("promise not persisted, seen by the core itself", new PromiseNotPersisted(), 20, Stopped),
        New("accepted sent before durable", new AcceptedSentBeforeDurable(), 10, "P8"),
        New("accepted sent before durable, seen by its harm", new AcceptedSentBeforeDurable(), 20, Harm),
        New("accepts below the promise", new AcceptsBelowThePromise(), 500, "P2"),
        New("accepts below the promise, seen by its harm", new AcceptsBelowThePromise(), 50, Harm),
        New("accepted ballot taken with part of the log", new BallotTakenOnWithPartOfTheLog(), 50, "P3"),
        New("ballot reused after restart", new BallotReused(), 20, "P3"),
        New("phase-1 quorum too small by one", new PhaseOneQuorumTooSmall(), 10, "P9"),
        New("phase-1 quorum too small by one, seen by its harm", new PhaseOneQuorumTooSmall(), 500, Harm),
        New("phase-2 quorum too small by one", new PhaseTwoQuorumTooSmall(), 10, "P7"),
        New("phase-2 quorum too small by one, seen by clients", new PhaseTwoQuorumTooSmall(), 10, "M6"),
        New("phase-2 quorum too small by one, seen by its harm", new PhaseTwoQuorumTooSmall(), 20, Harm),
        New("a promise counted twice", new PromiseCountedTwice(), 50, "P9"),
        New("a promise counted twice, seen by its harm", new PromiseCountedTwice(), 400, Harm),
        New("a stale promise counted", new StalePromiseCounted(), 400, "P4"),
        New("newest value ignored in phase 2", new NewestLogIgnored(), 50, "P4"),
        New("newest value ignored in phase 2, seen by its harm", new NewestLogIgnored(), 100, Harm),
        New("vote after amnesia", new VoteAfterAmnesia(), 100, "amnesia"),
        New("vote after amnesia, seen by its harm", new VoteAfterAmnesia(), 1000, Harm),
        New("role goes on after a failed write", new GoesOnAfterAFailedWrite(), 20, "P8"),
        New("role goes on after a failed write, seen in its journal", new GoesOnAfterAFailedWrite(), 50, DurableAcceptor.Id),
        New("role goes on after a failed write, seen by its harm", new GoesOnAfterAFailedWrite(), 100, Harm),
        New("request altered", new RequestAltered(), 10, "P6"),
        New("deposed leader answers", new DeposedLeaderAnswers(), 500, "M7"),
        New("a gap applied", new GapApplied(), 200, "M3"),
        New("snapshot without sessions", new SnapshotWithoutSessions(), 50, "M2"),
        New("snapshot without tokens", new SnapshotWithoutTokens(), 50, "S1"),
        New("trimmed too early", new TrimmedTooEarly(), 50, "S2"),
        New("log kept for want of a snapshot", new LogKeptForWantOfASnapshot(), 200, "B1"),
        New("half a snapshot installed", new HalfASnapshotInstalled(), 200, Stopped),
        New("damaged snapshot believed", new DamagedSnapshotAccepted(), 500, "M2", Stopped),
        New("phase 1 that waits for every voter", new PhaseOneWaitsForAll(), 50, Liveness.Rule(Recovery.Leader)),
        New("rows not checked", new RowsNotChecked(), 100, "D1"),
        New("release without its token", new ReleaseWithoutItsToken(), 20, "L7"),
        New("release without its token, seen by its owner", new ReleaseWithoutItsToken(), 20, "L4"),
        New("cancelled waiter granted", new CancelledWaiterGranted(), 50, "L6"),
        New("token restarted when a name is forgotten", new TokenRestarted(), 20, "L2"),
        New("token restarted when a name is forgotten, seen by the resource", new TokenRestarted(), 50, "L3"),
        New("new token on a retry", new NewTokenOnARetry(), 50, "L8"),
        New("new token on a retry, seen by its answer", new NewTokenOnARetry(), 50, "M4"),
        New("command carried out again on a retry", new CommandTwiceOnARetry(), 500, "M8"),
        New("causal read that does not look at its token", new TokenNotLookedAt(), 500, "C3"),
        New("sequential read that goes back after a change of node", new SeenForgottenWithTheNode(), 500, "C2"),
        New("replica that is behind answers", new AnswersThoughBehind(), 500, "C2"),
        New("what anybody asks in the name of a session done", new SessionOfAnybody(), 20, "L12"),
        New("another's session kept", new SessionKeptByAnybody(), 50, "L12"),
        New("half-deleted rows refused", new HalfDeletedRowsRefused(), 50, "journal"),
        New("half-deleted rows taken back", new HalfDeletedRowsTakenBack(), 50, Stopped),
        New("replacing row deleted", new ReplacingRowDeleted(), 50, "journal"),
        New("driver sends before it stores", new SendsBeforeItStores(), 10, "P8"),
        New("driver sends before it stores, seen by its harm", new SendsBeforeItStores(), 50, Harm),
        New("text that is no valid UTF-16 let in", new TextNotChecked(), 50, "P3", "P7", "M2", Stopped),
        New("batch beyond its limit in bytes", new BatchBeyondItsBytes(), 50, "B3"),
        New("answers of any length in one message", new AnswersOfAnyLength(), 500, "B3"),
        New("sender of a message believed", new ClaimedSenderTrusted(), 50, "P7"),
        New("entries held back for ever", new RemindersLost(), 500, Liveness.Rule(Recovery.NothingPending),
            Liveness.Rule(Recovery.Answers)),
        New("permits counted in numbers that wrap", new PermitsThatWrap(), 50, "L1"),
        New("delay of a re-entry forgotten", new DelayOfAReentryForgotten(), 100, "L11"),
        New("taken away without a bound", new RevokedWithoutABound(), 200, "B1"),
        New("order lost on a retry", new OrderLostOnARetry(), 100, "L6"),
        New("readers beside a writer", new ReadersBesideAWriter(), 50, "L1"),
        New("readers never let in", new ReadersNeverLetIn(), 50, "L9"),
        New("more permits than there are", new MorePermitsThanThereAre(), 50, "L1"),
        New("deadlock not seen", new DeadlockNotSeen(), 50, "M4"),
        New("lost lock not kept back", new LostLockNotKeptBack(), 100, "L1"),
        New("delay of a lost lock ended at once", new DelayEndedAtOnce(), 100, "L11"),
        New("kept-back lock freed with any token", new KeptBackLockFreedWithAnyToken(), 200, "L11"),
        New("delay restarted by each leader", new DelayRestartedByEachLeader(), 100, Liveness.Rule(Departure.LostLock)),
        New("held too long, and given back as if in time", new PastMaxHoldReleasedAsIfInTime(), 200, "L11"),
        New("delay of a lost session ended at once", new DelayOfALostSessionEndedAtOnce(), 500, "L11"),
        New("losers go on waiting", new LosersGoOnWaiting(), 3000, "L17"),
        New("losers stay in line", new LosersStayQueued(), 1000, "L6"),
        New("word of a release given to others", new NoteGivenToOthers(), 500, "L15"),
        New("mute leader stays", new MuteLeaderStays(), 40, Liveness.Rule(LearnerLoss.Successor)),
        New("suspicion believed at once", new WrongGrace(0), 200, Liveness.Rule(Suspicions.Harmless)),
        New("suspicion ignored", new WrongGrace(1), 100, Liveness.Rule(Suspicions.Successor)),
        New("time to live not restarted at a change of leader", new TimeToLiveNotRestarted(), 100, "L5"),
        New("expiring session kept", new ExpiringSessionKept(), 2000, "L5"),
        New("silence not taken back", new IdlenessNotEnded(), 500, "L5"),
        New("expiry outside the log", new ExpiryOutsideTheLog(), 100, "M5"),
        New("client's deadline counted from the answer", new DeadlineCountedFromTheAnswer(), 4000, "L10"),
        New("drift of clocks not allowed for", new DriftNotAllowedFor(), 4000, "L10"),
        New("client that comes back numbers its attempts as before", new AttemptsNumberedAsBefore(), 500, "L5", "L10"),
        New("losses not told", new LossesNotTold(), 20, "L16"),
        New("longest hold forgotten", new LongestHoldForgotten(), 20, "L14"),
        New("tokens leave numbers out", new NumbersLeftOut(), 10, "L15"),
        New("stale request to take over believed", new StaleTakeOverAccepted(), 1000, "E1"),
        New("nobody asked to take over", new NobodyAskedToTakeOver(), 200, Liveness.Rule(Departure.Successor)),
        New("refused and never asked again", new RefusedNeverAskedAgain(), 50, Liveness.Rule(Recovery.NothingPending)),
        New("repeats of what a lost ballot proposed dropped", new RepeatsOfALostBallotDropped(), 100,
            Liveness.Rule(Recovery.NothingPending)),
        New("repeats proposed while the first is on its way", new RepeatsProposed(), 20, "B2"),
        New("few ballots followed", new FollowsFewBallots(), 200, Liveness.Rule(Recovery.FewBallots)),
        New("no snapshot believed", new NoSnapshotAccepted(), 200, Liveness.Rule(Recovery.EqualReplicas)),
        New("sessions expire late", new SessionsExpireLate(), 100, Liveness.Rule(Recovery.LocksOfTheDead)),
        New("new leader ignored, and asked again too late", new IgnoresNewLeader(), 200, Liveness.Rule(Departure.Meanwhile)),
        New("asked again too late", new AsksAgainLate(), 200, Liveness.Rule(Recovery.Answers)),
        New("newest value ignored in phase 2, seen when another is chosen", new NewestLogIgnored(), 200, "P5"),
        New("newest value ignored in phase 2, seen by a vote against what is chosen", new NewestLogIgnored(), 200, "M1"),
        New("queue without a bound", new QueueWithoutABound(), 20, "B1"),
        New("learner asked without a bound", new LearnerAskedWithoutABound(), 2000, "B1"),
    ];

    private static Mutant New(string name, LogCores cores, int seeds, params IReadOnlyList<string> by) =>
        new(name, request => LogRun.Of(request, cores), seeds, by);

    private static Mutant New(string name, Shell shell, int seeds, params IReadOnlyList<string> by) =>
        new(name, request => LogRun.Of(request with { Shell = shell }, LogCores.Correct), seeds, by);
}
