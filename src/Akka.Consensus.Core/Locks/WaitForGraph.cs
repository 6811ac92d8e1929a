namespace Akka.Consensus.Core.Locks;

/// <summary>
/// Finds deadlocks. A claim waits for each holder that must release the lock first, and for the claim before it in the queue. An owner that
/// waits for itself, through others, would wait for ever.
/// </summary>
/// <remarks>
/// The wait-for graph of Holt, "Some Deadlock Properties of Computer Systems" (1972), §3, for the case where a claim needs all of its edges
/// resolved. Of the holders of a semaphore, only those count whose permits are indispensable. A deadlock in which any one of several
/// holders could release enough permits is not found. Each claim is weighed alone, even if one owner has several. A cycle is a deadlock,
/// with one exception: a claim waits for the owner before it in the queue, and so for that owner's other waits too, even if the two could
/// share the lock. To refine either rule would change what existing logs mean.
/// <para>
/// A search looks at each claim once, and at the holders of each lock once, even if many claims wait for them. The holders are sorted by
/// weight, heaviest first. So those that block a claim come before those that do not, and a claim that wants more continues where the last
/// one stopped. The number of steps is limited, and is the same on every replica.
/// </para>
/// </remarks>
/// <param name="claimsOf">The claims of an owner.</param>
/// <param name="mostSteps">How many claims, places and holders one search may look at.</param>
/// <param name="isRuledOut">Given the steps so far, whether there is certainly no cycle. See <see cref="Dependents"/>.</param>
internal sealed class WaitForGraph(Func<OwnerId, IReadOnlyCollection<Claim>> claimsOf, int mostSteps, Func<int, bool> isRuledOut)
{
    private readonly Dictionary<OwnerId, Step> _reachedBy = [];
    private readonly Dictionary<NamedLock, HoldersSeen> _holders = [];
    private readonly Queue<OwnerId> _next = new();

    /// <summary>A step of a cycle: an owner, and the lock for which it waits.</summary>
    public readonly record struct Step(OwnerId Waiter, string Name);

    /// <summary>The holders of one lock, as far as the search has looked at them.</summary>
    private sealed class HoldersSeen(Claim[] heaviestFirst)
    {
        public Claim[] HeaviestFirst => heaviestFirst;

        public int Count { get; set; }

        /// <summary>The largest weight that the starting owner itself holds. It does not wait for that, but others do.</summary>
        public long Own { get; set; }
    }

    /// <summary>How many steps have been taken.</summary>
    public int Steps { get; private set; }

    /// <summary>
    /// The shortest cycle from an owner back to itself; null if there is none, or none within the limit of steps. Call this only once for
    /// each graph.
    /// </summary>
    public IReadOnlyList<Step>? FindCycle(OwnerId from)
    {
        _next.Enqueue(from);
        while (_next.TryDequeue(out var waiter))
        {
            foreach (var claim in claimsOf(waiter))
            {
                if (++Steps > mostSteps || isRuledOut(Steps))
                    return null;
                foreach (ref readonly var place in claim.IsHeld ? [] : claim.Places)
                {
                    if (ClosesCycle(from, claim, place))
                        return TraceCycle(from);
                }
            }
        }

        return null;
    }

    /// <summary>Follows a claim to all owners for whom it waits at one of its locks.</summary>
    /// <returns>Whether the starting owner is among them.</returns>
    private bool ClosesCycle(OwnerId from, Claim claim, in Place place)
    {
        Steps++;
        var named = place.Lock;
        var bar = named.BlockingThresholdOf(claim);
        var seen = SeenOf(named);
        while (seen.Count < seen.HeaviestFirst.Length && seen.HeaviestFirst[seen.Count] is var holder && named.WeightOf(holder) >= bar)
        {
            seen.Count++;
            if (holder.OwnerId == claim.OwnerId && named.Permits == 0)
                seen.Own = holder.OwnerId == from ? Math.Max(seen.Own, named.WeightOf(holder)) : seen.Own;
            else if (Reach(from, holder.OwnerId, claim, named))
                return true;
        }

        if (claim.OwnerId != from && seen.Own >= bar && Reach(from, from, claim, named))
            return true;

        // If the claim before it has the same owner, the search looks at that claim separately.
        return place.Nodes?.QueueNode?.Previous is { } before && before.Value.OwnerId != claim.OwnerId
            && Reach(from, before.Value.OwnerId, claim, named);
    }

    private HoldersSeen SeenOf(NamedLock named)
    {
        if (_holders.TryGetValue(named, out var seen))
            return seen;
        Steps += named.Holders.Count;
        Claim[] holders = Steps > mostSteps || isRuledOut(Steps) ? [] : [.. named.Holders];
        if (holders.Zip(holders.Skip(1)).Any(next => named.WeightOf(next.First) < named.WeightOf(next.Second)))
            holders = [.. holders.OrderByDescending(named.WeightOf)];
        _holders.Add(named, seen = new HoldersSeen(holders));
        return seen;
    }

    private bool Reach(OwnerId from, OwnerId blocker, Claim claim, NamedLock named)
    {
        if (!_reachedBy.TryAdd(blocker, new Step(claim.OwnerId, named.Name)))
            return false;
        _next.Enqueue(blocker);
        return blocker == from;
    }

    private List<Step> TraceCycle(OwnerId from)
    {
        var steps = new List<Step>();
        var ownerId = from;
        do
        {
            var step = _reachedBy[ownerId];
            steps.Add(step);
            ownerId = step.Waiter;
        }
        while (ownerId != from);
        steps.Reverse();
        return steps;
    }
}
