using System.Data.Common;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.TestKit;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Postgres;
using Akka.Consensus.Transactions.Runtime;
using Akka.Hosting;
using Manual;
using Npgsql;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>
/// All kinds of participants run on one voter, the host, so that they share one failover. Each has its own transactions, with a partner on
/// a surviving node whose vote the test can delay.
/// </summary>
[Trait("Tier", "gate")]
[Collection(Postgres.PostgresSpecs.Name)]
public sealed class EveryParticipantSpec(Postgres.PostgresServer server) : IAsyncLifetime
{
    private const string Settings = """
        akka.persistence.journal { plugin = akka.persistence.journal.test-cluster, test-cluster.replay-filter.mode = off }
        akka.cluster.sharding { retry-interval = 200ms, rebalance-interval = 1h, distributed-data.durable.keys = [] }
        akka.coordinated-shutdown.run-by-actor-system-terminate = off
        """;

    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(100);
    private static readonly Kind[] Kinds = Enum.GetValues<Kind>();

    private readonly Dictionary<Kind, ExternalResource> _partners = Kinds.ToDictionary(k => k, k => new ExternalResource($"partner-{k}"));
    private readonly ExternalResource _own = new("own");
    private readonly string _database = server.CreateDatabase();
    private readonly Dictionary<string, string> _paths = [];
    private NpgsqlDataSource _source = null!;
    private ConsensusTestCluster _cluster = null!;
    private TestNode _host = null!;
    private TestNode _survivor = null!;
    private int _entity;

    private enum Kind
    {
        Entity,
        Singleton,
        Actor,
        Postgres,
        Own,
    }

    [Fact]
    public async Task Each_kind_should_commit_once_and_never_be_falsely_reported_as_aborted()
    {
        await ForEachAsync(RepeatConcurrentlyAsync);
        await ForEachAsync(kind => AssertCommitsAsync(kind, 1));
        await FailOverAsync();
        await ForEachAsync(kind => AssertCommitsAsync(kind, 3));
        await ForEachAsync(CancelAndRepeatAsync);
        await ForEachAsync(kind => AssertCommitsAsync(kind, 4));
    }

    public async Task InitializeAsync()
    {
        server.Execute(_database, "CREATE TABLE commits AS SELECT 0::bigint AS total");
        _source = NpgsqlDataSource.Create(server.ConnectionTo(_database) + ";Timeout=90;Command Timeout=90");
        _cluster = await ConsensusTestCluster.StartAsync(new()
        {
            ConfigureAkka = (_, akka) => akka.AddHocon(Settings, HoconAddMode.Prepend)
                .WithSingleton<Samples.Account>("singleton", AccountOf("singleton"))
                .WithShardRegion<ShardRegion>("account", AccountOf, HashCodeMessageExtractor.Create(100, _ => null),
                    new ShardOptions { StateStoreMode = StateStoreMode.DData }),
        });
        var nodes = _cluster.Roles.Select(role => _cluster[role]).ToList();
        var oldest = Cluster.Cluster.Get(nodes[0].System).State.Members.Min(Cluster.Member.AgeOrdering)!.Address;
        _host = nodes.Single(node => Cluster.Cluster.Get(node.System).SelfAddress == oldest);
        _survivor = nodes.First(node => node != _host);
        await UntilAsync(async () =>
        {
            var found = await RegionOf(_host).Ask<ActorIdentity>(new ShardingEnvelope($"{++_entity}", new Identify(1)), Patience);
            return _cluster.RoleOf(found.Subject) == _host.Role;
        });
        StartFixedParticipants();
        foreach (var (kind, partner) in _partners)
            Start(_survivor, $"partner-{kind}", partner.Props);
    }

    public async Task DisposeAsync()
    {
        await _cluster.DisposeAsync();
        await _source.DisposeAsync();
    }

    private Task RepeatConcurrentlyAsync(Kind kind) =>
        Task.WhenAll(_cluster.Roles.Concat(_cluster.Roles).Select(role => CommitAsync(_cluster[role], kind, "first")));

    /// <summary>The host crashes while it coordinates a transaction in which its participant has voted.</summary>
    private async Task FailOverAsync()
    {
        await ForEachAsync(kind => LeaveInDoubtAsync(_host, kind, "interrupted"));
        await _cluster.Conductor.ExitAsync(_host.Role);
        Array.ForEach(Kinds, kind => _partners[kind].Resume());

        var waiting = ForEachAsync(kind => Task.WhenAll(CommitAsync(_survivor, kind, "interrupted"), CommitAsync(_survivor, kind, "new")));
        await ForEachAsync(async kind =>
        {
            var repeat = await CallBrieflyAsync(kind, "first");
            Assert.False(Denies(repeat) || repeat is Forgotten, $"{kind}: a committed request is reported as {repeat}");
        });

        // The new incarnation downs the former one, so the entity and the singleton move.
        await _cluster.Conductor.RestartAsync(_host.Role);
        StartFixedParticipants();
        await waiting;
        await ForEachAsync(kind => CommitAsync(_survivor, kind, "first"));
        await _cluster.EachVoterVotesAsync();
    }

    private async Task CancelAndRepeatAsync(Kind kind)
    {
        var cancelled = await LeaveInDoubtAsync(_survivor, kind, "cancelled");
        var repeat = await CallBrieflyAsync(kind, "cancelled");
        _partners[kind].Resume();

        var outcome = await AtomicCommit.Get(_survivor.System).ResolveAsync(cancelled, Patience);

        Assert.False(Denies(repeat) && outcome is Committed, $"{kind}: the cancelled call has committed after {repeat}");
        await CommitAsync(_survivor, kind, "cancelled");
    }

    /// <summary>An overload speaks only of its own call.</summary>
    private static bool Denies(TransactionOutcome? outcome) => outcome is Aborted { Kind: not AbortKind.Overloaded };

    /// <summary>Cancels a call when only the partner's vote is missing.</summary>
    private async Task<InDoubt> LeaveInDoubtAsync(TestNode caller, Kind kind, string id)
    {
        using var cancellation = new CancellationTokenSource();
        _partners[kind].Pause();
        var transaction = Begin(caller, kind, id);
        var call = transaction.ExecuteAsync(Patience, cancellation.Token);
        await UntilAsync(() => call.IsCompleted || _cluster.Roles.SelectMany(role => ActiveTransactions.Get(_cluster[role].System).List())
            .Any(open => open.State == "in doubt" && open.Id == transaction.Begun?.Transaction?.Id));
        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
        return transaction.Begun!;
    }

    private async Task CommitAsync(TestNode caller, Kind kind, string id)
    {
        var outcome = await Begin(caller, kind, id).ExecuteAsync(Patience);
        Assert.True(outcome is Committed, $"{kind}, {id}: {outcome}");
    }

    /// <returns>Null if the time was too short to reach a voter.</returns>
    private async Task<TransactionOutcome?> CallBrieflyAsync(Kind kind, string id)
    {
        try
        {
            return await Begin(_survivor, kind, id).ExecuteAsync(Moment);
        }
        catch (ConsensusUnavailableException)
        {
            return null;
        }
    }

    private async Task AssertCommitsAsync(Kind kind, long expected)
    {
        await UntilAsync(() => _partners[kind].Commits >= expected);
        Assert.Equal((kind, expected), (kind, _partners[kind].Commits));
        await UntilAsync(async () => await CountCommitsAsync(kind) >= expected, () => $"{kind} lacks a commit");
        Assert.Equal((kind, expected), (kind, await CountCommitsAsync(kind)));
    }

    private async Task<long> CountCommitsAsync(Kind kind)
    {
        if (kind == Kind.Own)
            return _own.Commits;
        if (kind == Kind.Postgres)
            return (long)server.Execute(_database, "SELECT total FROM commits")!;
        var read = Begin(_survivor, kind, new TransactionOptions(), new Samples.GetBalance());
        return Assert.IsType<Committed>(await read.ExecuteAsync(Patience)).ResultOf<Samples.Balance>(0).Amount;
    }

    private IAtomicTransaction Begin(TestNode caller, Kind kind, string id)
    {
        var transaction = Begin(caller, kind, new TransactionOptions { Id = $"{kind}-{id}" }, new Samples.Deposit(1));
        transaction.Enlist(Find(caller, $"partner-{kind}"), "work");
        return transaction;
    }

    private IAtomicTransaction Begin(TestNode caller, Kind kind, TransactionOptions options, object operation)
    {
        var transaction = AtomicCommit.Get(caller.System).Begin(options);
        if (kind == Kind.Entity)
            transaction.EnlistEntity(RegionOf(caller), $"{_entity}", operation);
        else if (kind == Kind.Singleton)
            transaction.EnlistSingleton("singleton", operation);
        else
            transaction.Enlist(Find(caller, $"{kind}"), operation);
        return transaction;
    }

    private void StartFixedParticipants()
    {
        Start(_host, nameof(Kind.Actor), AccountOf("actor"));
        Start(_host, nameof(Kind.Postgres), PostgresParticipant.Props("every-kind", _source, IncrementAsync));
        Start(_host, nameof(Kind.Own), _own.Props);
    }

    private void Start(TestNode node, string name, Props props) =>
        _paths[name] = node.System.ActorOf(props, name).Path.ToStringWithAddress(Cluster.Cluster.Get(node.System).SelfAddress);

    private IActorRef Find(TestNode caller, string name) => ((ExtendedActorSystem)caller.System).Provider.ResolveActorRef(_paths[name]);

    private static Task ForEachAsync(Func<Kind, Task> step) => Task.WhenAll(Kinds.Select(step));

    private static IActorRef RegionOf(TestNode node) => ActorRegistry.For(node.System).Get<ShardRegion>();

    private static Props AccountOf(string number) => Props.Create<Samples.Account>(number);

    private static async Task<string?> IncrementAsync(DbTransaction transaction, object operation, CancellationToken stop)
    {
        await using var command = transaction.Connection!.CreateCommand();
        command.CommandText = "UPDATE commits SET total = total + 1";
        await command.ExecuteNonQueryAsync(stop);
        return null;
    }
}
