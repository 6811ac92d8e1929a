using System.Collections.Immutable;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Transactions;
using Akka.Event;
using Akka.Persistence.Sql;
using Manual;
using Microsoft.Data.Sqlite;
using AtomicCommit = Akka.Consensus.Transactions.AtomicCommit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>A cluster of one voter in this process, with an application whose journal and snapshots are a SQLite file.</summary>
public sealed class TransactionNode : TestBed
{
    /// <summary>The name of a state machine on this node.</summary>
    public const string Counter = "counter";

    public ActorSystem System { get; private set; } = null!;

    /// <summary>Further configuration.</summary>
    public string Hocon { get; init; } = "";

    internal Setup? Setup { get; init; }

    private string ApplicationStore => $"Data Source={Path.Combine(Folder, "application.db")};Pooling=false";

    public override async Task InitializeAsync()
    {
        // The port is the same in each incarnation, because a participant is identified by its address.
        var config = ConfigurationFactory.ParseString(Hocon).WithFallback(BaseConfig(Silent + $$"""
            akka {
              loglevel = WARNING
              remote.dot-netty.tcp.port = {{FirstPort}}
              cluster.roles = ["consensus", "consensus-node.node-1"]
              consensus {
                node-id = node-1, members = [node-1], data-dir = {{Quoted(Path.Combine(Folder, "node"))}}
                transactions { retry-interval = 2s, suspicion-timeout = 8s, snapshot-interval = 10, command-timeout = 80s }
                state-machines.{{Counter}} = "{{typeof(Samples.Counter).AssemblyQualifiedName}}"
              }
              actor {
                serializers.bank = "{{typeof(BankSerializer).AssemblyQualifiedName}}"
                serialization-bindings { "{{typeof(ImmutableDictionary<string, long>).AssemblyQualifiedName}}" = bank }
              }
              persistence {
                journal { plugin = "akka.persistence.journal.sql", sql { connection-string = {{Quoted(ApplicationStore)}}
                  provider-name = "SQLite.MS" } }
                query.journal.sql { connection-string = {{Quoted(ApplicationStore)}}, provider-name = "SQLite.MS", refresh-interval = 50ms
                  journal-sequence-retrieval.query-delay = 50ms }
                snapshot-store { plugin = "akka.persistence.snapshot-store.sql", sql { connection-string = {{Quoted(ApplicationStore)}}
                  provider-name = "SQLite.MS" } }
              }
            }
            """)).WithFallback(SqlPersistence.DefaultConfiguration);
        System = StartSystem("consensus", config, Setup);
        Cluster.Cluster.Get(System).Join(Cluster.Cluster.Get(System).SelfAddress);
        await using var held = await ReplicatedLocks.Get(System).Get("is it up").AcquireAsync(Patience);

        // The application's tables are created on first use.
        await System.ActorOf(Props.Create(() => new Bank("first"))).Ask<string>(new PayIn("ada", 1), Patience);
    }

    /// <summary>Terminates the process and starts the next incarnation.</summary>
    public async Task RestartAsync()
    {
        await System.Terminate();
        await InitializeAsync();
    }

    /// <summary>Stops an actor, as a crash of its process would, and waits until its name is free for the next incarnation.</summary>
    public async Task CrashAsync(IActorRef actor)
    {
        System.Stop(actor);
        var guardian = ((ExtendedActorSystem)System).Guardian;
        await UntilAsync(() => guardian.GetChild([actor.Path.Name]).IsNobody());
    }

    /// <summary>Begins a transaction with these participants.</summary>
    public IAtomicTransaction Begin(TransactionOptions options, params (IActorRef Participant, object Operation)[] parts)
    {
        var transaction = AtomicCommit.Get(System).Begin(options);
        foreach (var (participant, operation) in parts)
            transaction.Enlist(participant, operation);
        return transaction;
    }

    /// <summary>Runs a transaction with these participants.</summary>
    public Task<TransactionOutcome> CommitAsync(params (IActorRef Participant, object Operation)[] parts) =>
        Begin(new(), parts).CommitAsync(Patience);

    /// <summary>Runs a transaction with one participant and a raw operation that no application would produce.</summary>
    internal async Task<TransactionOutcome> CommitWrittenAsync(IActorRef participant, Core.AtomicCommit.Operation operation)
    {
        var commit = (AtomicCommit)AtomicCommit.Get(System);
        var transaction = await commit.PlaceAsync(new(Guid.NewGuid().ToString()),
            [ParticipantWiring.NameOf((ExtendedActorSystem)System, participant)], new TransactionOptions(), default);
        return await commit.RunAsync(transaction, [operation], Patience, default);
    }

    /// <summary>Returns the next logged error that contains the given text.</summary>
    public async Task<string> ErrorAsync(string part) =>
        $"{await new Recorder<Error>().Listen(System).FirstAsync(error => $"{error}".Contains(part, StringComparison.Ordinal))}";

    /// <summary>Blocks writes to the application's journal until the result is disposed.</summary>
    public IDisposable HoldJournal()
    {
        var connection = new SqliteConnection(ApplicationStore + ";Default Timeout=30");
        connection.Open();
        _ = connection.BeginTransaction(deferred: false);
        return connection;
    }

    /// <summary>Runs a SQL statement on the application's journal.</summary>
    /// <returns>The first value of the first row; null if there is none.</returns>
    public object? Execute(string sql)
    {
        using var connection = new SqliteConnection(ApplicationStore + ";Default Timeout=30");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        return command.ExecuteScalar();
    }

    /// <summary>
    /// The number of a participant's events in the journal. A participant that guards an external resource writes one at the start of each
    /// incarnation.
    /// </summary>
    public long CountEvents(string persistenceId) =>
        (long)Execute($"SELECT count(*) FROM journal WHERE persistence_id = '{persistenceId}' AND deleted = 0")!;
}
