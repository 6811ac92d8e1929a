using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Core.AtomicCommit;

// Decisions that go to other nodes or come from them, and those that are given up.
internal partial class CoordinatorRole
{
    private long? _handOverConfiguration;
    private bool _isLeaving;

    /// <summary>Copies this node's decisions to the voters.</summary>
    public DecisionHandOver HandOver { private get; init; } = new(self, settings, state);

    public bool TryLeave(TimeSpan now)
    {
        if (!_isAdmitted)
            return _active.Count == 0;
        if (_membership.Voters.All(voter => voter == self))
            return true;
        if (!_isLeaving)
            HandOverAll(now);
        _isLeaving = true;
        return HandOver.IsComplete(now, _membership) && _forgets.IsEmpty && _batches.IsIdle;
    }

    private void HandOverAll(TimeSpan now)
    {
        foreach (var coordinator in _active.Values)
            HandOver.Require(coordinator, now + settings.HandOverDelay);
    }

    private void OnGetReadiness(TimeSpan now, RoleAddress from, Effects effects)
    {
        if (_handOverConfiguration != _membership.Configuration)
            HandOverAll(now);
        _handOverConfiguration = _membership.Configuration;
        if (HandOver.IsComplete(now, _membership))
            effects.SendWhenDurable(from, new Ready(_membership.Configuration));
    }

    /// <summary>This node's acceptor has votes that the voters must no longer depend on.</summary>
    private void OnUrgentInquiry(TimeSpan now, RoleAddress from, NeedDecision inquiry, Effects effects)
    {
        RouteToCoordinator(now, from, inquiry, effects);
        var transaction = inquiry.Transaction;
        if (!_active.TryGetValue(transaction.Id, out var coordinator) || !coordinator.Transaction.Equals(transaction))
            return;
        HandOver.Require(coordinator, now);
        if (HandOver.IsHandedOver(transaction.Id, _membership))
            effects.SendWhenDurable(from, new HandedOver(transaction, _membership.Configuration));
    }

    private void OnHandOver(TimeSpan now, RoleAddress from, Decide copy, Effects effects)
    {
        if (!IsServing || !TryKeep(now, copy.Transaction, copy.Decision, effects))
            return;
        HandOver.AddHolder(copy.Transaction, from.Node);
        effects.SendWhenDurable(from, new HandedOver(copy.Transaction, _membership.Configuration));
    }

    /// <summary>Stores a decision that was made elsewhere, and delivers it.</summary>
    /// <returns>False while another transaction has the id.</returns>
    private bool TryKeep(TimeSpan now, Transaction transaction, Decision decision, Effects effects)
    {
        var coordinator = _active.GetValueOrDefault(transaction.Id);
        if (coordinator?.Transaction.Equals(transaction) == false)
            return false;

        // An operator may have decided in place of a coordinator that has returned after all. The participants have the first decision.
        if ((coordinator?.Decision ?? state.Find(transaction)?.Decision ?? decision) != decision)
            return true;
        if (coordinator?.Decision is null)
        {
            Remove(transaction.Id);
            (coordinator = Add(transaction)).Resume(now, decision, reason: null, transaction.Participants);
        }

        state.Decide(transaction, decision, coordinator.Reason, coordinator.Awaited, effects);
        HandOver.Require(coordinator, now + settings.HandOverDelay);
        return true;
    }

    private void OnResolve(TimeSpan now, ResolveTransaction request, Effects effects)
    {
        var coordinator = _active.GetValueOrDefault(request.Id);
        var (transaction, reply) = _manual.Examine(now, request, coordinator, _membership, effects);
        if (transaction is not null && reply is TransactionReport { Decision: { } decision } report)
        {
            if (request.Action == Resolution.Abandon)
                coordinator?.Release(report.Participants.Where(p => p.Knowledge == Knowledge.NoResponse).Select(p => p.Name), effects);
            else if (request.Action != Resolution.Show)
                TryKeep(now, transaction, decision, effects);
        }

        effects.SendWhenDurable(RoleAddress.Client(request.Client), reply);
    }

    private void OnFaults(TimeSpan now, IReadOnlyList<string> participants, Effects effects)
    {
        foreach (var participant in participants)
            ParticipantBackoff.Failed(now, participant);
        foreach (var coordinator in _active.Values.ToList())
        {
            coordinator.Abandon(participants, effects);
            CompleteIfDecided(now, coordinator, effects);
        }
    }

    /// <summary>
    /// A participant that is away misses any number of aborts. Those beyond the limit are dropped, first for the participant that has the
    /// most. It has hardly prepared the newest ones, and any other starts it, after which it inquires by itself.
    /// </summary>
    private void LimitAborts(TimeSpan now, Effects effects)
    {
        if (_active.Count <= settings.MaxAborts)
            return;
        var excess = _active.Values.Where(c => c is { Decision: Decision.Abort, IsOver: false } && !c.DelaysAnswer(now))
            .OrderBy(c => c.BegunAt).GroupBy(c => c.Awaited.First()).SelectMany(aborts => aborts.Index())
            .OrderBy(abort => abort.Index).Skip(settings.MaxAborts);
        foreach (var (_, coordinator) in excess.ToList())
        {
            coordinator.Release(coordinator.Transaction.Participants, effects);
            CompleteIfDecided(now, coordinator, effects);
        }
    }
}
