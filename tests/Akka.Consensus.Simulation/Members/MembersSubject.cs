using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Machines;

namespace Akka.Consensus.Simulation.Members;

/// <summary>Changes of members, lost disks, restore and recovery, beside a lock, registers and transactions.</summary>
internal sealed class MembersSubject : Subject
{
    public override string Name => "members";

    public override string Unit => "configurations begun";

    public override IReadOnlyList<Enum> Probes { get; } = [.. Kit.Probes.Of<MembersProbe>(), .. Kit.Probes.Of<OperatedMachineProbe>()];

    // L1, L2 and AC1 are checked here too. Their mutants are in the log and transaction subjects.
    public override IReadOnlyList<string> Oracles { get; } =
    [
        "R1", "R2", "R3", "R4", "R5", "R6", "R7", "R8", "R9", "R10", "R11", "M5", "amnesia",
        Liveness.Rule(MembersRun.Changes), Liveness.Rule(TemplateRun.Settles), Liveness.Rule(TemplateRun.RollsOut),
        FleetRun.Quorum, FleetRun.Sessions, FleetRun.Probation, FleetRun.Drills, FleetRun.Learners, FleetRun.Settles,
        FleetRun.GivesUp, FleetRun.Leaving, Liveness.Rule(FleetRun.Replaced), Liveness.Rule(FleetRun.Grants), FleetRun.Tolerance, "L10",
        FleetBank.Decided, FleetBank.Cleared,
        "A1", "A2", "A3", "A4", "A5", "A6", "A7", "A8", "A9",
        Liveness.Rule(MembersMachines.Flagged), Liveness.Rule(MembersMachines.Equal),
    ];

    public override IReadOnlyList<Mutant> Mutants { get; } =
    [
        New("new configuration votes before the stop-sign is chosen", new VotesBeforeTheStopSignIsChosen(), 200, "R3"),
        New("old acceptor votes after the stop-sign", new VotesAfterTheStopSign(), 50, "R2"),
        New("leader proposes behind the stop-sign", new ProposesBehindTheStopSign(), 50, "R2"),
        New("two changes at once", new TwoChangesAtOnce(), 50, "R1"),
        New("end of a configuration not stored", new SealNotStored(), 200, "R2"),
        New("quorums of two configurations mixed", new QuorumsMixed(), 50, "R4"),
        New("new voter votes without the sealed log", new VotesWithoutTheSealedLog(), 50, "R3"),
        New("learner counted as a voter", new LearnerCounted(), 100, "R4"),
        New("wiped node admitted", new WipedNodeAdmitted(), 300, "amnesia"),
        New("removed leader answers a read", new RemovedLeaderAnswers(), 500, "M5"),
        New("register acceptor votes without the merge", new RegistersNotMerged(), 500, "R6"),
        New("register acceptor does not freeze", new RegistersNotFrozen(), 500, "R6"),
        New("registers merged from one acceptor", new RegistersMergedFromOne(), 500, "R6"),
        New("id used again", new IdUsedAgain(), 500, "R5"),
        New("former voters leave early", new FormerVotersLeaveEarly(), 50, "R6"),
        New("former voters never leave", new FormerVotersNeverLeave(), 10, Liveness.Rule(MembersRun.Changes)),
        New("change done before the new voter has voted", new DoneWithoutAVote(), 1000, "R8"),
        New("restored group keeps the old epoch", new OldEpochKept(), 50, "R7"),
        new("old voter taken back after a recovery", r => Run(r with { Shell = new OldVoterTakenBack() }, new MembersCores()), 50, "R7"),
        Named("client changes to a foreign group", new OnlyEpochsCompared(), "R9"),
        Named("group bootstrapped beside a member", new WrongBootstrap(WrongBootstrap.Flaw.MembersIgnored), "R10"),
        Named("group bootstrapped by nodes that may not", new WrongBootstrap(WrongBootstrap.Flaw.ListIgnored), "R10"),
        Named("group bootstrapped without a list", new WrongBootstrap(WrongBootstrap.Flaw.EmptyListAllowsAll), "R10"),
        Named("tokens of a new group ignore the clock", new StoppedWallClock(), "R7"),
        Named("group begun before all have pledged", new WrongBootstrap(WrongBootstrap.Flaw.CompleteAlone), "R10"),
        Named("pledge given up for any higher one", new WrongBootstrap(WrongBootstrap.Flaw.VoidForAnyHigherPledge), "R10"),
        Named("void pledge kept", new WrongBootstrap(WrongBootstrap.Flaw.NeverVoid), Liveness.Rule(TemplateRun.Settles)),
        Named("removed newcomer not told", new RemovalNotTold(), Liveness.Rule(TemplateRun.Settles)),
        Named("any learner takes a silent voter's place", new NamesIgnored(succeeds: true), "R11"),
        Named("successor never takes its place", new NamesIgnored(succeeds: false), Liveness.Rule(TemplateRun.Settles)),
        Named("restarting voter is replaced", new WrongSwap(afterSeconds: 5), "R11"),
        Named("unresponsive voter is never replaced", new WrongSwap(afterSeconds: 3600), Liveness.Rule(TemplateRun.RollsOut)),
        Named("learner is ready before the replacement", new WrongSwap(isAlwaysReady: true), Liveness.Rule(TemplateRun.RollsOut)),
        Named("number of the leader counts", new LeadersNumberCounts(), "R11"),
        New("stop does not wait for the leader", FleetFlaw.StopDoesNotWait, FleetEpisode.Stops, FleetRun.Quorum),
        New("stopping learner is promoted", FleetFlaw.StoppingLearnerPromoted, FleetEpisode.Stops, FleetRun.Leaving),
        New("voters never become fewer for a stop", FleetFlaw.NeverShrinks, FleetEpisode.Stops, FleetRun.Quorum),
        New("voters never grow", FleetFlaw.NeverGrows, FleetEpisode.Stops, FleetRun.Settles),
        New("zones are ignored", FleetFlaw.ZonesIgnored, FleetEpisode.Stops, FleetRun.Settles),
        New("every node becomes a learner", FleetFlaw.EveryNodeLearns, FleetEpisode.Stops, FleetRun.Learners),
        New("restarted node votes at once", FleetFlaw.NoProbation, FleetEpisode.CrashLoop, FleetRun.Probation),
        New("downed voter is awaited", FleetFlaw.DowningIgnored, FleetEpisode.CrashLoop, Liveness.Rule(FleetRun.Replaced)),
        New("drill adopts a node", FleetFlaw.DrillAdopts, FleetEpisode.Drill, FleetRun.Drills),
        New("keep-alives wait for the disks", FleetFlaw.KeepAlivesWaitForTheDisk, FleetEpisode.HangingDisks, FleetRun.Sessions),
        New("stalled leader acknowledges without a quorum", FleetFlaw.KeepAlivesNeedNoQuorum, FleetEpisode.CutOffLeader, FleetRun.GivesUp),
        New("own pauses count as silence of others", FleetFlaw.OwnPausesCount, FleetEpisode.ShortPauses, FleetRun.Sessions),
        New("stalled leader counts its rounds from 1 again", FleetFlaw.RoundsStartAgain, FleetEpisode.LateMessages, "L10"),
        New("slow leader gives way to slow voters", FleetFlaw.SlowLeaderAlwaysGivesWay, FleetEpisode.SlowDisks, FleetRun.Sessions),
        New("ballot gets one election timeout", FleetFlaw.FixedPatience, FleetEpisode.SlowElection, Liveness.Rule(FleetRun.Grants)),
        New("keep-alives wait for the next configuration", FleetFlaw.KeepAlivesWaitBehindAStopSign, FleetEpisode.SlowHandOver,
            FleetRun.Sessions),
        New("former leader asks only the former voters", FleetFlaw.NextVotersNotAsked, FleetEpisode.SplitHandOver, "L10"),
        New("voters become fewer for a restart", FleetFlaw.ShrinksForARestart, FleetEpisode.Roll, FleetRun.Tolerance),
        New("participants prepare before the acceptors know the transaction", HandOverFlaw.NotRegistered),
        New("beginning of a two-phase commit not stored", HandOverFlaw.BeginningNotStored),
        New("abort not repeated", HandOverFlaw.AbortSentOnce),
        New("change of voters does not wait for transactions", HandOverFlaw.ChangeDoesNotWait),
        New("decision counts as handed over without a copy", HandOverFlaw.CopiesNotAwaited),
        New("node leaves without handing over", HandOverFlaw.LeavesWithoutHandOver),
        New("copied decision never ends", HandOverFlaw.NeverEnds, FleetBank.Cleared),
        New("slow state machine in the learner", new MachinesInTheLearner(), Trouble.Slow, "A1"),
        New("large state saved in the learner", new MachinesInTheLearner(), Trouble.Large, "A1"),
        New("missing state machine halts the learner", new MachinesInTheLearner(), Trouble.Missing, "A1"),
        New("command that never returns in the learner", new MachinesInTheLearner(), Trouble.PoisonHangs, "A1"),
        New("commands admitted whatever the lag", new LagIgnored(), Trouble.Slow, "A6"),
        New("map without a limit", new MachineBytesIgnored(), Trouble.Large, "A7"),
        New("commands kept without a limit", new MachineBytesIgnored(), Trouble.Unsavable, "A7"),
        New("digests never compared", DigestsMisjudged.Never, Trouble.Differs, Liveness.Rule(MembersMachines.Flagged)),
        New("digests of different checks compared", DigestsMisjudged.AcrossChecks, Trouble.None, "A3"),
        New("state without its locale made final", new LocaleIgnored(), Trouble.LacksLocale, "A9"),
        New("voters without the locale outvote", DigestsMisjudged.WithoutLocales, Trouble.LacksLocale, "A3"),
        New("copy that differs answers", new DifferingCopyAnswers(), Trouble.Differs, "A4"),
        New("version of one voter in effect", new VersionOfOneVoter(), Trouble.RollOut, "A5"),
        New("command applied before its version", new VersionNotAwaited(), Trouble.RollOut, "A5"),
        New("keys outlive their session", new KeysOutliveTheirSession(), Trouble.None, "A2"),
        New("skip ignored", new OperatorIgnored(), Trouble.PoisonFails, Liveness.Rule(MembersMachines.Equal)),
        New("learners never compared", new LearnersNotCompared(), Trouble.Differs, Liveness.Rule(MembersMachines.Flagged), seeds: 100),
        New("ready while a state machine replays", new ReadyWhileReplaying(), Trouble.RollOut, "A8"),
        New("skip without confirmations", new SkipsWithoutConfirmations(), Trouble.Uneven, "A2", seeds: 50),
        New("skip without asking the learners", new SkipsWithoutLearners(), Trouble.Uneven, "A2", seeds: 200),
        New("restarted member confirms a hold", new EarlierProcessesForgotten(), Trouble.Uneven, "A2", seeds: 200),
        New("repair ignored", new OperatorIgnored(), Trouble.Differs, Liveness.Rule(MembersMachines.Equal)),
        New("retirement ignored", new OperatorIgnored(), Trouble.Abandoned, Liveness.Rule(MembersMachines.Equal)),
    ];

    /// <summary>In every fifth run the nodes have names, unless it is calm. Every tenth is that of a fleet.</summary>
    public override RunResult Run(RunRequest request)
    {
        if (request.Seed % 20 == 19)
            return new FleetRun(request, new MembersCores()).Run(request.Seed);
        if (request.Seed % 20 == 9)
            return new FleetRun(request, new MembersCores()).RunWithBank(request.Seed);
        return request.Seed % 5 == 2 && PlanOf(request) is { Machines: not { IsCalm: true } } plan
            ? new TemplateRun(request, plan, new MembersCores()).Run(request.Seed)
            : Run(request, new MembersCores());
    }

    private static MembersPlan PlanOf(RunRequest request) => MembersPlan.Of(request).WithMap(request.Seed, calm: null);

    private static Mutant New(string name, FleetFlaw flaw, FleetEpisode episode, string oracle) =>
        new(name, r => new FleetRun(r, new WrongFleet(flaw)).Run(r.Seed, episode), Seeds: 100, oracle);

    private static Mutant New(string name, HandOverFlaw flaw, string oracle = FleetBank.Decided) =>
        new(name, r => new FleetRun(r, new WrongHandOver(flaw)).RunWithBank(r.Seed), Seeds: 200, oracle);

    private static Mutant Named(string name, MembersCores cores, string oracle) =>
        new(name, r => new TemplateRun(r, MembersPlan.Of(r), cores).Run(r.Seed), Seeds: 400, oracle);

    private static Mutant New(string name, MembersCores cores, int seeds, string oracle) => new(name, r => Run(r, cores), seeds, oracle);

    private static Mutant New(string name, MembersCores cores, Trouble calm, string oracle, int seeds = 20) =>
        new(name, r => new MembersRun(r, cores, calm).Run(r.Seed), seeds, oracle);

    private static RunResult Run(RunRequest request, MembersCores cores) => new MembersRun(request, cores).Run(request.Seed);
}
