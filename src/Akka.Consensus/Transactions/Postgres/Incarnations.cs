using System.Text.Json;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;

namespace Akka.Consensus.Transactions.Postgres;

/// <summary>The incarnations whose votes are in this journal: the latest, and those that have left something prepared.</summary>
internal sealed class Incarnations : IParticipantState
{
    private const string Incomplete = "incomplete";

    // Null for a journal of a release that did not record them.
    private long[]? _numbers = [];

    /// <summary>Whether an incarnation has ever used another journal.</summary>
    public bool IsIncomplete { get; private set; }

    private Operation? Stored =>
        _numbers is null ? null : new(0, IsIncomplete ? Incomplete : "", Value.Of(JsonSerializer.Serialize(_numbers)));

    public bool Contains(long incarnation) => _numbers?.Contains(incarnation) ?? true;

    /// <param name="current">The incarnation that starts.</param>
    /// <param name="found">Those that have prepared transactions in the database.</param>
    /// <returns>The event to store.</returns>
    public Changed Begin(long current, IEnumerable<long> found)
    {
        IsIncomplete |= _numbers is not null && _numbers.LastOrDefault() != current - 1;
        _numbers = [.. found.Distinct().Where(Contains), current];
        return new Changed(Stored!);
    }

    public void Restore(ParticipantCheckpoint kept) => Read(kept.State);

    public void Replay(IEvent stored)
    {
        if (stored is Changed changed)
            Read(changed.Operation);
        else if (_numbers is [] && stored is not ParticipantStarted)
            _numbers = null;
    }

    public ParticipantCheckpoint AddTo(ParticipantCheckpoint votes) => votes with { State = Stored };

    private void Read(Operation? stored) => (_numbers, IsIncomplete) =
        stored is { } known ? (JsonSerializer.Deserialize<long[]>(known.Content.Bytes.Span), known.Manifest == Incomplete) : (null, false);
}
