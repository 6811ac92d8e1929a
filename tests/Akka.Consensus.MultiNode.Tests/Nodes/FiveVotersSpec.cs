using Akka.Actor;
using Akka.Consensus.Cli;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Nodes;

/// <summary>Five voters that can be partitioned.</summary>
public sealed class FiveVoters : IAsyncLifetime
{
    public RealCluster Cluster { get; private set; } = null!;

    internal Partition Partition { get; } = new();

    public async Task InitializeAsync() => Cluster = await RealCluster.StartNodesAsync((_, port) => Partition.Before(port), nodes: 5);

    public async Task DisposeAsync()
    {
        await Cluster.DisposeAsync();
        await Partition.DisposeAsync();
    }
}

/// <summary>Five voters tolerate two that are killed, paused or partitioned.</summary>
[Trait("Tier", "long")]
public sealed class FiveVotersSpec(FiveVoters five) : IClassFixture<FiveVoters>, IAsyncLifetime
{
    private readonly RealCluster _cluster = five.Cluster;

    [Fact(DisplayName = "Five voters should work with two down, grant nothing with three down, and recover when one restarts")]
    public async Task Five_voters_should_go_on_without_two()
    {
        var all = await _cluster.GrantAsync("lost");
        var killed = await _cluster.LeaderAsync();
        var others = _cluster.Nodes.Where(n => n != killed).ToList();
        await _cluster.KillAsync(killed);
        await _cluster.KillAsync(others[0]);

        var three = await _cluster.GrantAsync("lost");
        await _cluster.KillAsync(others[1]);
        var two = await Tool.RunAsync(["lock", "lost", "--wait", "4s", "--", "true"], contacts: _cluster.Contacts);
        _cluster.Restart(others[1]);
        var again = await _cluster.GrantAsync("lost");

        Assert.True(all < three && three < again, $"{all}, {three}, {again}");
        Assert.True(two.ExitCode == 75, $"{two}");
    }

    [Fact(DisplayName = "Three voters should continue while the leader and another are paused, and all five should agree afterwards")]
    public async Task Three_should_go_on_while_two_stand_still()
    {
        var before = await _cluster.GrantAsync("still");
        var (leader, still) = await LeaderAndAnotherAsync();

        foreach (var node in still)
            Tool.Signal(_cluster.ProcessOf(node), "STOP");
        var meanwhile = await _cluster.GrantAsync("still");
        foreach (var node in still)
            Tool.Signal(_cluster.ProcessOf(node), "CONT");

        // The old leader briefly believes that it still leads, but any grant needs a majority.
        var asked = await Tool.RunAsync(["lock", "still", "--wait", "5m", "--", "true"], contacts: _cluster.ContactOf(leader));
        Assert.True(asked.ExitCode == 0, $"{asked}");
        var after = await _cluster.GrantAsync("still");
        Assert.True(before < meanwhile && meanwhile < after, $"{before}, {meanwhile}, {after}");
        await UntilAllAgreeAsync("still", after);
    }

    [Fact(DisplayName = "A leader in a minority partition should grant nothing, its holder lose the lock, and all agree after healing")]
    public async Task A_leader_that_is_cut_off_should_grant_nothing()
    {
        var (leader, cut) = await LeaderAndAnotherAsync();
        var process = _cluster.ProcessOf(leader);
        var majority = _cluster.Nodes.Except(cut).ToList();
        await using var near = ClusterConnection.Open(_cluster.Access, new ClientTimes(SessionTtl: TimeSpan.FromSeconds(3)));
        var locks = near.Locks;
        var held = await locks.Get("cut").AcquireAsync(Patience);

        five.Partition.Cut(majority.Select(_cluster.PortOf));
        var direct = majority.Select(n => Address.Parse(_cluster.ContactOf(n)).WithPort(five.Partition.OwnPortOf(_cluster.PortOf(n))));
        await using var far = ClusterConnection.Open(_cluster.Access with { Contacts = [.. direct] });
        await using var next = await far.Locks.Get("cut").AcquireAsync(Patience);

        Assert.Equal(LockState.Lost, held.State);
        Assert.True(next.Token > held.Token);
        await Assert.ThrowsAsync<ConsensusUnavailableException>(() => locks.Get("on the other side").AcquireAsync(TimeSpan.FromSeconds(2)));
        await Assert.ThrowsAsync<ConsensusUnavailableException>(() => locks.ListAsync(timeout: TimeSpan.FromSeconds(2)));
        Assert.Equal(process, _cluster.ProcessOf(leader));

        five.Partition.Heal();
        var after = await locks.Get("after").AcquireAsync(Patience);
        Assert.True(after.Token > next.Token);
        await UntilAllAgreeAsync("cut", next.Token.Value);
    }

    /// <summary>A partition before all have joined would leave two Akka clusters.</summary>
    public Task InitializeAsync() => _cluster.UntilWholeAsync();

    /// <summary>Each test ends with all five voters running and voting.</summary>
    public async Task DisposeAsync()
    {
        five.Partition.Heal();
        await _cluster.HealAsync();
        _cluster.AssertNoRoleFailed();
    }

    private async Task<(string Leader, string[] Both)> LeaderAndAnotherAsync()
    {
        var leader = await _cluster.LeaderAsync();
        return (leader, [leader, _cluster.Nodes.First(n => n != leader)]);
    }

    private async Task UntilAllAgreeAsync(string name, long token)
    {
        foreach (var node in _cluster.Nodes)
        {
            await _cluster.UntilToldAsync(node, name,
                events => events.LastOrDefault(e => e.Kind == LockEventKind.Granted).Token.Value == token);
        }
    }
}
