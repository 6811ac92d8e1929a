using System.Collections.Concurrent;
using Akka.Consensus.DistributedLock;
using Xunit;

namespace Akka.Consensus.Tests.DistributedLock;

/// <summary>Alone in its process while it runs: it leaves nobody a thread of the pool.</summary>
[CollectionDefinition(nameof(BoundedPoolSpec), DisableParallelization = true)]
public sealed class BoundedPool;

/// <summary>The methods that block, when all threads of the pool are blocked by them.</summary>
[Collection(nameof(BoundedPoolSpec))]
public sealed class BoundedPoolSpec(TestCluster cluster) : IClassFixture<TestCluster>
{
    private const int Threads = 10;
    private const int Tasks = 2 * Threads;

    [Theory(DisplayName = "Blocking acquires that take all threads of a pool that can have no more should all end, with the lock or at "
        + "their timeouts")]
    [InlineData(true)]
    [InlineData(false)]
    public void Blocking_acquires_on_a_bounded_pool_should_all_end(bool hasThreadsOfItsOwn)
    {
        var process = cluster.Outsider("akka.consensus.client.request-timeout = 5s", hasThreadsOfItsOwn);
        var locks = new ConsensusDistributedSynchronizationProvider(process);
        using (locks.CreateLock("first").Acquire(Patience))
        {
            // there is a session now
        }

        var ended = new CountdownEvent(Tasks); // not disposed of: if this fails, some have not ended yet
        var (granted, broken) = (0, new ConcurrentQueue<Exception>());
        ThreadPool.GetMaxThreads(out var workers, out var ports);
        Assert.True(ThreadPool.SetMaxThreads(Threads, Threads));
        try
        {
            for (var i = 0; i < Tasks; i++)
                ThreadPool.UnsafeQueueUserWorkItem(_ => Run(), null);
            Assert.True(ended.Wait(Patience), $"{ended.CurrentCount} never ended");
        }
        finally
        {
            ThreadPool.SetMaxThreads(workers, ports);
        }

        Assert.Empty(broken);
        Assert.True(granted > 0 || !hasThreadsOfItsOwn, "nobody got the lock");

        void Run()
        {
            try
            {
                using var held = locks.CreateLock("hot").Acquire(TimeSpan.FromSeconds(1));
                Interlocked.Increment(ref granted);
            }
            catch (Exception ended) when (ended is TimeoutException || (ended is OutcomeUnknownException && !hasThreadsOfItsOwn))
            {
                // where nobody has a thread for the network, nobody gets the lock, and the session ends
            }
            catch (Exception other)
            {
                broken.Enqueue(other);
            }
            finally
            {
                ended.Signal();
            }
        }
    }
}
