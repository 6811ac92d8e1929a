using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Hosting;
using Akka.Consensus.Inspection;
using Akka.Consensus.Lease;
using Akka.Consensus.Tests.Telemetry;
using Akka.Coordination;
using Akka.Event;
using Akka.Hosting;
using Akka.Pattern;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Clustering;

/// <summary>What an operator sees of a singleton whose actor has stopped, while its manager keeps the lease.</summary>
[Trait("Tier", "gate")]
public sealed class StoppedSingletonSpec : ClusteredHosts
{
    private const string Gauge = "akka.consensus.singleton.stopped";
    private const string Stopped = "The singleton /user/one has stopped";

    private IEnumerable<string> Reports => Warnings.Where(line => line.StartsWith("The singleton ", StringComparison.Ordinal));

    [Fact]
    public async Task A_stop_should_show_in_the_log_the_commands_and_a_metric_until_the_singleton_moves()
    {
        // The group has a name of its own, so that its metrics can be recorded while other specs run.
        const string Group = "akka.consensus.group = stopped";
        using var recording = new Recording("stopped", hasActivities: false);
        var (first, second) = await StartOnMembersAsync(Group);

        await StopAsync(await InstanceAsync(first));

        await UntilAsync(async () => (await SummaryAsync(second)).Notices.Any(IsOfStop));
        var address = $"127.0.0.1:{ClusterOf(first).SelfAddress.Port}";
        await UntilAsync(async () => (await RunAsync(second, "status")).Contains($"{Stopped} on {address}.", StringComparison.Ordinal));
        Assert.Matches($@"(?s)NODE\nshop +/user/one +{address}  \(stopped\)\n.*{Stopped}", await RunAsync(second, "cluster", "actors"));
        Assert.Contains("\"hasStopped\":true", await JsonOfActorsAsync(second), StringComparison.Ordinal);
        Assert.Equal([1], recording.Ask(Gauge, "singleton", "/user/one"));
        await UntilAsync(async () => (await SummaryAsync(second)).IsHealthy
            && (await first.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status == HealthStatus.Healthy);

        await first.StopAsync();

        await InstanceAsync(second);
        await UntilAsync(async () => !(await SummaryAsync(second)).Notices.Any(IsOfStop));
        Assert.Matches(@"shop +/user/one +\S+\n", await RunAsync(second, "cluster", "actors"));
        Assert.Contains("\"hasStopped\":false", await JsonOfActorsAsync(second), StringComparison.Ordinal);
        await UntilAsync(() => recording.Ask(Gauge, "singleton", "/user/one") is [0]);
        Assert.Matches($"^{Stopped}.*restart this process.*BackoffSupervisor", Assert.Single(Reports));
    }

    [Fact]
    public async Task A_singleton_that_fails_to_start_should_be_reported_also_with_another_downing_provider()
    {
        var options = new ClusterSingletonOptions { LeaseImplementation = new ConsensusLeaseOption() };
        var host = await StartMemberAsync(akka => akka.AddHocon(LongTimeouts, HoconAddMode.Prepend)
            .WithConsensus(new ConsensusOptions { NodeId = "a", Members = ["a"], DataDirectory = Folder })
            .WithConsensusLease().WithSingleton<Runner>("one", Props.Create<Unstartable>(), options));

        await host.Log().FirstAsync<Warning>(Stopped);

        await UntilAsync(async () => (await RunAsync(host, "cluster", "actors")).Contains("(stopped)", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_report_should_end_when_the_singleton_runs_again_under_a_new_lease()
    {
        var host = await StartAsync(AddOne);
        await StopAsync(await InstanceAsync(host));
        await UntilAsync(async () => (await SummaryAsync(host)).Notices.Any(IsOfStop));

        await ForceReleaseLeaseAsync(host);

        await UntilAsync(async () => await FindInstanceAsync(host) is not null && !(await SummaryAsync(host)).Notices.Any(IsOfStop));
        Assert.Single(Reports);
    }

    [Fact]
    public async Task A_grant_that_has_not_reached_the_manager_should_not_be_reported()
    {
        Recorder<Delivery> deliveries = [];
        var host = await StartAsync(akka => AddOne(akka.WithActors((system, _) => deliveries.Listen(system))), $"""
            slow-lease.lease-class = "{typeof(SlowLease).AssemblyQualifiedName}"
            slow-lease.heartbeat-timeout = 2m
            akka.cluster.singleton.use-lease = slow-lease
            """);
        var delivery = await deliveries.FirstAsync();

        await SettleAsync(host);

        delivery.Gate.SetResult();
        await InstanceAsync(host);
        await ShouldReportOnlyTheNextStopAsync(host);
    }

    [Fact]
    public async Task A_restart_a_lost_lease_and_a_stopped_shard_should_not_be_reported()
    {
        var host = await StartAsync((Action<AkkaConfigurationBuilder>)AddOne + AddMany);
        var (singleton, entity) = (await InstanceAsync(host), await Find<ShardRegion>(host).Ask<IActorRef>("a", Patience));

        singleton.Tell(new Action<IActorContext>(_ => throw new InvalidOperationException("A restart follows.")));
        Assert.Equal(singleton, await singleton.Ask<IActorRef>("a", Patience));
        await StopAsync(await host.System().ActorSelection(entity.Path.Parent).ResolveOne(Patience));
        await ForceReleaseLeaseAsync(host);
        await UntilAsync(async () => await FindInstanceAsync(host) is { } next && !next.Equals(singleton));

        await ShouldReportOnlyTheNextStopAsync(host);
    }

    [Fact]
    public async Task A_supervisor_that_waits_should_not_be_reported()
    {
        var hour = TimeSpan.FromHours(1);
        var supervised = BackoffSupervisor.Props(Backoff.OnStop(Props.Create<Runner>(), "child", hour, hour, 0, maxNrOfRetries: -1));
        var host = await StartAsync(akka => akka.WithSingleton<Runner>("one", supervised));

        await StopAsync(await InstanceAsync(host));

        await ShouldReportOnlyTheNextStopAsync(host);
    }

    [Fact]
    public async Task A_hand_over_should_not_be_reported()
    {
        var (first, second) = await StartOnMembersAsync();

        ClusterOf(second).Leave(ClusterOf(first).SelfAddress);
        await first.System().WhenTerminated.WaitAsync(Patience);
        await InstanceAsync(second);

        await ShouldReportOnlyTheNextStopAsync(second);
    }

    [Fact]
    public async Task A_singleton_that_stops_early_in_a_shutdown_should_not_be_reported()
    {
        var host = await StartAsync(AddOne, "akka.coordinated-shutdown.phases.service-stop.timeout = 1h");
        var singleton = await InstanceAsync(host);
        var phase = new TaskCompletionSource<Done>();
        CoordinatedShutdown.Get(host.System()).AddTask(CoordinatedShutdown.PhaseServiceStop, "wait", () => phase.Task);
        var shutdown = CoordinatedShutdown.Get(host.System()).Run(CoordinatedShutdown.ClrExitReason.Instance);

        await StopAsync(singleton);

        await SettleAsync(host);
        phase.SetResult(Done.Instance);
        await shutdown.WaitAsync(Patience);
        Assert.Empty(Reports);
    }

    [Fact]
    public async Task A_shard_coordinator_should_be_reported_only_if_its_supervisor_has_stopped()
    {
        const string Manager = "/system/sharding/manyCoordinator";
        var host = await StartAsync(AddMany);
        await Find<ShardRegion>(host).Ask("a", Patience);

        await StopAsync(await host.System().ActorSelection($"{Manager}/singleton/coordinator").ResolveOne(Patience));

        await ShouldReportOnlyTheNextStopAsync(host, Manager, "singleton");
    }

    private static void AddOne(AkkaConfigurationBuilder akka) => akka.WithSingleton<Runner>("one", Props.Create<Runner>());

    private static void AddMany(AkkaConfigurationBuilder akka) =>
        akka.WithShardRegion<ShardRegion>("many", _ => Props.Create<Runner>(), ByText, InDistributedData);

    private static bool IsOfStop(string notice) => notice.StartsWith(Stopped, StringComparison.Ordinal);

    private static Task<IActorRef> InstanceAsync(IHost host) => Find<Runner>(host).Ask<IActorRef>("a", Patience);

    private static async Task<IActorRef?> FindInstanceAsync(IHost host) =>
        (await host.System().ActorSelection("/user/one/one").Ask<ActorIdentity>(new Identify(null), Patience)).Subject;

    private static Task<bool> StopAsync(IActorRef actor) => actor.GracefulStop(Patience);

    private static async Task<GroupSummary> SummaryAsync(IHost host) =>
        (await new ConsensusInspector(ReplicatedLocks.Get(host.System())).GetSummaryAsync()).Value;

    private static async Task<string> RunAsync(IHost host, string command, params string[] arguments) =>
        string.Join('\n', await new ConsensusCommands(ReplicatedLocks.Get(host.System())).RunAsync(command, arguments));

    private static async Task<string> JsonOfActorsAsync(IHost host) =>
        ReadingJson.Of(await new ConsensusInspector(ReplicatedLocks.Get(host.System())).ReadAsync(ClusterActors.ReadAsync, default));

    private static async Task ForceReleaseLeaseAsync(IHost host)
    {
        var locks = ReplicatedLocks.Get(host.System());
        var lease = Assert.Single(await locks.ListAsync(), held => held.Name.EndsWith("akka://shop/user/one", StringComparison.Ordinal));
        await locks.ForceReleaseAsync(lease.Name, lease.Token, "test");
    }

    /// <summary>Lets the manager and its watcher exchange more messages than a report takes.</summary>
    private static async Task SettleAsync(IHost host, string path = "/user/one")
    {
        var manager = await host.System().ActorSelection(path).ResolveOne(Patience);
        var watcher = await host.System().ActorSelection($"/system/consensus-singleton-{manager.Path.Uid}").ResolveOne(Patience);
        for (var round = 0; round < 5; round++)
        {
            await manager.Ask(new Identify(null), Patience);
            await watcher.Ask(new Identify(null), Patience);
        }
    }

    private async Task ShouldReportOnlyTheNextStopAsync(IHost host, string manager = "/user/one", string singleton = "one")
    {
        await SettleAsync(host, manager);
        Assert.Empty(Reports);

        await StopAsync(await host.System().ActorSelection($"{manager}/{singleton}").ResolveOne(Patience));

        await Log.FirstAsync<Warning>($"The singleton {manager} has stopped");
    }

    /// <summary>The singleton runs on the first of two members. A third is the voter, so either can leave.</summary>
    private async Task<(IHost First, IHost Second)> StartOnMembersAsync(string hocon = "")
    {
        var voter = await StartAsync(hocon: hocon);
        await UntilUpAsync(voter);
        var first = await StartWebAsync();
        await InstanceAsync(first);
        var second = await StartWebAsync();
        await UntilUpAsync(voter, first, second);
        return (first, second);

        Task<IHost> StartWebAsync() =>
            StartAsync(akka => akka.WithSingleton<Runner>("one", Props.Create<Runner>(), new() { Role = "web" }), hocon, role: "web");
    }

    private sealed record Delivery(TaskCompletionSource Gate);

    /// <summary>Tells its caller of a grant only when the test opens the gate.</summary>
    private sealed class SlowLease(LeaseSettings settings, ExtendedActorSystem system) : Coordination.Lease(settings)
    {
        private readonly ConsensusLease _lease = new(settings, system);

        public override Task<bool> Acquire() => Acquire(null);

        public override async Task<bool> Acquire(Action<Exception>? leaseLostCallback)
        {
            if (!await _lease.Acquire(leaseLostCallback).ConfigureAwait(false))
                return false;
            var delivery = new Delivery(new(TaskCreationOptions.RunContinuationsAsynchronously));
            system.EventStream.Publish(delivery);
            await delivery.Gate.Task.ConfigureAwait(false);
            return true;
        }

        public override Task<bool> Release() => _lease.Release();

        public override bool CheckLease() => _lease.CheckLease();
    }

    private sealed class Unstartable : ReceiveActor
    {
        public Unstartable() => throw new InvalidOperationException("It cannot start.");
    }
}
