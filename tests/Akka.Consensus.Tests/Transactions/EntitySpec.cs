using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Runtime;
using Akka.Persistence;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Drives one transactional actor, and its stores.</summary>
public abstract class EntitySpec(TransactionNode node) : IClassFixture<TransactionNode>, IDisposable
{
    private protected static readonly Rules<long> Sum = new(0, (sum, move) => sum + move.Amount, sum => sum);
    private protected static readonly Rules<long> Converted = Sum with { Former = (sum, former) => sum + ((PayIn)former).Amount };

    private protected TransactionNode Node => node;

    private protected string Id { get; } = $"entity-{Guid.NewGuid():N}";

    private protected IActorRef Actor { get; set; } = null!;

    private protected ExtendedActorSystem System => (ExtendedActorSystem)Node.System;

    private protected string? Problem =>
        ParticipantProblems.Of(System).Degrading.FirstOrDefault(p => p.Contains(Id, StringComparison.Ordinal));

    // Health lists only three participants, and the tests of a class share a node.
    public void Dispose()
    {
        var name = Actor is null ? "" : ParticipantWiring.NameOf(System, Actor);
        foreach (var subject in Enum.GetValues<ParticipantCondition.Subject>())
            ParticipantConditions.Of(System).End(new(name, subject, ActorRefs.Nobody) { PersistenceId = Id });
        GC.SuppressFinalize(this);
    }

    private protected async Task StartAsync<T>(Rules<T> rules)
    {
        if (Actor is not null)
            await Node.CrashAsync(Actor);
        Actor = System.ActorOf(rules.PropsOf(Id), Id);
    }

    private protected async Task RestartAsync<TActor>()
        where TActor : ActorBase
    {
        if (Actor is not null)
            await Node.CrashAsync(Actor);
        Actor = System.ActorOf(Props.Create<TActor>(Id), Id);
    }

    private protected Task<long> BalanceAsync() => Actor.Ask<long>("balance", Patience);

    /// <summary>The balance for a message that has arrived before the undecided votes.</summary>
    private protected Task<long> PeekAsync() => Actor.Ask<long>("peek", Patience);

    private protected async Task AssertShowsNoStateAsync(IActorRef? actor = null) => Assert.Matches("cannot read its state",
        (await Assert.ThrowsAsync<InvalidOperationException>(() => (actor ?? Actor).Ask<long>("balance", Patience))).Message);

    private protected Task<string> ChangeAsync(long amount) => Actor.Ask<string>(new Move("change", amount), Patience);

    private protected async Task AssertHealthyAsync<T>(Rules<T> rules, long balance)
    {
        await StartAsync(rules);
        Assert.Equal(balance, await BalanceAsync());
        Assert.Null(Problem);
    }

    private protected async Task AssertStopsAsync(string problem)
    {
        await Task.WhenAny(Actor.WatchAsync(), BalanceAsync());
        Assert.Matches(problem, Problem);
        await Actor.WatchAsync().WaitAsync(Patience);
    }

    /// <returns>Decides the transaction by another participant's vote, and waits until the entity has stored the decision.</returns>
    private protected async Task<Func<Vote, Task>> PrepareAsync(string key, long amount)
    {
        var gate = System.ActorOf(Props.Create<Gate>(Id + key));
        var transaction = Node.Begin(new(), (Actor, new Move(key, amount)), (gate, "wait"));
        _ = transaction.CommitAsync(Patience);
        await UntilAsync(() => FindRow(after: 0) is not null);
        var voted = FindRow(after: 0);
        return vote =>
        {
            gate.Tell(vote);
            return UntilAsync(() => FindRow(after: voted) is not null);
        };

        long? FindRow(long? after) => Node.Execute($"SELECT min(sequence_number) FROM journal WHERE persistence_id = '{Id}' "
            + $"AND sequence_number > {after} AND instr(message, CAST('{transaction.Id}' AS BLOB))") as long?;
    }

    private protected Changed Change(long amount) => new(Operations.Write(System, new Move("", amount)));

    private protected ParticipantCheckpoint CheckpointOf(object state) =>
        new([], [], [], [], Operations.Write(System, state), IsVerified: true);

    private protected void DeleteFirstEvent() => DeleteRows("= 1");

    private protected void DeleteRows(string numbers) =>
        Node.Execute($"DELETE FROM journal WHERE persistence_id = '{Id}' AND sequence_number {numbers}");

    private protected async Task<SelectedSnapshot?> LoadSnapshotAsync() =>
        (await Persistence.Persistence.Instance.Apply(System).SnapshotStoreFor("")
            .Ask<LoadSnapshotResult>(new LoadSnapshot(Id, SnapshotSelectionCriteria.Latest, long.MaxValue), Patience)).Snapshot;

    private protected async Task StoreAsync(params object[] events)
    {
        var writer = System.ActorOf(Props.Create<JournalWriterActor>(Id));
        foreach (var each in events)
            await writer.Ask<string>(each, Patience);
    }

    private protected Task<SaveSnapshotSuccess> StoreSnapshotAsync(long sequenceNr, object snapshot) =>
        Persistence.Persistence.Instance.Apply(System).SnapshotStoreFor("")
            .Ask<SaveSnapshotSuccess>(new SaveSnapshot(new SnapshotMetadata(Id, sequenceNr, DateTime.UtcNow), snapshot), Patience);
}
