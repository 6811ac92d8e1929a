using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Hosting;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Xunit;
using AtomicCommit = Akka.Consensus.Transactions.AtomicCommit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>
/// One rule for every timeout in the API: infinite means no limit, zero means no waiting, and a negative value is rejected before any
/// request is sent.
/// </summary>
public sealed class TimeoutsSpec(TransactionNode node) : IClassFixture<TransactionNode>
{
    private static readonly TimeSpan Negative = TimeSpan.FromSeconds(-5);

    private IReplicatedLocks Locks => ReplicatedLocks.Get(node.System);

    private IReplicatedStateMachines Machines => ReplicatedStateMachines.Get(node.System);

    [Fact(DisplayName = "Every API call that takes a timeout should be covered by this spec")]
    public void Every_call_with_a_timeout_should_be_tried()
    {
        var all = typeof(IReplicatedLocks).Assembly.GetExportedTypes()
            .Where(t => t.IsInterface || t == typeof(LockHandle) || t == typeof(Leadership))
            .SelectMany(t => t.GetMethods())
            .Where(m => m.GetParameters().Any(p => (Nullable.GetUnderlyingType(p.ParameterType) ?? p.ParameterType) == typeof(TimeSpan)))
            .Select(m => $"{m.DeclaringType!.Name}.{m.Name}");

        Assert.Equal(all.Order(StringComparer.Ordinal), Calls().Keys.Order(StringComparer.Ordinal));
    }

    [Fact(DisplayName = "An infinite or maximum timeout should mean no limit")]
    public async Task An_infinite_timeout_should_be_no_limit()
    {
        foreach (var endless in new[] { Timeout.InfiniteTimeSpan, TimeSpan.MaxValue })
        {
            foreach (var (name, call) in Calls())
                await SucceedAsync(name, call(endless));
        }
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(long.MaxValue)]
    public async Task A_number_that_the_voters_would_drop_should_be_refused_at_the_call(long number)
    {
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>("session", () => Locks.EndSessionAsync(number, "ops"));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>("token", () => Locks.ForceReleaseAsync("x", new FencingToken(number), "ops"));
    }

    [Fact(DisplayName = "With a zero timeout, a call should send one request and get the response")]
    public async Task A_timeout_of_zero_should_ask_once()
    {
        foreach (var (name, call) in Calls())
        {
            if (name is "IAtomicTransaction.CommitAsync" or "IAtomicTransaction.ExecuteAsync") // no participant can vote in zero time
                await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => call(TimeSpan.Zero));
            else
                await SucceedAsync(name, call(TimeSpan.Zero));
        }
    }

    [Fact(DisplayName = "A negative timeout should be rejected before any request is sent")]
    public async Task A_negative_timeout_should_be_refused()
    {
        await using var held = await Locks.Get("negative").AcquireAsync(Patience);
        foreach (var negative in new[] { Negative, TimeSpan.MinValue, TimeSpan.FromTicks(-1) })
        {
            foreach (var (name, call) in Calls())
                Assert.True(await Record.ExceptionAsync(() => call(negative)) is ArgumentOutOfRangeException, name);
            await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => Locks.ForceReleaseAsync("negative", held.Token, "me", negative));
            Assert.Throws<ArgumentOutOfRangeException>(() => new QuorumHealthCheck(negative));
            Assert.Throws<ArgumentOutOfRangeException>(() =>
                new AkkaConfigurationBuilder(new ServiceCollection(), "none")
                    .WithConsensusLease(new ConsensusLeaseOption { QuorumTimeout = negative }));
        }

        Assert.True(await held.ConfirmAsync());
    }

    /// <summary>Each call, as a function of its timeout. All of them can be answered immediately.</summary>
    private Dictionary<string, Func<TimeSpan, Task>> Calls() => new()
    {
        ["IReplicatedLocks.ListAsync"] = t => Locks.ListAsync(timeout: t),
        ["IReplicatedLocks.DescribeAsync"] = t => Locks.DescribeAsync("described", t),
        ["IReplicatedLocks.ListSessionsAsync"] = t => Locks.ListSessionsAsync(t),
        ["IReplicatedLocks.ListEventsAsync"] = t => Locks.ListEventsAsync(timeout: t),
        ["IReplicatedLocks.ResolveAsync"] = t => Locks.ResolveAsync(new RequestId(new SessionId(1), 1), t),
        ["IReplicatedLocks.ForceReleaseAsync"] = t => Locks.ForceReleaseAsync("nobody's", new FencingToken(1), "me", t),
        ["IReplicatedLocks.EndDelayAsync"] = t => Locks.EndDelayAsync("nobody's", new FencingToken(1), "me", t),
        ["IReplicatedLocks.EndSessionAsync"] = t => Locks.EndSessionAsync(1L << 40, "me", t),
        ["IReplicatedLocks.GetStatusAsync"] = t => Locks.GetStatusAsync(t),
        ["IReplicatedLock.AcquireAsync"] = async t => await (await Locks.Get("acquired").AcquireAsync(t)).ReleaseAsync(),
        ["IReplicatedLock.TryAcquireAsync"] = async t => await (await Locks.Get("tried").TryAcquireAsync(t))!.ReleaseAsync(),
        ["IElection.CampaignAsync"] = async t => await (await Locks.GetElection("campaign").CampaignAsync("me", t)).ResignAsync(),
        ["IElection.GetLeaderAsync"] = t => Locks.GetElection("nobody's").GetLeaderAsync(t),
        ["Leadership.ConfirmAsync"] = async t =>
        {
            await using var leads = await Locks.GetElection("confirmed").CampaignAsync("me");
            Assert.True(await leads.ConfirmAsync(t));
        },
        ["LockHandle.ConfirmAsync"] = async t =>
        {
            await using var held = await Locks.Get("confirmed").AcquireAsync();
            Assert.True(await held.ConfirmAsync(t));
            await held.ReleaseAsync();
            Assert.False(await held.ConfirmAsync(t));
        },
        ["LockHandle.TryUpgradeAsync"] = async t =>
        {
            await using var read = await Locks.Get("upgraded", new LockOptions { Mode = LockMode.Shared }).AcquireAsync();
            await using var all = await read.TryUpgradeAsync(t);
            Assert.NotNull(all);
        },
        ["IReplicatedStateMachines.ApplyAsync"] = t => Machines.ApplyAsync(TransactionNode.Counter, "1"u8.ToArray(), t),
        ["IReplicatedStateMachines.QueryAsync"] = t => Machines.QueryAsync(TransactionNode.Counter, "0"u8.ToArray(), timeout: t),
        ["IAtomicTransaction.CommitAsync"] = async t => Assert.IsType<Committed>(await Begin().CommitAsync(t)),
        ["IAtomicTransaction.ExecuteAsync"] = async t => Assert.IsType<Committed>(await Begin().ExecuteAsync(t)),
        ["IAtomicTransaction.FindOutcomeAsync"] = async t => Assert.Null(await Begin("unused").FindOutcomeAsync(t)),
        ["IAtomicCommit.FindOutcomeAsync"] = async t =>
            Assert.Null(await AtomicCommit.Get(node.System).FindOutcomeAsync("unused", await StartRegionAsync(), "ada", t)),
        ["IAtomicCommit.ResolveAsync"] = async t =>
            Assert.IsAssignableFrom<TransactionOutcome>(await AtomicCommit.Get(node.System).ResolveAsync(await DoubtAsync(), t)),
    };

    private Task<IActorRef> StartRegionAsync() => ClusterSharding.Get(node.System).StartAsync("banks",
        id => Props.Create(() => new Bank(id)), ClusterShardingSettings.Create(node.System), HashCodeMessageExtractor.Create(1, _ => null));

    private IAtomicTransaction Begin(string? id = null) => node.Begin(new TransactionOptions { Id = id },
        (node.System.ActorOf(Props.Create(() => new Bank(Guid.NewGuid().ToString()))), new Move("ada", 1)));

    /// <summary>Returns a transaction that was never begun, which the coordinator will report.</summary>
    private async Task<InDoubt> DoubtAsync() => new(await ((AtomicCommit)AtomicCommit.Get(node.System)).PlaceAsync(
        new Core.AtomicCommit.TransactionId(Guid.NewGuid().ToString("n")), ["akka://consensus/user/nobody"], new TransactionOptions(),
            default));

    private static async Task SucceedAsync(string name, Task call)
    {
        await call.WaitAsync(Patience);
        Assert.True(call.IsCompletedSuccessfully, name);
    }
}
