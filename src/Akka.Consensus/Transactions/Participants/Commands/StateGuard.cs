using System.Runtime.CompilerServices;
using Akka.Consensus.Actors;
using Akka.Consensus.Core.AtomicCommit.Entities;
using static Akka.Consensus.Transactions.ApplicationCode;

namespace Akka.Consensus.Transactions;

/// <summary>
/// Finds the changes that commands make in a mutable state, which their events would then repeat. An event needs a copy and an imprint of
/// the state anyway. They are made earlier, before a handler or a callback runs, and wait for the next event.
/// </summary>
/// <remarks>A change of a member that the event leaves alone may be meant to last until the next restart, so it stays.</remarks>
internal sealed class StateGuard<TState>(IEntityActor<TState> actor, EntityCore<TState> core, EntityCode<TState> code,
    ParticipantProblems problems)
{
    private const string Remedy = "Change the state only in ApplyFormerEvent, which turn.Persist calls. Mark a cache with [NonSerialized].";

    // The state without a change that no event of the running handler has repeated so far.
    private StrongBox<TState>? _replayed;

    // The event of the running callback.
    private object? _stored;
    private bool _wasRead;

    /// <summary>Whether a handler or one of its callbacks is running. No transaction can have voted since its turn began.</summary>
    public bool IsInTurn { get; private set; }

    private StrongBox<TState>? BeforeChange => code.NextFold?.Original?.FindChange() is null ? null : new(code.NextFold.Copy);

    public TState Expose()
    {
        _wasRead = true;
        return core.State;
    }

    /// <param name="stored">The event of a callback; null for a handler.</param>
    public void Enter(object? stored)
    {
        Watch();
        (IsInTurn, _stored, _wasRead) = (true, stored, false);
    }

    /// <summary>Call it after each new state. That may share mutable parts with the one that a running handler has.</summary>
    public void Watch() => code.NextFold ??= code.Fold(core.Latest);

    public void Leave() => (IsInTurn, _stored, _replayed) = (false, null, null);

    /// <summary>Applies an event. It fails if the event changes a member again, so that a replay would give another value.</summary>
    public TState Apply(TState state, object row)
    {
        if ((_replayed ?? BeforeChange) is not { Value: { } before })
            return code.ApplyEvent(state, row, code.NextFold);
        var replayed = code.ApplyEvent(before, row);
        var (isApplied, next) = TryGet(() => (true, code.ApplyEvent(state, row)));
        if (isApplied && !IsRepeated(Compare(replayed, next), before, replayed))
        {
            _replayed = new(replayed);
            return next;
        }

        if (_replayed is null) // otherwise it has the effects of events that may not be stored
            core.Correct(before);
        throw new EntityStateException($"{Describe(Compare(state, before))} before an event, which is therefore not stored. {Remedy}");
    }

    /// <summary>A callback runs when its event is stored, so a repeat of its change can only be undone.</summary>
    /// <returns>The problem; null if there is none.</returns>
    public string? UndoChange()
    {
        if (_stored is null || !_wasRead || BeforeChange is not { Value: { } before })
            return null;
        var changes = Compare(before, core.Latest);
        var isRepeated = changes is not [] && TryGet(() => IsRepeated(changes, before, code.ApplyEvent(before, _stored)));
        if (isRepeated)
            core.Correct(before);
        code.NextFold = code.Fold(core.Latest);
        var problem = isRepeated ? $"{Describe(changes)}. The change is undone, but a reply may be wrong. {Remedy}" : null;
        if (problem is not null)
            problems.Report(problem, degrades: false);
        return problem;
    }

    private static object WithCaches(TState state)
    {
        var copy = ObjectCopy.Of(state)!;
        _ = new MemberUsage(copy, fillsCaches: true);
        return copy;
    }

    private bool IsRepeated(List<ObjectComparison.Mismatch> changes, TState beforeEvent, TState afterEvent)
    {
        if (changes is [])
            return false;
        if (Compare(afterEvent, beforeEvent).Exists(ofEvent => changes.Exists(change => change.Field == ofEvent.Field)))
            return true;
        problems.Report($"{Describe(changes)}, and no event stores that change. {Remedy}", degrades: false);
        return false;
    }

    private string Describe(List<ObjectComparison.Mismatch> changes) =>
        $"{actor.GetType().Name} has changed {changes.FirstOrDefault()?.Member ?? "its state"} itself";

    // A read may have filled a cache in only one of them. So all properties of both are read, and an unfilled private field is ignored.
    private List<ObjectComparison.Mismatch> Compare(TState expected, TState actual) =>
        TryGet(() => actor.SnapshotComparer?.Equals(expected, actual) == true ? null : ObjectComparison
            .FindMismatches(WithCaches(expected), WithCaches(actual)).Where(m => m.Part is not null || !m.MayBeCache).ToList()) ?? [];
}
