using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;

namespace Akka.Consensus.Transactions;

/// <summary>What a participant keeps in its journal beside its votes.</summary>
internal interface IParticipantState
{
    void Restore(ParticipantCheckpoint kept);

    void Replay(IEvent stored);

    /// <summary>Adds the state that results from the events so far.</summary>
    ParticipantCheckpoint AddTo(ParticipantCheckpoint votes);
}

/// <summary>The data that transactions change. Its journal may also have the application's own events and snapshots.</summary>
internal interface IEntityState : IParticipantState
{
    /// <summary>Contains the role, and passes each recovered event on to it.</summary>
    IRole Core { get; }

    /// <summary>Whether an old snapshot has been checked, so that a new one would save the next check.</summary>
    bool IsAudited { get; }

    /// <returns>The message for Akka's recovery; null for none.</returns>
    object? Intercept(object message);

    void RestoreFormer(object snapshot);

    void ReplayFormer(object stored);

    /// <summary>Ends the replay.</summary>
    /// <returns>How this release has read what was there, and why the snapshot may be wrong; null if it is not.</returns>
    (RecoveryResult Reading, string? Damage) Complete();
}

/// <summary>What the application says about the events and snapshots that an entity's journal has beside its votes.</summary>
internal interface IEntityHistory
{
    /// <summary>Whether a replay of the application's events loses nothing.</summary>
    bool AppliesFormerEvents { get; }

    bool KeepsEvents { get; }

    bool SupportsFormerClass { get; }

    /// <summary>Whether an override says that the former class may run. New actors have the default too.</summary>
    bool ExpectsFormerClass { get; }
}
