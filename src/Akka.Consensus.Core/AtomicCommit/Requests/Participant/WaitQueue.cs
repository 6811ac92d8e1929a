using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit.Requests;

/// <summary>What an attempt needs before it can vote.</summary>
internal sealed class KeyClaim(Branch branch)
{
    public Branch Branch => branch;

    public IReadOnlyList<string> Keys { get; set; } = [];

    /// <summary>Whether it changes its keys. That is known only after it has read them.</summary>
    public bool IsWrite { get; set; }

    /// <summary>Whether it conflicts with all other transactions, whatever their keys.</summary>
    public bool IsAlone { get; set; }

    /// <summary>The vote on which it is being stacked; null for none.</summary>
    public Branch? Base { get; set; }

    /// <summary>Whether the application is preparing it. It keeps its place meanwhile, because it may have to wait again.</summary>
    public bool IsRunning { get; set; }
}

/// <summary>
/// The attempts that have not voted at one participant, oldest first. None passes an older one with which it conflicts, so none starves.
/// Nothing of it is stored: coordinators repeat their requests. Not thread-safe.
/// </summary>
internal class WaitQueue
{
    private readonly List<KeyClaim> _claims = [];

    public IReadOnlyList<KeyClaim> Claims => _claims;

    /// <summary>The same total order at all participants. A transaction that is no attempt cannot be retried, so it is oldest.</summary>
    public virtual bool IsOlder(Branch one, Branch other) =>
        (one.Request?.Timestamp ?? -1, one.Transaction.Id).CompareTo((other.Request?.Timestamp ?? -1, other.Transaction.Id)) < 0;

    /// <summary>Whether a waiting transaction wounds one that it waits for.</summary>
    public virtual bool Wounds(Branch waiter, Branch holder) => holder.Request is not null && IsOlder(waiter, holder);

    /// <summary>Whether a transaction still excludes others from its keys.</summary>
    public virtual bool HoldsKeys(Branch holder) => holder.IsInDoubt;

    public KeyClaim Add(Branch branch)
    {
        Invariant.Require(branch is { State: BranchState.Voting, Claim: null }, "an attempt is queued once, before its vote");
        var claim = new KeyClaim(branch);
        _claims.Insert(_claims.FindLastIndex(other => IsOlder(other.Branch, branch)) + 1, claim);
        return branch.Claim = claim;
    }

    public void Remove(Branch branch)
    {
        if (branch.Claim is { } claim)
            _claims.Remove(claim);
        branch.Claim = null;
    }

    /// <summary>The oldest claim that goes before this one; null if there is none. A claim that is not queued comes last.</summary>
    public virtual KeyClaim? FindAhead(KeyClaim claim)
    {
        foreach (var older in _claims)
        {
            if (older == claim)
                break;
            if (older.IsAlone || claim.IsAlone || ((older.IsWrite || claim.IsWrite) && Overlap(older.Keys, claim.Keys)))
                return older;
        }

        return null;
    }

    private static bool Overlap(IReadOnlyList<string> some, IReadOnlyList<string> others) =>
        some is [var only] ? others.Contains(only) : some.Intersect(others).Any();
}
