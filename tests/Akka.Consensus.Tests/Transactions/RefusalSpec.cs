using System.Collections.Immutable;
using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Refusals that carry a value, or leave their id unused.</summary>
public sealed class RefusalSpec(TransactionNode node) : IClassFixture<TransactionNode>
{
    public static TheoryData<CommitProtocol> Protocols => [CommitProtocol.TwoPhase, CommitProtocol.PaxosCommit];

    [Theory(DisplayName = "The value of a final refusal should reach the caller, and each repeat, also after a restart")]
    [MemberData(nameof(Protocols))]
    public async Task A_value_should_reach_the_caller(CommitProtocol protocol)
    {
        var (name, order) = ($"final-{protocol}", new TransactionOptions { Protocol = protocol, Id = "order" });
        var show = Start(name);
        var once = await node.Begin(order with { Id = null }, (show, new Book(0))).CommitAsync(Patience);
        var withoutId = await node.Begin(order with { Id = null }, (show, new Book(0))).ExecuteAsync(Patience);
        var first = await node.Begin(order, (show, new Book(0))).ExecuteAsync(Patience);
        await node.CrashAsync(show);
        show = Start(name);

        var again = await node.Begin(order, (show, new Book(0))).ExecuteAsync(Patience);
        var found = await node.Begin(order, (show, new Book(0))).FindOutcomeAsync(Patience);

        Assert.All(new[] { once, withoutId, first, again, found }.Select(Assert.IsType<Aborted>),
            aborted => Assert.Equal((AbortKind.Refused, "No such seat.", new Book(1)), (aborted.Kind, aborted.Reason, aborted.Value)));
    }

    [Theory(DisplayName = "After a failed precondition, an id should take effect once, with whichever operations come next")]
    [MemberData(nameof(Protocols))]
    public async Task A_failed_precondition_should_leave_the_id_unused(CommitProtocol protocol)
    {
        var (show, other) = (Start($"guard-{protocol}"), Start($"other-{protocol}"));
        var order = new TransactionOptions { Protocol = protocol, Id = "order", Fingerprint = "any seat" };
        Assert.IsType<Committed>(await node.Begin(new(), (show, new Book(1))).ExecuteAsync(Patience));

        var taken = Assert.IsType<Aborted>(await BookAsync(1));
        var unused = await node.Begin(order, (show, new Book(1)), (other, new Book(1))).FindOutcomeAsync(Patience);
        var booked = Assert.IsType<Committed>(await BookAsync(2));
        var repeats = new[] { await BookAsync(2), await BookAsync(3) };

        Assert.Equal((AbortKind.PreconditionFailed, 0, new Book(2)), (taken.Kind, taken.ParticipantIndex, taken.Value));
        Assert.Null(unused);
        Assert.All(repeats.Append(booked), outcome => Assert.Equal(2, Assert.IsType<Committed>(outcome).ResultOf<Book>(1).Seat));

        Task<TransactionOutcome> BookAsync(int seat) =>
            node.Begin(order, (show, new Book(seat)), (other, new Book(seat))).ExecuteAsync(Patience);
    }

    [Fact(DisplayName = "The round after a failed precondition should need only one attempt")]
    public async Task The_next_round_should_pass_the_barrier()
    {
        // A lookup that is repeated, because the disk is slow, raises a second barrier. Learning its token would cost an attempt.
        var patient = new TransactionNode { Hocon = "akka.consensus.client.retry-interval = 5s" };
        await patient.InitializeAsync();
        try
        {
            var (show, order) = (patient.System.ActorOf(Props.Create(() => new Show("rounds"))), new TransactionOptions { Id = "order" });
            await patient.Begin(new(), (show, new Book(1))).ExecuteAsync(Patience);
            Assert.IsType<Aborted>(await patient.Begin(order, (show, new Book(1))).ExecuteAsync(Patience));
            using var traces = new Telemetry.Traces();

            var (trace, round) = traces.Run(() => patient.Begin(order, (show, new Book(2))).ExecuteAsync(Patience));

            Assert.IsType<Committed>(await round);
            Assert.Single(traces.Ended(trace, "attempt"));
        }
        finally
        {
            await patient.DisposeAsync();
        }
    }

    [Fact(DisplayName = "A value that is too large should abort as Failed, and a replaced reason should not get the value of another")]
    public async Task A_wrong_value_should_not_be_returned()
    {
        var show = Start("wrong");

        var large = Assert.IsType<Aborted>(await node.Begin(new() { Id = "a" }, (show, new Book(-1))).ExecuteAsync(Patience));
        var replaced = Assert.IsType<Aborted>(await node.Begin(new() { Id = "a" }, (show, new Book(-2))).ExecuteAsync(Patience));

        Assert.Equal((AbortKind.Failed, null), (large.Kind, large.Value));
        Assert.Equal((AbortKind.Refused, "Closed.", null), (replaced.Kind, replaced.Reason, replaced.Value));
    }

    [Fact(DisplayName = "A value that this process cannot read should not hide the abort")]
    public void An_unreadable_value_should_be_null()
    {
        var abort = new Abort(AbortCause.Refused, 0, "No.") { Value = new Operation(987, "Later", Core.Value.Of("{}")) };

        var aborted = TransactionResults.AbortOf((ExtendedActorSystem)node.System, abort, ["show"]);

        Assert.Equal((AbortKind.Refused, null), (aborted.Kind, aborted.Value));
    }

    private IActorRef Start(string name) => node.System.ActorOf(Props.Create(() => new Show(name)), name);

    private sealed record Book(int Seat);

    private sealed class Show(string name) : TransactionalActor<ImmutableList<int>>([])
    {
        public override string PersistenceId => name;

        protected override IEnumerable<string> KeysOf(object operation) => ["seats"];

        protected override Vote Check(ImmutableList<int> state, object operation, out string? reason)
        {
            reason = null;
            var (seat, next) = (((Book)operation).Seat, new Book(state.Count + 1));
            if (seat == -2)
            {
                Refuse(new("Taken.") { Value = next, IsFinal = false }, out _);
                reason = "Closed.";
                return Vote.No;
            }

            if (seat <= 0)
                return Refuse(new("No such seat.") { Value = seat == 0 ? next : new string('x', 50_000) }, out reason);
            return state.Contains(seat) ? Refuse(new("Taken.") { Value = next, IsFinal = false }, out reason) : Vote.Yes;
        }

        protected override ImmutableList<int> Apply(ImmutableList<int> state, object operation) => state.Add(((Book)operation).Seat);

        protected override object ResultOf(ImmutableList<int> state, object operation) => operation;
    }
}
