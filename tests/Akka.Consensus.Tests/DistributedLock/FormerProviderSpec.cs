using Akka.Consensus.DistributedLock;
using Akka.Consensus.Tests.Postgres;
using Medallion.Threading;
using Medallion.Threading.Postgres;
using Xunit;

namespace Akka.Consensus.Tests.DistributedLock;

/// <summary>Three releases of an application: with DistributedLock.Postgres, with both providers, and with ours alone.</summary>
[Trait("Tier", "gate")]
public sealed class FormerProviderSpec : ProviderSpec, IClassFixture<PostgresServer>
{
    private readonly PostgresServer _server;
    private readonly string _database;
    private readonly string _name = $"payout {Guid.NewGuid()}";
    private readonly PostgresDistributedSynchronizationProvider _former;
    private readonly ConsensusDistributedSynchronizationProvider _both;

    public FormerProviderSpec(TestCluster cluster, PostgresServer server)
        : base(cluster)
    {
        (_server, _database) = (server, server.CreateDatabase());
        _former = new PostgresDistributedSynchronizationProvider(server.ConnectionTo(_database));
        _both = new ConsensusDistributedSynchronizationProvider(cluster.Node(0), new() { FormerProvider = _former });
    }

    public static TheoryData<Way, Call> Calls => new()
    {
        { Way.Lock, Call.Async }, { Way.Lock, Call.Blocking }, { Way.WriteLock, Call.Async }, { Way.UpgradeableReadLock, Call.Async },
        { Way.TwoLocks, Call.Async }, { Way.TwoLocks, Call.Blocking },
    };

    private long FormerLocks => (long)_server.Execute(_database, """
        SELECT count(*) FROM pg_locks JOIN pg_database d ON d.oid = database
        WHERE locktype = 'advisory' AND granted AND datname = current_database()
        """)!;

    [Theory]
    [MemberData(nameof(Calls))]
    public async Task The_release_with_both_should_exclude_its_neighbors_in_a_rollout_and_in_a_rollback(Way way, Call call)
    {
        var both = _both.As(way, _name);
        foreach (var neighbor in new[] { ((IDistributedLockProvider)_former).CreateLock(_name), Second.As(way, _name) })
        {
            await using (await neighbor.AcquireAsync(Patience))
            {
                Assert.Null(await both.TryAcquireAsync(call));
                await Assert.ThrowsAsync<TimeoutException>(() => both.AcquireAsync(call, TimeSpan.FromMilliseconds(20)));
            }

            Assert.Equal(0, FormerLocks);
            var held = await both.AcquireAsync(call, Patience);
            Assert.Null(await neighbor.TryAcquireAsync());
            await held.DisposeAsync(call);
            await using var next = await neighbor.AcquireAsync(Patience);
        }
    }

    [Fact]
    public async Task Readers_of_all_releases_should_share_a_lock_and_exclude_each_writer()
    {
        IDistributedReaderWriterLockProvider[] neighbors = [_former, Second];
        await using var one = await _both.CreateReaderWriterLock(_name).AcquireReadLockAsync(Patience);
        await using var several = await _both.AcquireAllReadLocksAsync([$"{_name}/2", $"{_name}/2", _name], Patience);

        foreach (var neighbor in neighbors)
        {
            await using var reader = await neighbor.AcquireReadLockAsync(_name, Patience);
            Assert.Null(await neighbor.TryAcquireWriteLockAsync($"{_name}/2"));
        }

        await several.DisposeAsync();
        foreach (var neighbor in neighbors)
            Assert.Null(await neighbor.TryAcquireWriteLockAsync(_name));
    }

    [Fact]
    public async Task An_upgrade_and_several_write_locks_should_exclude_the_readers_of_both_neighbors()
    {
        await using var upgraded = await _both.CreateUpgradeableReaderWriterLock(_name).AcquireUpgradeableReadLockAsync(Patience);
        var before = upgraded.GetFencingToken();
        await upgraded.UpgradeToWriteLockAsync(Patience);
        await using var several = await _both.AcquireAllWriteLocksAsync([$"{_name}/2", $"{_name}/3"], Patience);

        Assert.True(upgraded.GetFencingToken() > before);
        foreach (var neighbor in new IDistributedReaderWriterLockProvider[] { _former, Second })
        {
            Assert.Null(await neighbor.TryAcquireReadLockAsync(_name));
            Assert.Null(await neighbor.TryAcquireReadLockAsync($"{_name}/3"));
        }
    }

    [Fact]
    public async Task A_semaphore_should_share_its_permits_with_each_neighbor()
    {
        // DistributedLock.Postgres has no semaphores, so the former ones are ours under other names.
        var former = new Renamed(First);
        var both = new ConsensusDistributedSynchronizationProvider(Cluster.Node(0), new() { FormerProvider = former });
        foreach (var neighbor in new IDistributedSemaphoreProvider[] { former, Second })
        {
            await using var theirs = await neighbor.AcquireSemaphoreAsync(_name, 3, Patience);
            await using var two = await both.AcquireAllSemaphoresAsync([_name, _name], 3, Patience);

            Assert.Null(await both.CreateSemaphore(_name, 3).TryAcquireAsync());
            Assert.Null(await neighbor.TryAcquireSemaphoreAsync(_name, 3));
        }

        Assert.Contains("FormerProvider", Assert.Throws<NotSupportedException>(() => _both.CreateSemaphore(_name, 3)).Message);
    }

    [Fact]
    public async Task A_cancelled_wait_for_either_lock_should_keep_neither()
    {
        using var first = new CancellationTokenSource();
        await using (await _former.AcquireLockAsync(_name, Patience))
        {
            var waiting = _both.AcquireLockAsync(_name, cancellationToken: first.Token).AsTask();
            await UntilAsync(() => _server.Execute(_database, "SELECT count(*) FROM pg_locks WHERE NOT granted") is 1L);
            await first.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        }

        using var second = new CancellationTokenSource();
        await using var ours = await Second.AcquireLockAsync(_name, Patience);
        var queued = _both.AcquireLockAsync(_name, cancellationToken: second.Token).AsTask();
        await WaitingAsync(_name, 1);
        Assert.Equal(1, FormerLocks);
        await second.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => queued);
        Assert.Equal(0, FormerLocks);
    }

    [Fact]
    public async Task Each_lock_should_get_only_what_is_left_of_the_timeout()
    {
        List<TimeSpan> limits = [];
        var holding = new FormerHolding(Patience);
        var spent = new FormerHolding(TimeSpan.Zero);
        var real = ((IDistributedLockProvider)_former).CreateLock(_name);
        var noted = new FormerLock(real.TryAcquire, (limit, cancellation) =>
        {
            limits.Add(limit);
            return _former.TryAcquireLockAsync($"{_name}/{limits.Count}", limit, cancellation);
        });

        Assert.True(await holding.TryAcquireAsync([noted, noted], default));

        Assert.True(Patience >= limits[0] && limits[0] > limits[1] && limits[1] > holding.Remaining);
        Assert.Equal((TimeSpan.Zero, Timeout.InfiniteTimeSpan), (spent.Remaining, new FormerHolding(null).Remaining));
        await holding.ReleaseAsync();
    }

    [Fact]
    public async Task The_loss_of_the_former_lock_should_cancel_the_token_and_ours_should_still_be_released()
    {
        var held = await _both.AcquireLockAsync(_name, Patience);
        var lost = held.HandleLostToken;
        Assert.False(lost.IsCancellationRequested);
        Assert.Throws<InvalidOperationException>(held.GetLockHandle);

        _server.Execute(_database, "SELECT pg_terminate_backend(pid) FROM pg_locks WHERE locktype = 'advisory'");

        await UntilAsync(() => lost.IsCancellationRequested);
        _ = await Record.ExceptionAsync(() => held.DisposeAsync().AsTask());
        await using var next = await Second.AcquireLockAsync(_name, Patience);
    }

    [Fact]
    public async Task The_loss_of_our_lock_should_cancel_the_token_and_the_former_one_should_still_be_released()
    {
        var brief = new ConsensusDistributedSynchronizationProvider(Cluster.Node(0),
            new() { FormerProvider = _former, Hold = new() { MaxHold = TimeSpan.FromSeconds(1) } });
        var held = await brief.AcquireLockAsync(_name, Patience);
        var lost = held.HandleLostToken;

        await UntilAsync(() => lost.IsCancellationRequested);

        await held.DisposeAsync();
        await UntilAsync(() => FormerLocks == 0);
    }

    private sealed class Renamed(ConsensusDistributedSynchronizationProvider inner)
        : IDistributedLockProvider, IDistributedSemaphoreProvider
    {
        public IDistributedLock CreateLock(string name) => inner.CreateLock($"former {name}");

        public IDistributedSemaphore CreateSemaphore(string name, int maxCount) => inner.CreateSemaphore($"former {name}", maxCount);
    }
}
