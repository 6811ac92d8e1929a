namespace Akka.Consensus.Core.AtomicCommit;

// Messages about transactions that have no coordinator on this node.
internal partial class CoordinatorRole
{
    /// <summary>
    /// Handles a message about a transaction that is not active here: it has ended, a crash interrupted it, or another node began it.
    /// </summary>
    private void OnUnknown(TimeSpan now, RoleAddress from, ITransactionMessage message, Effects effects)
    {
        var transaction = message.Transaction;
        if (message is Acknowledged { Decision: Decision.Abort })
            return;
        if (message is Acknowledged && transaction.Protocol != CommitProtocol.PaxosCommit && transaction.Coordinator != self)
        {
            // The participant still remembers the commit, so others may lack it. The coordinator was removed, or belongs to a former
            // group. If it is only too new to be known here, a copy of its decision does no harm.
            if (_membership.Find(transaction.Coordinator) is null)
                TryKeep(now, transaction, Decision.Commit, effects);
            return;
        }

        if (state.Find(transaction) is { } ended)
            AnswerFromOutcome(from, message, ended, effects);
        else if (transaction.Protocol == CommitProtocol.PaxosCommit)
            Adopt(now, from, message, effects);
        else if (transaction.Coordinator == self && message is Acknowledged)
            effects.SendWhenDurable(from, new Forget(transaction.Id));
        else if (transaction.Coordinator == self && message is Voted or NeedDecision)
            AnswerAsUnknown(now, from, transaction, effects);
    }

    private void AnswerFromOutcome(RoleAddress from, ITransactionMessage message, TransactionResult ended, Effects effects)
    {
        if (from.Role == Role.CommitAcceptor && message is not PaxosCommit.NeedPredecessor)
            ReleaseVotes(from, message, ended, effects);
        else if (message is Acknowledged)
            effects.SendWhenDurable(from, new Forget(ended.Id));
        else if (message is Voted or NeedDecision or PaxosCommit.NeedPredecessor)
            effects.SendWhenDurable(from, new Decide(message.Transaction, ended.Decision));
    }

    /// <summary>See the remarks of <see cref="PaxosCommit.Coordinator"/> for who may have votes forgotten.</summary>
    private void ReleaseVotes(RoleAddress acceptor, ITransactionMessage message, TransactionResult ended, Effects effects)
    {
        var transaction = message.Transaction;
        if (transaction.Coordinator == self || _membership.HasRemoved(transaction.Coordinator))
            effects.Send(acceptor, new PaxosCommit.ForgetVotes(transaction, ended.Decision, ended.Reason));
        else if (message is NeedDecision { IsUrgent: true })
            effects.Send(acceptor, new HandedOver(transaction, _membership.Configuration));
    }

    /// <summary>
    /// A transaction that is unknown here was aborted, unless it may have been forgotten. Three-phase commit presumes nothing, because its
    /// participants can decide without the coordinator. The abort is stored, because the client's request may still arrive again.
    /// </summary>
    private void AnswerAsUnknown(TimeSpan now, RoleAddress from, Transaction transaction, Effects effects)
    {
        if (state.MayHaveForgotten(transaction) || (transaction.Protocol == CommitProtocol.ThreePhase && from.Role == Role.Coordinator))
        {
            state.StoreForgotten(transaction, effects);
            effects.SendWhenDurable(from, new Unknown(transaction));
            return;
        }

        if (transaction.Protocol != CommitProtocol.TwoPhase)
            return;
        var decide = new Decide(transaction, Decision.Abort);
        state.Close(TransactionResult.Of(transaction, decide.Decision, TwoPhase.Coordinator.Crashed), effects);
        effects.SendWhenDurable(from, decide);
        if (!_active.TryGetValue(transaction.Id, out var resolver) || resolver.Transaction.Nonce != transaction.Nonce)
            return;
        resolver.Receive(now, from, decide, effects);
        CompleteIfDecided(now, resolver, effects);
    }

    /// <summary>Takes over a transaction of Paxos Commit, which any node can finish.</summary>
    private void Adopt(TimeSpan now, RoleAddress from, ITransactionMessage message, Effects effects)
    {
        var isLeftover = from.Role == Role.CommitAcceptor && message is NeedDecision;
        if (message is not (NeedDecision or Acknowledged or PaxosCommit.NeedPredecessor)
            || Load >= (isLeftover ? RoomForLeftovers : settings.MaxActive) || _active.ContainsKey(message.Transaction.Id))
            return;

        // Unlike a participant, an acceptor has not found the coordinator silent. It may still be waiting for votes.
        var asksFirst = isLeftover && message.Transaction.Coordinator != self;
        var coordinator = Add(message.Transaction);
        coordinator.IsObserving = asksFirst;
        coordinator.Begin(now, [], asksFirst ? settings.ResponseTimeout : TimeSpan.Zero, effects);
        coordinator.Receive(now, from, message, effects);
        CompleteIfDecided(now, coordinator, effects);
    }
}
