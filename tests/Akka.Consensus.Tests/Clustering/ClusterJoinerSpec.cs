using Akka.Cluster.Hosting;
using Akka.Consensus.Clustering;
using Akka.Consensus.Clustering.Joining;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Clustering;

/// <summary>A process neither forms a second Akka cluster nor joins a foreign one.</summary>
[Trait("Tier", "gate")]
public sealed class ClusterJoinerSpec : ClusteredHosts
{
    private static readonly string Formation = ClusterLocks.Formation("shop");

    [Fact]
    public async Task A_foreign_process_should_be_no_target_for_a_join_even_as_a_seed()
    {
        var voter = await StartVoterOutsideAsync();
        var staging = ClusterOf(await StartInStagingAsync()).SelfAddress;
        var (joiner, cluster) = (new ClusterJoiner(voter.System(), askedByAkka: []), ClusterOf(voter));

        await UntilAsync(() =>
        {
            joiner.Targets.Refresh([staging]);
            return joiner.Targets.IsForeign(staging);
        });

        Assert.False(joiner.Targets.Permits(staging));
        joiner.UseSeeds([cluster.SelfAddress, staging]);
        await UntilAsync(() => cluster.State.Members.Count > 0);
        Assert.DoesNotContain(cluster.State.Members, member => member.Address == staging);
    }

    [Fact]
    public async Task A_founder_should_need_the_formation_lock_and_keep_it_until_it_is_registered()
    {
        var voter = await StartVoterOutsideAsync();
        var other = await LocksOf(voter).Client
            .AcquireAsync(new Acquire(Formation, Waits: true), LockOptions.Default, Patience, queued: null, CancellationToken.None);

        Assert.False(await FormAsync(voter));
        await other.Handle!.ReleaseAsync();
        await UntilAsync(() => FormAsync(voter));

        Assert.True(LeaseGate.Of(voter.System()).WaitForMemberLockAsync(new CancellationToken(canceled: true)).IsCompletedSuccessfully);
    }

    [Fact]
    public async Task A_founder_that_has_lost_the_formation_lock_should_form_no_cluster()
    {
        var voter = await StartVoterOutsideAsync();
        var locks = LocksOf(voter);

        Assert.False(await FormAsync(voter, underLock: async () =>
        {
            await locks.ForceReleaseAsync(Formation, Assert.Single(await locks.ListAsync(Formation)).Token, "test", Patience);
            await UntilAsync(() => locks.Client.Current.Lease!.CountHeld() == 0);
        }));
    }

    [Fact]
    public async Task A_founder_that_cannot_read_the_members_should_form_no_cluster()
    {
        var voter = await StartVoterOutsideAsync("akka.consensus.client.session-ttl = 8s");
        var node = Consensus.Get(voter.System());

        Assert.False(await FormAsync(voter, underLock: () =>
        {
            node.Fail("The test has stopped it.");
            return UntilAsync(() => !node.View.Leads);
        }));
    }

    [Fact]
    public async Task A_founder_should_wait_for_a_member_that_has_lost_its_lock_until_that_is_downed()
    {
        var voter = await StartVoterOutsideAsync("akka.consensus.client.session-ttl = 1h");
        var (locks, member) = (LocksOf(voter), $"shop@127.0.0.1:{NextPort}#1");
        var registration = new LockOptions { Value = ClusterLocks.ValueOf(node: null), MaxHold = TimeSpan.FromMilliseconds(1) };
        await HoldAsync(ClusterLocks.Member(member), registration);
        await UntilAsync(async () => await locks.ListAsync(ClusterLocks.Member(member)) is []);

        Assert.False(await FormAsync(voter));

        await HoldAsync(ClusterLocks.Downed(member), new LockOptions { Value = ClusterLocks.Exited });
        await UntilAsync(() => FormAsync(voter));

        Task HoldAsync(string name, LockOptions options) =>
            locks.Client.AcquireAsync(new Acquire(name, Waits: true), options, Patience, queued: null, CancellationToken.None);
    }

    [Fact]
    public async Task A_member_should_be_found_although_it_takes_its_lock_during_the_search()
    {
        var voter = await StartVoterOutsideAsync();
        var (gone, survivor) = (NextPort, NextPort + 1);
        await RegisterAsync(gone);
        Task? registration = null;

        // The search asks about the registered members after it has read the locks, and before it reads the events.
        var found = await new ClusterJoiner(voter.System(), askedByAkka: []).FindRegisteredAsync((_, address) =>
        {
            registration ??= RegisterAsync(survivor);
            Assert.True(SpinWait.SpinUntil(() => registration.IsCompletedSuccessfully, Patience));
            return address.Port != gone;
        });

        Assert.Equal([survivor], found?.Select(address => address.Port!.Value));

        Task RegisterAsync(int port) => Task.Run(() => LocksOf(voter).Client.AcquireAsync(
            new Acquire(ClusterLocks.Member($"shop@127.0.0.1:{port}#1"), Waits: true),
            new LockOptions { Value = ClusterLocks.ValueOf(node: null) }, Patience, queued: null, CancellationToken.None));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_process_should_not_be_ready_outside_a_cluster_that_it_could_join(bool joinsThroughLog)
    {
        var voter = await StartVoterOutsideAsync();
        await UntilAsync(async () => await FindWaitAsync() is null);

        if (joinsThroughLog)
            MemberState.Of(voter.System()).JoinsThroughLog = true;
        else
            await LeaseGate.Of((await StartFirstSeedAsync(null)).System()).WaitForMemberLockAsync(default).WaitAsync(Patience);

        Assert.Contains("has not joined", await FindWaitAsync(), StringComparison.Ordinal);

        Task<string?> FindWaitAsync() => ClusterReadiness.FindWaitAsync(voter.System(), waitsForAll: false);
    }

    [Fact]
    public async Task A_voter_should_join_a_registered_member_although_no_voter_is_in_its_cluster()
    {
        var voter = await StartVoterOutsideAsync();
        var member = await StartAsync(options: new() { ContactPoints = [FirstAddress] });
        await UntilAsync(() => FormAsync(member));

        await new ClusterFormation(voter.System(), announce: Assert.Fail).RunAsync(CancellationToken.None).WaitAsync(Patience);

        await UntilUpAsync(voter, member);
    }

    [Fact]
    public async Task A_first_seed_should_join_the_registered_members_instead_of_itself()
    {
        await StartVoterOutsideAsync();
        var first = await StartInStagingAsync();
        await LeaseGate.Of(first.System()).WaitForMemberLockAsync(default).WaitAsync(Patience);

        var second = ClusterOf(await StartInStagingAsync());

        await UntilAsync(() => second.SelfMember.Status == Cluster.MemberStatus.Up);
        Assert.Equal(2, second.State.Members.Count);
    }

    [Fact]
    public async Task The_registration_of_a_voter_should_count_while_a_founder_may_be_waiting_for_more_members()
    {
        var voter = await StartVoterOutsideAsync("akka.cluster.min-nr-of-members = 2");
        var (locks, registration) = (LocksOf(voter), new LockOptions { Value = ClusterLocks.ValueOf(new Core.NodeId("a")) });
        await locks.Client.AcquireAsync(new Acquire(ClusterLocks.Member($"shop@127.0.0.1:{NextPort}#1"), Waits: true), registration,
            Patience, queued: null, CancellationToken.None);
        using var stop = new CancellationTokenSource();

        var forming = new ClusterFormation(voter.System(), announce: Assert.Fail).RunAsync(stop.Token);

        // A second grant shows that the first attempt has formed no cluster.
        await UntilAsync(async () => forming.IsCompleted
            || (await locks.ListEventsAsync(name: Formation)).Events.Count(e => e.Kind == LockEventKind.Granted) > 1);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => forming);
    }

    [Fact]
    public async Task A_voter_should_form_no_cluster_beside_that_of_a_voter_that_is_not_up_yet()
    {
        string[] peers = [$"127.0.0.1:{NextPort}", $"127.0.0.1:{NextPort + 1}"];
        var joining = await StartAsync(hocon: "akka.cluster.min-nr-of-members = 2", options: Voter("a"));
        var outside = await StartAsync(akka => akka.AddSetup(new JoinDelay(system => system.WhenTerminated)), options: Voter("b"));
        await LeaseGate.Of(joining.System()).WaitForMemberLockAsync(default).WaitAsync(Patience);

        await new ClusterFormation(outside.System(), announce: Assert.Fail).RunAsync(CancellationToken.None).WaitAsync(Patience);

        await UntilUpAsync(joining, outside);

        ConsensusOptions Voter(string id) =>
            new() { NodeId = id, Members = ["a", "b"], Peers = [.. peers], DataDirectory = NodeNamed(id).DataDirectory };
    }

    [Fact]
    public async Task Without_the_provider_a_voter_should_form_no_cluster_beside_that_of_another_voter()
    {
        using IHost first = Create("a", NextPort), second = Create("b", NextPort + 1);
        await first.StartAsync();
        await second.StartAsync();
        try
        {
            await ClusterOf(first).JoinAsync(ClusterOf(first).SelfAddress).WaitAsync(Patience);
            await LocksOf(second).ListAsync(timeout: Patience);
            await UntilAsync(async () => (await LocksOf(first).GetStatusAsync(new Core.NodeId("a"), Patience, default)).Members
                .Any(voter => voter.IsMember));

            await new ClusterFormation(second.System(), announce: Assert.Fail).RunAsync(CancellationToken.None).WaitAsync(Patience);

            await UntilUpAsync(first, second);
        }
        finally
        {
            await Task.WhenAll(LocalGroup.AbortAsync(first.System()), LocalGroup.AbortAsync(second.System()));
        }

        IHost Create(string id, int port) => TestHost.Create(akka => akka.AddHocon(AbruptEnd, HoconAddMode.Prepend)
            .WithRemoting("127.0.0.1", port).WithClustering().WithConsensus(new ConsensusOptions
            {
                NodeId = id,
                Members = ["a", "b"],
                Peers = [$"127.0.0.1:{NextPort}", $"127.0.0.1:{NextPort + 1}"],
                DataDirectory = NodeNamed(id).DataDirectory,
            }));
    }

    private static ReplicatedLocks LocksOf(IHost host) => (ReplicatedLocks)ReplicatedLocks.Get(host.System());

    private static Task<bool> FormAsync(IHost host, Func<Task>? underLock = null) =>
        new ClusterJoiner(host.System(), askedByAkka: []).FormUnlessRegisteredAsync(announce: () => { }, async () =>
        {
            await (underLock?.Invoke() ?? Task.CompletedTask);
            return _ => true;
        }, CancellationToken.None).WaitAsync(Patience);

    private Task<IHost> StartInStagingAsync() => StartFirstSeedAsync("staging");

    private Task<IHost> StartFirstSeedAsync(string? environment) =>
        StartAsync(hocon: Seed(NextAddress), options: new() { ContactPoints = [FirstAddress], Environment = environment });

    /// <summary>Without peers and seed nodes, it leaves the join to the test.</summary>
    private async Task<IHost> StartVoterOutsideAsync(string hocon = "")
    {
        var voter = await StartAsync(hocon: hocon,
            options: new() { NodeId = "a", Members = ["a"], DataDirectory = NodeNamed("a").DataDirectory });
        await LocksOf(voter).ListAsync(timeout: Patience);
        return voter;
    }
}
