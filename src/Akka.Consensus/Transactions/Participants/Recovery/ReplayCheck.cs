using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;

namespace Akka.Consensus.Transactions;

/// <summary>Finds the signs of a damaged journal in one recovery. It must see each event before the role does.</summary>
internal sealed class ReplayCheck(ParticipantRole role)
{
    public const string FencingRemedy = "Use a journal that refuses that, such as Akka.Persistence.Sql.";

    private long _reached;
    private bool _hasSnapshot;

    // The numbers that the replay has skipped at its beginning; null until that is known.
    private (long First, long Last)? _beginning;
    private long _discarded;

    /// <summary>The events that were replayed, or that the snapshot replaces.</summary>
    public long Count { get; private set; }

    /// <summary>Whether a participant has written any of the events, or the snapshot.</summary>
    public bool HasOwnHistory { get; private set; }

    /// <summary>Whether the first events are missing, and no snapshot replaces them.</summary>
    public bool LacksBeginning => !_hasSnapshot && FirstGap is not null;

    /// <summary>The numbers that the replay has skipped at its beginning, unless a former class is known to have discarded them.</summary>
    public (long First, long Last)? FirstGap =>
        _beginning is var (first, last) && last >= first && last > _discarded ? (Math.Max(first, _discarded + 1), last) : null;

    /// <summary>The first numbers that the replay has skipped after a participant's event or snapshot.</summary>
    public (long First, long Last)? LaterGap { get; private set; }

    /// <summary>The first commit that was replayed without its vote; null if there is none.</summary>
    public TransactionId? LostVote { get; private set; }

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
            Duplicate ??= $"Its journal has two events with the number {sequenceNr}. {FencingRemedy}";
        if (stored is BranchDecided { Decision: Decision.Commit } commit && !isInSnapshot && role.Find(commit.Id) is null)
            LostVote ??= commit.Id;
        _discarded = Math.Max(_discarded, (stored as ParticipantStarted)?.DiscardedUpTo ?? 0);
        HasOwnHistory |= stored is IEvent;
        _reached = sequenceNr;
        Count++;
    }

    /// <summary>All events up to this number should have been replayed. Those of a former actor may have harmless gaps.</summary>
    public void Reach(long sequenceNr)
    {
        _beginning ??= (_reached + 1, sequenceNr);
        if (HasOwnHistory && sequenceNr > _reached)
            LaterGap ??= (_reached + 1, sequenceNr);
    }
}
