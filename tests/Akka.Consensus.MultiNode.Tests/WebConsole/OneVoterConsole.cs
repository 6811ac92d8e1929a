using Akka.Consensus.TestKit;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.WebConsole;

/// <summary>Gives each test a new group of one voter, and its console.</summary>
public abstract class OneVoterConsole : IAsyncLifetime
{
    private ConsensusTestCluster _cluster = null!;

    private protected ConsoleSite Site { get; private set; } = null!;

    protected TestNode Node => _cluster[_cluster.Roles[0]];

    protected IReplicatedLocks Locks => Node.Locks;

    public async Task InitializeAsync()
    {
        _cluster = await ConsensusTestCluster.StartAsync(new TestClusterOptions { Voters = 1 });
        Site = await ConsoleSite.StartAsync(Node);
    }

    public async Task DisposeAsync()
    {
        await Site.DisposeAsync();
        await _cluster.DisposeAsync();
    }
}
