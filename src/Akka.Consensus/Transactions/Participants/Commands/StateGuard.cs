using Akka.Consensus.Actors;
using Akka.Consensus.Core.AtomicCommit.Entities;
using static Akka.Consensus.Transactions.ApplicationCode;

namespace Akka.Consensus.Transactions;

/// <summary>
/// Finds the changes that commands make in a mutable state, which their events would then repeat. An event needs a copy and an imprint of
/// the state anyway. They are made earlier, when a command first reads the state, and wait for the next event.
/// </summary>
internal sealed class StateGuard<TState>(EntityCore<TState> core, EntityCode<TState> code, ParticipantProblems problems, string className)
{
    private const string Remedy = "Change the state only in ApplyFormerEvent, which turn.Persist calls. Mark a cache with [NonSerialized].";

    // A change outside commands is not repeated by an event, so it is accepted.
    private bool _wasReadOutside;

    /// <summary>Whether a handler or one of its callbacks is running. No transaction can have voted since its turn began.</summary>
    public bool IsInTurn { get; set; }

    public TState Read()
    {
        if (!IsInTurn || core.IsWriting)
        {
            _wasReadOutside = true;
            return core.State;
        }

        if (code.NextFold is null || (_wasReadOutside && code.NextFold.Original?.FindChange() is not null))
            code.NextFold = code.Fold(core.State);
        _wasReadOutside = false;
        return core.State;
    }

    /// <summary>Applies an event, unless a change by the command would make the result differ from that of a replay.</summary>
    public TState Apply(TState state, object row)
    {
        var fold = code.NextFold;
        var isUnchanged = fold?.Original?.FindChange() is null;
        if (isUnchanged || _wasReadOutside)
            return code.ApplyEvent(state, row, isUnchanged ? fold : null);
        var replayed = code.ApplyEvent(fold!.Copy, row);
        var (isApplied, next) = TryGet(() => (true, code.ApplyEvent(state, row)));
        if ((isApplied ? FindDifference(replayed, next) : "the state") is not { } member)
            return next;
        core.Restore(fold.Copy);
        throw new EntityStateException($"A command of {className} has changed {member} itself, so its event was not stored. {Remedy}");
    }

    /// <summary>A callback runs when its event is stored, so its change can only be undone.</summary>
    /// <returns>The problem; null if there is none.</returns>
    public string? UndoChange()
    {
        if (!IsInTurn || _wasReadOutside || code.NextFold is not { Original: { } imprint } fold || imprint.FindChange() is null)
            return null;
        code.NextFold = null;
        if (FindDifference(fold.Copy, core.State) is not { } member)
            return null;
        core.Restore(fold.Copy);
        var problem = $"A command of {className} has changed {member} itself. The change is undone, but a reply may be wrong. {Remedy}";
        problems.Report(problem, degrades: false);
        return problem;
    }

    // A read may have filled a cache in only one of them. So all properties of both are read, and an unfilled private field is ignored.
    private static string? FindDifference(TState expected, TState actual) => TryGet(() => ObjectComparison
        .FindMismatches(WithCaches(expected), WithCaches(actual)).FirstOrDefault(m => m.Part is not null || !m.MayBeCache)?.Member);

    private static object WithCaches(TState state)
    {
        var copy = ObjectCopy.Of(state)!;
        _ = new MemberUsage(copy, fillsCaches: true);
        return copy;
    }
}
