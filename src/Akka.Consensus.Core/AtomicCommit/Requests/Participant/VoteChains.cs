namespace Akka.Consensus.Core.AtomicCommit.Requests;

/// <summary>
/// Lets an attempt at an entity vote while others hold its keys. It is tried on top of their operations, and its vote means: yes, if its
/// predecessor commits. So a busy key does not wait for a round of the protocol between two attempts. Not thread-safe.
/// </summary>
/// <remarks>
/// A stacked vote counts nowhere until its predecessor has committed, so commits follow the order of the chain. A predecessor is older, so
/// there is no cycle. The journal gets commits from the bottom and aborts from the top: after a crash, a predecessor that is no longer
/// undecided has committed.
/// </remarks>
internal class VoteChains(CommitSettings settings)
{
    public const string Cascade = "an earlier transaction on the same keys was aborted";

    private const double MaxLength = 32;

    // An abort wastes all votes above it, so the allowed length halves with each, and grows slowly with the commits.
    private const double Growth = 1 / 8.0;

    private double _length = MaxLength / 2;

    /// <summary>The top of the one chain that has all these holders; null if the attempt must wait, or if there are none.</summary>
    public Branch? FindBase(KeyClaim claim, IEnumerable<Branch> holders)
    {
        if (claim is not { Branch: { MayStack: true } attempt, IsAlone: false })
            return null;
        Branch? top = null;
        foreach (var holder in holders)
        {
            var own = holder.Chain?[^1] ?? holder;
            if (!IsSameChain(top ??= own, own) || holder.Request?.Key == attempt.Request!.Key)
                return null;
        }

        // Only one coordinator can put a vote and its predecessor into one batch.
        return top is { MayStack: true, IsInDoubt: true } && top.Transaction.Coordinator == attempt.Transaction.Coordinator
            && top.Transaction.Acceptors.SequenceEqual(attempt.Transaction.Acceptors)
            && IsOlder(top, attempt) && (top.Chain?.Count ?? 1) + 1 <= _length ? top : null;
    }

    /// <param name="branch">A yes vote.</param>
    /// <param name="top">Its predecessor; null for none.</param>
    public static void Stack(Branch branch, Branch? top)
    {
        if (top is not { IsInDoubt: true })
            return;
        (branch.Chain = top.Chain ??= [top]).Add(branch);
        branch.IsBatched = true;
    }

    /// <summary>The votes that an abort takes with it, in the order in which they must be stored.</summary>
    public virtual IReadOnlyList<Branch> Above(Branch aborted) =>
        aborted.Chain is { } chain ? [.. chain.Skip(chain.IndexOf(aborted) + 1).Reverse()] : [];

    /// <summary>Whether a commit must wait for that of its predecessor.</summary>
    public virtual bool IsEarly(Branch committed) => committed.Below is not null;

    /// <summary>A vote is decided, and leaves its chain.</summary>
    public void Remove(Branch branch)
    {
        if (branch.Decision == Decision.Commit)
            _length = Math.Min(MaxLength, _length + Growth);
        branch.Chain?.Remove(branch);
        branch.Chain = null;
    }

    public void Shorten() => _length = Math.Max(1, _length / 2);

    /// <summary>
    /// A stacked attempt waits for its predecessor, so an older request that waits for it waits for that one too. Chains at several
    /// participants lead to one attempt on many ways, so a wound that has just passed does not pass again.
    /// </summary>
    public virtual bool TryPassWound(TimeSpan now, Branch below, long timestamp)
    {
        if (timestamp > below.Request!.Timestamp
            || (below.LastWound is { } last && now - last.At < settings.BusyTickInterval && last.Timestamp <= timestamp))
            return false;
        below.LastWound = (now, timestamp);
        return true;
    }

    protected virtual bool IsSameChain(Branch top, Branch other) => top == other;

    protected virtual bool IsOlder(Branch top, Branch attempt) =>
        (top.Request!.Timestamp, top.Transaction.Id).CompareTo((attempt.Request!.Timestamp, attempt.Transaction.Id)) < 0;
}
