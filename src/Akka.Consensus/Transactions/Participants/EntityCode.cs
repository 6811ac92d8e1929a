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
internal sealed class EntityCode<TState>(IEntityActor<TState> actor, ParticipantWiring wiring, ParticipantReports reports,
    OperationAdapters adapters) : IEntityCode<TState>
{
    // From about this size, the copies take longer than the rest of a transaction.
    private const int ManyElements = 1000;

    private readonly Dictionary<Type, long> _replayed = [];

    /// <summary>A recovery needs at most one copy for all its events: of the initial state, which other entities may share.</summary>
    public StateFold<TState>? Replay { get; set; }

    /// <summary>An unused fold of the visible state. Any other fold ends it, because that may replace the state.</summary>
    public StateFold<TState>? NextFold { get; set; }

    /// <summary>Null unless the recovery has read only a part of an operation, which another release has stored.</summary>
    public string? UnknownMember { get; private set; }

    /// <summary>Whether the application has been seen to change its state in place.</summary>
    public bool ChangesInPlace { get; private set; }

    public bool MayInterfere => actor.MayOperationsInterfere;

    public Func<object> ReaderOf(Operation operation, object? read = null)
    {
        var last = read;
        if (actor.IsRecovering && operation.Members is not null)
            UnknownMember ??= wiring.OperationChecks.FindUnknownMember(operation, last = wiring.Read(operation));
        return () => last is not null && ObjectCopy.IsImmutable(last) ? last : last = wiring.Read(operation);
    }

    public (Operation Written, string? Refusal) Write(object operation)
    {
        adapters.Check(operation);
        var written = wiring.OperationChecks.Inspect(operation, wiring.Write(operation), out var loss);
        return (written, loss is { IsCertain: true } ? loss.Reason : null);
    }

    public IReadOnlyList<string> KeysOf(object operation) => [.. actor.KeysOf(operation)];

    public ITrial<TState> BeginTrial(TState state) => new StateTrial<TState>(actor, wiring, () => Fold(state));

    public TState Commit(TState state, object operation, TransactionId? id)
    {
        if (actor.IsInSnapshot)
            return state;
        adapters.Check(operation);
        try
        {
            return actor.IsRecovering ? AddToReplay(state, actor.Apply, operation) : Fold(state).Add(actor.Apply, operation);
        }
        catch (Exception cause)
        {
            // The type and not the content, because health checks show this text.
            var origin = id is null ? $"event {actor.LastSequenceNr}" : $"transaction {id}";
            var failure = new EntityStateException($"{actor.PersistenceId} cannot apply the committed {operation.GetType().Name} of "
                + $"{origin}. Deploy an Apply that accepts this operation, and do not delete events. "
                + $"Apply threw {cause.GetType().Name}: {cause.Message}", cause);
            reports.ReportFailure(failure);
            throw failure;
        }
    }

    public TState ApplyFormer(TState state, object stored) =>
        actor.IsInSnapshot ? state : AddToReplay(state, actor.ApplyFormerEvent, stored);

    /// <summary>Applies an event of the application as a replay will find it, and leaves the given state unchanged.</summary>
    public TState ApplyEvent(TState state, object row, StateFold<TState>? prepared = null)
    {
        NextFold = null;

        // An application that is known to change its state in place accepts copies, so it needs no rehearsal.
        return ChangesInPlace ? ApplyInPlace(prepared is null ? ObjectCopy.Of(state) : prepared.Copy, row)
            : (prepared ?? Fold(state)).Add(actor.ApplyFormerEvent, PayloadOf(row));
    }

    public TState ApplyInPlace(TState copy, object row) => actor.ApplyFormerEvent(copy, ObjectCopy.Of(PayloadOf(row)));

    public StateFold<TState> Fold(TState state)
    {
        NextFold = null;
        var fold = new StateFold<TState>(state, actor.MayChangeStateInPlace) { OnChangeInPlace = () => ChangesInPlace = true };
        if (fold.Original?.Size > ManyElements)
            Warn($"copies more than {ManyElements} elements for each operation, because its state has mutable parts such as arrays.");
        if (fold.Original?.Unchecked is { } type)
            Warn($"cannot copy or compare the {type.Name} in its state. A change of it is applied repeatedly, and also after an abort.");
        return fold;
    }

    private static object PayloadOf(object row) => row is Tagged tagged ? tagged.Payload : row;

    /// <summary>
    /// A snapshot may follow the recovery, before any trial has shown a change in place. A search after each event would be slow, so only
    /// the 1st, 2nd, 4th and so on of each type are examined.
    /// </summary>
    private TState AddToReplay(TState state, Func<TState, object, TState> apply, object stored)
    {
        var count = _replayed[stored.GetType()] = _replayed.GetValueOrDefault(stored.GetType()) + 1;
        var isExamined = long.IsPow2(count) && !ChangesInPlace && actor.MayChangeStateInPlace;
        var before = isExamined && !ObjectCopy.IsImmutable(state) ? new ObjectImprint(state!, ignoresUnusedLazies: true) : null;
        var next = (Replay ??= Fold(state)).Add(apply, stored);
        ChangesInPlace |= before?.FindChange() is not null;
        return next;
    }

    private void Warn(string problem) => reports.Problems.Report($"{actor.GetType().Name} {problem} If Check and Apply change nothing in "
        + "place, override MayChangeStateInPlace with false, or set akka.consensus.transactions.copy-mutable-state = off.",
        degrades: false);
}
