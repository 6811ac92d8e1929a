using Akka.Consensus.Actors;
using Akka.Consensus.Core.AtomicCommit.Entities;
using static Akka.Consensus.Transactions.ApplicationCode;

namespace Akka.Consensus.Transactions;

/// <summary>
/// Finds the changes that the application makes in a mutable state, and tells an exact repeat of events from any other. The copy and the
/// imprint that an event needs anyway are made earlier, and show those changes.
/// </summary>
internal sealed class StateGuard<TState>(IEntityActor<TState> actor, EntityCore<TState> core, EntityCode<TState> code,
    ParticipantProblems problems)
{
    public bool HasWarned { get; private set; }

    /// <summary>A read may have filled a cache in only one of them, so all properties of both are read first.</summary>
    /// <param name="expected">The first state.</param>
    /// <param name="actual">The second state.</param>
    /// <param name="isLenient">Whether a private field that only the second has filled counts as a cache.</param>
    public static bool AreEqual(object? expected, object? actual, bool isLenient = true) => TryGet(() =>
        !Compare(expected, actual).Any(m => m is { Part: not null, Copy: not null, MayBeCache: false })
        && Compare(WithCaches(expected), WithCaches(actual)).All(m => isLenient && m is { Part: null, MayBeCache: true }));

    public void Watch() => code.NextFold ??= code.Fold(core.State);

    /// <returns>The watched state, if it has changed since; otherwise null. A change ends the watch.</returns>
    public object? FindChange()
    {
        if (code.NextFold is not { Copy: var before } watch || watch.Original?.FindChange() is null)
            return null;
        code.NextFold = null;
        return AreEqual(before, core.State, isLenient: false) ? null : before;
    }

    /// <summary>Whether the state is exactly an earlier one with these events. If so, it warns.</summary>
    /// <param name="before">The earlier state.</param>
    /// <param name="events">The events.</param>
    /// <param name="mayLackResult">Whether it is enough to have what the events change in place, without the returned state.</param>
    public bool IsRepeat(TState before, IEnumerable<object> events, bool mayLackResult)
    {
        var copy = ObjectCopy.Of(before);
        var result = TryGet<object?>(() => events.Aggregate(copy, code.ApplyInPlace));
        var isRepeat = Explains(result) || (mayLackResult && !ReferenceEquals(result, copy) && Explains(copy));
        if (isRepeat)
        {
            Warn("applies an event to its state, as turn.Persist does too. This event counts once, but not every repeat can be recognized, "
                + "so others may count twice or be lost. Remove that line, and apply events only in ApplyFormerEvent.");
        }

        return isRepeat;

        bool Explains(object? expected) => AreEqual(expected, core.State) && !AreEqual(expected, before);
    }

    public void WarnOfChange(TState before)
    {
        if (!AreEqual(before, core.State))
        {
            Warn("changes its state in place. No event stores that change, so it can be lost. If it includes the effect of an event, that "
                + "counts twice. Change the state only in ApplyFormerEvent, or mark a cache with [NonSerialized].");
        }
    }

    private static IEnumerable<ObjectComparison.Mismatch> Compare(object? expected, object? actual) =>
        ObjectComparison.FindMismatches(expected, actual, ObjectComparison.Scope.State);

    private static object? WithCaches(object? state)
    {
        var copy = ObjectCopy.Of(state);
        _ = new MemberUsage(copy, fillsCaches: true);
        return copy;
    }

    private void Warn(string problem)
    {
        HasWarned = true;
        problems.Report($"{actor.GetType().Name} {problem}", degrades: false);
    }
}
