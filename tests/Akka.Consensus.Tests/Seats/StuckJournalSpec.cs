using Akka.Consensus.Core.Seats;
using Akka.Consensus.Seats.Database;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>A journal that gets no response while the database renews the hold.</summary>
public sealed class StuckJournalSpec : SeatBed
{
    private readonly StallWatch _watch = new();

    [Fact]
    [Trait("Tier", "gate")]
    public async Task A_replica_should_stop_if_a_write_hangs_for_the_takeover_wait()
    {
        var replica = await StartAsync("seats.takeover-wait = 5s");
        await UntilIdleAsync(replica);
        var (node, ended) = (replica.Consensus, new TaskCompletionSource());
        _ = Faults.DelayAsync<InsertRows>(insert => insert.Batch.Stream != SeatTable.Stream, ended.Task);

        _ = replica.DecideAsync("first").ContinueWith(decision => decision.Exception, TaskScheduler.Default);

        Assert.Contains("has been stuck", await node.Failed.WaitAsync(Patience), StringComparison.Ordinal);
        ended.SetResult();
    }

    [Fact]
    [Trait("Tier", "gate")]
    public async Task A_replica_should_keep_waiting_if_the_whole_database_hangs()
    {
        var replica = await StartAsync("seats.takeover-wait = 5s");
        await UntilIdleAsync(replica);
        var ended = new TaskCompletionSource();
        var sent = Faults.DelayAsync<InsertRows>(insert => insert.Batch.Stream != SeatTable.Stream, ended.Task);
        var decision = replica.DecideAsync("first");
        var sentAt = (await sent).SentAt;
        Faults.IsAway = true;
        await UntilAsync(() => !replica.Keeper.Hold.IsConfirmed);

        Faults.IsAway = false;
        await UntilAsync(() => replica.Keeper.Read(holder => holder.View.Now) > sentAt + TimeSpan.FromSeconds(6.5));
        ended.SetResult();

        Assert.Equal("first", await decision);
    }

    [Fact]
    public void Timeouts_should_add_up_although_other_statements_succeed_between_them()
    {
        Send(from: 10, to: 20, fails: true);
        Send(from: 21, to: 22, fails: false);
        Send(from: 22, to: 32, fails: true);
        Assert.Equal(At(10), _watch.Since(At(33)));

        _watch.NoteProgress();
        Assert.Null(_watch.Since(At(33)));
    }

    [Fact]
    public void An_old_timeout_and_prompt_errors_should_be_no_stall()
    {
        Send(from: 10, to: 20, fails: true);
        for (var second = 21; second < 40; second++)
            Send(from: second, to: second, fails: true);
        Assert.Null(_watch.Since(At(40)));

        _watch.Advance(new FindSeatRows { SentAt = At(50) });
        Assert.Equal(At(50), _watch.Since(At(60)));
    }

    private static TimeSpan At(int seconds) => TimeSpan.FromSeconds(seconds);

    private void Send(int from, int to, bool fails)
    {
        _watch.Advance(new FindSeatRows { SentAt = At(from), AnsweredAt = At(to), Failure = fails ? "It has failed." : null });
        _watch.Advance(next: null);
    }
}
