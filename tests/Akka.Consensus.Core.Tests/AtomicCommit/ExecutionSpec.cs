using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Backpressure;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Xunit;

namespace Akka.Consensus.Core.Tests.AtomicCommit;

/// <summary>What a call with an id concludes from the reports of its two participants.</summary>
public sealed class ExecutionSpec
{
    private const bool InTime = true;
    private const bool Late = false;

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);
    private static readonly RequestTag Tag = new(Key: 1, Digest: 1, Timestamp: 1, IsRepeatable: true);
    private static readonly Transaction Attempt = new(new("t"), 1, CommitProtocol.TwoPhase, new("n1"), ["a", "b"], [], 1);

    [Theory]
    [InlineData("only asks", "commit commit", InTime, "Committed 2")]
    [InlineData("only asks", "commit dropped", InTime, "Committed 1")]
    [InlineData("only asks", "commit none", InTime, "Lookup")]
    [InlineData("only asks", "commit silent", InTime, "Await 1")]
    [InlineData("only asks", "commit silent", Late, "Committed 1")]
    [InlineData("only asks", "foreign none", InTime, "Mismatch")]
    [InlineData("only asks", "refusal silent", InTime, "Aborted Refused")]
    [InlineData("only asks", "none none", InTime, "NotFound")]
    [InlineData("only asks", "none silent", InTime, "Await 1")]
    [InlineData("only asks", "none silent", Late, "InDoubt")]
    [InlineData("has committed", "none none", InTime, "Committed 0")]
    [InlineData("has committed", "silent silent", Late, "Committed 0")]
    [InlineData("is forgotten", "none none", InTime, "Attempt")]
    [InlineData("is forgotten", "commit commit", InTime, "Committed 2")]
    [InlineData("is forgotten", "none silent", InTime, "Await 1")]
    [InlineData("is forgotten", "none silent", Late, "InDoubt")]
    [InlineData("Repeated", "none none", InTime, "Forgotten")]
    [InlineData("Repeated", "none silent", Late, "InDoubt")]
    [InlineData("Refused", "refusal silent", InTime, "Aborted Refused")]
    [InlineData("Refused", "silent silent", InTime, "Await 0")]
    [InlineData("Refused", "refusal? silent", InTime, "Await 1")]
    [InlineData("Refused", "refusal? silent", Late, "InDoubt Refused")]
    [InlineData("Refused", "refusal? none?", InTime, "Aborted Refused")]
    [InlineData("only asks", "refusal? silent", Late, "InDoubt")]
    [InlineData("gets no turn", "none? skipped", InTime, "InDoubt Overloaded")]
    [InlineData("Failed", "none? silent", InTime, "Await 1")]
    [InlineData("Timeout", "none? silent", Late, "InDoubt Timeout")]
    [InlineData("Precondition", "none? none?", InTime, "Aborted Precondition")]
    [InlineData("Refused", "refusal foreign", InTime, "Mismatch")]
    [InlineData("Overloaded", "none silent", InTime, "Aborted Overloaded")]
    [InlineData("Overloaded", "silent silent", InTime, "InDoubt Overloaded")]
    [InlineData("gets no turn", "commit skipped", InTime, "Lookup")]
    [InlineData("gets no turn", "none skipped", InTime, "Aborted Overloaded")]
    [InlineData("gets no turn", "silent skipped", InTime, "InDoubt Overloaded")]
    [InlineData("gets no turn, and suspects both", "skipped skipped", InTime, "InDoubt Overloaded")]
    [InlineData("Failed", "none silent", InTime, "Aborted Failed")]
    [InlineData("Failed", "silent silent", InTime, "Await 0")]
    [InlineData("Failed", "silent silent", Late, "InDoubt Failed")]
    [InlineData("Timeout", "none silent", Late, "Aborted Timeout")]
    [InlineData("Timeout", "silent silent", Late, "InDoubt Timeout")]
    [InlineData("waits in vain", "skipped none", Late, "Aborted Timeout")]
    [InlineData("waits in vain", "skipped silent", Late, "InDoubt Timeout")]
    [InlineData("finds both broken", "skipped skipped", InTime, "InDoubt Failed")]
    [InlineData("resolves, and finds both broken", "silent silent", InTime, "Await 0")]
    [InlineData("resolves an overload", "silent silent", InTime, "Await 0")]
    [InlineData("resolves an overload", "none silent", InTime, "Aborted Overloaded")]
    public void The_reports_should_decide_the_next_step(string call, string reports, bool isInTime, string expected)
    {
        var (execution, now) = (new Execution(Tag, Deadline, new CommitSettings()), isInTime ? TimeSpan.Zero : Deadline);
        var lookup = Assert.IsType<Step.Lookup>(Reach(call, execution, now));

        var next = execution.OnReceipts(now, [.. reports.Split(' ').Select(ReportOf)]);

        Assert.Equal(expected, Describe(next));
        Assert.Equal(reports.Split(' ').Select(report => report == "skipped"), [lookup.Skipped.Contains(0), lookup.Skipped.Contains(1)]);
    }

    [Theory]
    [InlineData("gets no turn", false, false)]
    [InlineData("Overloaded", false, false)]
    [InlineData("Refused", false, false)]
    [InlineData("only asks", true, false)]
    [InlineData("is forgotten", true, false)]
    [InlineData("Failed", true, true)]
    [InlineData("resolves an overload", false, false)]
    public void A_lookup_should_write_only_what_its_answer_needs(string call, bool isFenced, bool raisesBarrier)
    {
        var lookup = Assert.IsType<Step.Lookup>(Reach(call, new Execution(Tag, Deadline, new CommitSettings()), TimeSpan.Zero));

        Assert.Equal((isFenced, raisesBarrier), (lookup.IsFenced, lookup.BarrierSeed is not null));
    }

    [Fact]
    public void A_call_with_a_generated_id_should_be_refused_without_a_lookup()
    {
        var execution = new Execution(Tag with { IsRepeatable = false }, Deadline, new CommitSettings());

        Assert.Equal("Aborted Overloaded", Describe(Reach("gets no turn", execution, TimeSpan.Zero)));
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 5)]
    public void A_forgotten_attempt_should_not_be_repeated_if_its_receipts_may_be_gone(bool isRepeatable, int minutes)
    {
        var execution = new Execution(Tag with { IsRepeatable = isRepeatable }, TimeSpan.MaxValue, new CommitSettings());
        var now = TimeSpan.FromMinutes(minutes);
        Reach("is forgotten", execution, now);

        Assert.IsType<Step.Forgotten>(execution.OnReceipts(now, [ReportOf("none"), ReportOf("none")]));
    }

    [Fact]
    public void A_fetched_result_should_stay_although_its_participant_drops_it()
    {
        var (execution, commit) = (new Execution(Tag, Deadline, new CommitSettings()), ReportOf("commit")!);
        execution.OnReceipts(TimeSpan.Zero, [commit with { Receipt = commit.Receipt! with { Result = Operation.None } }, null]);

        Assert.Equal("Committed 2", Describe(execution.OnReceipts(TimeSpan.Zero, [ReportOf("dropped"), commit])));
    }

    /// <summary>Leads a call to its first lookup. The name of a cause stands for an attempt that was aborted for it.</summary>
    private static Step Reach(string call, Execution execution, TimeSpan now)
    {
        var (ticket, overload) = (execution.NewTicket(Attempt.Participants), new Abort(AbortCause.Overloaded, 0, "why"));
        if (call is not ("only asks" or "resolves an overload" or "resolves, and finds both broken"))
            execution.Start(TimeSpan.Zero);
        return call switch
        {
            "only asks" => execution.Find(now),
            "resolves an overload" => execution.OnAbort(now, overload),
            "has committed" => execution.OnOutcome(now, Attempt, new Outcome(1, Decision.Commit, Reason: null)),
            "is forgotten" => execution.OnOutcome(now, Attempt, new OutcomeForgotten(1)),
            "gets no turn" => execution.OnRefusal(now, new Verdict(ticket, overload) { ToAsk = 0 }),
            "gets no turn, and suspects both" => execution.OnRefusal(now, new Verdict(ticket, overload)),
            "waits in vain" => execution.OnRefusal(now, new Verdict(ticket, overload with { Cause = AbortCause.Timeout })),
            "finds both broken" or "resolves, and finds both broken" =>
                execution.OnDiagnosis(now, Attempt.Participants, [new("a", "cannot start."), new("b", "cannot start.")]),
            _ => execution.OnAbort(now, overload with { Cause = Enum.Parse<AbortCause>(call) }),
        };
    }

    /// <summary>A question mark stands for a participant that has forgotten some ids.</summary>
    private static ReceiptReport? ReportOf(string report)
    {
        var commit = new Receipt(Tag.Key, Tag.Digest, IsRepeatable: true, TimeSpan.Zero, Result: null, Refusal: null);
        return report is "silent" or "skipped" ? null : new ReceiptReport(new ClientId("c"), 1, report.TrimEnd('?') switch
        {
            "commit" => commit,
            "dropped" => commit with { Result = Receipt.DroppedResult },
            "refusal" => commit with { Refusal = "no" },
            "foreign" => commit with { Digest = 2 },
            _ => null,
        })
        {
            RemembersAll = !report.EndsWith('?'),
        };
    }

    private static string Describe(Step step) => step.GetType().Name + step switch
    {
        Step.Committed commit => $" {commit.Results.Count}",
        Step.Aborted aborted => $" {aborted.Abort.Cause}",
        Step.InDoubt { OwnAbort: { } own } => $" {own.Cause}",
        Step.Await awaited => $" {awaited.Participant}",
        Step.Lookup { Skipped.Count: > 0 } => " of some",
        _ => "",
    };
}
