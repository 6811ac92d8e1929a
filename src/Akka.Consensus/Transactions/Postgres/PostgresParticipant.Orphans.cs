using System.Globalization;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Transactions.Postgres;

// An orphan is a prepared transaction that is older than the journal. It may have had a yes vote, so only its decision may end it.
public sealed partial class PostgresParticipant
{
    private const long Unknown = -1;
    private const int MaxDeferred = 1024;

    private readonly HashSet<string> _endingOrphans = [];
    private List<Packet>? _deferred = [];
    private string[] _orphans = [];

    // The first incarnation whose votes are in this journal; 0 for a journal of a release that did not record it.
    private long _firstIncarnation = Unknown;

    private Operation StoredIncarnation => new(0, "", Value.Of(_firstIncarnation.ToString(CultureInfo.InvariantCulture)));

    private protected override void Take(Packet packet)
    {
        if (_deferred is not null && _firstIncarnation is Unknown or > 1)
        {
            // Only the database knows the orphans.
            if (_deferred.Count < MaxDeferred)
                _deferred.Add(packet);
        }
        else if (packet.Message is not ITransactionMessage about || _prepared.FindLatest(_orphans, about.Transaction.Id) is not { } orphan)
        {
            base.Take(packet);
        }
        else if (about is Decide decide && packet.From.Role == Core.Role.Coordinator && _endingOrphans.Add(orphan))
        {
            End(orphan, decide.Decision, () =>
            {
                SetOrphans([.. _orphans.Except([orphan])]);
                base.Take(packet);
            });
        }
    }

    private protected override void OnVoteLost(TransactionId id)
    {
        if (_prepared.FindLatest(_endingOrphans, id) is null)
            base.OnVoteLost(id);
    }

    private protected override void Replay(IEvent stored)
    {
        if (stored is Changed changed)
            _firstIncarnation = IncarnationIn(changed.Operation);
        else if (_firstIncarnation == Unknown && stored is not ParticipantStarted)
            _firstIncarnation = 0;
        base.Replay(stored);
    }

    private protected override ParticipantCheckpoint CreateCheckpoint() => base.CreateCheckpoint() with { State = StoredIncarnation };

    private protected override void Restore(ParticipantCheckpoint kept)
    {
        _firstIncarnation = kept.State is { } stored ? IncarnationIn(stored) : 0;
        base.Restore(kept);
    }

    private static long IncarnationIn(Operation stored) => long.Parse(stored.Content.Bytes.Span, CultureInfo.InvariantCulture);

    /// <summary>
    /// Records since when the journal is complete. The write also proves that no successor has started since the recovery. This instance
    /// would not know its votes, and would roll back its transactions.
    /// </summary>
    private void ConfirmJournal(Action then)
    {
        if (_firstIncarnation == Unknown || _firstIncarnation > _prepared.Incarnation)
            _firstIncarnation = _prepared.Incarnation;
        Role.MayHaveLostVotes |= _firstIncarnation > 1;
        Store(new Changed(StoredIncarnation));
        WhenDurable(then);
    }

    private void TakeDeferred()
    {
        (var deferred, _deferred) = (_deferred!, null);
        deferred.ForEach(Take);
        Execute();
    }

    private void SetOrphans(string[] orphans)
    {
        foreach (var ended in _orphans.Except(orphans))
            Problems.Resolve(Describe(ended));
        foreach (var orphan in _orphans = orphans)
            Problems.Report(Describe(orphan), degrades: true);

        string Describe(string orphan) => $"{PersistenceId} has lost its journal, and leaves '{orphan}' prepared until the decision "
            + "arrives. If this persists, look up the outcome at the other participants, and run COMMIT PREPARED or ROLLBACK PREPARED.";
    }
}
