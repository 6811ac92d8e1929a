using Akka.Consensus.Actors;
using Akka.Consensus.Core.AtomicCommit.Entities;
using static Akka.Consensus.Transactions.ApplicationCode;

namespace Akka.Consensus.Transactions;

/// <summary>
/// Finds the changes that commands make in a mutable state, which their events would then repeat. An event needs a copy and an imprint of
/// the state anyway. They are made earlier, before a handler or a callback runs, and wait for the next event.
/// </summary>
internal sealed class StateGuard<TState>(IEntityActor<TState> actor, EntityCore<TState> core, EntityCode<TState> code,
    ParticipantProblems problems)
{
    private const string Remedy = "Change the state only in ApplyFormerEvent, which turn.Persist calls. Mark a cache with [NonSerialized].";

    // A change outside commands may be meant to last until the next restart, so it is never undone.
    private bool _isChangedOutside;

    // Since a handler or a callback has last begun or ended.
    private bool _wasRead;

    /// <summary>Whether a handler or one of its callbacks is running. No transaction can have voted since its turn began.</summary>
    public bool IsInTurn { get; private set; }

    private StateFold<TState>? Changed => code.NextFold?.Original?.FindChange() is null ? null : code.NextFold;

    public TState Expose()
    {
        _wasRead = true;
        return core.State;
    }

    public void Enter()
    {
        _isChangedOutside = code.NextFold is not null && (_isChangedOutside || (_wasRead && Changed is not null));
        (IsInTurn, _wasRead) = (true, false);
        Watch();
    }

    /// <summary>Call it after each new state. That may share mutable parts with the one that a running handler has.</summary>
    public void Watch() => code.NextFold ??= code.Fold(core.Latest);

    public void Leave() => (IsInTurn, _wasRead) = (false, false);

    /// <summary>Applies an event. It fails if the event changes a member again, so that a replay would give another value.</summary>
    public TState Apply(TState state, object row)
    {
        if (Changed is not { Copy: var before })
            return code.ApplyEvent(state, row, code.NextFold);
        var replayed = code.ApplyEvent(before, row);
        var (isApplied, next) = TryGet(() => (true, code.ApplyEvent(state, row)));
        var differences = Compare(replayed, isApplied ? next : state);
        if (isApplied && differences is [])
            return next;
        var ofEvent = Compare(replayed, before).ConvertAll(change => change.Field);
        if (isApplied && !differences.Exists(difference => ofEvent.Contains(difference.Field)))
        {
            problems.Report($"{Describe(differences)}, and no event stores that change. {Remedy}", degrades: false);
            return _isChangedOutside ? next : replayed;
        }

        core.Correct(before);
        throw new EntityStateException($"{Describe(Compare(state, before))} before an event, which is therefore not stored. {Remedy}");
    }

    /// <summary>A callback runs when its event is stored, so its change can only be undone.</summary>
    /// <returns>The problem; null if there is none.</returns>
    public string? UndoChange()
    {
        if (!IsInTurn || !_wasRead || _isChangedOutside || Changed is not { Copy: var before })
            return null;
        if (Compare(before, core.Latest) is not [_, ..] differences)
            return null;
        core.Correct(before);
        code.NextFold = code.Fold(before);
        var problem = $"{Describe(differences)}. The change is undone, but a reply may be wrong. {Remedy}";
        problems.Report(problem, degrades: false);
        return problem;
    }

    private static object WithCaches(TState state)
    {
        var copy = ObjectCopy.Of(state)!;
        _ = new MemberUsage(copy, fillsCaches: true);
        return copy;
    }

    private string Describe(List<ObjectComparison.Mismatch> changes) =>
        $"{actor.GetType().Name} has changed {changes.FirstOrDefault()?.Member ?? "its state"} itself";

    // A read may have filled a cache in only one of them. So all properties of both are read, and an unfilled private field is ignored.
    private List<ObjectComparison.Mismatch> Compare(TState expected, TState actual) =>
        TryGet(() => actor.SnapshotComparer?.Equals(expected, actual) == true ? null : ObjectComparison
            .FindMismatches(WithCaches(expected), WithCaches(actual)).Where(m => m.Part is not null || !m.MayBeCache).ToList()) ?? [];
}
