using System.Collections.Concurrent;
using Akka.Consensus.DistributedLock;
using Xunit;

namespace Akka.Consensus.Tests.DistributedLock;

/// <summary>Runs alone in its process, because it occupies every thread of the thread pool.</summary>
[CollectionDefinition(nameof(BoundedPoolSpec), DisableParallelization = true)]
public sealed class BoundedPool;

/// <summary>The blocking methods, when they block every thread of the thread pool.</summary>
[Collection(nameof(BoundedPoolSpec))]
[Trait("Tier", "gate")]
public sealed class BoundedPoolSpec(TestCluster cluster) : IClassFixture<TestCluster>
{
    private const int Threads = 10;
    private const int Tasks = 2 * Threads;

    [Theory(DisplayName = "Blocking acquires that exhaust a bounded thread pool should all either get the lock or time out")]
    [InlineData(true)]
    [InlineData(false)]
    public void Blocking_acquires_on_a_bounded_pool_should_all_end(bool hasThreadsOfItsOwn)
    {
        var process = cluster.Outsider("akka.consensus.client.request-timeout = 5s", hasThreadsOfItsOwn);
        var locks = new ConsensusDistributedSynchronizationProvider(process);
        using (locks.CreateLock("first").Acquire(Patience))
        {
            // the session is now open
        }

        var ended = new CountdownEvent(Tasks); // not disposed: if the test fails, some work items are still running
        var (granted, broken) = (0, new ConcurrentQueue<Exception>());
        ThreadPool.GetMaxThreads(out var workers, out var ports);
        ThreadPool.GetMinThreads(out var fewestWorkers, out var fewestPorts);
        Assert.True(ThreadPool.SetMinThreads(Threads, 1) && ThreadPool.SetMaxThreads(Threads, Threads));
        try
        {
            for (var i = 0; i < Tasks; i++)
                ThreadPool.UnsafeQueueUserWorkItem(_ => Run(), null);
            Assert.True(ended.Wait(Patience), $"{ended.CurrentCount} never ended");
        }
        finally
        {
            ThreadPool.SetMaxThreads(workers, ports);
            ThreadPool.SetMinThreads(fewestWorkers, fewestPorts);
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
                // without a thread for the network, no caller gets the lock and the session ends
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
