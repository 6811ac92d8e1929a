using Akka.Consensus.Core.AtomicCommit.Requests;

namespace Akka.Consensus.Core.AtomicCommit.Entities;

/// <summary>An entity's reminder to drop what has expired since its last message.</summary>
internal sealed record ExpiryDue : IMessage;

/// <summary>Drops an entity's old outcomes, receipts and barriers, so that its size does not depend on its age. Not thread-safe.</summary>
/// <remarks>
/// <para>
/// <see cref="ForgottenSerials"/> stands for the dropped outcomes, so none of their transactions is carried out again. But it also covers
/// lower serial numbers that the entity has never seen. Expiry writes no row, so another instance may still take such a transaction for
/// new, and vote yes: a successor, or one with another clock.
/// </para>
/// <para>
/// So before an entity answers a message about a transaction that it may have forgotten, it stores a seal: the refusal of a transaction
/// with the same id and serial number, but another nonce. Every release votes no on an id that is in use, and keeps the serial number when
/// it drops the seal. A refusal of the transaction itself would be false, because the transaction may have been committed. As a write, the
/// seal also fails in a former instance, whose successor may have voted already.
/// </para>
/// </remarks>
internal sealed class Expiry(BranchTable table, RequestHistory history, CommitSettings settings)
{
    public const string SealReason = "it arrived too late";

    private bool _isScheduled;

    /// <summary>The transaction to refuse before a message about this one is answered; null if the journal already has enough.</summary>
    public Transaction? SealFor(Transaction transaction)
    {
        if (!table.MayHaveForgotten(transaction) || table.OutcomeOf(transaction) is not null || table.HasLeft(transaction))
            return null;
        var seal = transaction with { Nonce = ~transaction.Nonce };
        return table.OutcomeOf(seal) is null ? seal : null;
    }

    /// <summary>Runs after each message. An idle entity gets no ticks, so it sets a reminder as long as something can expire.</summary>
    public void Expire(TimeSpan now, Effects effects)
    {
        // Outcomes give way to receipts when memory is short: without them, only a very late transaction is aborted.
        var retention = history.MeasureMemory() < 0.5 ? settings.OutcomeRetention : settings.Patience;
        table.Expire(settings.MinOutcomes, now + history.WallClockOffset, retention);
        history.Expire(now);
        if (_isScheduled || (table.OutcomeCount <= settings.MinOutcomes && !history.CanShrink))
            return;
        _isScheduled = true;
        effects.Remind(retention, new ExpiryDue());
    }

    /// <summary>Also releases the unused capacity, which is too slow for each message. Runs at the start, and for the reminder.</summary>
    public void Shrink(TimeSpan now, Effects effects)
    {
        _isScheduled = false;
        Expire(now, effects);
        history.TrimExcess();
    }
}
