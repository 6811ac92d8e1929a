using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Inspection;
using Akka.Consensus.Transactions;
using Xunit;
using AtomicCommit = Akka.Consensus.Transactions.AtomicCommit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Voters that do not consider a stalled coordinator lost, which could abort a transaction that no participant refuses.</summary>
public sealed class PatientVoters : IAsyncLifetime
{
    public TestCluster Cluster { get; } =
        TestCluster.With("client.retry-interval = 2s, transactions { retry-interval = 2s, suspicion-timeout = 10s }");

    public Task InitializeAsync() => Cluster.InitializeAsync();

    public Task DisposeAsync() => Cluster.DisposeAsync();
}

/// <summary>Transactions over actors on two nodes, with each protocol.</summary>
public sealed class AtomicCommitSpec(PatientVoters voters) : IClassFixture<PatientVoters>
{
    private readonly TestCluster _cluster = voters.Cluster;

    public static TheoryData<CommitProtocol> Protocols => [.. Enum.GetValues<CommitProtocol>()];

    [Theory(DisplayName = "A transaction should move money between banks on different nodes")]
    [MemberData(nameof(Protocols))]
    public async Task A_transaction_should_move_money(CommitProtocol protocol)
    {
        var (here, there) = Banks($"move-{protocol}");
        Assert.Equal("paid in", await here.Ask<string>(new PayIn("ada", 100), Patience));

        var outcome = await TransferAsync(protocol, here, there, 40);

        Assert.Equal(new Committed(), outcome);
        await AssertBalancesAsync(here, 60, there, 40);
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public async Task A_caller_should_see_each_outcome_in_its_next_request(CommitProtocol protocol)
    {
        var (here, there) = Banks($"own-{protocol}");
        await here.Ask<string>(new PayIn("ada", 100), Patience);

        for (var sum = 1; sum <= 10; sum++)
        {
            Assert.Equal(new Aborted($"ada has only {101 - sum}"), await TransferAsync(protocol, here, there, 1000));
            Assert.Equal(new Committed(), await TransferAsync(protocol, here, there, 1));
            Assert.Equal(sum, await there.Ask<long>(new GetBalance("bob"), Patience));
        }
    }

    [Theory(DisplayName = "A transaction that one participant refuses should change nothing and report the reason")]
    [MemberData(nameof(Protocols))]
    public async Task A_transaction_that_one_participant_refuses_should_change_nothing(CommitProtocol protocol)
    {
        var (here, there) = Banks($"refuse-{protocol}");

        var outcome = await TransferAsync(protocol, here, there, 40);

        Assert.Equal(new Aborted("ada has only 0"), outcome);
        await AssertBalancesAsync(here, 0, there, 0);
    }

    [Theory(DisplayName = "A transaction with an unresponsive participant should abort on timeout and name that participant")]
    [MemberData(nameof(Protocols))]
    public async Task A_participant_that_does_not_answer_should_abort_it(CommitProtocol protocol)
    {
        var (here, _) = Banks($"silent-{protocol}");
        await here.Ask<string>(new PayIn("ada", 100), Patience);
        var nobody = _cluster.Node(1).ActorOf(Props.Create(() => new Silent()), $"silent-{protocol}");

        var outcome = await TransferAsync(protocol, here, nobody, 40, TimeSpan.FromSeconds(1));

        Assert.Contains($"silent-{protocol}", Assert.IsType<Aborted>(outcome).Reason, StringComparison.Ordinal);
        await AssertBalancesAsync(here, 100, there: null, 0);
    }

    [Fact(DisplayName = "The command transactions should list a transaction that waits for a participant")]
    public async Task The_command_should_list_a_waiting_transaction()
    {
        var commands = new ConsensusCommands(ReplicatedLocks.Get(_cluster.Node(0)));
        var (here, _) = Banks("listed");
        await here.Ask<string>(new PayIn("ada", 100), Patience);
        var nobody = _cluster.Node(1).ActorOf(Props.Create(() => new Silent()), "listed-silent");

        // It stays undecided until its timeout, long after this test.
        _ = TransferAsync(CommitProtocol.TwoPhase, here, nobody, 40);

        await UntilAsync(async () => (await commands.RunAsync("transactions")).Any(line =>
            line.Contains("listed-silent", StringComparison.Ordinal)));
    }

    [Theory(DisplayName = "Concurrent transactions on the same accounts should preserve the total, and none should be partly applied")]
    [MemberData(nameof(Protocols))]
    public async Task Many_transactions_at_once_should_keep_the_total(CommitProtocol protocol)
    {
        var (here, there) = Banks($"many-{protocol}");
        await here.Ask<string>(new PayIn("ada", 1000), Patience);

        var outcomes = await Task.WhenAll(Enumerable.Range(0, 60).Select(i => TransferAsync(protocol, here, there, 1)));

        var done = outcomes.Count(o => o is Committed);
        Assert.True(done > 0);
        Assert.All(outcomes.OfType<Aborted>(), a => Assert.Contains("is held by transaction", a.Reason, StringComparison.Ordinal));
        await AssertBalancesAsync(here, 1000 - done, there, done);
    }

    [Theory(DisplayName = "A restarted participant should recover its committed state")]
    [MemberData(nameof(Protocols))]
    public async Task A_participant_that_starts_again_should_know_what_was_committed(CommitProtocol protocol)
    {
        var (here, there) = Banks($"again-{protocol}");
        await here.Ask<string>(new PayIn("ada", 100), Patience);
        Assert.Equal(new Committed(), await TransferAsync(protocol, here, there, 40));
        await AssertBalancesAsync(here, 60, there, 40);

        here.Tell(new Fail());
        there.Tell(new Fail());

        await AssertBalancesAsync(here, 60, there, 40);
    }

    [Fact(DisplayName = "Paxos Commit with F = 0 should commit too; more failures than the voters allow should be refused")]
    public async Task Paxos_Commit_with_F_0_should_commit_too()
    {
        var (here, there) = Banks("f-0");
        await here.Ask<string>(new PayIn("ada", 100), Patience);

        var none = Begin(new() { Failures = 0 }, here, there, 40);
        var two = Begin(new() { Failures = 2 }, here, there, 40);

        Assert.Equal(new Committed(), await none.CommitAsync(Patience));
        var refused = await Assert.ThrowsAsync<ArgumentException>(() => two.CommitAsync(Patience));
        Assert.Contains("requires 5 voters, and there are 3", refused.Message, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A non-voting member should be able to begin a transaction, like a voter")]
    public async Task A_member_that_does_not_vote_should_begin_a_transaction()
    {
        var (here, there) = Banks("member");
        await here.Ask<string>(new PayIn("ada", 100), Patience);
        var member = _cluster.Member();
        await using var held = await ReplicatedLocks.Get(member).Get("is it in").AcquireAsync(Patience);

        var transaction = AtomicCommit.Get(member).Begin();
        transaction.Enlist(On(_cluster.Node(0), here, member), new Move("ada", -40));
        transaction.Enlist(On(_cluster.Node(1), there, member), new Move("bob", 40));

        Assert.Equal(new Committed(), await transaction.CommitAsync(Patience));
        await AssertBalancesAsync(here, 60, there, 40);
        var placed = await ((AtomicCommit)AtomicCommit.Get(member)).PlaceAsync(new("placed"), ["x"], new TransactionOptions(), default);
        Assert.Equal(3, placed.Acceptors.Length);
        var left = 60;
        foreach (var longest in new[] { Timeout.InfiniteTimeSpan, TimeSpan.MaxValue, TimeSpan.FromDays(2) })
        {
            var endless = AtomicCommit.Get(member).Begin();
            endless.Enlist(On(_cluster.Node(0), here, member), new Move("ada", -1));
            Assert.Equal(new Committed(), await endless.CommitAsync(longest).WaitAsync(Patience));
            await AssertBalanceAsync(here, "ada", --left); // until then the account is held, and the next one would be refused
        }
    }

    [Fact(DisplayName = "A transaction that all parties may have forgotten should resolve as Forgotten, never as Aborted")]
    public async Task A_transaction_that_all_may_have_forgotten_should_be_called_forgotten()
    {
        var (here, _) = Banks("forgotten");
        await here.Ask<string>(new PayIn("ada", 100), Patience);
        var commit = (AtomicCommit)AtomicCommit.Get(_cluster.Node(0));
        var path = here.Path.ToStringWithAddress(((ExtendedActorSystem)_cluster.Node(0)).Provider.DefaultAddress);
        var placed = await commit.PlaceAsync(new("forgotten"), [path], new TransactionOptions { Protocol = CommitProtocol.TwoPhase },
            default);

        // A transaction without a serial number is older than all that have one.
        var outcome = await commit.ResolveAsync(new InDoubt(placed with { Serial = 0 }), Patience);

        Assert.Equal(new Forgotten(new("forgotten")), outcome);
    }

    [Fact(DisplayName = "Misuse of the API should fail with a message that explains the mistake")]
    public async Task Wrong_use_should_be_told_what_is_wrong()
    {
        var (here, there) = Banks("wrong");
        await here.Ask<string>(new PayIn("ada", 100), Patience);
        var commit = AtomicCommit.Get(_cluster.Node(0));
        var transaction = Begin(new() { Id = "once" }, here, there, 1);

        Assert.Contains("enlisted already",
            Assert.Throws<InvalidOperationException>(() => transaction.Enlist(here, new Move("ada", 1))).Message,
            StringComparison.Ordinal);
        Assert.Contains("bytes", Assert.Throws<ArgumentException>(() =>
            commit.Begin().Enlist(here, new Move(new string('x', 70_000), 1))).Message, StringComparison.Ordinal);
        Assert.Contains("No participant is enlisted",
            (await Assert.ThrowsAsync<InvalidOperationException>(() => commit.Begin().CommitAsync(Patience))).Message,
            StringComparison.Ordinal);
        Assert.Throws<ArgumentException>(() => commit.Begin(new() { Id = "" }));

        Assert.Equal(new Committed(), await transaction.CommitAsync(Patience));
        Assert.Contains("has already run",
            Assert.Throws<InvalidOperationException>(() => transaction.Enlist(there, new Move("b", 1))).Message,
            StringComparison.Ordinal);
        Assert.Contains("has already run",
            (await Assert.ThrowsAsync<InvalidOperationException>(() => transaction.CommitAsync(Patience))).Message,
            StringComparison.Ordinal);
        var second = Begin(new() { Id = "once" }, here, there, 1);
        Assert.Contains("used for another transaction",
            (await Assert.ThrowsAsync<InvalidOperationException>(() => second.CommitAsync(Patience))).Message, StringComparison.Ordinal);
    }

    private (IActorRef Here, IActorRef There) Banks(string name) => (
        _cluster.Node(0).ActorOf(Props.Create(() => new Bank($"here-{name}")), $"here-{name}"),
        _cluster.Node(1).ActorOf(Props.Create(() => new Bank($"there-{name}")), $"there-{name}"));

    private IAtomicTransaction Begin(TransactionOptions options, IActorRef from, IActorRef to, long amount)
    {
        var transaction = AtomicCommit.Get(_cluster.Node(0)).Begin(options);
        transaction.Enlist(from, new Move("ada", -amount));
        transaction.Enlist(Elsewhere(to), new Move("bob", amount));
        return transaction;
    }

    private Task<TransactionOutcome> TransferAsync(CommitProtocol protocol, IActorRef from, IActorRef to, long amount,
        TimeSpan? timeout = null) =>
        Begin(new() { Protocol = protocol }, from, to, amount).CommitAsync(timeout ?? Patience);

    /// <summary>Returns the first node's reference to an actor of the second node.</summary>
    private IActorRef Elsewhere(IActorRef actor) => On(_cluster.Node(1), actor, _cluster.Node(0));

    /// <summary>Returns another process's reference to an actor.</summary>
    private static IActorRef On(ActorSystem process, IActorRef actor, ActorSystem other)
    {
        var address = ((ExtendedActorSystem)process).Provider.DefaultAddress;
        return ((ExtendedActorSystem)other).Provider.ResolveActorRef(actor.Path.ToStringWithAddress(address));
    }

    private static async Task AssertBalancesAsync(IActorRef here, long ofAda, IActorRef? there, long ofBob)
    {
        await AssertBalanceAsync(here, "ada", ofAda);
        if (there is not null)
            await AssertBalanceAsync(there, "bob", ofBob);
    }

    /// <summary>Polls the balance, because the caller does not wait for a participant that is restarting.</summary>
    private static async Task AssertBalanceAsync(IActorRef bank, string account, long expected)
    {
        using var patience = new CancellationTokenSource(Patience);
        long balance;
        while ((balance = await bank.Ask<long>(new GetBalance(account), patience.Token)) != expected && !patience.IsCancellationRequested)
            await Task.Delay(20, CancellationToken.None);
        Assert.Equal(expected, balance);
    }

    private sealed class Silent : UntypedActor
    {
        protected override void OnReceive(object message)
        {
        }
    }
}
