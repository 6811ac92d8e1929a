using System.Threading.Channels;
using Akka.Actor;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Fencing;
using Akka.Consensus.Tests.Fencing;
using Manual;
using Xunit;

namespace Akka.Consensus.Tests.Docs;

/// <summary>The manual's samples run.</summary>
public sealed class SamplesSpec(TestCluster cluster) : IClassFixture<TestCluster>
{
    [Fact(DisplayName = "The manual's code should run")]
    public async Task The_code_should_run()
    {
        var orders = new Orders();

        await Samples.ShipAsync(Samples.LocksOf(cluster.Node(0)), orders, CancellationToken.None);

        Assert.True(orders.Token.Value > 0);
        await using var free = await ReplicatedLocks.Get(cluster.Node(1)).Get("orders/42").TryAcquireAsync();
        Assert.NotNull(free);
    }

    [Fact(DisplayName = "The manual's code that decides should run")]
    public async Task The_code_that_decides_should_run() =>
        Assert.Equal("Bergen", await Samples.DecideAsync(cluster.Node(2), CancellationToken.None));

    [Fact(DisplayName = "The manual's code that uses a provider should run")]
    public async Task The_code_that_uses_a_provider_should_run()
    {
        var orders = new Orders();

        await Samples.ShipByProviderAsync(cluster.Node(1), orders, CancellationToken.None);

        Assert.True(orders.Token.Value > 0);
    }

    [Fact(DisplayName = "The manual's code that shares locks should run, and give all back")]
    public async Task The_code_that_shares_locks_should_run()
    {
        await Samples.ShareAsync(ReplicatedLocks.Get(cluster.Node(0)), CancellationToken.None);

        Assert.Empty(await ReplicatedLocks.Get(cluster.Node(1)).ListAsync("orders/43"));
    }

    [Fact(DisplayName = "The manual's code that reads with a token should run, and find what its process holds")]
    public async Task The_code_that_reads_with_a_token_should_run()
    {
        var locks = ReplicatedLocks.Get(cluster.Node(2));
        await using var held = await locks.Get("orders/42").AcquireAsync(Patience);

        Assert.Equal(held.Token, Assert.Single(await Samples.ReadAsync(locks, CancellationToken.None)).Token);
    }

    [Fact(DisplayName = "The manual's code that guards a resource should run")]
    public async Task The_code_that_guards_a_resource_should_run()
    {
        using var database = new SqlDatabase();
        await using var connection = database.Open();
        SqlDatabase.Execute(connection, "CREATE TABLE orders (id INTEGER PRIMARY KEY, state TEXT)");
        SqlDatabase.Execute(connection, "INSERT INTO orders (id, state) VALUES (42, 'new')");
        var locks = ReplicatedLocks.Get(cluster.Node(0));
        var old = await locks.Get("guarded").AcquireAsync();
        await old.DisposeAsync();
        await using var held = await locks.Get("guarded").AcquireAsync();
        var answers = new TaskCompletionSource<object>();
        var me = cluster.Node(0).ActorOf(Props.Create(() => new Keeper(answers)));

        await Samples.PackAsync(database.Guard, connection, held, CancellationToken.None);
        Samples.Ship(cluster.Node(0), Guarded.Props(me), held, me);

        Assert.Equal(1, SqlDatabase.Execute(connection, "DELETE FROM orders WHERE state = 'packed'"));
        Assert.Equal("ship 42", await answers.Task.WaitAsync(Patience));
        await Assert.ThrowsAsync<StaleTokenException>(
            () => Samples.PackAsync(database.Guard, connection, old, CancellationToken.None));
    }

    [Fact(DisplayName = "The manual's code that elects a leader should run, and that which observes it")]
    public async Task The_code_that_elects_a_leader_should_run()
    {
        var locks = ReplicatedLocks.Get(cluster.Node(0));
        var election = locks.GetElection("scheduler");
        var before = await election.CampaignAsync("before");
        using var cancel = new CancellationTokenSource();
        var leaders = Channel.CreateUnbounded<string?>();
        var following = Samples.FollowAsync(election, leader => leaders.Writer.TryWrite(leader), cancel.Token);
        Assert.Equal("before", await leaders.Reader.ReadAsync());
        var schedule = new Schedule();
        var leading = Samples.LeadAsync(locks, schedule, CancellationToken.None);
        await locks.UntilWaitingAsync("akka.consensus.election/scheduler", 1);

        await before.ResignAsync("up to 41");
        await leading;

        Assert.Equal("up to 41", schedule.From);
        foreach (var leader in new[] { null, "10.0.0.7:8080", null })
            Assert.Equal(leader, await leaders.Reader.ReadAsync().AsTask().WaitAsync(Patience));
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => following);
    }

    [Fact(DisplayName = "The manual's actor should be granted its lock, and stop when it is lost")]
    public async Task The_actor_should_be_granted_its_lock()
    {
        var system = cluster.Node(1);
        var shipped = new TaskCompletionSource<object>();
        var shipping = system.ActorOf(Props.Create(() => new Keeper(shipped)));
        var shipper = system.ActorOf(Props.Create(() => new Samples.Shipper(ReplicatedLocks.Get(system).Broker, shipping)));

        var fenced = Assert.IsType<Fenced>(await shipped.Task.WaitAsync(Patience));
        Assert.Equal("ship 42", fenced.Message);
        Assert.True(await ReplicatedLocks.Get(cluster.Node(0)).ForceReleaseAsync("orders/42", fenced.Token, "ops"));

        await shipper.WatchAsync().WaitAsync(Patience);
    }

    /// <summary>Keeps the first thing that it is told.</summary>
    private sealed class Keeper : ReceiveActor
    {
        public Keeper(TaskCompletionSource<object> first) => ReceiveAny(m => first.TrySetResult(m));
    }

    private sealed class Schedule : ISchedule
    {
        public string? From { get; private set; }

        public Task<string> RunAsync(string? from, FencingToken term, CancellationToken lost)
        {
            From = from;
            return Task.FromResult("up to 42");
        }
    }

    private sealed class Orders : IOrders
    {
        public FencingToken Token { get; private set; }

        public Task ShipAsync(int order, FencingToken token, CancellationToken lost)
        {
            Assert.False(lost.IsCancellationRequested);
            Token = token;
            return Task.CompletedTask;
        }
    }
}
