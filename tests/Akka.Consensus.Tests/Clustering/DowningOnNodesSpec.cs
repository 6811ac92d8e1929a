using Akka.Actor;
using Akka.Consensus.Clustering;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Hosting;
using Akka.Consensus.Inspection;
using Akka.Consensus.Locks;
using Akka.Consensus.TestKit;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Consensus.Tests.Clustering;

/// <summary>Three voters and a member that does not vote, with a group key.</summary>
[Trait("Tier", "gate")]
public sealed class DowningOnNodesSpec(ITestOutputHelper output) : ConsensusSpec(output)
{
    protected override TestClusterOptions Options => new()
    {
        NonVoters = 1,
        ConfigureAkka = (_, akka) => akka.WithConsensusClustering().AddHocon("""
            akka.consensus { group-key = "a key that is long enough for a test", client.session-ttl = 10s }
            akka.cluster.split-brain-resolver.stable-after = 5s
            """, HoconAddMode.Prepend),
    };

    [Fact(DisplayName = "A member at a dead link to the leader should keep its lock until it is downed, and then its host should stop")]
    public async Task A_member_at_a_dead_link_should_keep_its_lock()
    {
        var (leader, member) = (await Cluster.LeaderAsync(), Cluster[Cluster.Roles[^1]]);
        var stopping = member.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        var held = await member.Locks.Get("orders").AcquireAsync(Patience);
        var whenDowned = new TaskCompletionSource<LockState>(TaskCreationOptions.RunContinuationsAsynchronously);
        CoordinatedShutdown.Get(member.System).AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "test", () =>
        {
            whenDowned.SetResult(held.State);
            return Task.FromResult(Done.Instance);
        });
        var address = Akka.Cluster.Cluster.Get(member.System).SelfAddress;

        await Conductor.BlackholeAsync(member.Role, leader);

        Assert.NotEqual(LockState.Lost, await whenDowned.Task.WaitAsync(Patience));
        await UntilAsync(() => stopping.IsCancellationRequested);
        var summary = (await new ConsensusInspector(Cluster[leader].Locks).GetSummaryAsync()).Value;
        Assert.Equal(address.HostPort(), Assert.Single(summary.Downed).Address);
        Assert.Single(GroupLines.Of(summary), line => line.Contains($"{address.HostPort()} was downed", StringComparison.Ordinal));
        await Cluster.EachVoterVotesAsync();
    }

    [Fact]
    public async Task A_voter_that_has_downed_all_others_by_hand_should_stop_when_the_network_heals()
    {
        var (voter, other) = (Cluster[Cluster.Roles[2]], Akka.Cluster.Cluster.Get(Cluster[Cluster.Roles[0]].System));
        var own = Akka.Cluster.Cluster.Get(voter.System);
        var stopping = voter.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        await LeaseGate.Of(voter.System).WaitForMemberLockAsync(default).WaitAsync(Patience);
        var state = MemberState.Of(voter.System);
        await Conductor.IsolateAsync(voter.Role);

        foreach (var member in own.State.Members.Where(member => member.Address != own.SelfAddress))
            own.Down(member.Address);
        await UntilAsync(() => own.State.Members.Count == 1 && other.State.Members.All(member => member.Address != own.SelfAddress));
        Assert.False(stopping.IsCancellationRequested);
        foreach (var role in Cluster.Roles.Where(role => role != voter.Role))
            await Conductor.PassThroughAsync(voter.Role, role);

        await UntilAsync(() => stopping.IsCancellationRequested);
        Assert.Contains("was downed but still runs", state.DownReason, StringComparison.Ordinal);
        Assert.Equal(3, other.State.Members.Count);
    }
}
