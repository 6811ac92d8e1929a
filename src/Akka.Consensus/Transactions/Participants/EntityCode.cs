using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Persistence.Journal;

namespace Akka.Consensus.Transactions;

/// <summary>The members of a <see cref="TransactionalActor{TState}"/> that its parts call.</summary>
internal interface IEntityActor<TState>
{
    string PersistenceId { get; }

    long LastSequenceNr { get; }

    bool IsRecovering { get; }

    /// <summary>Whether the state already has the effect of the event that is being replayed.</summary>
    bool IsInSnapshot { get; }

    bool AppliesFormerEvents { get; }

    bool KeepsEvents { get; }

    bool SupportsFormerClass { get; }

    IReadOnlyCollection<string> EventTags { get; }

    bool MayChangeStateInPlace { get; }

    bool MayOperationsInterfere { get; }

    IEqualityComparer<TState>? SnapshotComparer { get; }

    IEnumerable<string> KeysOf(object operation);

    Vote Check(TState state, object operation, out ParticipantRefusal? refusal);

    TState Apply(TState state, object operation);

    TState ApplyFormerEvent(TState state, object formerEvent);

    TState RestoreFormerSnapshot(object snapshot);

    object? ResultOf(TState state, object operation);
}

/// <summary>Calls the application's code for an entity, so that only a committed operation leaves a trace.</summary>
internal sealed class EntityCode<TState>(IEntityActor<TState> actor, ParticipantWiring wiring, ParticipantChecks checks,
    OperationAdapters adapters) : IEntityCode<TState>
{
    // From about this size, the copies take longer than the rest of a transaction.
    private const int ManyElements = 1000;

    /// <summary>A recovery needs at most one copy for all its events: of the initial state, which other entities may share.</summary>
    public StateFold<TState>? Replay { get; set; }

    /// <summary>Null unless the recovery has read only a part of an operation, which another release has stored.</summary>
    public string? UnknownMember { get; private set; }

    public bool MayInterfere => actor.MayOperationsInterfere;

    public Func<object> ReaderOf(Operation operation, object? read = null)
    {
        var last = read;
        if (actor.IsRecovering && operation.Members is not null)
            UnknownMember ??= wiring.OperationChecks.FindUnknownMember(operation, last = wiring.Read(operation));
        return () => last is not null && ObjectCopy.IsImmutable(last) ? last : last = wiring.Read(operation);
    }

    public Operation Write(object operation)
    {
        adapters.Check(operation);
        return wiring.OperationChecks.Inspect(operation, wiring.Write(operation), out _);
    }

    public IReadOnlyList<string> KeysOf(object operation) => [.. actor.KeysOf(operation)];

    public ITrial<TState> BeginTrial(TState state) => new StateTrial<TState>(actor, wiring, () => Fold(state));

    public TState Commit(TState state, object operation, TransactionId? id)
    {
        if (actor.IsInSnapshot)
            return state;
        adapters.Check(operation);
        var fold = actor.IsRecovering ? Replay ??= Fold(state) : Fold(state);
        try
        {
            return fold.Add(actor.Apply, operation);
        }
        catch (Exception cause)
        {
            // The type and not the content, because health checks show this text.
            var origin = id is null ? $"event {actor.LastSequenceNr}" : $"transaction {id}";
            var failure = new EntityStateException($"{actor.PersistenceId} cannot apply the committed {operation.GetType().Name} of "
                + $"{origin}. Deploy an Apply that accepts this operation, and do not delete events. "
                + $"Apply threw {cause.GetType().Name}: {cause.Message}", cause);
            checks.ReportFailure(failure);
            throw failure;
        }
    }

    public TState ApplyFormer(TState state, object stored) =>
        actor.IsInSnapshot ? state : (Replay ??= Fold(state)).Add(actor.ApplyFormerEvent, stored);

    /// <summary>Applies an event of the application as a replay will find it.</summary>
    public TState ApplyEvent(TState state, object row) =>
        Fold(state).Add(actor.ApplyFormerEvent, row is Tagged tagged ? tagged.Payload : row);

    public StateFold<TState> Fold(TState state)
    {
        var fold = new StateFold<TState>(state, actor.MayChangeStateInPlace);
        if (fold.Original?.Size > ManyElements)
            Warn($"copies more than {ManyElements} elements for each operation, because its state has mutable parts such as arrays.");
        if (fold.Original?.Unchecked is { } type)
            Warn($"cannot copy or compare the {type.Name} in its state. A change of it is applied repeatedly, and also after an abort.");
        return fold;
    }

    private void Warn(string problem) => checks.Problems.Report($"{actor.GetType().Name} {problem} If Check and Apply change nothing in "
        + "place, override MayChangeStateInPlace with false, or set akka.consensus.transactions.copy-mutable-state = off.",
        degrades: false);
}
