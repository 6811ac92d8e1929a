namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>
/// Finds out the outcome of a two-phase or three-phase commit that is unknown to a node, on behalf of a client. Asks the coordinator and
/// the participants. A participant that has not voted refuses from then on, so there is usually an answer. There is none while all
/// participants are in doubt and the coordinator is down. If all of them have forgotten or left the transaction, its outcome is lost.
/// </summary>
/// <remarks>
/// The participants are asked only when the coordinator is silent or does not know the outcome. While it is collecting votes, the inquiry
/// would abort the transaction, because a participant that has not voted refuses.
/// </remarks>
internal class Resolver(NodeId self, Transaction transaction, CommitSettings settings) : Coordinator(transaction, settings)
{
    private readonly TimeSpan _patience = settings.ResponseTimeout;
    private readonly SortedSet<string> _unheard = new(transaction.Participants, StringComparer.Ordinal);
    private bool _isCoordinatorHeard = transaction.Coordinator == self;

    protected override IReadOnlyCollection<string> Missing => _unheard;

    protected override void ReceiveUndecided(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        if (message is Decide decide)
            SetDecision(decide.Decision, decide.Decision == AtomicCommit.Decision.Abort ? "it was not begun, or aborted" : null);
        else if (message is Waiting waiting && waiting.Id == Transaction.Id && IsCoordinator(from))
            Deadline = now + _patience;
        else if (message is Unknown)
            OnUnknown(now, from, effects);
        else if (message is NeverBegun && IsCoordinator(from))
            IsForgotten = true;
    }

    protected override void Send(TimeSpan now, Effects effects)
    {
        if (!_isCoordinatorHeard)
            effects.Send(new RoleAddress(Role.Coordinator, Transaction.Coordinator.Value), new NeedDecision(Transaction));
        if (!MayAskParticipants(now))
            return;
        foreach (var participant in Transaction.Participants)
            effects.Send(At(participant), new NeedDecision(Transaction));
    }

    /// <summary>Whether the coordinator is silent, or has said that it does not know.</summary>
    protected virtual bool MayAskParticipants(TimeSpan now) => _isCoordinatorHeard || now >= Deadline;

    /// <summary>A node does not know the outcome, and never will.</summary>
    protected virtual void OnUnknown(TimeSpan now, RoleAddress from, Effects effects)
    {
        if (from.Role == Role.Participant)
        {
            _unheard.Remove(from.Name);
        }
        else if (!_isCoordinatorHeard && IsCoordinator(from))
        {
            _isCoordinatorHeard = true;
            SendNow(now, effects);
        }

        IsForgotten = _unheard.Count == 0 && _isCoordinatorHeard;
    }

    private bool IsCoordinator(RoleAddress from) =>
        from.Role == Role.Coordinator && from.Node == Transaction.Coordinator && Transaction.Coordinator != self;
}
