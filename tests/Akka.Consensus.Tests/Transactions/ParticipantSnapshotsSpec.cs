using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Transactions;
using Akka.Persistence;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Participants that write a snapshot every ten events.</summary>
public sealed class ParticipantSnapshotsSpec(TransactionNode node) : IClassFixture<TransactionNode>
{
    private static int _last;

    private readonly string _name = $"snapshots-{Interlocked.Increment(ref _last)}";

    private string Id => $"bank-{_name}";

    [Fact(DisplayName = "An account with many changes should recover from its newest snapshot and later events, and store little else")]
    public async Task An_account_should_recover_from_its_newest_snapshot()
    {
        var bank = Start();

        // Concurrently, so that the state is ahead of the journal when a snapshot is taken.
        await Task.WhenAll(Enumerable.Range(0, 500).Select(_ => bank.Ask<string>(new PayIn("ada", 1), Patience)));

        // Those events are deleted with the second snapshot after them, and a slow store takes fewer snapshots.
        var paid = 0;
        await UntilAsync(() =>
        {
            if (CountSnapshots() is 1 or 2 && node.CountEvents(Id) <= 50)
                return true;
            paid += bank.Ask<string>(new PayIn("bob", 1), Patience).Result == "paid in" ? 1 : 0;
            return false;
        });

        await AssertBalancesAsync(await RestartAsync(bank), ("ada", 500), ("bob", paid));
    }

    [Fact(DisplayName = "A participant should recover from a snapshot that was taken during many concurrent transactions")]
    public async Task A_participant_should_recover_many_transactions()
    {
        var bank = Start();
        var outcomes = await Task.WhenAll(Enumerable.Range(0, 100).Select(i => node.CommitAsync((bank, new Move($"account {i % 20}", 1)))));
        var done = outcomes.Count(o => o is Committed);
        await UntilAsync(() => CountSnapshots() > 0);
        await WaitForTotalAsync(bank, done);

        await WaitForTotalAsync(await RestartAsync(bank), done);
    }

    [Theory(DisplayName = "An in-doubt branch should survive a snapshot and the deletion of its first event, hold its key, and be decided")]
    [InlineData(CommitProtocol.TwoPhase, Vote.Yes)]
    [InlineData(CommitProtocol.TwoPhase, Vote.No)]
    [InlineData(CommitProtocol.PaxosCommit, Vote.Yes)]
    [InlineData(CommitProtocol.PaxosCommit, Vote.No)]
    public async Task A_branch_in_doubt_should_outlive_a_snapshot(CommitProtocol protocol, Vote other)
    {
        var bank = Start();
        var gate = node.System.ActorOf(Props.Create(() => new Gate(_name)), $"gate-{_name}");
        var committing = node.Begin(new() { Protocol = protocol }, (bank, new Move("ada", 7)), (gate, new Move("", 0)))
            .CommitAsync(Patience);
        await UntilAsync(() => node.CountEvents(Id) == 1);
        for (var i = 0; i < 40; i++)
            await bank.Ask<string>(new PayIn("bob", 1), Patience);
        await UntilAsync(() => FirstEvent() > 1);

        bank = await RestartAsync(bank);
        Assert.Contains("is held by transaction", await bank.Ask<string>(new PayIn("ada", 1), Patience),
            StringComparison.Ordinal);
        gate.Tell(other);

        Assert.Equal<TransactionOutcome>(other == Vote.Yes ? new Committed() : new Aborted("the gate was closed"), await committing);
        await WaitForTotalAsync(bank, other == Vote.Yes ? 47 : 40);
        await AssertBalancesAsync(await RestartAsync(bank), ("ada", other == Vote.Yes ? 7 : 0), ("bob", 40));
    }

    [Fact(DisplayName = "A key that an in-doubt branch has read should stay held in shared mode, before and after a snapshot")]
    public async Task What_a_branch_in_doubt_has_read_should_be_held()
    {
        var bank = Start();
        var gate = node.System.ActorOf(Props.Create(() => new Gate(_name)), $"gate-{_name}");
        var reading = node.Begin(new() { Protocol = CommitProtocol.PaxosCommit }, (bank, new Move("ada", 0)), (gate, new Move("", 0)))
            .CommitAsync(Patience);
        await UntilAsync(() => node.CountEvents(Id) == 1);

        Assert.Contains("is held by transaction", await bank.Ask<string>(new PayIn("ada", 1), Patience),
            StringComparison.Ordinal);
        Assert.Equal(new Committed(), await node.CommitAsync((bank, new Move("ada", 0))));
        for (var i = 0; i < 40; i++)
            await bank.Ask<string>(new PayIn("bob", 1), Patience);
        await UntilAsync(() => FirstEvent() > 1);
        bank = await RestartAsync(bank);
        Assert.Contains("is held by transaction", await bank.Ask<string>(new PayIn("ada", 1), Patience),
            StringComparison.Ordinal);
        gate.Tell(Vote.Yes);

        Assert.Equal(new Committed(), await reading);
        await WaitForTotalAsync(bank, 40);
        await UntilAsync(() => bank.Ask<string>(new PayIn("ada", 1), Patience).Result == "paid in");
    }

    [Fact(DisplayName = "The previous snapshot and the events since should be kept, and be enough for recovery")]
    public async Task The_snapshot_before_the_newest_should_be_enough()
    {
        var bank = Start();
        for (var i = 0; i < 45; i++)
            await bank.Ask<string>(new PayIn("ada", 1), Patience);
        await UntilAsync(() => CountSnapshots() == 2 && FirstEvent() > 1);
        await node.CrashAsync(bank);

        node.Execute($"DELETE FROM snapshot WHERE persistence_id = '{Id}' AND sequence_number = (SELECT max(sequence_number) FROM "
            + $"snapshot WHERE persistence_id = '{Id}')");

        await AssertBalancesAsync(Start(), ("ada", 45));
    }

    [Fact(DisplayName = "A state that its serializer cannot read back should not be saved as a snapshot, and all events should be kept")]
    public async Task A_state_that_cannot_be_read_back_should_be_no_snapshot()
    {
        var sum = node.System.ActorOf(Props.Create(() => new Unreadable(Id)), Id);
        for (var i = 0; i < 30; i++)
            await sum.Ask<string>(new PayIn("", 1), Patience);
        await node.CrashAsync(sum);

        sum = node.System.ActorOf(Props.Create(() => new Unreadable(Id)), Id);

        Assert.Equal(30L, await sum.Ask<long>(new GetBalance(""), Patience));
        Assert.Equal((0, 30), (CountSnapshots(), node.CountEvents(Id)));
    }

    [Fact(DisplayName = "Snapshots should be taken one at a time, and nothing should be deleted before the second one")]
    public void Snapshots_should_be_taken_one_at_a_time()
    {
        var (events, snapshots) = (new List<long>(), new List<long>());
        var plan = new SnapshotSchedule(2, events.Add, s => snapshots.Add(s.MaxSequenceNr));
        plan.Start();

        Assert.False(Take(1));
        Assert.True(Take(1));
        Assert.False(Take(5));
        plan.Saved(new SnapshotMetadata("a", 2, DateTime.MinValue));
        Assert.Empty(events);
        Assert.True(Take(0));
        plan.Failed();
        Assert.True(Take(2));
        plan.Saved(new SnapshotMetadata("a", 9, DateTime.MinValue));

        Assert.Equal([2L], events);
        Assert.Equal([1L], snapshots);

        bool Take(int stored)
        {
            for (var i = 0; i < stored; i++)
                plan.Stored();
            return plan.TryBegin();
        }
    }

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(false, false, false)]
    [InlineData(true, true, false)]
    public void A_snapshot_that_has_mostly_expired_should_be_replaced_once(bool hasLaterEvent, bool hasProblem, bool expected)
    {
        var plan = new SnapshotSchedule(1000, _ => { }, _ => { });
        var outcomes = Enumerable.Repeat(new TransactionResult(new("t"), 1, default, Decision.Commit), 10_000);
        plan.Recovered(new SnapshotMetadata("a", 50, DateTime.MinValue), new ParticipantCheckpoint([], [.. outcomes], [], []));
        if (hasLaterEvent)
            plan.Replayed(51);
        if (hasProblem)
            plan.KeepRecovered();

        Assert.False(plan.TryBegin(outcomes: 10_000));
        Assert.Equal(expected, plan.TryBegin(outcomes: 128));
        plan.Failed();
        Assert.False(plan.TryBegin(outcomes: 128));
    }

    [Theory]
    [InlineData(0, 1000, 1000)]
    [InlineData(4000, 4000, 2500)]
    [InlineData(0, 10_000, 4500)]
    public void Large_snapshots_should_be_less_frequent(int receipts, int outcomes, int expected)
    {
        var (plan, events) = (new SnapshotSchedule(1000, _ => { }, _ => { }), 0);

        for (; !plan.TryBegin(receipts, outcomes); events++)
            plan.Stored();

        Assert.Equal(expected, events);
    }

    [Fact]
    public void Pruning_should_continue_in_steps_where_it_has_stopped()
    {
        var (deleted, pruning) = (new List<long>(), new JournalPruning(TimeSpan.FromDays(1)));
        var plan = new SnapshotSchedule(1, deleted.Add, _ => { }) { Pruning = pruning };
        var kept = new ParticipantCheckpoint([], [], [], []) { DeletedUpTo = 100 };
        kept = kept with { Marks = [.. Enumerable.Range(1, 5).Select(day => new PruningMark(400 * day, TimeSpan.FromDays(day)))] };
        plan.Recovered(new SnapshotMetadata("a", 9000, DateTime.MinValue), kept);
        plan.Start();

        pruning.AddTo(kept, kept.Marks[^1]);
        plan.Saved(new SnapshotMetadata("a", 9001, DateTime.MinValue));
        plan.Swept(deleted[0]);

        Assert.Equal([356L, 400L], deleted);
        Assert.Equal(356, pruning.AddTo(kept, kept.Marks[^1]).DeletedUpTo);
    }

    [Fact(DisplayName = "Without an explicitly configured snapshot store, no snapshots should be taken")]
    public void Without_a_chosen_store_there_should_be_no_snapshots()
    {
        var plan = new SnapshotSchedule(null, _ => Assert.Fail("deleted"), _ => Assert.Fail("deleted"));
        plan.Start();
        for (var i = 0; i < 10_000; i++)
            plan.Stored();

        Assert.False(plan.TryBegin());
    }

    private IActorRef Start() => node.System.ActorOf(Props.Create(() => new Bank(_name)), Id);

    private async Task<IActorRef> RestartAsync(IActorRef bank)
    {
        await node.CrashAsync(bank);
        return Start();
    }

    private long CountSnapshots() => (long)node.Execute($"SELECT count(*) FROM snapshot WHERE persistence_id = '{Id}'")!;

    private long FirstEvent() =>
        (long)node.Execute($"SELECT min(sequence_number) FROM journal WHERE persistence_id = '{Id}' AND deleted = 0")!;

    private static async Task AssertBalancesAsync(IActorRef bank, params (string Account, long Balance)[] expected)
    {
        foreach (var (account, balance) in expected)
            Assert.Equal(balance, await bank.Ask<long>(new GetBalance(account), Patience));
    }

    /// <summary>Polls the total, because the caller learns of a commit before all participants do.</summary>
    private static async Task WaitForTotalAsync(IActorRef bank, long expected)
    {
        string[] accounts = ["ada", "bob", .. Enumerable.Range(0, 20).Select(i => $"account {i}")];
        using var patience = new CancellationTokenSource(Patience);
        long total;
        while ((total = await TotalAsync()) != expected && !patience.IsCancellationRequested)
            await Task.Delay(20, CancellationToken.None);
        Assert.Equal(expected, total);

        async Task<long> TotalAsync() =>
            (await Task.WhenAll(accounts.Select(a => bank.Ask<long>(new GetBalance(a), Patience)))).Sum();
    }
}
