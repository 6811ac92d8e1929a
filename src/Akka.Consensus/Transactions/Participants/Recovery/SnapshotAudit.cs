using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>Replays the events before a snapshot, to find the state that the snapshot should have.</summary>
/// <remarks>EntityCore.Recover folds the same events, but it also takes the running participant's keys and replaces its state.</remarks>
/// <param name="apply">Applies a committed operation.</param>
/// <param name="applyFormer">Applies an event of another actor.</param>
internal sealed class SnapshotAudit(Action<Operation> apply, Action<object> applyFormer)
{
    private readonly Dictionary<TransactionId, Operation> _prepared = [];

    /// <summary>The sequence number up to which all events were applied.</summary>
    public long Reached { get; private set; }

    /// <summary>Why an event could not be read or applied; null if all could.</summary>
    public Exception? Failure { get; set; }

    public bool HasFormerEvents { get; private set; }

    public void Add(IPersistentRepresentation stored)
    {
        if (Failure is not null || stored.SequenceNr > Reached + 1)
            return;
        try
        {
            Apply(stored.Payload);
            Reached = stored.SequenceNr;
        }
        catch (Exception failure)
        {
            Failure = failure;
        }
    }

    private void Apply(object stored)
    {
        switch (stored)
        {
            case Prepared { IsReadOnly: false } prepared:
                _prepared[prepared.Transaction.Id] = prepared.Operation;
                break;
            case BranchDecided decided:
                if (_prepared.Remove(decided.Id, out var operation) && decided.Decision == Decision.Commit)
                    apply(operation);
                break;
            case Changed changed:
                apply(changed.Operation);
                break;
            case not IEvent:
                HasFormerEvents = true;
                applyFormer(stored);
                break;
        }
    }
}
