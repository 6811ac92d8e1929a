namespace Akka.Consensus.Core.AtomicCommit.Requests;

/// <summary>What an <see cref="Execution"/> asks its shell to do next, or how it has ended.</summary>
internal abstract record Step
{
    /// <summary>
    /// After the delay, ask for admission. Report a refusal with <see cref="Execution.OnRefusal"/>. Otherwise run a new transaction with a
    /// new id, and report with <see cref="Execution.OnOutcome"/>.
    /// </summary>
    /// <param name="Request">For <see cref="Run.Request"/>.</param>
    /// <param name="MaxSilence">For <see cref="Run.MaxSilence"/>.</param>
    /// <param name="Delay">The pause before it.</param>
    public sealed record Attempt(RequestTag Request, TimeSpan MaxSilence, TimeSpan Delay) : Step
    {
        public Run ToRun(ClientId client, long number, Transaction attempt, IReadOnlyList<Operation> operations, TimeSpan timeout) =>
            new(client, number, attempt, operations, timeout) { Request = Request, MaxSilence = MaxSilence };
    }

    /// <summary>Find the enlisted actors that cannot vote, and report with <see cref="Execution.OnDiagnosis"/>.</summary>
    public sealed record Diagnose(Transaction Transaction) : Step;

    /// <summary>Send the question to each participant, and report with <see cref="Execution.OnReceipts"/>.</summary>
    public sealed record Lookup(TimeSpan Timeout, UInt128 Key, bool IsFenced, long? BarrierSeed) : Step
    {
        /// <summary>The positions of the participants that are not asked, and count as silent. A question would only harm them.</summary>
        public IReadOnlyCollection<int> Skipped { get; init; } = [];

        public GetReceipt ToQuestion(ClientId client, long number, string participant) =>
            new(client, number, participant, Key, IsFenced, BarrierSeed);
    }

    /// <summary>Wait in admission until this participant responds, and continue with <see cref="Execution.Find"/>.</summary>
    public sealed record Await(int Participant) : Step;

    /// <summary>The request was committed. A participant whose result is not known is missing.</summary>
    public sealed record Committed(IReadOnlyDictionary<int, Operation?> Results) : Step;

    /// <summary>The request has had no effect, and no earlier attempt will have one. An overload speaks only of this call.</summary>
    public sealed record Aborted(Abort Abort) : Step;

    /// <summary>The request may have been committed, or may still be.</summary>
    /// <param name="OwnAbort">Why this call has had no effect, if only earlier calls are in doubt.</param>
    public sealed record InDoubt(Abort? OwnAbort = null) : Step;

    /// <summary>The outcome of the last attempt is lost.</summary>
    public sealed record Forgotten : Step;

    /// <summary>A participant remembers the id with other operations, which were committed or refused.</summary>
    public sealed record Mismatch(Step First) : Step;

    /// <summary>No participant remembers the request. Only after <see cref="Execution.Find"/>.</summary>
    public sealed record NotFound : Step;
}
