using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.TestKit;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Runtime;
using Xunit;
using AtomicCommit = Akka.Consensus.Transactions.AtomicCommit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>A call for an entity that cannot start fails with the cause, and the voters then leave that entity alone.</summary>
[StartsEarly]
public sealed class BrokenEntitySpec : IAsyncLifetime
{
    private readonly RecordedLog _log = new();
    private ConsensusTestCluster _cluster = null!;
    private ActorSystem _system = null!;
    private IActorRef _region = null!;
    private volatile string? _brokenPart;

    public async Task InitializeAsync()
    {
        _cluster = await ConsensusTestCluster.StartAsync(new() { Voters = 1 });
        _system = _cluster[_cluster.Roles[0]].System;
        _log.Events.Listen(_system);

        // A failure of the factory restarts the whole shard, so each entity has its own.
        _region = await ClusterSharding.Get(_system)
            .StartAsync("accounts", PropsOf, ClusterShardingSettings.Create(_system), new ShardPerEntity());
        Assert.IsType<Committed>(await Begin("opening", "ada", "bob").ExecuteAsync(Patience));
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Theory]
    [InlineData("factory", "cannot be created. FormatException: the factory is broken")]
    [InlineData("constructor", "cannot be created. FormatException: the constructor is broken")]
    [InlineData("replay", "cannot recover. FormatException: the replay is broken")]
    public async Task Calls_should_fail_with_the_cause_until_the_entity_is_repaired(string part, string cause)
    {
        await BreakAsync(part);

        foreach (var id in new[] { "first", "second" })
        {
            var failed = Assert.IsType<Aborted>(await Begin(id, "ada", "bob").ExecuteAsync(Patience));
            Assert.Equal((AbortKind.Failed, 1), (failed.Kind, failed.ParticipantIndex));
            Assert.Equal($"The participant entity:accounts/bob {cause}", failed.Reason);
        }

        await UntilAsync(() => ActiveTransactions.Get(_system).List().Count == 0);
        _brokenPart = null;
        Assert.IsType<Committed>(await Begin("first", "ada", "bob").ExecuteAsync(Patience));
    }

    [Fact]
    public async Task A_broken_entity_alone_should_neither_deny_its_earlier_commit_nor_count_as_an_overload()
    {
        Assert.IsType<Committed>(await Begin("order", "bob").ExecuteAsync(Patience));
        await BreakAsync("replay");

        var first = Assert.IsType<InDoubt>(await Begin("order", "bob").ExecuteAsync(Patience));
        var unattempted = Begin("order", "bob");
        var repeat = Assert.IsType<InDoubt>(await unattempted.ExecuteAsync(Patience));

        Assert.Null(unattempted.Begun);
        Assert.All([first, repeat], doubt => Assert.Matches("the replay is broken.* may have committed", doubt.Reason));
        Assert.True(LogLimit.Of(_system).TryPass("overload", subject: ""), "An overload was reported.");
        _brokenPart = null;
        Assert.IsType<Committed>(await AtomicCommit.Get(_system).ResolveAsync(repeat, Patience));
    }

    [Fact]
    public async Task The_voters_should_find_the_fault_without_the_caller_and_it_should_be_logged_once()
    {
        await BreakAsync("replay");
        using var cancellation = new CancellationTokenSource();
        var call = Begin("order", "ada", "bob").ExecuteAsync(Patience, cancellation.Token);
        await UntilAsync(() => ActiveTransactions.Get(_system).List().Any(t => t.Id.Value.StartsWith("order", StringComparison.Ordinal)));

        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
        await UntilAsync(() => ActiveTransactions.Get(_system).List().Count == 0);
        Assert.Single(_log.Errors, error => error.Contains("replaying", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("22021", false)]
    [InlineData("57P01", true)]
    public async Task A_failed_recovery_should_degrade_health_only_during_an_outage(string state, bool isOutage)
    {
        await UntilAsync(() => ActiveTransactions.Get(_system).List().Count == 0);

        var failure = new FailRecovery(new ParticipantConditionsSpec.SqlFailure(state));
        var problems = await _region.Ask<string[]>(new ShardingEnvelope("bob", failure), Patience);
        await Begin("order", "ada").ExecuteAsync(Patience);

        Assert.Equal(isOutage, problems.Any(IsAboutRecovery));
        Assert.DoesNotContain(ParticipantProblems.Of(_system).Degrading, IsAboutRecovery);

        static bool IsAboutRecovery(string problem) => problem.Contains("cannot recover", StringComparison.Ordinal);
    }

    private async Task BreakAsync(string part)
    {
        var bob = (await _region.Ask<ActorIdentity>(new ShardingEnvelope("bob", new Identify(1)), Patience)).Subject;

        // An entity that still owed an acknowledgement would be started again by its voter.
        await UntilAsync(() => ActiveTransactions.Get(_system).List().Count == 0);
        _brokenPart = part;
        await bob.GracefulStop(Patience);
    }

    private IAtomicTransaction Begin(string id, params string[] entities)
    {
        var transaction = AtomicCommit.Get(_system).Begin(new() { Id = id });
        Array.ForEach(entities, entity => transaction.EnlistEntity(_region, entity, 1L));
        return transaction;
    }

    private Props PropsOf(string id)
    {
        Action<string> pass = part =>
        {
            if (id == "bob" && part == _brokenPart)
                throw new FormatException($"the {part} is broken");
        };
        pass("factory");
        return Props.Create<Fragile>(id, pass);
    }

    private sealed class Fragile : TransactionalActor<long>
    {
        private readonly Action<string> _pass;

        public Fragile(string id, Action<string> pass)
            : base(0)
        {
            (PersistenceId, _pass) = (id, pass);
            pass("constructor");
        }

        public override string PersistenceId { get; }

        protected override IEnumerable<string> KeysOf(object operation) => ["sum"];

        protected override Vote Check(long state, object operation, out string? reason)
        {
            reason = null;
            return Vote.Yes;
        }

        protected override long Apply(long state, object operation)
        {
            _pass("replay");
            return state + 1;
        }

        // Akka calls the same method when the journal fails.
        protected override void OnMessage(object message)
        {
            OnRecoveryFailure(((FailRecovery)message).Cause);
            Sender.Tell(ParticipantProblems.Of(Context.System).Degrading.ToArray());
        }
    }

    private sealed record FailRecovery(Exception Cause);

    private sealed class ShardPerEntity() : HashCodeMessageExtractor(1)
    {
        public override string? EntityId(object message) => null;

        public override string ShardId(string entityId, object? messageHint = null) => entityId;
    }
}
