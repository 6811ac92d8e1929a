using Akka.Consensus.Locks;
using Xunit;

namespace Akka.Consensus.Tests.Locks;

/// <summary>The API, on three voters with journals on disk.</summary>
public sealed class ReplicatedLocksSpec(TestCluster cluster) : IClassFixture<TestCluster>
{
    [Fact(DisplayName = "A lock should have one owner at a time, each with a higher token")]
    public async Task A_lock_should_have_one_owner_at_a_time()
    {
        var clients = new[] { cluster.Client(), cluster.Client(), ReplicatedLocks.Get(cluster.Node(0)) };
        var inside = 0;
        var tokens = new List<long>();

        async Task Work(IReplicatedLocks locks)
        {
            for (var i = 0; i < 20; i++)
            {
                await using var held = await locks.Get("one-owner").AcquireAsync(Patience);
                Assert.Equal(1, Interlocked.Increment(ref inside));
                tokens.Add(held.Token.Value);
                await Task.Yield();
                Interlocked.Decrement(ref inside);
            }
        }

        await Task.WhenAll(clients.SelectMany(c => new[] { Work(c), Work(c) }));

        Assert.Equal(120, tokens.Count);
        Assert.Equal(tokens.Order().Distinct(), tokens);
    }

    [Fact(DisplayName = "TryAcquire on a held lock should return null and not affect the holder")]
    public async Task Trying_a_lock_that_is_held_should_give_null()
    {
        var locks = cluster.Client();
        await using var held = await locks.Get("tried").AcquireAsync(Patience);

        Assert.Null(await locks.Get("tried").TryAcquireAsync());
        Assert.Null(await locks.Get("tried").TryAcquireAsync(TimeSpan.FromMilliseconds(200)));
        Assert.Equal(LockState.Held, held.State);
    }

    [Fact(DisplayName = "A wait that times out should throw a plain TimeoutException, not a cluster error")]
    public async Task Waiting_too_long_should_time_out()
    {
        var locks = cluster.Client();
        await using var held = await locks.Get("timeout").AcquireAsync(Patience);

        var timeout = await Assert.ThrowsAsync<TimeoutException>(() => locks.Get("timeout").AcquireAsync(TimeSpan.FromMilliseconds(300)));

        Assert.Contains("timeout", timeout.Message, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "However short the wait, a held lock should be reported as held, and never as an unavailable cluster")]
    [Trait("Tier", "gate")]
    public async Task However_short_a_wait_is_a_held_lock_should_be_held()
    {
        await using var held = await cluster.Client().Get("short").AcquireAsync(Patience);
        for (var clients = 0; clients < 3; clients++)
        {
            // Responses are slow on a busy machine, and the first one in a new process also waits for the session.
            var locks = cluster.Client("request-timeout = 1m");
            for (var i = 0; i < 50; i++)
                Assert.Null(await locks.Get("short").TryAcquireAsync(TimeSpan.FromMilliseconds(i % 5)));
            Assert.Equal(typeof(TimeoutException),
                (await Record.ExceptionAsync(() => locks.Get("short").AcquireAsync(TimeSpan.FromTicks(1)))).GetType());
            await using var free = await locks.Get("short/free").TryAcquireAsync(TimeSpan.FromTicks(1));
            Assert.NotNull(free);
        }
    }

    [Fact(DisplayName = "A cancelled wait should end at once, and never be granted later")]
    public async Task A_cancelled_wait_should_never_be_granted_later()
    {
        var locks = cluster.Client();
        var held = await locks.Get("cancelled").AcquireAsync(Patience);
        using var cancel = new CancellationTokenSource();
        var waiting = locks.Get("cancelled").AcquireAsync(cancellationToken: cancel.Token);
        await WaitingAsync(locks, "cancelled", 1);

        await cancel.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        await WaitingAsync(locks, "cancelled", 0);
        await held.DisposeAsync();
        await using var next = await locks.Get("cancelled").AcquireAsync(Patience);
        Assert.True(next.Token > held.Token);
    }

    [Fact(DisplayName = "Waiters should be served in arrival order")]
    public async Task Waiters_should_be_served_in_order()
    {
        var locks = cluster.Client();
        var first = await locks.Get("order").AcquireAsync(Patience);
        var order = new List<int>();
        var waiters = new List<Task>();
        for (var i = 0; i < 5; i++)
        {
            waiters.Add(Wait(i));
            await WaitingAsync(locks, "order", i + 1);
        }

        await first.DisposeAsync();
        await Task.WhenAll(waiters);

        Assert.Equal([0, 1, 2, 3, 4], order);

        async Task Wait(int number)
        {
            await using var held = await locks.Get("order").AcquireAsync(Patience);
            order.Add(number);
        }
    }

    [Fact(DisplayName = "A released handle should report Released, and releasing it again should not affect the next holder")]
    public async Task Releasing_again_should_do_nothing()
    {
        var locks = cluster.Client();
        var first = await locks.Get("again").AcquireAsync(Patience);
        await first.ReleaseAsync();
        Assert.Equal(LockState.Released, first.State);
        await using var second = await cluster.Client().Get("again").AcquireAsync(Patience);

        await first.ReleaseAsync();
        await first.DisposeAsync();

        Assert.Null(await locks.Get("again").TryAcquireAsync());
        Assert.False(first.Lost.IsCancellationRequested);
    }

    [Fact(DisplayName = "Closing should release all locks that the process holds")]
    public async Task Closing_should_free_everything()
    {
        var leaving = cluster.Client("session-ttl = 60s");
        await leaving.Get("closed/a").AcquireAsync(Patience);
        await leaving.Get("closed/b").AcquireAsync(Patience);

        await leaving.CloseAsync();

        var locks = cluster.Client();
        Assert.NotNull(await locks.Get("closed/a").TryAcquireAsync());
        Assert.NotNull(await locks.Get("closed/b").TryAcquireAsync());
    }

    [Fact(DisplayName = "The list should show the holder and the number of waiters, at both consistency levels")]
    public async Task The_list_should_show_holders_and_waiters()
    {
        var locks = cluster.Client();
        await using var held = await locks.Get("listed").AcquireAsync(Patience);

        var one = Assert.Single(await locks.ListAsync("listed"));
        Assert.Equal((held.Token, 0), (one.Token, one.Waiting));
        Assert.Empty(await locks.ListAsync("not-listed"));

        // The responding node may lag slightly, but it eventually shows the lock.
        using var patience = new CancellationTokenSource(Patience);
        LockStatus? shown;
        while ((shown = (await locks.ListAsync("listed", Consistency.Eventual)).SingleOrDefault()) is null)
            Assert.False(patience.IsCancellationRequested, "the lock was never shown");
        Assert.Equal((one.Token, one.Holder), (shown.Token, shown.Holder));
    }

    [Fact(DisplayName = "The session list should show a process with its TTL and its number of requests, until it closes")]
    public async Task The_list_of_sessions_should_show_a_process()
    {
        var (locks, watcher) = (cluster.Client("session-ttl = 47m"), cluster.Client());
        await using var one = await locks.Get("sessions/a").AcquireAsync(Patience);
        await using var two = await locks.Get("sessions/b").AcquireAsync(Patience);

        var shown = Assert.Single(await watcher.ListSessionsAsync(Patience), s => s.Session == one.Request.Session.Value);
        await locks.CloseAsync();

        Assert.Equal((TimeSpan.FromMinutes(47), 2), (shown.TimeToLive, shown.Requests));
        Assert.Contains(Environment.MachineName, shown.Client, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain(await watcher.ListSessionsAsync(Patience), s => s.Session == shown.Session);
    }

    [Theory(DisplayName = "An invalid lock name should be rejected before any request is sent")]
    [InlineData("")]
    [InlineData(null)]
    public void A_bad_name_should_be_refused(string? name) => Assert.ThrowsAny<ArgumentException>(() => cluster.Client().Get(name!));

    [Fact(DisplayName = "A name of more than 512 bytes should be refused")]
    public void A_long_name_should_be_refused() => Assert.Throws<ArgumentException>(() => cluster.Client().Get(new string('ä', 257)));

    [Fact(DisplayName = "With an unreachable cluster, an acquire should report unavailability, not a held lock")]
    public async Task Without_a_cluster_an_acquire_should_say_so()
    {
        var locks = cluster.Client("contact-points = [\"akka.tcp://consensus@127.0.0.1:1\"], request-timeout = 1s");

        await Assert.ThrowsAsync<ConsensusUnavailableException>(() => locks.Get("x").AcquireAsync(TimeSpan.FromMilliseconds(500)));
    }

    [Fact(DisplayName = "A name that is not valid UTF-16 should be rejected, because it would be read back from the journal changed")]
    public void A_name_that_is_no_text_should_be_refused() => Assert.Throws<ArgumentException>(() => cluster.Client().Get("a\ud800"));

    [Fact(DisplayName = "With a zero timeout, a free lock should be acquired and a held one refused")]
    public async Task A_free_lock_should_be_acquired_without_waiting()
    {
        var locks = cluster.Client();

        await using var held = await locks.Get("no-wait").AcquireAsync(TimeSpan.Zero);

        await Assert.ThrowsAsync<TimeoutException>(() => locks.Get("no-wait").AcquireAsync(TimeSpan.Zero));
    }

    [Fact(DisplayName = "Both TimeSpan.MaxValue and Timeout.InfiniteTimeSpan should be accepted as an infinite timeout")]
    public async Task A_wait_without_end_should_be_one()
    {
        var locks = cluster.Client();
        foreach (var timeout in new[] { TimeSpan.MaxValue, Timeout.InfiniteTimeSpan })
        {
            await using var held = await locks.Get("endless").AcquireAsync(timeout);
            Assert.Equal(LockState.Held, held.State);
        }
    }

    [Fact(DisplayName = "After closing, an acquire should fail instead of waiting forever")]
    public async Task After_closing_an_acquire_should_fail()
    {
        var locks = cluster.Client();
        await using var held = await locks.Get("closing").AcquireAsync(Patience);

        await locks.CloseAsync();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => locks.Get("closing").AcquireAsync());
        Assert.Equal(LockState.Lost, held.State);
        Assert.True(held.Lost.IsCancellationRequested);
    }

    private static async Task WaitingAsync(IReplicatedLocks locks, string name, int count)
    {
        using var patience = new CancellationTokenSource(Patience);
        while (!patience.IsCancellationRequested)
        {
            if ((await locks.ListAsync(name)).SingleOrDefault()?.Waiting == count)
                return;
        }

        Assert.Fail($"'{name}' never had {count} waiting");
    }
}
