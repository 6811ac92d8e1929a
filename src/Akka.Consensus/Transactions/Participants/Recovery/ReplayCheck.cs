using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;

namespace Akka.Consensus.Transactions;

/// <summary>Finds the signs of a damaged journal in one recovery. It must see each event before the role does.</summary>
internal sealed class ReplayCheck(ParticipantRole role)
{
    public const string FencingRemedy = "Use a journal with a unique key on the sequence number, such as Akka.Persistence.Sql.";

    private long _reached;
    private bool _hasSnapshot;

    /// <summary>The events that were replayed, or that the snapshot replaces.</summary>
    public long Count { get; private set; }

    /// <summary>Whether a participant has written any of the events, or the snapshot.</summary>
    public bool HasOwnHistory { get; private set; }

    /// <summary>Whether the first events are missing, and no snapshot replaces them.</summary>
    public bool LacksBeginning => !_hasSnapshot && FirstGap > 0;

    /// <summary>How many numbers the replay has skipped at its beginning; null until that is known.</summary>
    public long? FirstGap { get; private set; }

    /// <summary>The first sign of later events that are missing; null if there is none.</summary>
    public string? Loss { get; private set; }

    /// <summary>The first sign of two writers; null if there is none.</summary>
    public string? Duplicate { get; private set; }

    public void Restored(long sequenceNr, bool isOwn) =>
        (_hasSnapshot, _reached, Count, HasOwnHistory) = (true, sequenceNr, sequenceNr, isOwn);

    /// <param name="sequenceNr">The event's number.</param>
    /// <param name="stored">The event.</param>
    /// <param name="isInSnapshot">Whether the state already has the event's effect.</param>
    public void Replayed(long sequenceNr, object stored, bool isInSnapshot)
    {
        Reach(sequenceNr - 1);
        if (stored is IEvent && sequenceNr == _reached)
            Duplicate ??= $"Its journal has two events with the number {sequenceNr}, so two instances have written to it. {FencingRemedy}";
        if (stored is BranchDecided { Decision: Decision.Commit } commit && !isInSnapshot && role.Find(commit.Id) is null)
            Loss ??= $"Its journal has the commit of transaction {commit.Id}, but not the vote with the operation.";
        HasOwnHistory |= stored is IEvent;
        _reached = sequenceNr;
        Count++;
    }

    /// <summary>All events up to this number should have been replayed. Those of a former actor may have harmless gaps.</summary>
    public void Reach(long sequenceNr)
    {
        FirstGap ??= sequenceNr - _reached;
        if (HasOwnHistory && sequenceNr > _reached)
            Loss ??= $"Its journal lacks the events {_reached + 1} to {sequenceNr}, or an event adapter drops them.";
    }
}
