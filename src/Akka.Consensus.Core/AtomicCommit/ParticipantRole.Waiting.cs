using Akka.Consensus.Core.AtomicCommit.Requests;

namespace Akka.Consensus.Core.AtomicCommit;

// Wound-wait (Rosenkrantz, Stearns, Lewis, "System Level Concurrency Control for Distributed Database Systems", TODS 1978).
// Every cycle of waiting attempts has an older one that waits for a younger one, which lacks a vote somewhere. The wound turns that vote
// into a no. A participant may always vote no, so a wound is safe at any time. Nothing wounds the oldest request, so it completes.
internal partial class ParticipantRole
{
    // Behind so many, the coordinator would probably repeat its messages. One notice costs less.
    private const int LongQueue = 16;

    private TimeSpan _woundAt = TimeSpan.MinValue;
    private bool _mayAdmit;

    /// <summary>The keys that the application holds for its votes.</summary>
    public HeldKeys Keys { get; } = new();

    /// <summary>The attempts that have not voted.</summary>
    public WaitQueue Queue { get; init; } = new();

    /// <summary>
    /// Whether the application may use these keys for a vote that it casts now. If not, it must not vote: an attempt waits and is prepared
    /// again later, and any other transaction is refused. A key is free as soon as its holder is decided, because the next vote follows
    /// that decision in the journal. So the application's state must include the decisions that are not yet durable.
    /// </summary>
    public bool TryAcquire(TimeSpan now, TransactionId id, IReadOnlyList<string> keys, bool isWrite, Effects effects)
    {
        if (Find(id) is not { State: BranchState.Voting } branch)
            return false;
        var claim = branch.Claim ?? new Claim(branch);
        (claim.Keys, claim.IsWrite) = (keys, claim.IsWrite || isWrite);
        if (branch.Request is null)
        {
            var conflict = Keys.DescribeConflict(keys, mayShare: !isWrite)
                ?? (Queue.FindAhead(claim) is { } ahead ? $"transaction {ahead.Branch.Transaction.Id} waits for the same keys" : null);
            if (conflict is not null)
                Reject(now, id, AbortCause.Conflict, conflict, effects);
            return conflict is null;
        }

        if (!MustWait(claim))
            return true;
        Wait(now, claim, effects);
        Admit(now, effects);
        return false;
    }

    /// <summary>The operation conflicts with undecided ones on other keys. An attempt waits for all of them.</summary>
    public void AwaitOthers(TimeSpan now, TransactionId id, string reason, Effects effects)
    {
        if (Find(id)?.Claim is not { IsAlone: false } claim)
        {
            Reject(now, id, AbortCause.Conflict, reason, effects);
            return;
        }

        claim.IsAlone = true;
        Wait(now, claim, effects);
        Admit(now, effects);
    }

    /// <summary>Whether a waiting transaction wounds one that it waits for.</summary>
    protected virtual bool Wounds(Participant waiter, Participant holder) => holder.Request is not null && Queue.IsOlder(waiter, holder);

    /// <summary>Whether a transaction still excludes others from its keys.</summary>
    protected virtual bool HoldsKeys(Participant holder) => holder.IsInDoubt;

    private void Enqueue(TimeSpan now, Participant branch, Effects effects)
    {
        var claim = Queue.Add(branch);
        if (Queue.Claims.Count > LongQueue)
            effects.Send(new RoleAddress(Role.Coordinator, branch.Transaction.Coordinator.Value), new Preparing(branch.Transaction));

        // A resource with locks of its own grants them in any order, so the retry could lose again.
        claim.IsAlone = !_isOneJournal && branch.Request!.HadConflict;
        if (MustWait(claim))
            Wait(now, claim, effects);
        else
            Run(now, claim, effects);
    }

    private bool MustWait(Claim claim) => HoldersFor(claim).Any() || Queue.FindAhead(claim) is not null;

    private IEnumerable<Participant> HoldersFor(Claim claim)
    {
        if (claim.Branch.Request is { } request && AttemptOf(request.Key) is { } attempt && attempt != claim.Branch)
            yield return attempt;
        if (claim.IsAlone)
        {
            foreach (var other in _branches.Values.Where(b => b != claim.Branch && (b.IsInDoubt || b.IsPreparing)))
                yield return other;
        }

        foreach (var key in claim.Keys)
        {
            foreach (var id in Keys.HoldersOf(key, mayShare: !claim.IsWrite))
            {
                if (Find(id) is { } holder && HoldsKeys(holder))
                    yield return holder;
            }
        }
    }

    private void Wait(TimeSpan now, Claim claim, Effects effects)
    {
        claim.IsRunning = false;
        if (Queue.Claims.Count > _settings.MaxQueued)
        {
            VoteNo(now, claim.Branch, AbortCause.Overloaded, $"{_settings.MaxQueued} transactions are waiting for this participant. "
                + "Try again later, or raise akka.consensus.transactions.max-waiting.", effects);
        }
        else if (now >= _woundAt && HoldersFor(claim).Any(holder => Wounds(claim.Branch, holder)))
        {
            _woundAt = now + _settings.WoundDelay;
            effects.Remind(_settings.WoundDelay, new WoundsDue());
        }
    }

    /// <summary>Starts the attempts that need not wait any longer. With keys it starts only one, which may block the next.</summary>
    private void Admit(TimeSpan now, Effects effects)
    {
        for (var i = 0; _mayAdmit && i < Queue.Claims.Count; i++)
        {
            var claim = Queue.Claims[i];
            if (!claim.IsRunning && !MustWait(claim))
                Run(now, claim, effects);
            if (claim.Branch.Claim is null)
                i = -1; // it was refused, and an older attempt may have waited for its id
            else if (claim.IsRunning && _isOneJournal)
                return;
        }

        _mayAdmit = false;
    }

    private void SendWounds(TimeSpan now, Effects effects)
    {
        var victims = Queue.Claims.Where(claim => !claim.IsRunning)
            .SelectMany(claim => HoldersFor(claim).Where(holder => Wounds(claim.Branch, holder))).ToList();

        // It is not known for whom an operation waits inside a database.
        if (_branches.Values.Where(b => IsStalled(now, b)).ToList() is [_, ..] stalled)
        {
            var oldest = stalled.Aggregate((one, other) => Queue.IsOlder(one, other) ? one : other);
            victims.AddRange(_branches.Values.Where(holder => holder.IsInDoubt && Wounds(oldest, holder)));
        }

        foreach (var victim in victims.Distinct())
        {
            foreach (var peer in victim.Transaction.Participants.Where(p => p != victim.Name))
                effects.Send(new RoleAddress(Role.Participant, peer), new Wound(victim.Transaction));
            OnWound(now, victim, effects);
        }
    }

    private bool IsStalled(TimeSpan now, Participant branch) => branch.IsPreparing && now - branch.Since >= _settings.RetryInterval / 4;

    private void OnWound(TimeSpan now, Participant? branch, Effects effects)
    {
        if (branch?.Claim is not { } claim || (claim.IsRunning && !IsStalled(now, branch)))
            return;
        VoteNo(now, branch, AbortCause.Conflict, "an older transaction was waiting for it", effects);
        if (claim.IsRunning)
            effects.TellWhenDurable(new FinishBranch(branch.Transaction, branch.Operation, Decision.Abort));
    }

    private void TickQueue(TimeSpan now, Effects effects)
    {
        // One transaction that stays in doubt must not block a whole database.
        foreach (var claim in Queue.Claims.Where(c => c.IsAlone && !_isOneJournal && now - c.Branch.Since >= _settings.SuspicionTimeout))
            (claim.IsAlone, _mayAdmit) = (false, true);
        if (Queue.Claims.Count > 0 || !_isOneJournal)
            SendWounds(now, effects);
        Admit(now, effects);
    }
}
