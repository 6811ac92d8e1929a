using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit.Requests;

/// <summary>Decides when each attempt at one participant reaches the application, and breaks deadlocks. Not thread-safe.</summary>
/// <remarks>
/// Wound-wait (Rosenkrantz, Stearns, Lewis, "System Level Concurrency Control for Distributed Database Systems", TODS 1978).
/// Every cycle of waiting attempts has an older one that waits for a younger one, which lacks a vote somewhere. The wound turns that vote
/// into a no. A participant may always vote no, so a wound is safe at any time. Nothing wounds the oldest request, so it completes.
/// </remarks>
internal sealed class AttemptScheduler(ParticipantRole role, RequestHistory history, CommitSettings settings, bool isOneJournal)
{
    /// <summary>Behind so many, the coordinator would probably repeat its messages. One notice costs less.</summary>
    public const int LongQueue = 16;

    private static readonly List<Branch> NoHolders = [];

    private TimeSpan _woundAt = TimeSpan.MinValue;
    private bool _mayAdmit;

    /// <summary>Whether the application's commands go first. They wait for all undecided transactions, so each attempt does too.</summary>
    public bool IsPaused { get; set; }

    private WaitQueue Queue => role.Queue;

    /// <summary>
    /// Whether the application may use these keys for a vote that it casts now. If not, it must not vote: an attempt waits and is prepared
    /// again later, and any other transaction is refused. A key is free as soon as its holder is decided, because the next vote follows
    /// that decision in the journal. So the application's state must include the decisions that are not yet durable.
    /// </summary>
    public bool TryAcquire(TimeSpan now, TransactionId id, IReadOnlyList<string> keys, bool isWrite, Effects effects)
    {
        if (role.Find(id) is not { State: BranchState.Voting } branch)
            return false;
        var claim = branch.Claim ?? new KeyClaim(branch);
        (claim.Keys, claim.IsWrite) = (keys, claim.IsWrite || isWrite);
        if (branch.Request is null)
        {
            var conflict = role.Keys.DescribeConflict(keys, mayShare: !isWrite, holder => role.Find(holder)?.IsInDoubt == true)
                ?? (Queue.FindAhead(claim) is { } ahead ? $"transaction {ahead.Branch.Transaction.Id} waits for the same keys" : null)
                ?? (IsPaused ? "commands of the participant wait for its other transactions" : null);
            if (conflict is not null)
                role.Reject(now, id, AbortCause.Conflict, conflict, effects);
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
        if (role.Find(id)?.Claim is not { IsAlone: false } claim)
        {
            role.Reject(now, id, AbortCause.Conflict, reason, effects);
            return;
        }

        claim.IsAlone = true;
        Wait(now, claim, effects);
        Admit(now, effects);
    }

    /// <summary>The operation has failed on a state that may never commit. So the attempt waits for the holders of its keys.</summary>
    public void Unstack(TimeSpan now, KeyClaim claim, Effects effects)
    {
        (claim.Branch.MayStack, claim.Base) = (false, null);
        Wait(now, claim, effects);
        Admit(now, effects);
    }

    /// <summary>Something has ended for which attempts may have waited. <see cref="Admit"/> must follow.</summary>
    public void Unblock() => _mayAdmit = true;

    public void Enqueue(TimeSpan now, Branch branch, Effects effects)
    {
        var claim = Queue.Add(branch);
        if (Queue.Claims.Count > LongQueue)
            effects.Send(new RoleAddress(Role.Coordinator, branch.Transaction.Coordinator.Value), new Preparing(branch.Transaction));

        // A resource with locks of its own grants them in any order, so the retry could lose again.
        claim.IsAlone = !isOneJournal && branch.Request!.HadConflict;
        if (MustWait(claim))
            Wait(now, claim, effects);
        else
            Run(now, claim, effects);
    }

    /// <summary>What a queued attempt waits for; null if it does not wait. The cost grows with the length of the queue.</summary>
    public QueueWait? FindWait(Branch branch)
    {
        if (branch.Claim is not { IsRunning: false } claim)
            return null;
        var holders = HoldersFor(claim).Distinct().ToList();
        if (holders.Find(holder => holder.Request?.Key == branch.Request!.Key) is { } earlier)
            return new QueueWait(QueueWaitKind.SameRequest, earlier.Transaction.Id);
        if (holders.MinBy(holder => holder.Since)?.Transaction.Id is { } first)
        {
            var key = claim.Keys.FirstOrDefault(key => HoldersOf(key).Contains(first));
            var count = key is null ? holders.Count : HoldersOf(key).Intersect(holders.Select(holder => holder.Transaction.Id)).Count();
            return new QueueWait(QueueWaitKind.Holder, first, key, Others: count - 1);
        }

        return Queue.FindAhead(claim) is { } ahead
            ? new QueueWait(QueueWaitKind.Queue, ahead.Branch.Transaction.Id, claim.Keys.Intersect(ahead.Keys).FirstOrDefault())
            : null;

        IEnumerable<TransactionId> HoldersOf(string key) => role.Keys.HoldersOf(key, mayShare: !claim.IsWrite);
    }

    /// <summary>Also finds the claim's base.</summary>
    private bool MustWait(KeyClaim claim) => IsPaused || Queue.FindAhead(claim) is not null
        || (HoldersFor(claim) is var holders && (claim.Base = role.Chains.FindBase(claim, holders)) is null && holders.Count > 0);

    // Runs several times for each vote, and usually finds none.
    private List<Branch> HoldersFor(KeyClaim claim)
    {
        List<Branch>? holders = null;
        if (claim.Branch.Request is { } request && role.Attempts.Of(request.Key) is { } attempt && attempt != claim.Branch)
            holders = [attempt];
        if (claim.IsAlone || IsPaused)
            (holders ??= []).AddRange(role.Branches.Where(b => b.IsInDoubt || b.IsPreparing).Except([claim.Branch]));
        for (var i = 0; i < claim.Keys.Count; i++)
        {
            foreach (var id in role.Keys.HoldersOf(claim.Keys[i], mayShare: !claim.IsWrite))
            {
                if (role.Find(id) is { } holder && Queue.HoldsKeys(holder))
                    (holders ??= []).Add(holder);
            }
        }

        return holders ?? NoHolders;
    }

    private void Wait(TimeSpan now, KeyClaim claim, Effects effects)
    {
        claim.IsRunning = false;
        if (Queue.Claims.Count > settings.MaxWaitingCalls)
        {
            role.VoteNo(now, claim.Branch, AbortCause.Overloaded, $"{settings.MaxWaitingCalls} transactions are waiting for this "
                + "participant. Try again later, or raise akka.consensus.transactions.max-waiting.", effects);
        }
        else if (now >= _woundAt && HoldersFor(claim).Any(holder => Queue.Wounds(claim.Branch, holder)))
        {
            _woundAt = now + settings.WoundDelay;
            effects.Remind(settings.WoundDelay, new WoundsDue());
        }
    }

    /// <summary>Starts the attempts that need not wait any longer. With keys it starts only one, which may block the next.</summary>
    public void Admit(TimeSpan now, Effects effects)
    {
        for (var i = 0; _mayAdmit && i < Queue.Claims.Count; i++)
        {
            var claim = Queue.Claims[i];
            if (!claim.IsRunning && !MustWait(claim))
                Run(now, claim, effects);
            if (claim.Branch.Claim is null)
                i = -1; // it was refused, and an older attempt may have waited for its id
            else if (claim.IsRunning && isOneJournal)
                return;
        }

        _mayAdmit = false;
    }

    public void SendWounds(TimeSpan now, Effects effects)
    {
        var victims = Queue.Claims.Where(claim => !claim.IsRunning)
            .SelectMany(claim => HoldersFor(claim).Where(holder => Queue.Wounds(claim.Branch, holder)),
                (claim, holder) => (Holder: holder, Waiter: claim.Branch)).ToList();

        // It is not known for whom an operation waits inside a database.
        if (role.Branches.Where(b => IsStalled(now, b)).ToList() is [_, ..] stalled)
        {
            var oldest = stalled.Aggregate((one, other) => Queue.IsOlder(one, other) ? one : other);
            victims.AddRange(role.Branches.Where(holder => holder.IsInDoubt && Queue.Wounds(oldest, holder)).Select(b => (b, oldest)));
        }

        foreach (var (victim, waiter) in victims.DistinctBy(each => each.Holder))
            Wound(now, victim, waiter.Request?.Timestamp ?? 0, effects);
    }

    private void Wound(TimeSpan now, Branch victim, long timestamp, Effects effects)
    {
        foreach (var peer in victim.Transaction.Participants.Where(p => p != victim.Name))
            effects.Send(new RoleAddress(Role.Participant, peer), new Wound(victim.Transaction, timestamp));
        OnWound(now, victim, timestamp, effects);
    }

    private bool IsStalled(TimeSpan now, Branch branch) => branch.IsPreparing && now - branch.Since >= settings.StallTime;

    public void OnWound(TimeSpan now, Branch? branch, long timestamp, Effects effects)
    {
        if (branch?.Below is { } below && role.Chains.TryPassWound(now, below, timestamp))
            Wound(now, below, timestamp, effects);
        if (branch?.Claim is not { } claim || (claim.IsRunning && !IsStalled(now, branch)))
            return;
        role.VoteNo(now, branch, AbortCause.Conflict, "an older transaction was waiting for it", effects);
        if (claim.IsRunning)
            role.Undo(now, branch, wasPreparing: true, effects);
    }

    public void Tick(TimeSpan now, Effects effects)
    {
        role.Attempts.Expire(now);
        _mayAdmit |= !isOneJournal;

        // One transaction that stays in doubt must not block a whole database.
        foreach (var claim in Queue.Claims.Where(c => c.IsAlone && !isOneJournal && now - c.Branch.Since >= settings.SuspicionTimeout))
            claim.IsAlone = false;
        if (Queue.Claims.Count > 0 || !isOneJournal)
            SendWounds(now, effects);
        Admit(now, effects);
    }

    private void Run(TimeSpan now, KeyClaim claim, Effects effects)
    {
        var branch = claim.Branch;
        if (history.FindObjection(now, branch.Request!) is var (cause, reason, barrier))
        {
            role.VoteNo(now, branch, cause, reason, effects, barrier);
            return;
        }

        Invariant.Require((role.Attempts.Of(branch.Request!.Key) ?? branch) == branch, "a request has one active attempt");
        role.Attempts.Add(branch);
        claim.IsRunning = true;
        effects.Tell(new PrepareBranch(branch.Transaction, branch.Operation));
    }
}
