using System.Runtime.CompilerServices;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Objects;
using Akka.Event;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>
/// Verifies the state in an entity's snapshots. A new one is read back before it is stored. Releases up to 0.5 did not do that, so one of
/// theirs is held back until the events before it are replayed.
/// </summary>
internal sealed class SnapshotVerifier<TState>(IEntityActor<TState> actor, Eventsourced persistent, EntityCode<TState> code,
    ParticipantWiring wiring, JournalScan scan, ILoggingAdapter log)
{
    private (SnapshotAudit Events, StateFold<TState> Fold)? _audit;
    private bool _isUnverified;
    private string? _damage;

    /// <summary>Null unless this release has read only a part of the snapshot.</summary>
    public string? UnknownMember { get; private set; }

    /// <inheritdoc cref="IEntityState.IsAudited"/>
    public bool IsAudited { get; private set; }

    /// <returns>The message for Akka's recovery; null for none.</returns>
    public object? Intercept(object message, TState initial)
    {
        if (scan.IsRunning)
            return scan.Intercept(message);
        if (message is not LoadSnapshotResult { Snapshot.Snapshot: ParticipantCheckpoint { IsVerified: false } } old)
            return message;
        var fold = code.Fold(initial);
        var events = new SnapshotAudit(operation => fold.Add(actor.Apply, wiring.ReadStored(operation)),
            former => fold.Add(actor.ApplyFormerEvent, former));
        _audit = (events, fold);
        return scan.Begin((1, old.Snapshot.Metadata.SequenceNr, long.MaxValue), events.Add, failure =>
        {
            events.Failure ??= failure;
            return JournalScan.IsOutage(failure) ? new LoadSnapshotFailed(failure) : old; // the next start may be able to check it
        });
    }

    /// <exception cref="InvalidOperationException">The state does not survive serialization.</exception>
    public Operation Write(TState state)
    {
        var written = wiring.Write(state!);
        var readBack = wiring.Read(written);
        return FindDifference(state, (TState)readBack) is { } member
            ? throw new InvalidOperationException(DescribeLoss(state, (TState)readBack, member))
            : written with { Members = ApplicationCode.TryGet(() => new MemberUsage(readBack).ToHashes(maxBytes: int.MaxValue)) };
    }

    /// <summary>
    /// Returns the state with which the replay begins. That of the events replaces an old snapshot only if the cause of a difference is
    /// known. Otherwise Apply may have changed since, and the snapshot is right.
    /// </summary>
    public StateFold<TState> Read(ParticipantCheckpoint kept, bool ignoresFormerEvents)
    {
        var stored = (TState)wiring.ReadStored(kept.State
            ?? throw new EntityStateException($"The snapshot of {persistent.PersistenceId} has no state, so this actor did not write it."));
        UnknownMember = wiring.OperationChecks.FindUnknownMember(kept.State, stored!);
        var restored = new StateFold<TState>(stored, isProtected: false);
        if (_audit is not var (events, fold))
            return restored;
        _audit = null;
        if (events.Reached < persistent.LastSequenceNr)
        {
            _isUnverified = true;
            if (events.Failure is { } failure)
                log.Warning("{0} cannot compare its snapshot with the events before it: {1}", persistent.PersistenceId, failure.Message);
        }
        else if (FindDifference(fold.State, stored) is not { } member)
        {
            IsAudited = true;
        }
        else if ((events.HasFormerEvents && !ignoresFormerEvents) || IsLossyCopy(fold.State, stored))
        {
            log.Warning("{0} recovers from its events, because its snapshot is incomplete: {1} differs.", persistent.PersistenceId, member);
            IsAudited = true;
            return fold;
        }
        else
        {
            _damage = $"Its snapshot and its events differ in {member}. Unless a change of Apply explains that, stop it and delete its "
                + "snapshots.";
        }

        return restored;
    }

    /// <summary>What may be wrong with the recovered state; null if nothing.</summary>
    public string? FindDamage(TState recovered)
    {
        try
        {
            if (_isUnverified)
                Write(recovered);
            return _damage;
        }
        catch (Exception unfit)
        {
            log.Warning("{0} cannot verify its snapshot. {1}", persistent.PersistenceId, unfit.Message);
            return "Its snapshot may have lost data, and the earlier events cannot be replayed. Restore them from a backup.";
        }
    }

    // The box gives the comparison the declared type of the state.
    private static string? FindDifference(TState state, TState other, ObjectComparison.Scope scope) =>
        ObjectComparison.FindDifference(new StrongBox<TState>(state), new StrongBox<TState>(other), scope);

    private string DescribeLoss(TState state, TState readBack, string member) =>
        actor.SnapshotComparer is null && FindDifference(state, readBack, ObjectComparison.Scope.State) is null
            ? $"A snapshot of {typeof(TState).Name} would lose {member}. Make that object immutable, or give each reference its own copy. "
                + "If no code changes the state in place, you can instead override MayChangeStateInPlace with false."
            : $"{Operations.DescribeLoss(state!, member)} If the difference does not matter, override SnapshotComparer.";

    private string? FindDifference(TState state, TState other)
    {
        if (actor.SnapshotComparer is { } comparer)
            return comparer.Equals(state, other) ? null : "what SnapshotComparer compares";

        var scope = code.ChangesInPlace ? ObjectComparison.Scope.MutableState
            : actor.MayChangeStateInPlace ? ObjectComparison.Scope.StateWithSetters
            : ObjectComparison.Scope.State;
        return FindDifference(state, other, scope);
    }

    /// <summary>Whether serialization alone turns the replayed state into the stored one.</summary>
    private bool IsLossyCopy(TState replayed, TState stored)
    {
        try
        {
            return FindDifference((TState)wiring.Read(wiring.Write(replayed!)), stored) is null;
        }
        catch (Exception)
        {
            return false;
        }
    }
}
