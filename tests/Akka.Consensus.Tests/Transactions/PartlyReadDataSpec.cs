using System.Collections.Concurrent;
using System.Runtime.Serialization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Hosting;
using Akka.Consensus.Transactions;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Serialization;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>An entity meets JSON with a member that its release lacks.</summary>
public sealed class PartlyReadDataSpec(PartlyReadDataSpec.JsonNode fixture) : IClassFixture<PartlyReadDataSpec.JsonNode>
{
    private const int SerializerId = 7001;

    private readonly string _id = $"wallet-{Guid.NewGuid():N}";

    public interface IData;

    private TransactionNode Node => fixture.Node;

    private ExtendedActorSystem System => (ExtendedActorSystem)Node.System;

    [Theory]
    [InlineData(nameof(Credit))]
    [InlineData(nameof(CreditRow))]
    public async Task An_event_that_was_read_in_part_should_stop_votes_snapshots_and_answers(string readAs)
    {
        await StoreAsync(new LaterCredit(100, Bonus: 50), readAs);

        var wallet = Start();

        Assert.Equal(AbortKind.Conflict, Assert.IsType<Aborted>(await Node.CommitAsync((wallet, new Credit(1)))).Kind);
        Assert.Matches("'Bonus'", (await wallet.Ask<SaveSnapshotFailure>("snapshot", Patience)).Cause.Message);
        Assert.Matches("'Bonus'", (await Assert.ThrowsAsync<InvalidOperationException>(() => BalanceAsync(wallet))).Message);
        Assert.Equal(2, await wallet.Ask<int>("messages", Patience));

        await Node.CrashAsync(wallet);
        ReadEventsAs(nameof(LaterCredit));
        Assert.Equal(150, await BalanceAsync(Start()));
    }

    [Theory]
    [InlineData(0, nameof(Credit))]
    [InlineData(0, nameof(CreditRow))]
    [InlineData(50, nameof(RetiringCredit))]
    public async Task An_unused_or_retired_member_of_an_event_should_stop_nothing(long bonus, string readAs)
    {
        await StoreAsync(new LaterCredit(100, bonus), readAs);

        var wallet = Start();

        Assert.IsType<Committed>(await Node.CommitAsync((wallet, new Credit(1))));
        await wallet.Ask<SaveSnapshotSuccess>("snapshot", Patience);
        Assert.Equal(101, await BalanceAsync(wallet));
    }

    [Fact]
    public async Task A_former_snapshot_that_was_read_in_part_should_stop_answers()
    {
        await StoreAsync(new LaterCredit(0), nameof(Credit));
        await Persistence.Persistence.Instance.Apply(System).SnapshotStoreFor("")
            .Ask<SaveSnapshotSuccess>(new SaveSnapshot(new SnapshotMetadata(_id, 1, DateTime.UtcNow), Receive()), Patience);

        Assert.Matches("'Bonus'", (await Assert.ThrowsAsync<InvalidOperationException>(() => BalanceAsync(Start()))).Message);
    }

    [Fact]
    public async Task An_operation_should_be_refused_only_for_a_member_that_its_sender_has_used()
    {
        var wallet = Start();

        Assert.IsType<Committed>(await CommitAsync(new CreditWithDefaults(100), nameof(Credit)));
        Assert.Matches("'Currency'", Assert.IsType<Aborted>(await CommitAsync(new CreditWithDefaults(1, "NOK"), nameof(Credit))).Reason);
        Assert.Matches("'Amount'", Assert.IsType<Aborted>(await CommitAsync(new Credit(1), nameof(RenamedCredit))).Reason);

        await Node.CrashAsync(wallet);
        Assert.Equal(100, await BalanceAsync(Start()));

        Task<TransactionOutcome> CommitAsync(IData operation, string readAs) => Node.CommitWrittenAsync(wallet,
            OperationChecks.Of(System).Inspect(operation, Operations.Write(System, operation), out _) with { Manifest = readAs });
    }

    [Theory]
    [InlineData(5, true)]
    [InlineData(0, false)]
    public void A_dropped_member_should_not_be_hidden_by_its_namesake_in_another_type(long feeOfReturn, bool isDropped)
    {
        var (checks, later) = (OperationChecks.Of(System), new LaterBasket("EUR", new([new(100, Fee: 1)]), new([new(20, feeOfReturn)])));
        var written = checks.Inspect(later, Operations.Write(System, later), out _) with { Manifest = nameof(Basket) };

        Assert.Equal(isDropped, checks.FindUnknownMember(written, Operations.Read(System, written)) is not null);
    }

    [Fact]
    public async Task A_participant_should_not_finish_an_operation_that_it_has_read_in_part()
    {
        var finished = new ConcurrentQueue<object>();
        var later = StartGuard();
        Assert.IsType<Committed>(await Node.CommitAsync((later, new Charge(100, Fee: 5))));
        await UntilAsync(() => !finished.IsEmpty);
        await Node.CrashAsync(later);
        finished.Clear();

        // The names have the same length, so the row stays valid.
        Node.Execute($"UPDATE journal SET message = CAST(replace(message, '{nameof(Charge)}', '{nameof(Credit)}') AS BLOB) "
            + $"WHERE persistence_id = '{_id}'");
        var refusal = Node.ErrorAsync(_id);
        var earlier = StartGuard();

        await UntilAsync(() => refusal.IsCompleted || !finished.IsEmpty);
        Assert.Empty(finished);
        Assert.Matches("'Fee'", await refusal);
        await Node.CrashAsync(earlier);

        IActorRef StartGuard() => System.ActorOf(Props.Create(() => new SlowGuard(_id, finished)), _id);
    }

    [Fact]
    public async Task A_message_that_was_read_in_part_should_be_neither_stored_nor_enlisted()
    {
        var wallet = Start();

        Assert.Matches("'Bonus'", await wallet.Ask<string>(Receive(), Patience));
        Assert.Matches("'Bonus'", (await Assert.ThrowsAsync<ArgumentException>(() => Node.CommitAsync((wallet, Receive())))).Message);
    }

    [Fact]
    public void A_message_that_was_read_in_part_should_be_forwarded_whole_or_not_at_all()
    {
        var (forwarded, changed) = (Receive(), (CreditRow)Receive(nameof(CreditRow)));
        changed.Amount++;

        Assert.Equal("""{"Amount":100,"Bonus":50}""", Encoding.UTF8.GetString(System.Serialization.Serialize(forwarded)));
        Assert.Throws<SerializationException>(() => System.Serialization.Serialize(changed));
    }

    private static Task<long> BalanceAsync(IActorRef wallet) => wallet.Ask<long>("balance", Patience);

    private object Receive(string readAs = nameof(Credit)) =>
        System.Serialization.Deserialize(System.Serialization.Serialize(new LaterCredit(100, 50)), SerializerId, readAs);

    private IActorRef Start() => System.ActorOf(Props.Create(() => new Wallet(_id)), _id);

    private async Task StoreAsync(LaterCredit stored, string readAs)
    {
        await System.ActorOf(Props.Create<JournalWriterActor>(_id)).Ask<string>(stored, Patience);
        ReadEventsAs(readAs);
    }

    private void ReadEventsAs(string manifest) =>
        Node.Execute($"UPDATE journal SET manifest = '{manifest}' WHERE persistence_id = '{_id}' AND sequence_number = 1");

    public sealed record Credit(long Amount) : IData;

    public sealed record Charge(long Amount, long Fee) : IData;

    public sealed record LaterCredit(long Amount, long Bonus = 0) : IData;

    [RetiredMembers("Bonus")]
    public sealed record RetiringCredit(long Amount) : IData;

    public sealed record RenamedCredit([property: JsonPropertyName("sum")] long Amount) : IData;

    public sealed record CreditWithDefaults(long Amount, string Currency = "EUR") : IData
    {
        public long Cents => 100 * Amount;
    }

    public sealed record Part<T>(IReadOnlyList<T> Lines);

    public sealed record Basket(Part<Charge> Orders, Part<Credit> Returns) : IData;

    public sealed record LaterBasket(string Currency = "EUR", Part<Charge>? Orders = null, Part<Charge>? Returns = null) : IData;

    public sealed class CreditRow : IData
    {
        public long Amount { get; set; }
    }

    public sealed class RowAdapter : IReadEventAdapter
    {
        public IEventSequence FromJournal(object evt, string manifest) => EventSequence.Single(new Credit(((CreditRow)evt).Amount));
    }

    public sealed class JsonNode : IAsyncLifetime
    {
        public TransactionNode Node { get; } = new()
        {
            Hocon = $$"""
                akka.persistence.journal.sql {
                  event-adapters.rows = "{{typeof(RowAdapter).AssemblyQualifiedName}}"
                  event-adapter-bindings { "{{typeof(CreditRow).AssemblyQualifiedName}}" = rows }
                }
                """,
            Setup = SerializationSetup.Create(system =>
            [
                SerializerDetails.Create("data",
                    new MarkedJsonSerializer(system, SerializerId, new(typeof(IData), []), JsonSerializerOptions.Default), [typeof(IData)]),
            ]),
        };

        public Task InitializeAsync() => Node.InitializeAsync();

        public Task DisposeAsync() => ((IAsyncLifetime)Node).DisposeAsync();
    }

    /// <summary>Never confirms a decision, so that each instance is asked to carry it out.</summary>
    private sealed class SlowGuard(string name, ConcurrentQueue<object> finished) : ParticipantActor
    {
        public override string PersistenceId => name;

        protected override void Prepare(TransactionId id, object operation) => CastVote(id, Vote.Yes);

        protected override void Finish(TransactionId id, object operation, Decision decision) => finished.Enqueue(operation);

        protected override void OnMessage(object message) => Unhandled(message);
    }

    private sealed class Wallet(string id) : TransactionalActor<Credit>(new(0))
    {
        private IActorRef? _asker;
        private int _messages;

        public override string PersistenceId => id;

        protected override bool SupportsFormerClass => false;

        protected override IEnumerable<string> KeysOf(object operation) => [];

        protected override Vote Check(Credit state, object operation, out string? reason)
        {
            reason = null;
            return Vote.Yes;
        }

        protected override Credit Apply(Credit state, object operation) => new(state.Amount + operation switch
        {
            LaterCredit later => later.Amount + later.Bonus,
            RetiringCredit retiring => retiring.Amount,
            _ => ((Credit)operation).Amount,
        });

        protected override Credit ApplyFormerEvent(Credit state, object formerEvent) => Apply(state, formerEvent);

        protected override Credit RestoreFormerSnapshot(object snapshot) => (Credit)snapshot;

        protected override void OnMessage(object message)
        {
            switch (message)
            {
                case "messages":
                    Sender.Tell(_messages);
                    break;
                case "balance":
                    _messages++;
                    Sender.Tell(State.Amount);
                    break;
                case "snapshot":
                    (_asker, _messages) = (Sender, _messages + 1);
                    SaveSnapshot("own");
                    break;
                case IData:
                    RunCommand(turn => Sender.Tell(Record.Exception(() => turn.Persist(message, _ => { }))?.Message ?? "stored"));
                    break;
                default:
                    _asker?.Tell(message);
                    break;
            }
        }
    }
}
