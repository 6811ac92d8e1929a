using Akka.Consensus.Locks;
using Xunit;
using AkkaCluster = Akka.Cluster.Cluster;

namespace Akka.Consensus.Tests.Actors;

/// <summary>Two groups with separate voters, on the nodes of one Akka cluster.</summary>
public sealed class TwoGroupsSpec : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-").FullName;
    private readonly TestCluster _cluster = new();

    public Task InitializeAsync() => _cluster.InitializeAsync();

    public async Task DisposeAsync()
    {
        await _cluster.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact(DisplayName = "Each of two groups in one cluster should have its own voters, locks and sessions")]
    public async Task Each_of_two_groups_should_have_its_own_locks()
    {
        var other = _cluster.Member($$"""
            akka.cluster.roles = ["consensus", "consensus-node.lone"]
            akka.consensus { group = other, node-id = lone, members = [lone], data-dir = {{Quoted(_folder)}} }
            """);
        Consensus.Get(other);
        var (here, there) = (_cluster.Client("session-ttl = 10m"), ReplicatedLocks.Get(other));

        await using var one = await here.Get("shared-name").AcquireAsync(Patience);
        await using var two = await there.Get("shared-name").AcquireAsync(Patience);

        Assert.Equal((LockState.Held, LockState.Held), (one.State, two.State));
        await UntilAsync(() => AkkaCluster.Get(other).State.Members.Count >= 4);
        var (mine, theirs) = (await here.GetStatusAsync(Patience), await there.GetStatusAsync(Patience));
        Assert.Equal(("default", 3), (mine.Group, mine.Members.Count));
        Assert.Equal(("other", 1, "lone"), (theirs.Group, theirs.Members.Count, theirs.Leader));
        Assert.Single(await there.ListSessionsAsync(Patience));
    }
}
