using Xunit;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>One running cluster for all specs that do not disrupt it, including parallel ones. Each spec uses its own locks.</summary>
public sealed class SharedCluster : IAsyncLifetime
{
    private static readonly SemaphoreSlim Gate = new(1, 1);
    private static RealCluster? _running;
    private static int _users;

    public RealCluster Cluster { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        await Gate.WaitAsync();
        try
        {
            Cluster = _running ??= await RealCluster.StartNodesAsync();
            _users++;
        }
        finally
        {
            Gate.Release();
        }
    }

    public async Task DisposeAsync()
    {
        await Gate.WaitAsync();
        try
        {
            if (--_users > 0)
                return;
            await _running!.DisposeAsync();
            _running = null;
        }
        finally
        {
            Gate.Release();
        }
    }
}

/// <summary>One cluster for the specs that kill or damage nodes. They run one at a time.</summary>
public sealed class HealedCluster : IAsyncLifetime
{
    private RealCluster _cluster = null!;

    public async Task InitializeAsync() => _cluster = await RealCluster.StartNodesAsync();

    /// <summary>Heals the cluster and returns it with all nodes running.</summary>
    public async Task<RealCluster> WholeAsync()
    {
        await _cluster.HealAsync();
        return _cluster;
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();
}

/// <summary>The specs that share a cluster, which is healed between tests.</summary>
[CollectionDefinition(Name)]
public sealed class Healed : ICollectionFixture<HealedCluster>
{
    public const string Name = "mended";
}
