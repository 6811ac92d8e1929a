using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Locks;

// Who is granted a lock, and when. Every replica runs this for every request, so the usual case allocates only what the table keeps.
internal partial class LockTable
{
    private const int MaxHoldersScanned = 64;

    private readonly Func<long, int, int, bool> _hasEnoughPermits;

    // The locks that may now be granted to their waiters. Empty between two commands.
    private readonly Queue<NamedLock> _freed = new();

    private Claim NewClaim(RequestId owner, Acquire request)
    {
        var claim = new Claim(owner, request.OwnerId, request.DemandCount, request.Delay, request.Value) { Since = Now };
        for (var i = 0; i < request.DemandCount; i++)
        {
            var demand = request.DemandAt(i);
            var named = _store.Find(demand.Name) ?? new NamedLock(demand.Name, demand.Permits);
            claim.Places[i] = new Place { Lock = named, Mode = demand.Mode, Count = demand.Count };
        }

        return claim;
    }

    private Answer GrantOrQueue(LogIndex index, Claim claim, Acquire request, Func<SessionId, string> describe)
    {
        if (Refusal(request, claim) is { } refusal)
            return refusal;
        var isFree = MayGrantAtOnce(claim);
        if (!isFree && !request.Waits)
            return new Denied(BlockerOf(claim) is { } blocker ? describe(blocker) : "");
        if (_quota.Exceeded(claim) is { } limit)
            return new TooManyRequests(limit);
        Register(claim, request.Caller);
        if (isFree)
        {
            Grant(index, claim, hasWaited: false);
            return claim.Answer();
        }

        var position = 0;
        foreach (var place in claim.Places)
        {
            position = Math.Max(position, place.Lock.Enqueue(claim, Limits.Upgrades));
            _store.MarkAwaited(place.Lock, claim);
            _contended.Add(place.Lock);
        }

        if (_store.IsAlone(claim) || FindCycle(claim.OwnerId) is not { } cycle || !RefusesOnDeadlock(claim.Owner))
        {
            Record(index, LockEventKind.Queued, claim);
            return new Queued(position);
        }

        // Nodes may know different callers, so only the incident names them. The answer and the history are replicated state.
        if (Now != History.NoTime)
        {
            var session = claim.Owner.Session;
            _deadlocks.Add(Now, request.Name, describe(session) ?? "", DeadlockText.Of(cycle, describe, CallerOf), NodeOf(session));
        }

        RemoveWaiter(claim);
        GrantToWaiters(index, claim);
        var text = DeadlockText.Of(cycle, describe);
        Record(new LockEvent(index, LockEventKind.Deadlocked, request.Name, claim.Owner, default, text));
        return new Deadlock(text);
    }

    private IReadOnlyList<WaitForGraph.Step>? FindCycle(OwnerId from)
    {
        var dependents = new Dependents(_store.AwaitedOf, from);
        return new WaitForGraph(_store.ClaimsOf, Limits.DeadlockSteps, steps => RulesOutCycle(dependents, steps)).FindCycle(from);
    }

    private Answer? Refusal(Acquire request, Claim claim)
    {
        for (var i = 0; i < request.DemandCount; i++)
        {
            var named = claim.Places[i].Lock;
            if (named.Permits != request.DemandAt(i).Permits)
                return new Mismatch(named.Name, named.Permits);
            if (!named.IsIdle && named.HoldsOf(claim.OwnerId).Count >= Limits.Reentries)
                return new TooManyReentries(named.Name);
        }

        return null;
    }

    /// <summary>An owner that already holds part of a lock may pass waiters that hold none: they wait for that owner anyway.</summary>
    private bool MayGrantAtOnce(Claim claim)
    {
        foreach (ref readonly var place in claim.Places)
        {
            if ((place.Lock.First is not null && !place.Lock.IsHeldBy(claim.OwnerId)) || !HasRoomFor(claim, place))
                return false;
        }

        return true;
    }

    private bool MayGrantToWaiter(Claim waiter)
    {
        foreach (ref readonly var place in waiter.Places)
        {
            if (place.Lock.First != waiter || !HasRoomFor(waiter, place))
                return false;
        }

        return true;
    }

    private bool HasRoomFor(Claim claim, in Place place) => MayShare(place.Mode, place.Lock.HasRoomFor(claim, place, _hasEnoughPermits));

    /// <summary>A session that blocks a claim, for display. If there are many holders, only the first are checked.</summary>
    private static SessionId? BlockerOf(Claim claim)
    {
        Claim? first = null;
        foreach (var place in claim.Places)
        {
            if (place.Lock.Holders.Take(MaxHoldersScanned).FirstOrDefault(h => place.Lock.Blocks(h, claim)) is { } holder)
                return holder.Owner.Session;
            first ??= place.Lock.First ?? place.Lock.FirstHolder;
        }

        return first?.Owner.Session;
    }

    private void Grant(LogIndex index, Claim claim, bool hasWaited)
    {
        var hasNotedLock = false;
        foreach (ref var place in claim.Places)
        {
            var own = place.Lock.HoldsOf(claim.OwnerId);
            place.Token = own.StrongestMode is { } best && NamedLock.Covers(best, place.Mode) ? own.Token : NextToken(index);
            LeaveQueue(place.Lock, claim);
            place.Lock.AddHolder(claim);
            _store.MarkAwaited(place.Lock, claim);
            hasNotedLock |= _note?.Locks.Contains(place.Lock) == true;
        }

        claim.IsHeld = true;
        if (_note is { } note && ReceivesNote(hasNotedLock) && _quota.HasRoomFor(claim, note.Text))
            Record(claim, note.Text);
        Record(index, LockEventKind.Granted, claim, hasWaited: hasWaited);
        claim.Since = Now;
    }

    /// <summary>Grants the locks of claims that were removed to their waiters, as far as the locks are free now.</summary>
    private void GrantToWaiters(LogIndex index, params ReadOnlySpan<Claim> removed)
    {
        foreach (var claim in removed)
        {
            foreach (ref readonly var place in claim.Places)
                _freed.Enqueue(place.Lock);
        }

        GrantFreed(index);
    }

    private void GrantFreed(LogIndex index)
    {
        while (_freed.TryDequeue(out var named))
        {
            while (named.First is { } first && MayGrantToWaiter(first))
            {
                Grant(index, first, hasWaited: true);
                _notices.Add(new Notice(first.Owner, first.Answer()));
                foreach (ref readonly var other in first.Places)
                {
                    if (other.Lock != named)
                        _freed.Enqueue(other.Lock);
                }
            }

            _store.ForgetIfIdle(named);
        }
    }
}
