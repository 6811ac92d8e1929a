using Akka.Consensus.Actors;
using Akka.Consensus.Core.AtomicCommit.Entities;
using static Akka.Consensus.Transactions.ApplicationCode;

namespace Akka.Consensus.Transactions;

/// <summary>A command can repeat an event before it is durable, or in its callback.</summary>
internal enum StateChange { EarlyRepeat, LateRepeat, Other }

/// <summary>
/// Tells an exact repeat of an event from every other change of a mutable state, and warns of each. The copy and the imprint that an event
/// needs anyway are made earlier, and show those changes.
/// </summary>
internal sealed class StateGuard<TState>(IEntityActor<TState> actor, EntityCore<TState> core, EntityCode<TState> code,
    ParticipantProblems problems)
{
    // A read may have filled a cache in only one of them. So all properties of both are read, and an unfilled private field is ignored.
    public static bool AreEqual(object? expected, object? actual) => TryGet(() =>
        !Compare(expected, actual).Any(m => m is { Part: not null, Copy: not null, MayBeCache: false })
        && Compare(WithCaches(expected), WithCaches(actual)).All(m => m is { Part: null, MayBeCache: true }));

    public void Watch() => code.NextFold ??= code.Fold(core.State);

    /// <summary>Ends the watch if the state has changed.</summary>
    /// <param name="stored">The event of the running callback; null for none.</param>
    /// <param name="added">The events that the command is about to store; null for none.</param>
    /// <returns>Null if at most a cache has changed.</returns>
    public (StateChange Change, TState Before)? Examine(object? stored, List<object>? added)
    {
        if (code.NextFold is not { Copy: var before } watch || watch.Original?.FindChange() is null)
            return null;
        code.NextFold = null;
        if (AreEqual(before, core.State))
            return null;
        var change = stored is not null && AreEqual(Replay(before, [stored]), core.State) ? StateChange.LateRepeat
            : added is not null && AreEqual(Replay(before, added), core.State) ? StateChange.EarlyRepeat
            : core.IsWriting && AreEqual(core.Latest, core.State) ? StateChange.EarlyRepeat
            : StateChange.Other;
        problems.Report(actor.GetType().Name + (change == StateChange.Other
            ? " changes its state in place. No event stores that change, and if it includes the effect of an event, that counts twice. "
                + "Change the state only in ApplyFormerEvent, or mark a cache with [NonSerialized]."
            : " applies an event to its state, as turn.Persist does too. The event counts once, but a callback that reads State after "
                + "its own change sees it twice. Apply events only in ApplyFormerEvent."), degrades: false);
        return (change, before);
    }

    /// <returns>Null if an event does not fit the state.</returns>
    public object? Replay(TState state, List<object> events) =>
        TryGet<object?>(() => events.Aggregate(state, (next, each) => code.ApplyEvent(next, each)));

    private static IEnumerable<ObjectComparison.Mismatch> Compare(object? expected, object? actual) =>
        ObjectComparison.FindMismatches(expected, actual, ObjectComparison.Scope.State);

    private static object? WithCaches(object? state)
    {
        var copy = ObjectCopy.Of(state);
        _ = new MemberUsage(copy, fillsCaches: true);
        return copy;
    }
}
