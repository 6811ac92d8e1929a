using Akka.Consensus.DistributedLock;
using Xunit;

namespace Akka.Consensus.Tests.DistributedLock;

/// <summary>Two processes, each with a provider, and the cluster that all these specs share.</summary>
[Collection(nameof(SharedCluster))]
public abstract class ProviderSpec(TestCluster cluster)
{
    protected TestCluster Cluster => cluster;

    protected IReplicatedLocks Locks => ReplicatedLocks.Get(cluster.Node(0));

    protected ConsensusDistributedSynchronizationProvider First { get; } = new(cluster.Node(0));

    protected ConsensusDistributedSynchronizationProvider Second { get; } = new(cluster.Node(1));

    /// <summary>Waits until a lock has the given number of waiters.</summary>
    protected Task WaitingAsync(string name, int count) => Locks.UntilWaitingAsync(name, count);
}

/// <summary>One cluster for all specs of the provider.</summary>
[CollectionDefinition(nameof(SharedCluster))]
public sealed class SharedCluster : ICollectionFixture<TestCluster>;
