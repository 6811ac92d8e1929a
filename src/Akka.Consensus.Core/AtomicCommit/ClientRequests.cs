using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>Takes the requests of clients to one node's coordinators, and keeps those that wait for decisions. Not thread-safe.</summary>
internal sealed class ClientRequests(CoordinatorRole role, NodeId self, CommitSettings settings, CoordinatorState state)
{
    private readonly SortedDictionary<TransactionId, List<Waiter>> _byTransaction = [];
    private TimeSpan _lookedAt;

    private readonly record struct Waiter(RoleAddress Client, long Number, TimeSpan Since);

    /// <summary>The number of waiting requests.</summary>
    public int Waiting { get; private set; }

    public bool AreWaitingFor(TransactionId id) => _byTransaction.ContainsKey(id);

    /// <summary>Tells the waiting clients that a transaction is decided, or forgotten.</summary>
    public void Answer(Coordinator coordinator, Effects effects)
    {
        if (!_byTransaction.Remove(coordinator.Transaction.Id, out var waiters))
            return;
        Waiting -= waiters.Count;
        foreach (var (client, number, _) in waiters)
            effects.SendWhenDurable(client, coordinator.IsForgotten ? new OutcomeForgotten(number) : coordinator.OutcomeFor(number));
    }

    /// <summary>Periodically removes the clients that have waited for too long.</summary>
    public void Tick(TimeSpan now)
    {
        if (now - _lookedAt < settings.Patience / 4)
            return;
        _lookedAt = now;
        foreach (var (id, waiters) in _byTransaction.ToList())
        {
            Waiting -= waiters.RemoveAll(w => now - w.Since >= settings.Patience);
            Put(id, waiters);
        }
    }

    public void OnTakeSerial(TakeSerial take, Membership membership, Effects effects)
    {
        var client = RoleAddress.Client(take.Client);
        if (role.IsFull)
        {
            effects.Send(client, new Overloaded(Taken: 0));
            return;
        }

        var (first, following) = (state.NextSerial(effects), take.IsBlock ? TakeSerial.BlockSize - 1 : 0);
        for (var i = 0; i < following; i++)
            state.NextSerial(effects);
        effects.SendWhenDurable(client, new SerialTaken(take.Number, first, self, membership.Voters, following));
    }

    /// <summary>A request that arrives so late that its transaction may have ended and been forgotten does not begin it again.</summary>
    public void OnRun(TimeSpan now, Run run, Effects effects)
    {
        if (AnswerIfKnown(now, run, effects))
            return;
        if (state.MayHaveForgotten(run.Transaction))
        {
            Resolve(now, run, effects);
            return;
        }

        var coordinator = role.AddFirstLeader(run);
        Await(now, run, coordinator, effects);
        coordinator.Begin(now, run.Operations, run.Timeout, effects);
        role.CompleteIfDecided(now, coordinator, effects);
    }

    public void OnAsk(TimeSpan now, Ask ask, Effects effects)
    {
        if (AnswerIfKnown(now, ask, effects))
            return;
        var transaction = ask.Transaction;
        if (transaction.Coordinator == self && transaction.Protocol == CommitProtocol.TwoPhase && !state.MayHaveForgotten(transaction))
        {
            const string Reason = "it was not begun, or its coordinator had crashed before it had decided";
            state.Close(TransactionResult.Of(transaction, Decision.Abort, Reason), effects);
            effects.SendWhenDurable(RoleAddress.Client(ask.Client), new Outcome(ask.Number, Decision.Abort, Reason));
            return;
        }

        Resolve(now, ask, effects);
    }

    /// <summary>
    /// Finds out an outcome that is unknown here. The participants know whether they voted yes and what was decided, or they refuse to vote
    /// from now on.
    /// </summary>
    private void Resolve(TimeSpan now, TransactionRequest request, Effects effects)
    {
        var transaction = request.Transaction;
        var resolver = role.AddResolver(transaction);
        Await(now, request, resolver, effects);
        resolver.Begin(now, [], transaction.Coordinator == self ? TimeSpan.Zero : settings.ResponseTimeout, effects);
    }

    /// <summary>
    /// Answers a client about a transaction that is active here or has ended. Refuses the request if another transaction has the id, or if
    /// the limit is reached. Returns false if the request was not answered.
    /// </summary>
    private bool AnswerIfKnown(TimeSpan now, TransactionRequest request, Effects effects)
    {
        var transaction = request.Transaction;
        var client = RoleAddress.Client(request.Client);
        var known = role.Find(transaction.Id);
        if (known?.Transaction.Nonce == transaction.Nonce)
            Await(now, request, known, effects);
        else if (state.Find(transaction) is { } ended) // may not be durable yet, so the answer waits for the disk
            effects.SendWhenDurable(client, new Outcome(request.Number, ended.Decision, ended.Reason));
        else if (FindConflict(request, known) is { } conflict)
            effects.SendWhenDurable(client, conflict);
        else if (role.IsFull)
            effects.Send(client, new Overloaded(Taken: 0));
        else
            return false;
        return true;
    }

    /// <summary>
    /// The answer if another transaction has the same id here; null if there is none. If another node coordinates the requested
    /// transaction, the conflict says nothing about its outcome: that node may have carried it out.
    /// </summary>
    private IReply? FindConflict(TransactionRequest request, Coordinator? other)
    {
        var transaction = request.Transaction;
        if (transaction.Coordinator != self)
            return other is null ? null : new Outcome(request.Number, Decision: null, Reason: null);
        if (state.MayHaveForgotten(transaction))
            return other is null ? null : new OutcomeForgotten(request.Number);
        return other is null && state.Find(transaction.Id) is null ? null : new IdInUse(request.Number);
    }

    private void Await(TimeSpan now, TransactionRequest request, Coordinator coordinator, Effects effects)
    {
        var client = RoleAddress.Client(request.Client);
        if (request is Ask ask)
            coordinator.Abandon(ask.NonParticipants, effects);
        if (request is Ask && coordinator.Decision is not null)
            effects.SendWhenDurable(client, coordinator.OutcomeFor(request.Number));
        else if (AddWaiter(now, coordinator.Transaction.Id, client, request.Number)
            && (coordinator.IsCollecting(now) || coordinator.DelaysAnswer(now)))
            effects.Send(client, new UnderWay(request.Number));
        role.CompleteIfDecided(now, coordinator, effects);
    }

    /// <summary>Adds a waiting client, unless the limit is reached.</summary>
    /// <returns>Whether the same request was already waiting.</returns>
    private bool AddWaiter(TimeSpan now, TransactionId id, RoleAddress client, long number)
    {
        if (!_byTransaction.TryGetValue(id, out var waiters))
            waiters = [];
        var before = waiters.RemoveAll(w => w.Client == client && w.Number == number);
        Waiting -= before;
        if (Waiting < settings.MaxOutcomeWaiters)
        {
            waiters.Add(new Waiter(client, number, now));
            Waiting++;
        }

        Put(id, waiters);
        return before > 0;
    }

    private void Put(TransactionId id, List<Waiter> waiters)
    {
        if (waiters.Count > 0)
            _byTransaction[id] = waiters;
        else
            _byTransaction.Remove(id);
    }
}
