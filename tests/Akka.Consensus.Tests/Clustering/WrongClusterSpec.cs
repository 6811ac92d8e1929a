using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Consensus.Actors.Restoring;
using Akka.Consensus.Administration;
using Akka.Consensus.Client;
using Akka.Consensus.Clustering;
using Akka.Consensus.Clustering.Joining;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Clustering;

/// <summary>A process beside the Akka cluster of another group or environment.</summary>
[Trait("Tier", "gate")]
public sealed class WrongClusterSpec : ClusteredHosts
{
    private readonly TaskCompletionSource _singletonRan = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restored_node_should_not_join_its_original_through_the_seed_nodes(bool isDrill)
    {
        var original = await StartAsync(akka => akka.WithHardenedSerialization());
        var restored = await StartAsync(AddSingleton, Seed(FirstAddress), "own", await RestoreAsync(original, isDrill));

        await _singletonRan.Task.WaitAsync(Patience);

        Assert.Single(ClusterOf(original).State.Members);
        Assert.Single(ClusterOf(restored).State.Members);
        await UntilAsync(() => Warnings.Any(line =>
            line.Contains(isDrill ? "is a restore drill" : "different consensus group", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_restored_node_that_the_application_joins_to_its_original_should_leave()
    {
        var (original, client) = (await StartAsync(), await StartAsync());
        await UntilUpAsync(original, client);
        var restored = await StartAsync(AddSingleton, role: "own", options: await RestoreAsync(original, isDrill: false));

        await AssertLeavesAsync(restored, client, "different consensus group");

        await UntilUpAsync(original, client);
        await using var held = await ReplicatedLocks.Get(client.System()).Get("a").AcquireAsync(Patience);
        Assert.Equal(0, ClientTransports.Get(client.System()).Transport.Epoch);
    }

    [Fact]
    public async Task A_restored_node_should_not_respond_to_a_member_before_it_has_asked_the_others()
    {
        var (original, client) = (await StartAsync(), await StartAsync());
        await UntilUpAsync(original, client);
        var restored = await StartAsync(options: await RestoreAsync(original, isDrill: false));
        var gateway = new NodeGateway(client.System(), ClusterOf(restored).SelfAddress);
        await UntilAsync(async () => await gateway.TryGetStatusAsync(TimeSpan.FromSeconds(1), default) is not null);
        ((IInternalActorRef)await original.System().ActorSelection($"/system/{AffiliationActor.Name}").ResolveOne(Patience)).Suspend();
        ClusterOf(restored).Join(ClusterOf(client).SelfAddress);
        await UntilAsync(() => ClusterOf(restored).State.Members.Count == 3);

        var status = await gateway.TryGetStatusAsync(TimeSpan.FromSeconds(1), default);

        // After a stall, the check may have given up on the original.
        Assert.True(status is null || Consensus.Get(restored.System()).Peers.Identity.IsClusterUndisputed);
    }

    [Fact]
    public async Task A_restored_node_that_is_leaving_should_not_respond_to_a_member_through_its_gateway()
    {
        var (original, client) = (await StartAsync(), await StartAsync());
        await UntilUpAsync(original, client);
        var restored = await StartAsync(hocon: "akka.coordinated-shutdown.phases.before-service-unbind.timeout = 10m",
            options: await RestoreAsync(original, isDrill: false));
        var mayStop = new TaskCompletionSource<Done>(TaskCreationOptions.RunContinuationsAsynchronously);
        CoordinatedShutdown.Get(restored.System()).AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "delay", () => mayStop.Task);
        var id = Consensus.Get(restored.System()).Settings.NodeId;
        ClusterOf(restored).Join(ClusterOf(client).SelfAddress);
        await UntilAsync(() => MemberState.Of(restored.System()).DownReason is not null,
            () => $"{JoinCheck.Of(restored.System()).Describe()}; {string.Join("; ", Warnings)}");

        // A client repeats an unanswered request through the gateway.
        var locks = client.System().WithExtension<ReplicatedLocks, ReplicatedLocksProvider>();
        await ((Task)locks.GetStatusAsync(id, TimeSpan.FromSeconds(3), default))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        mayStop.SetResult(Done.Instance);

        Assert.Equal(0, ClientTransports.Get(client.System()).Transport.Epoch);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_member_should_follow_an_unconfirmed_restored_node_only_if_that_has_not_joined_it(bool hasJoined)
    {
        var (original, client) = (await StartAsync(), await StartAsync());
        await LeaseGate.Of(client.System()).WaitForMemberLockAsync(default).WaitAsync(Patience);
        var options = await RestoreAsync(original, isDrill: false);
        using var restored = TestHost.Create(akka => akka.AddHocon($"{AbruptEnd}akka.stdout-loglevel = OFF", HoconAddMode.Prepend)
            .WithRemoting("127.0.0.1", NextPort).WithClustering().WithConsensus(options).WithConsensusLease());
        await restored.StartAsync();
        await UntilAsync(() => !Consensus.Get(restored.System()).Peers.Identity.MayServeMembers);
        var (id, address) = (Consensus.Get(restored.System()).Settings.NodeId, ClusterOf(restored).SelfAddress);
        var gateway = new NodeGateway(client.System(), address);
        await UntilAsync(async () => await gateway.TryGetStatusAsync(TimeSpan.FromSeconds(1), default) is not null);

        // A member learns of a joining node before that node learns of the members, and still knows it when it has left.
        if (hasJoined)
            Consensus.Get(client.System()).Peers.AddJoined(id);
        Consensus.Get(client.System()).Peers.Add(id, address);
        var locks = client.System().WithExtension<ReplicatedLocks, ReplicatedLocksProvider>();
        await ((Task)locks.GetStatusAsync(id, hasJoined ? TimeSpan.FromSeconds(3) : Patience, default))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await LocalGroup.AbortAsync(restored.System());

        Assert.Equal(hasJoined ? 0 : 1, ClientTransports.Get(client.System()).Transport.Epoch);
    }

    [Fact]
    public async Task A_process_should_avoid_the_cluster_of_another_environment_and_leave_it_if_it_has_joined()
    {
        await StartAsync();
        var staging = await StartAsync(hocon: Seed(NextAddress), options: ClientIn("staging"));
        await UntilUpAsync(staging);

        var production = await StartAsync(hocon: Seed($"{ClusterOf(staging).SelfAddress}"), options: ClientIn("production"));
        await UntilAsync(() => ClusterOf(production).SelfMember.Status == Cluster.MemberStatus.Up);
        Assert.Single(ClusterOf(production).State.Members);

        using var withLeaseOnly = TestHost.Create(akka => AddSingleton(akka
            .AddHocon("akka { loggers = [], stdout-loglevel = OFF }", HoconAddMode.Prepend).WithRemoting("127.0.0.1", NextPort)
            .WithClustering(new ClusterOptions { Roles = ["own"] }).WithConsensus(ClientIn("production")).WithConsensusLease()));
        await withLeaseOnly.StartAsync();
        await AssertLeavesAsync(withLeaseOnly, staging, "has the environment 'staging'");
        await UntilUpAsync(staging);
    }

    [Theory]
    [InlineData("on")]
    [InlineData("off")]
    public async Task A_new_member_should_not_join_a_drill(string workarounds)
    {
        var original = await StartAsync();
        var drill = await StartAsync(options: await RestoreAsync(original, isDrill: true));
        await UntilUpAsync(drill);
        var seed = Seed($"{ClusterOf(drill).SelfAddress}");

        var member = await StartAsync(hocon: $"{seed}\nakka.consensus.akka-workarounds = {workarounds}", options: new());

        await UntilAsync(() => ClusterOf(member).State.Members.Count > 0
            || Warnings.Any(line => line.Contains("That process is a restore drill", StringComparison.Ordinal)));
        Assert.Empty(ClusterOf(member).State.Members);
    }

    [Fact]
    public async Task An_address_without_a_process_should_count_as_unresponsive()
    {
        var system = (ExtendedActorSystem)(await StartAsync()).System();
        var nobody = Address.Parse(FirstAddress).WithPort(NextPort);

        // The first request fails with its connection, and the second finds the address gated.
        Assert.Equal((false, null), await AffiliationActor.AskAsync(system, nobody));
        Assert.Null(await AffiliationActor.IdentifyAsync(system, new RootActorPath(nobody) / "system" / "cluster"));
    }

    private async Task AssertLeavesAsync(IHost intruder, IHost member, string reason)
    {
        var (cluster, state) = (ClusterOf(intruder), MemberState.Of(intruder.System()));
        cluster.Join(ClusterOf(member).SelfAddress);

        await Task.WhenAny(cluster.System.WhenTerminated, _singletonRan.Task).WaitAsync(Patience);

        Assert.False(_singletonRan.Task.IsCompleted);
        Assert.Contains(reason, state.DownReason, StringComparison.Ordinal);
    }

    /// <summary>No other member has its role, so the singleton is due as soon as this one is up.</summary>
    private void AddSingleton(AkkaConfigurationBuilder akka) => akka.WithSingleton<Starter>("own", Props.Create<Starter>(_singletonRan),
        new() { Role = "own", LeaseImplementation = new ConsensusLeaseOption() });

    private ConsensusOptions ClientIn(string environment) => new() { ContactPoints = [FirstAddress], Environment = environment };

    private async Task<ConsensusOptions> RestoreAsync(IHost original, bool isDrill)
    {
        await LeaseGate.Of(original.System()).WaitForMemberLockAsync(default).WaitAsync(Patience);
        var backup = await BackupReader.TakeAsync(new OperatorClient(Requests.Get(original.System()), Patience), _ => { }, default);
        var options = NodeNamed("copy");
        await using var offline = new OfflineNode(TestHost.ConfigurationOf(akka => akka.WithConsensus(options)));
        await offline.RestoreAsync(backup, epoch: 1, isDrill);
        return options;
    }

    private sealed class Starter : ReceiveActor
    {
        public Starter(TaskCompletionSource ran) => ran.TrySetResult();
    }
}
