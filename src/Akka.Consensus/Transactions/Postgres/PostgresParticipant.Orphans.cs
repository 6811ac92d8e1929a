using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Transactions.Postgres;

// An orphan is a prepared transaction of an incarnation that the journal does not know, because it was lost or belongs to another node.
// It may have had a yes vote. Only a commit ends it: an abort could be that of a later transaction with the same id.
public sealed partial class PostgresParticipant
{
    private const int MaxDeferred = 1024;

    private readonly HashSet<string> _endingOrphans = [];
    private readonly Incarnations _incarnations = new();
    private List<Packet>? _deferred = [];
    private string[] _orphans = [];

    private protected override void Take(Packet packet)
    {
        if (!_hasBegun && _durability?.FirstUseRefusal is { } refusal)
            Reports.ReportSilence($"refuses to start. {refusal}");
        if (packet.Message is not ITransactionMessage { Transaction: var transaction } || !Role.IsNew(transaction))
        {
            base.Take(packet);
        }
        else if (_deferred is not null)
        {
            Defer(packet, transaction, _deferred);
        }
        else if (_prepared.FindLatest(_orphans, transaction.Id) is not { } orphan)
        {
            if (packet.Message is Decide || _prepared.FindLatest(_endingOrphans, transaction.Id) is null)
                base.Take(packet);
        }
        else if (packet is { Message: Decide { Decision: Decision.Commit }, From.Role: Core.Role.Coordinator }
            && _endingOrphans.Add(orphan))
        {
            End(orphan, Decision.Commit, () =>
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

    /// <summary>
    /// Records this incarnation before it prepares anything. The write also proves that no successor has started since the recovery. This
    /// instance would not know its votes.
    /// </summary>
    private void ConfirmJournal(IEnumerable<string> found, Action then)
    {
        Store(_incarnations.Begin(_prepared.Incarnation, found.Select(_prepared.IncarnationOf)));
        Role.MayHaveLostVotes |= _incarnations.IsIncomplete;
        WhenDurable(then);
    }

    /// <summary>Only the database knows the orphans. An abort need not wait for it, so an outage does not fill the queue.</summary>
    private void Defer(Packet packet, Transaction transaction, List<Packet> deferred)
    {
        if (packet.Message is Decide { Decision: Decision.Abort })
        {
            deferred.FindAll(IsAborted).ForEach(base.Take);
            deferred.RemoveAll(IsAborted);
            base.Take(packet);
        }
        else if (deferred.Count < MaxDeferred)
        {
            deferred.Add(packet);
        }

        bool IsAborted(Packet earlier) => ((ITransactionMessage)earlier.Message).Transaction.Equals(transaction);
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

        string Describe(string orphan) => $"{PersistenceId} has lost its journal, and leaves '{orphan}' prepared until a commit "
            + "arrives. If this persists, look up the outcome at the other participants, and run COMMIT PREPARED or ROLLBACK PREPARED.";
    }
}
