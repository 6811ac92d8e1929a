using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;

namespace Akka.Consensus.Transactions;

/// <summary>Finds the signs of a damaged journal in one recovery. It must see each event before the role does.</summary>
internal sealed class ReplayCheck(ParticipantRole role)
{
    public const string FencingRemedy = "Use a journal with a unique key on the sequence number, such as Akka.Persistence.Sql.";

    private const string LossRemedy = "Restore the events from a backup, or compare the state with the other participants and correct it. "
        + "The report ends with a recovery from a later snapshot.";

    private long _reached;
    private bool _hasBegun;

    /// <summary>The events that were replayed, or that the snapshot replaces.</summary>
    public long Count { get; private set; }

    /// <summary>Whether a participant has written any of the events, or the snapshot.</summary>
    public bool HasOwnHistory { get; private set; }

    /// <summary>The first damage; null if there is none.</summary>
    public string? Problem { get; private set; }

    /// <summary>Whether the first events are missing, and no snapshot replaces them.</summary>
    public bool LacksBeginning { get; private set; }

    public void Restored(long sequenceNr, bool isOwn) =>
        (_hasBegun, _reached, Count, HasOwnHistory) = (true, sequenceNr, sequenceNr, isOwn);

    /// <param name="sequenceNr">The event's number.</param>
    /// <param name="stored">The event.</param>
    /// <param name="isInSnapshot">Whether the state already has the event's effect.</param>
    public void Replayed(long sequenceNr, object stored, bool isInSnapshot)
    {
        Reach(sequenceNr - 1);
        if (stored is IEvent && sequenceNr == _reached)
            Problem ??= $"Its journal has two events with the number {sequenceNr}, so two instances have written to it. {FencingRemedy}";
        if (stored is BranchDecided { Decision: Decision.Commit } commit && !isInSnapshot && role.Find(commit.Id) is null)
            Problem ??= $"Its journal has the commit of transaction {commit.Id}, but not the vote with the operation. {LossRemedy}";
        HasOwnHistory |= stored is IEvent;
        _reached = sequenceNr;
        Count++;
    }

    /// <summary>All events up to this number should have been replayed. Those of a former actor may have harmless gaps.</summary>
    public void Reach(long sequenceNr)
    {
        LacksBeginning |= !_hasBegun && sequenceNr > _reached;
        _hasBegun = true;
        if (HasOwnHistory && sequenceNr > _reached)
            Problem ??= $"Its journal lacks the events {_reached + 1} to {sequenceNr}. {LossRemedy}";
    }
}
