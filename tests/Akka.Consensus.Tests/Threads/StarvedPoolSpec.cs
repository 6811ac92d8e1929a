using Akka.Actor;
using Akka.Consensus.DistributedLock;
using Akka.Consensus.Locks;
using Xunit;

namespace Akka.Consensus.Tests.Threads;

/// <summary>Tests that exhaust the thread pool of their process, and therefore run alone.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class StarvedPool
{
    public const string Name = "uses up the thread pool";
}

/// <summary>
/// An application has exhausted the .NET thread pool. Its process runs a client and all voters, with dedicated threads for Akka.
/// </summary>
[Collection(StarvedPool.Name)]
[Trait("Tier", "gate")]
public sealed class StarvedPoolSpec : IAsyncLifetime
{
    // More than the number of threads that the pool adds during the test.
    private const int Blockers = 2_000;
    private const int KeepAlives = 4;
    private static readonly TimeSpan MaxHold = TimeSpan.FromSeconds(6);

    // A leader that is only waiting for a CPU core must not be replaced.
    private readonly TestCluster _cluster = TestCluster.With("election-timeout = 30s");

    public Task InitializeAsync() => _cluster.InitializeAsync();

    public Task DisposeAsync() => _cluster.DisposeAsync();

    [Fact(DisplayName = "With an exhausted thread pool, locks should be kept and acquired, the leader stay, and a loss be reported")]
    public async Task A_process_whose_pool_is_used_up_should_keep_its_locks()
    {
        var ballot = await _cluster.AgreedBallotAsync();
        var client = _cluster.Outsider();
        var (locks, blocking) = (ReplicatedLocks.Get(client), new ConsensusDistributedSynchronizationProvider(client));
        var held = await locks.Get("starved").AcquireAsync();
        var overheld = await locks.Get("overheld", new LockOptions { MaxHold = MaxHold }).AcquireAsync();
        using var told = new ManualResetEventSlim();
        overheld.Lost.Register(told.Set);
        using var toldByMessage = new ManualResetEventSlim();
        var granted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var owner = client.ActorOf(Props.Create(() => new Owner(granted, toldByMessage)).WithDispatcher("akka.consensus.dispatcher"));
        locks.Broker.Tell(new LockBroker.Acquire("overheld by an actor", new LockOptions { MaxHold = MaxHold }), owner);
        await granted.Task.WaitAsync(Patience);
        Exception? failure = null;

        // Not disposed: the last blockers use it after the test has ended. Code that waits here must not need the pool.
        var gate = new ManualResetEventSlim();
        var watcher = new Thread(() =>
        {
            try
            {
                for (var i = 0; i < Blockers; i++)
                    ThreadPool.UnsafeQueueUserWorkItem(static gate => ((ManualResetEventSlim)gate!).Wait(), gate);
                UntilKeptAlive(held);
                for (var i = 0; i < 10; i++)
                    blocking.CreateLock("meanwhile").Acquire(Patience).Dispose();
                Assert.True(told.Wait(Patience), "the loss was not told");
                Assert.True(toldByMessage.Wait(Patience), "the loss was not told to the actor");
            }
            catch (Exception broken)
            {
                failure = broken;
            }
            finally
            {
                gate.Set();
            }
        });
        watcher.Start();
        watcher.Join();

        Assert.Null(failure);
        Assert.Equal(LockState.Held, held.State);
        Assert.Equal(ballot, await _cluster.AgreedBallotAsync());
        await held.ReleaseAsync();
    }

    private static void UntilKeptAlive(LockHandle held)
    {
        var (count, last) = (0, held.Left);
        while (count < KeepAlives)
        {
            Assert.Equal(LockState.Held, held.State);
            Thread.Sleep(20);
            var now = held.Left;
            count += now > last ? 1 : 0;
            last = now;
        }
    }

    private sealed class Owner : ReceiveActor
    {
        public Owner(TaskCompletionSource granted, ManualResetEventSlim lost)
        {
            Receive<LockBroker.Granted>(_ => granted.SetResult());
            Receive<LockBroker.Lost>(_ => lost.Set());
        }
    }
}
