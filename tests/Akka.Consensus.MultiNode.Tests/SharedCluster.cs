using Xunit;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>One running cluster for all specs that do not disrupt it, including parallel ones. Each spec uses its own locks.</summary>
public sealed class SharedCluster : IAsyncLifetime
{
    private static readonly SemaphoreSlim Gate = new(1, 1);
    private static Task<RealCluster>? _running;
    private static int _users;

    public RealCluster Cluster { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        await Gate.WaitAsync();
        try
        {
            // A start that has failed is not tried again by each spec.
            Cluster = await (_running ??= RealCluster.StartNodesAsync((_, _) => "akka.consensus.election-timeout = 10s"));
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
            if (Cluster is null || --_users > 0)
                return;
            await Cluster.DisposeAsync();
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
    private Task<RealCluster>? _cluster;
    private bool _isUsed;

    public Task InitializeAsync() => Task.CompletedTask;

    /// <summary>The cluster, with all nodes running. The first test that needs it starts it.</summary>
    public async Task<RealCluster> WholeAsync()
    {
        _isUsed = true;
        var cluster = await (_cluster ??= RealCluster.StartNodesAsync());
        await cluster.UntilWholeAsync();
        return cluster;
    }

    /// <summary>Ends the faults of a test, and checks that each voter votes. If not, the next test gets a new cluster.</summary>
    public async Task HealAsync()
    {
        if (!_isUsed || _cluster is not { IsCompletedSuccessfully: true })
            return;
        _isUsed = false;
        try
        {
            await (await _cluster).HealAsync();
        }
        catch
        {
            await DisposeAsync();
            throw;
        }
    }

    public async Task DisposeAsync()
    {
        if (_cluster is { IsCompletedSuccessfully: true })
            await (await _cluster).DisposeAsync();
        _cluster = null;
    }
}

/// <summary>A spec whose tests may kill or damage the nodes of a shared cluster. Each test ends with a healed cluster.</summary>
[Collection(Healed.Name)]
public abstract class HealedSpec(HealedCluster healed) : IAsyncLifetime
{
    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => healed.HealAsync();

    /// <inheritdoc cref="HealedCluster.WholeAsync"/>
    protected Task<RealCluster> WholeAsync() => healed.WholeAsync();
}

/// <summary>The specs that share a cluster, which is healed between tests.</summary>
[CollectionDefinition(Name)]
public sealed class Healed : ICollectionFixture<HealedCluster>
{
    public const string Name = "mended";
}
