using Akka.Actor;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;
using Akka.Consensus.Replication;
using Akka.Consensus.TestKit;
using Akka.Hosting;
using Manual;
using Xunit;

namespace Akka.Consensus.Tests.Kit;

/// <summary>The API does the same in a simulation as on real nodes.</summary>
public abstract class SameApiSpec
{
    private static readonly string Hocon = $$"""
        akka.consensus { maps.m.strategy = paxos, state-machines.counter = "{{typeof(Samples.Counter).AssemblyQualifiedName}}" }
        {{TestBed.LongTimeouts}}
        """;

    [Fact]
    public Task A_lock_should_pass_to_its_waiter_with_a_message() => RunAsync(async (a, b) =>
    {
        var held = await a.Locks.Get("passed").AcquireAsync();
        Assert.Null(await b.Locks.Get("passed").TryAcquireAsync());
        var waiting = b.Locks.Get("passed").AcquireAsync();
        await UntilQueuedAsync(a, "passed");

        await held.ReleaseAsync("yours");

        await using var next = await waiting;
        Assert.Equal(("yours", true, LockState.Released), (next.Message, next.Token.Value > held.Token.Value, held.State));
    });

    [Fact]
    public Task A_wait_should_end_by_its_timeout_or_its_token() => RunAsync(async (a, b) =>
    {
        await using var held = await a.Locks.Get("busy").AcquireAsync();
        await Assert.ThrowsAnyAsync<TimeoutException>(() => b.Locks.Get("busy").AcquireAsync(TimeSpan.FromMilliseconds(100)));
        using var cancel = new CancellationTokenSource();
        var waiting = b.Locks.Get("busy").AcquireAsync(cancellationToken: cancel.Token);

        Cancel(cancel);

        Assert.Equal(cancel.Token, (await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting)).CancellationToken);
    });

    [Fact]
    public Task Readers_and_permits_should_be_shared() => RunAsync(async (a, b) =>
    {
        var shared = new LockOptions { Mode = LockMode.Shared };
        await using var one = await a.Locks.Get("read", shared).AcquireAsync();
        await using var two = await b.Locks.Get("read", shared).AcquireAsync();
        await using var permits = await a.Locks.GetSemaphore("pool", permits: 3, count: 2).AcquireAsync();

        Assert.Null(await one.TryUpgradeAsync(TimeSpan.Zero));
        Assert.Null(await b.Locks.GetSemaphore("pool", permits: 3, count: 2).TryAcquireAsync());
        Assert.True(await two.ConfirmAsync());
    });

    [Fact]
    public Task A_deadlock_should_be_refused() => RunAsync(async (a, b) =>
    {
        var (ada, bob) = (new LockOptions { Owner = new LockOwner() }, new LockOptions { Owner = new LockOwner() });
        await using var left = await a.Locks.Get("left", ada).AcquireAsync();
        var right = await b.Locks.Get("right", bob).AcquireAsync();
        var waiting = a.Locks.Get("right", ada).AcquireAsync();
        await UntilQueuedAsync(a, "right");

        await Assert.ThrowsAsync<DeadlockException>(() => b.Locks.Get("left", bob).AcquireAsync());

        await right.DisposeAsync();
        await (await waiting).DisposeAsync();
    });

    [Fact]
    public Task Work_should_be_cancelled_when_its_lock_is_taken_away_and_run_again() => RunAsync(async (a, b) =>
    {
        var losses = new List<Loss?>();

        await a.Locks.Get("taken").RunWhileHeldAsync(async (held, ended) =>
        {
            if (losses.Count > 0)
                return;
            Assert.True(await b.Locks.ForceReleaseAsync("taken", held.Token, "ops", cancellationToken: CancellationToken.None));
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.Delay(Timeout.InfiniteTimeSpan, a.Time, ended));
            losses.Add(held.Loss);
        });

        Assert.Equal("ops", Assert.Single(losses)?.By);
    });

    [Fact]
    public Task An_observer_should_follow_an_election() => RunAsync(async (a, b) =>
    {
        await using var changes = b.Locks.GetElection("chief").ObserveAsync().GetAsyncEnumerator();
        Assert.True(await changes.MoveNextAsync() && changes.Current.Leader is null);

        await using var term = await a.Locks.GetElection("chief").CampaignAsync("ada");

        Assert.True(await changes.MoveNextAsync());
        Assert.Equal(new ElectedLeader(term.Term, "ada"), changes.Current.Leader);
    });

    [Fact]
    public Task A_register_should_keep_its_first_value() => RunAsync(async (a, b) =>
    {
        Assert.Null(await b.Registers.ReadTextAsync("city"));
        await a.Registers.DecideAsync("city", "Bergen");

        Assert.Equal("Bergen", await b.Registers.DecideAsync("city", "Oslo"));
    });

    [Fact]
    public Task A_state_machine_should_count_the_commands_of_all() => RunAsync(async (a, b) =>
    {
        await a.Machines.Get<int, long>("counter").ApplyAsync(2);

        Assert.Equal(5, await b.Machines.Get<int, long>("counter").ApplyAsync(3));
        await Assert.ThrowsAsync<StateMachineException>(() => a.Machines.Get<string, long>("counter").ApplyAsync("no number"));
    });

    [Fact]
    public Task A_watch_should_see_a_write_and_a_removal() => RunAsync(async (a, b) =>
    {
        var written = await a.Map.PutAsync("key", "v"u8.ToArray());
        await using var changes = b.Map.WatchAsync("key", after: written).GetAsyncEnumerator();
        Assert.Equal("key", Assert.Single((await b.Map.ListAsync()).Entries).Key);

        await a.Map.RemoveAsync("key");

        Assert.True(await changes.MoveNextAsync());
        Assert.Equal(["key"], changes.Current.Removed);
    });

    private protected abstract Task RunAsync(Func<Api, Api, Task> test);

    // CancelAsync would use the thread pool.
    private static void Cancel(CancellationTokenSource source) => source.Cancel();

    private static async Task UntilQueuedAsync(Api api, string name)
    {
        while ((await api.Locks.DescribeAsync(name)).Waiting == 0)
            await Task.Delay(TimeSpan.FromMilliseconds(10), api.Time);
    }

    public sealed class Simulated : SameApiSpec
    {
        private protected override Task RunAsync(Func<Api, Api, Task> test)
        {
            ConsensusSimulation.Run(new SimulationOptions { Hocon = Hocon }, sim => test(Of(sim.Process("a")), Of(sim.Process("b"))));
            return Task.CompletedTask;

            static Api Of(SimulatedProcess p) => new(p.Locks, p.Registers, p.StateMachines, p.Map("m"), p.Time);
        }
    }

    public sealed class OnNodes(OnNodes.Nodes nodes) : SameApiSpec, IClassFixture<OnNodes.Nodes>
    {
        private protected override Task RunAsync(Func<Api, Api, Task> test) =>
            test(Of(nodes.Cluster[nodes.Cluster.Roles[0]].System), Of(nodes.Cluster[nodes.Cluster.Roles[^1]].System)).WaitAsync(Patience);

        private static Api Of(ActorSystem system) => new(ReplicatedLocks.Get(system), ConsensusRegister.Get(system),
            ReplicatedStateMachines.Get(system), ReplicatedMaps.Get(system).Get("m"), TimeProvider.System);

        public sealed class Nodes : IAsyncLifetime
        {
            public ConsensusTestCluster Cluster { get; private set; } = null!;

            public async Task InitializeAsync() => Cluster = await ConsensusTestCluster.StartAsync(new TestClusterOptions
            {
                NonVoters = 1,
                ConfigureAkka = (_, akka) => akka.AddHocon(Hocon, HoconAddMode.Prepend),
            });

            public async Task DisposeAsync() => await Cluster.DisposeAsync();
        }
    }

    private protected sealed record Api(IReplicatedLocks Locks, IConsensusRegister Registers, IReplicatedStateMachines Machines,
        IReplicatedMap Map, TimeProvider Time);
}
