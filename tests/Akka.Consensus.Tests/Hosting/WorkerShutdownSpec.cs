using Akka.Actor;
using Akka.Consensus.Hosting;
using Akka.Consensus.Locks;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>A worker that is slow to stop, in each kind of graceful shutdown.</summary>
public sealed class WorkerShutdownSpec
{
    private const string ShortPhases = """
        akka.coordinated-shutdown {
          default-phase-timeout = 20ms
          phases { cluster-sharding-shutdown-region.timeout = 20ms, cluster-exiting.timeout = 20ms }
        }
        """;

    private readonly Worker _worker = new();

    [Theory]
    [InlineData("host", false)]
    [InlineData("leave", false)]
    [InlineData("down", false)]
    [InlineData("terminate", false)]
    [InlineData("coordinated", false)]
    [InlineData("host", true)]
    [InlineData("leave", true)]
    [InlineData("terminate", true)]
    [InlineData("coordinated", true)]
    public async Task A_worker_should_keep_its_lock_until_it_has_ended_also_beyond_the_timeouts_of_the_phases(string how, bool bySafeStop)
    {
        using var host = bySafeStop ? await StartWithSafeStopAsync(ShortPhases) : await StartAsync(ShortPhases, Timeout.InfiniteTimeSpan);
        var (system, term) = (host.System(), await _worker.Term.Task.WaitAsync(Patience));

        var stopping = StopAsync(host, how);
        await _worker.Cancelled.Task.WaitAsync(Patience);

        // The rest of the work takes longer than all phases together.
        await Task.Delay(TimeSpan.FromMilliseconds(500));
        Assert.Equal(LockState.Held, term.State);
        Assert.NotNull(await ReplicatedLocks.Get(system).GetElection("lead").GetLeaderAsync(Patience));
        _worker.MayEnd.SetResult();
        await Task.WhenAll(stopping, system.WhenTerminated).WaitAsync(Patience);
        Assert.Equal(LockState.Released, term.State);
    }

    [Theory]
    [InlineData("host")]
    [InlineData("terminate")]
    public async Task A_shutdown_should_go_on_after_the_hosts_timeout_and_leave_the_lock_to_expire(string how)
    {
        using var host = await StartAsync("akka.consensus.client.leave-timeout = 200ms", TimeSpan.FromMilliseconds(50));
        var (system, term) = (host.System(), await _worker.Term.Task.WaitAsync(Patience));
        LockState? atTheEnd = null;
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseClusterShutdown, "test", () =>
        {
            atTheEnd = term.State;
            return Task.FromResult(Done.Instance);
        });

        await Task.WhenAll(StopAsync(host, how), system.WhenTerminated).WaitAsync(Patience);

        Assert.Equal(LockState.Held, atTheEnd);
        _worker.MayEnd.SetResult();
    }

    [Theory]
    [InlineData("down")]
    [InlineData("host")]
    [InlineData("terminate")]
    public async Task A_downed_member_should_not_give_a_stuck_worker_the_time_of_a_safe_stop_however_its_stop_began(string how)
    {
        using var host = await StartWithSafeStopAsync("akka.consensus.client.leave-timeout = 200ms");
        var cluster = Cluster.Cluster.Get(host.System());
        await _worker.Term.Task.WaitAsync(Patience);

        var stopped = Task.WhenAll(StopAsync(host, how), cluster.System.WhenTerminated);
        await _worker.Cancelled.Task.WaitAsync(Patience);
        cluster.Down(cluster.SelfAddress);

        await UntilStoppedAsync(stopped);
    }

    [Fact]
    public async Task A_failed_voter_should_not_give_a_stuck_worker_the_time_of_a_safe_stop()
    {
        using var host = await StartWithSafeStopAsync("akka.consensus.client.leave-timeout = 200ms");
        await _worker.Term.Task.WaitAsync(Patience);
        Consensus.Get(host.System()).Fail("Its journal is damaged.");

        await UntilStoppedAsync(host.StopAsync());
    }

    [Theory]
    [InlineData(30, 1, null, 30)]
    [InlineData(30, 2, null, 30)]
    [InlineData(0, 1, null, 0)]
    [InlineData(30, 1, 70, 70)]
    public void A_downed_member_should_have_the_timeout_that_the_application_has_set(int given, int safeStops, int? replaced, int expected)
    {
        var services = new ServiceCollection().AddLeaderWorker<Worker>("lead");
        for (var i = 0; i < safeStops; i++)
            services.AddConsensusSafeStop(TimeSpan.FromMinutes(1));
        services.Configure<HostOptions>(host => host.ShutdownTimeout = TimeSpan.FromSeconds(given));
        if (replaced is { } seconds)
            services.PostConfigure<HostOptions>(host => host.ShutdownTimeout = TimeSpan.FromSeconds(seconds));
        using var provider = services.BuildServiceProvider();

        Assert.Equal(TimeSpan.FromSeconds(expected), RaisedTimeout.WithoutSafeStop(provider));
    }

    [Fact]
    public async Task A_slow_worker_should_not_delay_the_cancellation_of_another()
    {
        Worker[] workers = [_worker, new()];
        var resolved = -1;
        using var host = TestHost.Create(akka => akka.WithConsensusForDevelopment(), services => services
            .AddScoped(_ => workers[Interlocked.Increment(ref resolved)]).AddLeaderWorker<Worker>("a").AddLeaderWorker<Worker>("b")
            .Configure<HostOptions>(o => o.ShutdownTimeout = 2 * Patience));
        await host.StartAsync();
        var terms = await Task.WhenAll(workers.Select(worker => worker.Term.Task)).WaitAsync(Patience);

        var stopping = host.StopAsync();
        await Task.WhenAll(workers.Select(worker => worker.Cancelled.Task)).WaitAsync(Patience);

        Assert.All(terms, term => Assert.Equal(LockState.Held, term.State));
        foreach (var worker in workers)
            worker.MayEnd.SetResult();
        await stopping.WaitAsync(Patience);
        Assert.All(terms, term => Assert.Equal(LockState.Released, term.State));
    }

    [Fact]
    public async Task A_worker_should_be_able_to_await_a_shutdown_that_it_has_begun()
    {
        using var host = TestHost.Create(akka => akka.WithConsensusForDevelopment().AddHocon(ShortPhases, HoconAddMode.Prepend),
            services => services.AddLeaderWorker<Quitter>("lead").Configure<HostOptions>(o => o.ShutdownTimeout = 2 * Patience));

        await host.StartAsync();

        await host.System().WhenTerminated.WaitAsync(Patience);
        Assert.IsType<CoordinatedShutdown.ActorSystemTerminateReason>(CoordinatedShutdown.Get(host.System()).ShutdownReason);
    }

    private static Task StopAsync(IHost host, string how)
    {
        var cluster = Cluster.Cluster.Get(host.System());
        return how switch
        {
            "host" => host.StopAsync(),
            "leave" => Task.Run(() => cluster.Leave(cluster.SelfAddress)),
            "down" => Task.Run(() => cluster.Down(cluster.SelfAddress)),
            "terminate" => cluster.System.Terminate(),
            _ => CoordinatedShutdown.Get(cluster.System).Run(CoordinatedShutdown.UnknownReason.Instance),
        };
    }

    private async Task UntilStoppedAsync(Task stopping)
    {
        try
        {
            await stopping.WaitAsync(Patience);
        }
        finally
        {
            // Disposing of the host would wait for the worker too.
            _worker.MayEnd.SetResult();
        }
    }

    /// <summary>Nearly all of this host's shutdown timeout is the time of its safe stop.</summary>
    private Task<IHost> StartWithSafeStopAsync(string hocon) =>
        StartAsync(hocon, TimeSpan.FromMilliseconds(50), services => services.AddConsensusSafeStop(TimeSpan.FromHours(1)));

    private async Task<IHost> StartAsync(string hocon, TimeSpan shutdownTimeout, Action<IServiceCollection>? more = null)
    {
        var host = TestHost.Create(akka => akka.WithConsensusForDevelopment().AddHocon(hocon, HoconAddMode.Prepend), services =>
        {
            services.AddSingleton(_worker).AddLeaderWorker<Worker>("lead").Configure<HostOptions>(o => o.ShutdownTimeout = shutdownTimeout);
            more?.Invoke(services);
        });
        await host.StartAsync();
        await UntilAsync(() => Cluster.Cluster.Get(host.System()).SelfMember.Status == Cluster.MemberStatus.Up);
        return host;
    }

    private sealed class Quitter(ActorSystem system) : ILeaderWorker
    {
        public Task RunAsync(Leadership leadership, CancellationToken cancellationToken) => system.Terminate();
    }

    private sealed class Worker : ILeaderWorker
    {
        public TaskCompletionSource<Leadership> Term { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Cancelled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource MayEnd { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async Task RunAsync(Leadership leadership, CancellationToken cancellationToken)
        {
            using var registration = cancellationToken.Register(Cancelled.SetResult);
            Term.SetResult(leadership);
            await MayEnd.Task;
        }
    }
}
