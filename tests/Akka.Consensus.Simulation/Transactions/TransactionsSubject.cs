using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions;

/// <summary>Atomic commit.</summary>
/// <param name="protocol">The protocol; null draws one for each seed.</param>
internal sealed class TransactionsSubject(CommitProtocol? protocol = null) : Subject
{
    public override string Name => "transactions";

    public override string Unit => "transactions decided";

    public override IReadOnlyList<Enum> Probes { get; } = TransactionProbes.Of(protocol);

    public override string Options => protocol is { } one ? $" --protocol {one}" : "";

    public override IReadOnlyList<string> Oracles { get; } =
    [
        .. TransactionChecker.All(new Bank(new World(1, FaultPlan.None, new Trace()), TransactionsPlan.None, TransactionCores.Correct))
            .Select(c => c.Id),
        "AC1", "AC2", "AC4", "P2", "P5", "once", "money", "isolation", "read-only", "journal", "D1",
        Liveness.Rule(Bank.Decided), Liveness.Rule(Bank.Answered), Liveness.Rule(Bank.Leftovers),
    ];

    public override IReadOnlyList<Mutant> Mutants { get; } =
    [
        New("told before logged", CommitProtocol.TwoPhase, new ToldBeforeLogged(), 20, "P8"),
        New("one vote too few", CommitProtocol.TwoPhase, new OneVoteTooFew(), 10, "AC2"),
        New("presumes an abort while undecided", CommitProtocol.TwoPhase, new PresumesWhileUndecided(), 50, "P8"),
        New("forgets a commit too early", CommitProtocol.TwoPhase, new ForgetsTooEarly(), 50, "P8"),
        New("abort not stored", CommitProtocol.TwoPhase, new AbortNotStored(), 10, "P8"),
        New("commit not stored", CommitProtocol.TwoPhase, new CommitNotStored(), 10, "P8"),
        New("a forgotten yes", CommitProtocol.TwoPhase, new ForgottenYes(), 10, "P8"),
        New("a forgotten no", CommitProtocol.TwoPhase, new ForgottenNo(), 10, "P8"),
        New("a forgotten vote of read-only", CommitProtocol.TwoPhase, new ForgottenReadOnly(), 10, "P8"),
        New("a forgotten decision", CommitProtocol.TwoPhase, new ForgottenDecision(), 10, "P8"),
        new("a former instance acknowledges a commit", request =>
            new TransactionsRun(request, CommitProtocol.TwoPhase, new AcknowledgesWithoutAWrite()) { HasMoves = true }.Run(request.Seed),
            200, "P8"),
        New("aborts without asking", CommitProtocol.ThreePhase, new AbortsWithoutAsking(), 1500, "AC1"),
        New("takes part after a crash", CommitProtocol.ThreePhase, new TakesPartAfterACrash(), 1500, "AC1"),
        New("a missing acceptor counted as prepared", CommitProtocol.PaxosCommit, new MissingAcceptorCounted(), 10, "P8"),
        New("a missing vote counted as prepared", CommitProtocol.PaxosCommit, new MissingVoteCounted(), 10, "P8"),
        New("votes told before they are stored", CommitProtocol.PaxosCommit, new VotesToldBeforeStored(), 10, "P8"),
        New("outcome forgotten with the votes", CommitProtocol.PaxosCommit, new OutcomeForgottenWithTheVotes(), 200, "P2"),
        New("a forgotten yes, by Paxos", CommitProtocol.PaxosCommit, new ForgottenYes(), 10, "P8"),
        New("forgotten taken for undecided", CommitProtocol.TwoPhase, new CoordinatorGuesses(), 50, "AC4"),
        New("forgotten taken for not asked", CommitProtocol.TwoPhase, new ParticipantGuesses(), 50, "AC1"),
        New("a read-only participant that left taken for one in doubt", CommitProtocol.TwoPhase,
            new OneForgetfulParticipantIsEnough(), 50, "AC1"),
        New("forgotten taken for not asked, in three phases", CommitProtocol.ThreePhase, new ParticipantGuesses(), 50, "AC4"),
        New("leave to forget told before the commit is stored", CommitProtocol.ThreePhase, new ForgetToldBeforeStored(), 50, "P8"),
        New("forgotten taken for not asked, by Paxos", CommitProtocol.PaxosCommit, new ParticipantGuesses(), 500, "AC4"),
        New("forgotten taken for no vote", CommitProtocol.PaxosCommit, new AcceptorGuesses(), 50, "P5"),
        New("one acceptor that has forgotten is enough", CommitProtocol.PaxosCommit, new AbortsForOneAcceptor(), 500, "AC1"),
        New("coordinates after amnesia", CommitProtocol.PaxosCommit, new TakesPartAfterAmnesia(), 500, "amnesia"),
        New("half of one place", CommitProtocol.PaxosCommit, new NoSlotForLeftovers(), 2000, Liveness.Rule(Bank.Leftovers)),
        New("votes left over", CommitProtocol.PaxosCommit, new VotesLeftOver(), 50, Liveness.Rule(Bank.Leftovers)),
        New("any number of requests wait", CommitProtocol.TwoPhase, new Boundless(), 50, "B1"),
        New("any number of transactions at a participant", CommitProtocol.TwoPhase, new ParticipantWithoutABound(), 50, "B1"),
        New("an abort waits for all", CommitProtocol.PaxosCommit, new AbortWaitsForAll(), 50, Liveness.Rule(Bank.Leftovers)),
        New("commits that wait for one that is lost leave no room, in two phases", CommitProtocol.TwoPhase, new CountsWhatIsDecided(), 1000,
            Liveness.Rule(Bank.Answered)),
        New("commits that wait for one that is lost leave no room, by Paxos", CommitProtocol.PaxosCommit, new CountsWhatIsDecided(), 200,
            Liveness.Rule(Bank.Answered), plan => plan is { LossAt: not null, Nodes: 1, Clients: 1 }),
        New("what is done leaves no room", CommitProtocol.PaxosCommit, new CountsWhatIsDone(), 1000, "AC3",
            plan => plan.LossAt is not null),
        New("who only reads holds nothing", CommitProtocol.PaxosCommit, new ReadersHoldNothing(), 50, "isolation",
            plan => plan is { IsExclusive: true, ReadOnlyParticipants: 50, Clients: > 2 }),
        New("who only reads holds nothing, in three phases", CommitProtocol.ThreePhase, new ReadersHoldNothing(), 50, "isolation"),
        New("one holder of a key", CommitProtocol.PaxosCommit, new OneHolderOfAKey(), 200, "isolation"),
        New("only the coordinator asked", CommitProtocol.PaxosCommit, new OnlyTheCoordinatorAsked(), 200, Liveness.Rule(Bank.Decided)),
        New("participants asked while the coordinator is at it", CommitProtocol.TwoPhase, new ParticipantsAskedAtOnce(), 1000, "AC3",
            plan => plan is { Settings.MaxOutcomeWaiters: 1, Nodes: > 1, Clients: > 2, LossAt: not null }
                && plan.ClientRetryInterval.Milliseconds == 50),
        New("forgets too soon", CommitProtocol.TwoPhase, new ForgetsTooSoon(), 50, "AC6"),
        New("what nobody has begun believed", CommitProtocol.TwoPhase, new InventedTransactionsAccepted(), 200, "AC3"),
        New("votes forgotten at anybody's word", CommitProtocol.PaxosCommit, new VotesClearedByAnybody(), 500, "AC3",
            plan => plan is { HasAttacker: true, IsForgetful: true, Nodes: 3, Clients: 1 }),
        New("an acknowledgement answered with the decision", CommitProtocol.PaxosCommit, new AcknowledgementAnswered(), 50, "B5"),
        New("what is forgotten not stored", CommitProtocol.TwoPhase, new ForgottenNotStored(), 200, "P8",
            plan => plan is { IsForgetful: true, Nodes: > 1, Questions: > 0 }),
        New("forgotten that it only reads", CommitProtocol.PaxosCommit, new ForgottenReading(), 50, "read-only"),
        New("a decision not taken back", CommitProtocol.TwoPhase, new DecisionNotRecovered(), 50, "once"),
        New("a forgotten no, seen when it votes otherwise", CommitProtocol.PaxosCommit, new ForgottenNo(), 100, "P3"),
        New("commits that a ledger does not hear of", CommitProtocol.TwoPhase, new CommitsNotTold(), 50, "money"),
        New("half-deleted rows refused", CommitProtocol.TwoPhase, new HalfDeletedRowsRefused(), 50, "journal"),
        New("half-deleted votes refused", CommitProtocol.PaxosCommit, new HalfDeletedRowsRefused(), 50, "journal"),
        New("replacing row deleted", CommitProtocol.TwoPhase, new ReplacingRowDeleted(), 500, "journal"),
        New("rows not checked", CommitProtocol.PaxosCommit, new RowsNotChecked(), 2000, "D1"),
        New("told before logged, seen by its harm", CommitProtocol.TwoPhase, new ToldBeforeLogged(), 1000, "AC1"),
        New("abort not stored, seen by its harm", CommitProtocol.TwoPhase, new AbortNotStored(), 1000, "AC1"),
        New("a forgotten yes, seen by its harm", CommitProtocol.TwoPhase, new ForgottenYes(), 1000, "AC2"),
        New("a forgotten no, seen by its harm", CommitProtocol.TwoPhase, new ForgottenNo(), 1000, "AC1"),
        New("a forgotten vote of read-only, seen by its harm", CommitProtocol.TwoPhase, new ForgottenReadOnly(), 1000, "AC2"),
        New("a missing acceptor counted as prepared, seen by its harm", CommitProtocol.PaxosCommit, new MissingAcceptorCounted(), 1000,
            "AC1", plan => plan is { Nodes: 3, Failures: 1, Timeout.TotalSeconds: < 1 }),
    ];

    public override RunResult Run(RunRequest request) =>
        new TransactionsRun(request, protocol, TransactionCores.Correct) { HasMoves = request.Seed % 2 == 0 }.Run(request.Seed);

    private static Mutant New(string name, CommitProtocol protocol, TransactionCores cores, int seeds, string oracle,
        Predicate<TransactionsPlan>? suits = null) =>
        new(name, request => new TransactionsRun(request, protocol, cores, suits).Run(request.Seed), seeds, oracle);

    private static Mutant New(string name, CommitProtocol protocol, Shell shell, int seeds, string oracle) => new(name,
        request => new TransactionsRun(request with { Shell = shell }, protocol, TransactionCores.Correct).Run(request.Seed), seeds,
            oracle);
}
