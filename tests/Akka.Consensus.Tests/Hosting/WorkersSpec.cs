using System.Collections.Concurrent;
using System.Threading.Channels;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Hosting;
using Akka.Consensus.Locks;
using Akka.Consensus.Replication;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>Work under a lock, on a group for development.</summary>
public sealed class WorkersSpec(WorkersSpec.Development group) : IClassFixture<WorkersSpec.Development>
{
    private IReplicatedLocks Locks => group.Host.Services.GetRequiredService<IReplicatedLocks>();

    [Fact]
    public void A_group_for_development_should_listen_on_loopback_only()
    {
        var config = group.Host.System().Settings.Config;

        Assert.Equal("127.0.0.1", config.GetString("akka.remote.dot-netty.tcp.hostname"));
        Assert.Equal("127.0.0.1", Cluster.Cluster.Get(group.Host.System()).SelfAddress.Host);
    }

    [Theory]
    [InlineData(typeof(IConsensusRegister))]
    [InlineData(typeof(IReplicatedStateMachines))]
    [InlineData(typeof(IAtomicCommit))]
    [InlineData(typeof(IConsensusMembers))]
    [InlineData(typeof(ReplicatedMaps))]
    public void Every_service_should_be_injectable(Type service) => Assert.NotNull(group.Host.Services.GetService(service));

    [Fact]
    public void A_map_should_be_injectable_by_its_name() => Assert.Same(ReplicatedMaps.Get(group.Host.System()).Get("accounts"),
        group.Host.Services.GetRequiredKeyedService<IReplicatedMap>("accounts"));

    [Theory]
    [InlineData("throws-cancelled")]
    [InlineData("throws-other")]
    [InlineData("returns")]
    public async Task Work_should_be_cancelled_by_a_loss_and_run_again(string reaction)
    {
        var tokens = new List<FencingToken>();

        await Locks.Get(reaction).RunWhileHeldAsync(async (held, ended) =>
        {
            tokens.Add(held.Token);
            if (tokens.Count > 1)
                return;
            await Locks.ForceReleaseAsync(reaction, held.Token, "test", Patience, CancellationToken.None);
            await Task.Delay(Timeout.Infinite, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (reaction != "returns")
                throw reaction == "throws-other" ? new IOException("aborted") : new OperationCanceledException(ended);
        }).WaitAsync(Patience);

        Assert.Equal(2, tokens.Count);
        Assert.True(tokens[1] > tokens[0]);
        Assert.Empty(await Locks.ListAsync(reaction));
    }

    [Fact]
    public async Task Outages_and_overload_should_be_retried()
    {
        var refusing = new Refusing(Locks.Get("busy"),
            [new ConsensusUnavailableException("away"), new ConsensusOverloadedException("full")]);
        var runs = 0;

        await refusing.RunWhileHeldAsync((_, _) => Task.FromResult(++runs)).WaitAsync(Patience);

        Assert.Equal(1, runs);
    }

    [Fact]
    public async Task A_failure_of_the_work_should_release_the_lock_and_reach_the_caller()
    {
        await Assert.ThrowsAsync<TimeoutException>(() => Locks.Get("fails").RunWhileHeldAsync((_, _) => throw new TimeoutException()));

        Assert.Empty(await Locks.ListAsync("fails"));
    }

    [Fact]
    public async Task A_stop_should_end_the_work_and_then_the_term()
    {
        using var stop = new CancellationTokenSource();
        var election = Locks.GetElection("stops");
        ElectedLeader? atTheEnd = null;

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => election.RunWhileLeaderAsync("me", async (_, ended) =>
        {
            await stop.CancelAsync();
            Assert.True(ended.IsCancellationRequested);
            atTheEnd = await election.GetLeaderAsync(Patience, CancellationToken.None);
        }, stop.Token));

        Assert.Equal("me", atTheEnd?.Value);
        Assert.Null(await election.GetLeaderAsync(Patience));
    }

    [Fact]
    public async Task Workers_should_survive_a_failure_and_a_loss_and_end_before_the_ActorSystem()
    {
        var seen = new Seen();
        var builder = Host.CreateEmptyApplicationBuilder(TestHost.Settings);

        // An ordinary hosted service that is registered first would stop after the ActorSystem.
        builder.Services.AddSingleton<ILogger<Worker>>(seen);
        builder.Services.AddSingleton(seen).AddLockedWorker<Worker>("work").AddLeaderWorker<Worker>("lead");
        builder.Services.AddAkka("shop", akka => akka.WithConsensusForDevelopment().AddHocon(
            "akka { loglevel = ERROR, coordinated-shutdown.run-by-clr-shutdown-hook = off }", HoconAddMode.Prepend));
        using var host = builder.Build();
        await host.StartAsync();
        var folder = Consensus.Get(host.System()).Settings.DataDirectory;

        var first = await seen.Grants.Reader.ReadAsync().AsTask().WaitAsync(Patience);
        await host.Services.GetRequiredService<IReplicatedLocks>().ForceReleaseAsync("work", first.Token, "test", Patience);
        var second = await seen.Grants.Reader.ReadAsync().AsTask().WaitAsync(Patience);
        var term = await seen.Term.Task.WaitAsync(Patience);
        Assert.False(host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested);
        Assert.True(Directory.Exists(folder));
        await host.StopAsync();

        Assert.True(seen.WasHeldAtTheEnd);
        Assert.Equal(["WorkerStarted", "WorkerLostLock", "WorkerStarted", "WorkerStopped"],
            seen.Lines.Where(line => line.Text.Contains("'work'", StringComparison.Ordinal)).Select(line => line.Event));
        Assert.Equal((LockState.Lost, LockState.Released, LockState.Released), (first.State, second.State, term.State));
        await UntilAsync(() => !Directory.Exists(folder));
    }

    public sealed class Development : TestBed
    {
        public IHost Host => Hosts[0];

        public override Task InitializeAsync() => StartHostAsync(TestHost.Create(
            akka => akka.AddHocon("akka.consensus { maps.accounts.strategy = paxos, client.request-timeout = 30s }", HoconAddMode.Prepend)
                .WithConsensusForDevelopment(),
            services => services.AddReplicatedMaps()));
    }

    private sealed class Seen : ILogger<Worker>
    {
        public ConcurrentQueue<(string? Event, string Text)> Lines { get; } = [];

        public Channel<LockHandle> Grants { get; } = Channel.CreateUnbounded<LockHandle>();

        public TaskCompletionSource<Leadership> Term { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public int Terms { get; set; }

        public bool WasHeldAtTheEnd { get; set; }

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter) => Lines.Enqueue((eventId.Name, formatter(state, exception)));
    }

    private sealed class Worker(Seen seen) : ILockedWorker, ILeaderWorker
    {
        public async Task RunAsync(LockHandle held, CancellationToken cancellationToken)
        {
            seen.Grants.Writer.TryWrite(held);
            await Task.Delay(Timeout.Infinite, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            seen.WasHeldAtTheEnd = await held.ConfirmAsync(Patience, CancellationToken.None);
        }

        public Task RunAsync(Leadership leadership, CancellationToken cancellationToken)
        {
            if (++seen.Terms == 1)
                throw new IOException("the first term fails");
            seen.Term.TrySetResult(leadership);
            return Task.Delay(Timeout.Infinite, cancellationToken);
        }
    }

    private sealed class Refusing(IReplicatedLock real, Exception[] refusals) : IReplicatedLock
    {
        private readonly Queue<Exception> _refusals = new(refusals);

        public string Name => real.Name;

        public Task<LockHandle> AcquireAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
            _refusals.TryDequeue(out var refusal) ? Task.FromException<LockHandle>(refusal) : real.AcquireAsync(timeout, cancellationToken);

        public Task<LockHandle?> TryAcquireAsync(TimeSpan timeout = default, CancellationToken cancellationToken = default) =>
            throw new NotSupportedException();
    }
}
