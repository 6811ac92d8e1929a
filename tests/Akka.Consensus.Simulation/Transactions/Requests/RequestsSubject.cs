using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>Branches that runs of requests should reach.</summary>
internal enum RequestProbe
{
    CommittedAtOnce,
    CommittedAfterARetry,
    RepeatGotTheFirstResults,
    ReusedIdWasRejected,
    Refused,
    Overloaded,
    TimedOut,
    NotFound,
    Forgotten,
    InDoubt,
    KeyWasHeld,
    WriterMetReaders,
    WaitedInADatabase,
    Wounded,
    LateMessageWasSealed,
    CommandWaited,
    CommandWasRefused,
    VoteWasStacked,
    StackedVoteWasAborted,
    AcceptorAskedForAPredecessor,
    MessageWaited,
}

/// <summary><c>ExecuteAsync</c>. The bank's checkers run too, and most of their mutants are in <see cref="TransactionsSubject"/>.</summary>
internal sealed class RequestsSubject : Subject
{
    public override string Name => "requests";

    public override string Unit => "calls ended";

    public override IReadOnlyList<Enum> Probes { get; } =
        [TransactionProbe.FormerInstanceResumed, .. Enum.GetValues<RequestProbe>().Cast<Enum>()];

    public override IReadOnlyList<string> Oracles { get; } =
    [
        RequestOracles.Serializable, RequestOracles.Once, RequestOracles.TrueOutcome, RequestOracles.OldestFirst, SilenceRun.Oracle,
        Liveness.Rule(RequestOracles.CallsEnd),
        ExpiryOracles.NeverApplied, Liveness.Rule(ExpiryOracles.Shrinks), EarlyReads.Oracle, "AC1", "P3",
    ];

    public override IReadOnlyList<Mutant> Mutants { get; } = [.. RequestMutants.All, .. ExpiryMutants.All, .. BatchMutants.All];

    public override RunResult Run(RunRequest request) => request.Seed % 50 == 3
        ? new SilenceRun(request, new RequestCores()).Run(request.Seed)
        : new RequestsRun(request, new RequestCores()).Run(request.Seed);
}
