using Akka.Actor;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.TestKit;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Consensus.Tests.Kit;

/// <summary>The faults and barriers of a cluster in this process.</summary>
[Trait("Tier", "gate")]
public sealed class ConductorSpec(ITestOutputHelper output) : ConsensusSpec(output)
{
    [Fact(DisplayName = "A blackhole should drop the application's messages in its direction only, and a throttle should let them pass")]
    public async Task Links_should_be_cut_in_one_direction()
    {
        var (one, other) = (CreateTestProbe(Roles[0]), CreateTestProbe(Roles[1]));
        var (toOther, toOne) = (await ResolveAsync(Roles[0], Roles[1], other), await ResolveAsync(Roles[1], Roles[0], one));

        await Conductor.BlackholeAsync(Roles[0], Roles[1], Direction.Send);
        toOther.Tell("dropped");
        await UntilUnheardAsync(Roles[0], Roles[1]);
        toOne.Tell("passes");
        await one.ExpectMsgAsync("passes", Patience);

        await Conductor.ThrottleAsync(Roles[0], Roles[1], Direction.Send, rateMBit: 1);
        toOther.Tell("slow");
        await other.ExpectMsgAsync("slow", Patience);
        await Conductor.PassThroughAsync(Roles[0], Roles[1]);
        await Cluster.EachVoterVotesAsync();
    }

    [Fact(DisplayName = "A voter should come back from a failed disk and from a restart, and be refused after it has lost its disk")]
    public async Task Disks_should_fail_and_be_lost()
    {
        var leader = await Cluster.LeaderAsync();
        Conductor.FailDisk(leader);
        await (await Cluster[leader].Locks.Get("x").AcquireAsync(Patience)).DisposeAsync();
        await UntilAsync(async () => await Cluster.LeaderAsync() != leader);
        Conductor.RepairDisk(leader);
        await Conductor.RestartAsync(Roles[2]);
        await Cluster.EachVoterVotesAsync();

        await Conductor.LoseDiskAsync(Roles[1]);
        await Conductor.RestartAsync(Roles[1]);

        await Cluster.EachVoterVotesAsync();
        await UntilAsync(async () => (await Cluster[Roles[0]].Locks.GetStatusAsync(Patience)).Members
            .Any(m => m.Id == Roles[1].Name && m.Health is MemberHealth.Silent or MemberHealth.NotAdmitted));
    }

    [Theory(DisplayName = "A node that restarts while it is cut off should come back to the same cluster, even the first seed node")]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_restart_in_a_blackhole_should_heal(int index)
    {
        await Conductor.IsolateAsync(Roles[index]);
        await Conductor.RestartAsync(Roles[index]);
        await Assert.ThrowsAsync<ConsensusUnavailableException>(
            () => Cluster[Roles[index]].Locks.Get("x").AcquireAsync(TimeSpan.FromSeconds(3)));

        await Conductor.HealAsync();

        await Cluster.EachVoterVotesAsync();
        await UntilAsync(() => Akka.Cluster.Cluster.Get(Cluster[Roles[index]].System).State.Members.Count == 3);
    }

    [Fact(DisplayName = "A link should be cut although Akka's throttle leaves the first command without a response")]
    public async Task A_command_without_a_response_should_be_repeated()
    {
        var throttle = (ActorRefWithCell)await Cluster[Roles[1]].System
            .ActorSelection("/system/transports/throttlermanager*").ResolveOne(Patience);
        throttle.Suspend();

        var cut = Conductor.BlackholeAsync(Roles[0], Roles[1], Direction.Send);
        await UntilAsync(() => cut.IsCompleted || throttle.Underlying.NumberOfMessages > 1);
        throttle.Resume();

        await cut;
        await UntilUnheardAsync(Roles[0], Roles[1]);
    }

    [Fact(DisplayName = "A barrier should hold all until the last has come, and a node's failure should end the others' wait")]
    public async Task Barriers_should_hold_and_break()
    {
        var arrived = 0;
        await RunOnAsync(async node =>
        {
            Interlocked.Increment(ref arrived);
            await node.EnterBarrierAsync("all");
            Assert.Equal(3, Volatile.Read(ref arrived));
            await node.EnterBarrierAsync("again");
        });

        await Assert.ThrowsAsync<FormatException>(
            () => RunOnAsync(node => node.IsNode(Roles[0]) ? throw new FormatException() : node.EnterBarrierAsync("never")));
        await Assert.ThrowsAsync<InvalidOperationException>(() => RunOnAsync(node => node.EnterBarrierAsync(node.Role.Name)));
    }

    private async Task UntilUnheardAsync(RoleName node, RoleName at)
    {
        // GetStatusAsync may be answered by the third node, which still hears the first.
        var system = (ExtendedActorSystem)Cluster[at].System;
        var own = new NodeGateway(system, system.Provider.DefaultAddress);
        await UntilAsync(async () =>
            await own.TryAskAsync<StatusAnswer>((client, id) => new StatusQuery(client, id), TimeSpan.FromSeconds(1), default) is { } status
            && status.Voters.Any(v => v.Node.Value == node.Name && !v.IsHeard));
    }

    private Task<IActorRef> ResolveAsync(RoleName from, RoleName at, IActorRef actor) => Cluster[from].System
        .ActorSelection(actor.Path.ToStringWithAddress(Akka.Cluster.Cluster.Get(Cluster[at].System).SelfAddress)).ResolveOne(Patience);
}
