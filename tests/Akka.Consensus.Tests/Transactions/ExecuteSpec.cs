using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Transactions that wait for conflicts, return results, and can be repeated.</summary>
public sealed class ExecuteSpec(TransactionNode node) : IClassFixture<TransactionNode>
{
    private static readonly Move Read = new("ada", 0);

    public static TheoryData<CommitProtocol> Protocols => [CommitProtocol.TwoPhase, CommitProtocol.PaxosCommit];

    [Theory(DisplayName = "Conflicting transfers in both directions should all commit, and every audit among them should see the total")]
    [MemberData(nameof(Protocols))]
    public async Task Conflicts_should_wait(CommitProtocol protocol)
    {
        var (a, b, options) = (await OpenAsync(), await OpenAsync(), new TransactionOptions { Protocol = protocol });

        var outcomes = await Task.WhenAll(Enumerable.Range(0, 24).Select(i => Task.Run(() =>
            (i % 2 == 0 ? Transfer(options, a, b, i % 3) : Transfer(options, b, a, i % 3)).ExecuteAsync(Patience))));

        Assert.All(outcomes, outcome => Assert.Equal(200, BalancesIn(outcome).Sum()));
        Assert.Equal([100, 100], BalancesIn(await Transfer(options, a, b, 0).ExecuteAsync(Patience)));
    }

    [Theory(DisplayName = "A request should take effect once and return its first results, when repeated at once and after snapshots")]
    [MemberData(nameof(Protocols))]
    public async Task A_repeat_should_get_the_first_outcome(CommitProtocol protocol)
    {
        var (a, b, order) = (await OpenAsync(), await OpenAsync(), new TransactionOptions { Protocol = protocol, Id = "order" });
        Assert.Null(await Transfer(order, a, b, 40).FindOutcomeAsync(Patience));

        var outcomes = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Transfer(order, a, b, 40).ExecuteAsync(Patience)));
        for (var i = 0; i < 12; i++)
            Assert.IsType<Committed>(await Transfer(new(), a, b, 5).ExecuteAsync(Patience));
        (a, b) = (await RestartAsync(a), await RestartAsync(b));

        Assert.All(outcomes, outcome => Assert.Equal([60, 140], BalancesIn(outcome)));
        Assert.Equal([140, 60], BalancesIn(await Transfer(order, b, a, -40).ExecuteAsync(Patience)));
        Assert.Equal([60, 140], BalancesIn(await Transfer(order, a, b, 40).FindOutcomeAsync(Patience)));
        await Assert.ThrowsAsync<TransactionIdReusedException>(() => Transfer(order, a, b, -1).ExecuteAsync(Patience));
        Assert.Equal(0, await BalanceAsync(a));
    }

    [Theory(DisplayName = "A refusal should name its participant, and should stay the outcome of its id")]
    [MemberData(nameof(Protocols))]
    public async Task A_refusal_should_be_final(CommitProtocol protocol)
    {
        var (a, b, order) = (await OpenAsync(), await OpenAsync(), new TransactionOptions { Protocol = protocol, Id = "order" });
        var once = await Transfer(order with { Id = null }, a, b, -150).CommitAsync(Patience);
        var first = await Transfer(order, a, b, -150).ExecuteAsync(Patience);
        await b.Ask<string>(new PayIn("ada", 100), Patience);
        b = await RestartAsync(b);

        var again = await Transfer(order, a, b, -150).ExecuteAsync(Patience);

        Assert.All(new[] { once, first, again }.Select(Assert.IsType<Aborted>), aborted =>
        {
            Assert.Equal((AbortKind.Refused, 1, "ada has only 100"), (aborted.Kind, aborted.ParticipantIndex, aborted.Reason));
            Assert.EndsWith(b.Path.Name, aborted.Participant, StringComparison.Ordinal);
        });
    }

    [Fact(DisplayName = "A cancelled call should be completed by its repeat, while others wait for its key or meet a conflict")]
    public async Task A_cancelled_call_should_be_repeatable()
    {
        var (a, gate) = (await OpenAsync(), node.System.ActorOf(Props.Create(() => new Gate("cancelled"))));
        var order = node.Begin(new() { Id = "order" }, (a, new Move("ada", -40)), (gate, Read));
        using var cancellation = new CancellationTokenSource();
        var first = order.ExecuteAsync(Patience, cancellation.Token);
        await UntilAsync(() => node.CountEvents($"bank-{a.Path.Name}") == 2);
        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        var begun = order.Begun!;

        var late = Assert.IsType<Aborted>(await node.Begin(new() { Id = "late" }, (a, Read)).ExecuteAsync(TimeSpan.FromMilliseconds(50)));
        var conflict = Assert.IsType<Aborted>(await node.CommitAsync((a, Read)));
        var repeat = order.ExecuteAsync(Patience);
        gate.Tell(Vote.Yes);

        Assert.Equal((AbortKind.Timeout, 0, AbortKind.Conflict), (late.Kind, late.ParticipantIndex, conflict.Kind));
        Assert.Equal(60, Assert.IsType<Committed>(await repeat).ResultOf<long>(0));
        var resolved = Assert.IsType<Committed>(await AtomicCommit.Get(node.System).ResolveAsync(begun, Patience));
        Assert.Equal((60, null), (resolved.ResultOf<long>(0), resolved.ResultOf<string?>(1)));
        Assert.IsType<Committed>(await node.Begin(new() { Id = "late" }, (a, Read)).ExecuteAsync(Patience));
    }

    [Fact(DisplayName = "An exception of the application, or too large a result, should abort as Failed and leave the id unused")]
    public async Task A_failure_should_not_be_final()
    {
        var (a, echo, order) = (await OpenAsync(), node.System.ActorOf(Props.Create<Echo>()), new TransactionOptions { Id = "order" });

        var thrown = Assert.IsType<Aborted>(await node.Begin(order, (a, "no move")).ExecuteAsync(Patience));
        var large = Assert.IsType<Aborted>(await node.Begin(order, (a, Read), (echo, new string('x', 30_000))).ExecuteAsync(Patience));
        var fine = Assert.IsType<Committed>(await node.Begin(order, (a, Read), (echo, "small")).ExecuteAsync(Patience));

        Assert.Equal((AbortKind.Failed, AbortKind.Failed, 1), (thrown.Kind, large.Kind, large.ParticipantIndex));
        Assert.Contains("Return less data", large.Reason, StringComparison.Ordinal);
        Assert.Equal("small", fine.ResultOf<string>(1));
        Assert.Throws<InvalidCastException>(() => fine.ResultOf<string>(0));
    }

    [Fact(DisplayName = "A transaction without an id should run once, and three-phase commit should be refused")]
    public async Task Misuse_should_be_refused()
    {
        var a = await OpenAsync();
        var deposit = node.Begin(new(), (a, new Move("ada", 1)));

        Assert.Equal(new Committed(), await deposit.ExecuteAsync(Timeout.InfiniteTimeSpan));

        await Assert.ThrowsAsync<InvalidOperationException>(() => deposit.ExecuteAsync(Patience));
        await Assert.ThrowsAsync<InvalidOperationException>(() => deposit.FindOutcomeAsync(Patience));
        await Assert.ThrowsAsync<NotSupportedException>(
            () => node.Begin(new() { Protocol = CommitProtocol.ThreePhase }, (a, Read)).ExecuteAsync(Patience));
    }

    [Fact]
    public async Task A_repeat_with_the_generated_id_should_take_effect_once()
    {
        var (a, b) = (await OpenAsync(), await OpenAsync());
        var first = Transfer(new(), a, b, 40);
        await first.ExecuteAsync(Patience);

        foreach (var id in new[] { first.Id, first.Begun!.Id })
            Assert.Equal([60, 140], BalancesIn(await Transfer(new() { Id = id.Value }, a, b, 40).ExecuteAsync(Patience)));
    }

    [Fact]
    public async Task An_aborted_transaction_should_not_be_called_committed()
    {
        var refused = node.Begin(new(), (await OpenAsync(), new Move("ada", -150)));
        Assert.IsType<Aborted>(await refused.ExecuteAsync(Patience));

        var again = await Assert.ThrowsAsync<InvalidOperationException>(() => refused.ExecuteAsync(Patience));

        Assert.Contains("has already run", again.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(40, "already committed")]
    [InlineData(150, "already refused (ada has only 100)")]
    public async Task A_reused_id_should_report_its_first_outcome(long amount, string text)
    {
        var (a, b, order) = (await OpenAsync(), await OpenAsync(), new TransactionOptions { Id = "order" });
        var first = await Transfer(order, a, b, amount).ExecuteAsync(Patience);

        var reused = await Assert.ThrowsAsync<TransactionIdReusedException>(() => Transfer(order, a, b, 1).ExecuteAsync(Patience));

        Assert.Contains(text, reused.Message, StringComparison.Ordinal);
        Assert.Equal(first, reused.FirstOutcome);
    }

    [Fact]
    public async Task A_fingerprint_should_stand_for_the_operations()
    {
        var (a, b, order) = (await OpenAsync(), await OpenAsync(), new TransactionOptions { Id = "order", Fingerprint = "one tea" });
        await Transfer(order, a, b, 40).ExecuteAsync(Patience);

        Assert.Equal([60, 140], BalancesIn(await Transfer(order, a, b, 41).ExecuteAsync(Patience)));
        var other = await Assert.ThrowsAsync<TransactionIdReusedException>(
            () => Transfer(order with { Fingerprint = "two teas" }, a, b, 40).ExecuteAsync(Patience));
        Assert.Equal([60, 140], BalancesIn(other.FirstOutcome));
    }

    [Fact]
    public async Task A_receipt_should_have_the_time_of_the_wall_clock()
    {
        var a = await OpenAsync();
        await node.Begin(new() { Id = "order" }, (a, Read)).ExecuteAsync(Patience);
        await UntilAsync(() => node.CountEvents($"bank-{a.Path.Name}") >= 3);

        var events = await JournalRangeActor.ReadAsync((ExtendedActorSystem)node.System, "", $"bank-{a.Path.Name}", 1, long.MaxValue);

        Assert.Equal(DateTime.UtcNow, DateTime.UnixEpoch + events.OfType<BranchDecided>().Last().At, TimeSpan.FromDays(1));
    }

    [Fact]
    public void The_stored_hashes_of_a_request_should_never_change()
    {
        var operation = new Operation(7, "m", Core.Value.Of("40"));
        (string, Operation)[] parts = [("b", operation), ("a", operation)];

        Assert.Equal("e2024e31272fde1bd05d8bdaa30ea972", $"{RequestTags.KeyOf("order-17"):x32}");
        Assert.Equal("2c79148dfa689905", $"{RequestTags.DigestOf(parts, fingerprint: null):x16}");
        Assert.Equal("e027c129549a3998", $"{RequestTags.DigestOf(parts, "tea"):x16}");
    }

    private static List<long> BalancesIn(TransactionOutcome? outcome) =>
        [.. Enumerable.Range(0, 2).Select(Assert.IsType<Committed>(outcome).ResultOf<long>)];

    private static Task<long> BalanceAsync(IActorRef bank) => bank.Ask<long>(new GetBalance("ada"), Patience);

    private IAtomicTransaction Transfer(TransactionOptions options, IActorRef from, IActorRef to, long amount) =>
        node.Begin(options, (from, new Move("ada", -amount)), (to, new Move("ada", amount)));

    private IActorRef Start(string name) => node.System.ActorOf(Props.Create(() => new Bank(name)), name);

    private async Task<IActorRef> OpenAsync()
    {
        var bank = Start($"{Guid.NewGuid():n}");
        await bank.Ask<string>(new PayIn("ada", 100), Patience);
        return bank;
    }

    private async Task<IActorRef> RestartAsync(IActorRef bank)
    {
        await node.CrashAsync(bank);
        return Start(bank.Path.Name);
    }

    private sealed class Echo : ParticipantActor
    {
        public override string PersistenceId => "echo";

        protected override void Prepare(TransactionId id, object operation) => CastVoteWithResult(id, Vote.ReadOnly, operation);

        protected override void Finish(TransactionId id, object operation, Decision decision) => Finished(id);

        protected override void OnMessage(object message) => Unhandled(message);
    }
}
