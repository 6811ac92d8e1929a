using Akka.Actor;
using Akka.Consensus.Core.Locks;
using Akka.Remote.Transport;
using Xunit;

namespace Akka.Consensus.Tests.Owners;

/// <summary>One cluster for all specs of lock owners. Its processes can be cut off.</summary>
public sealed class OwnersCluster : IAsyncLifetime
{
    public const string Name = "owners";

    public TestCluster Cluster { get; } = TestCluster.ThatCanBeCut();

    /// <summary>The locks of the first voter.</summary>
    public IReplicatedLocks First => ReplicatedLocks.Get(Cluster.Node(0));

    /// <summary>The locks of the second voter.</summary>
    public IReplicatedLocks Second => ReplicatedLocks.Get(Cluster.Node(1));

    public Task InitializeAsync() => Cluster.InitializeAsync();

    public Task DisposeAsync() => Cluster.DisposeAsync();

    /// <summary>The events of a lock, in order.</summary>
    public async Task<IReadOnlyList<LockEventKind>> EventsOfAsync(string name) =>
        [.. (await First.ListEventsAsync(name: name)).Events.Select(e => e.Kind)];

    /// <summary>Waits until a lock has the given number of waiters.</summary>
    public Task WaitingAsync(string name, int count) => First.UntilWaitingAsync(name, count);

    /// <summary>Drops the inbound traffic of a process, its outbound traffic, or both.</summary>
    public Task CutAsync(ActorSystem process, ThrottleTransportAdapter.Direction direction = ThrottleTransportAdapter.Direction.Both) =>
        Cluster.SetThrottleAsync(process, direction, Blackhole.Instance);

    /// <summary>Restores all traffic of a process.</summary>
    public Task HealAsync(ActorSystem process) =>
        Cluster.SetThrottleAsync(process, ThrottleTransportAdapter.Direction.Both, Unthrottled.Instance);
}

[CollectionDefinition(OwnersCluster.Name)]
public sealed class OwnersSpecs : ICollectionFixture<OwnersCluster>;
