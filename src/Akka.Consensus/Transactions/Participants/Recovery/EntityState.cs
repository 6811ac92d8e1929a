using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;

namespace Akka.Consensus.Transactions;

/// <summary>Builds the state of a <see cref="TransactionalActor{TState}"/> from its snapshot and its events.</summary>
internal sealed class EntityState<TState>(IEntityActor<TState> actor, EntityCore<TState> core, EntityCode<TState> code,
    SnapshotVerifier<TState> verifier, OperationAdapters adapters) : IEntityState
{
    /// <summary>The first event for which the application has no code.</summary>
    public Type? IgnoredEvent { get; set; }

    public IRole Core => core;

    public bool IsAudited => verifier.IsAudited;

    public static string DescribeIgnored(Type type) => $"It has no code for the event {type.Name}. Override ApplyFormerEvent without "
        + "calling the base method. Apply the events of commands and of a former actor, and return the state unchanged for the others.";

    public object? Intercept(object message) => verifier.Intercept(message, core.State);

    public void Restore(ParticipantCheckpoint kept)
    {
        BeginWith(verifier.Read(kept, ignoresFormerEvents: IgnoredEvent is not null));
        core.Recover(kept);
    }

    public void RestoreFormer(object snapshot)
    {
        code.NoteRecovered(snapshot);
        BeginWith(code.Fold(actor.RestoreFormerSnapshot(snapshot)));
    }

    public void Replay(IEvent stored) => core.Recover(stored);

    public void ReplayFormer(object stored) => core.Restore(code.ApplyFormer(core.State, stored));

    public (RecoveryResult Reading, string? Damage) Complete()
    {
        code.EndRecovery();
        core.EndRecovery();
        var ignored = IgnoredEvent is null ? adapters.Problem : DescribeIgnored(IgnoredEvent);
        var unknown = code.UnknownMember ?? verifier.UnknownMember;
        var reading = ignored is not null ? RecoveryResult.Doubtful(ignored)
            : unknown is not null ? RecoveryResult.Doubtful(unknown) with { EndsWithRollout = true }
            : RecoveryResult.Sound;
        return (reading, reading.MayVote ? verifier.FindDamage(core.State) : null);
    }

    // The state has the effect of a decided operation, and an erasure must not leave the operation behind.
    public ParticipantCheckpoint AddTo(ParticipantCheckpoint votes) => votes with
    {
        Branches = [.. votes.Branches.Select(b => b.State == BranchState.Done ? b with { Operation = Operation.None } : b)],
        State = verifier.Write(core.Latest),
        IsVerified = true,
    };

    private void BeginWith(StateFold<TState> replay)
    {
        code.Replay = replay;
        core.Restore(replay.State);
    }
}
