using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Objects;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace Akka.Consensus.Transactions;

/// <summary>What the application defines about an entity's state.</summary>
internal interface IEntityActor<TState>
{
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
internal sealed class EntityCode<TState>(IEntityActor<TState> actor, Eventsourced persistent, ParticipantRecovery recovery,
    ParticipantWiring wiring, ParticipantReports reports, OperationAdapters adapters, ParticipantChecks checks, BranchTraces traces)
    : IEntityCode<TState>
{
    // From about this size, the copies take longer than the rest of a transaction.
    private const int ManyElements = 1000;

    private readonly Dictionary<Type, long> _replayed = [];
    private bool _isCopyable;

    // Null after the recovery, because it would keep each later partial read of the process in memory.
    private ConvertedEvents? _converted = new(adapters);

    /// <summary>A recovery needs at most one copy for all its events: of the initial state, which other entities may share.</summary>
    public StateFold<TState>? Replay { get; set; }

    /// <summary>Null unless the recovery has read only a part of an operation or an event, which another release has stored.</summary>
    public string? UnknownMember { get; private set; }

    /// <summary>Whether the application has been seen to change its state in place.</summary>
    public bool ChangesInPlace { get; private set; }

    public bool MayInterfere => actor.MayOperationsInterfere;

    public IDisposable Enter(PrepareBranch prepare) => traces.EnterPrepare(prepare.Transaction.Id);

    public object Read(PrepareBranch prepare, out string? obstacle) => checks.Read(prepare, wiring, out obstacle);

    public bool IsFatal(Exception failure) => failure is EntityStateException;

    public void Failed(TransactionId id, Exception failure) => reports.LogRefusal(id, failure);

    public Func<object> ReaderOf(Operation operation, object? read = null)
    {
        var last = read;
        var isStored = persistent.IsRecovering;
        if (isStored && operation.Members is not null)
            UnknownMember ??= wiring.OperationChecks.FindUnknownMember(operation, last = wiring.ReadStored(operation));
        return () => last is not null && ObjectCopy.IsImmutable(last) ? last
            : last = isStored ? wiring.ReadStored(operation) : wiring.Read(operation);
    }

    public (Operation Written, string? Refusal) Write(object operation)
    {
        adapters.Check(operation);
        var written = wiring.OperationChecks.Inspect(operation, wiring.Write(operation), out var loss);
        return (written, loss);
    }

    public IReadOnlyList<string> KeysOf(object operation) => [.. actor.KeysOf(operation)];

    public ITrial<TState> BeginTrial(TState state) =>
        new StateTrial<TState>(actor, persistent.PersistenceId, wiring, () => FoldOrRefuse(state));

    public TState Commit(TState state, object operation, TransactionId? id)
    {
        if (recovery.IsInSnapshot)
            return state;
        adapters.Check(operation);
        try
        {
            return persistent.IsRecovering ? AddToReplay(state, actor.Apply, operation) : Fold(state).Add(actor.Apply, operation);
        }
        catch (Exception cause)
        {
            // The type and not the content, because health checks show this text.
            var origin = id is null ? $"event {persistent.LastSequenceNr}" : $"transaction {id}";
            var failure = new EntityStateException($"{persistent.PersistenceId} cannot apply the committed {operation.GetType().Name} of "
                + $"{origin}. Deploy an Apply that accepts this operation, and do not delete events. "
                + $"Apply threw {cause.GetType().Name}: {cause.Message}", cause);
            reports.ReportFailure(failure);
            throw failure;
        }
    }

    public TState ApplyFormer(TState state, object stored)
    {
        if (recovery.IsInSnapshot)
            return state;
        if (UnknownMember is null)
            NoteRecovered(_converted?.SourceOf(stored) ?? stored);
        return AddToReplay(state, actor.ApplyFormerEvent, stored);
    }

    public void EndRecovery() => (Replay, _converted) = (null, null);

    /// <summary>The state is built from this event or snapshot of the application.</summary>
    public void NoteRecovered(object stored) => UnknownMember ??= wiring.OperationChecks.FindDroppedMember(stored);

    public Func<IReadOnlyList<object>, TState> BeginEvents(TState state)
    {
        // An application that is known to change its state in place accepts copies, so it needs no rehearsal.
        var fold = ChangesInPlace && _isCopyable ? new StateFold<TState>(ObjectCopy.Of(state), isProtected: false) : FoldOrRefuse(state);
        _isCopyable = true;

        // Each call gets a copy of its event, so that the state shares no mutable object with the application.
        return rows => fold.Add((first, _) => rows.Aggregate(first,
            (next, row) => actor.ApplyFormerEvent(next, ObjectCopy.Of(row is Tagged tagged ? tagged.Payload : row))), argument: "");
    }

    public StateFold<TState> Fold(TState state)
    {
        var fold = new StateFold<TState>(state, actor.MayChangeStateInPlace) { OnChangeInPlace = () => ChangesInPlace = true };
        if (fold.Original?.Size > ManyElements)
        {
            reports.Problems.Report($"{actor.GetType().Name} copies more than {ManyElements} elements for each operation, because its "
                + "state has mutable parts such as arrays. Use immutable collections. If no code changes the state in place, you can "
                + "instead override MayChangeStateInPlace with false.", degrades: false);
        }

        return fold;
    }

    /// <summary>For new work. A replay or a commit applies its operation once, and must not fail.</summary>
    private StateFold<TState> FoldOrRefuse(TState state) => Fold(state) is var fold && fold.Original?.Unchecked is { } type
        ? throw new InvalidOperationException($"The state of {actor.GetType().Name} has a {type.Name}, which cannot be copied, so an "
            + "aborted operation could change it. Move it into a field of the actor.")
        : fold;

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
}
