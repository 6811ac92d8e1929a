namespace Akka.Consensus.Core.Locks;

/// <summary>
/// Searches for the owners that wait for one owner, directly or through others. If that owner is not among them, it is in no deadlock.
/// Not thread-safe.
/// </summary>
/// <remarks>
/// This follows the edges of <see cref="WaitForGraph"/> backwards. An owner at the end of a long queue waits for many, but few wait for it.
/// For the holder of a popular lock it is the reverse. So the two searches advance together, and the shorter one decides the cost.
/// <para>
/// This search only ever proves that there is no cycle. Then the other one finds none either, whatever its limit. So it changes no answer,
/// and replicas may differ in how far it gets.
/// </para>
/// </remarks>
/// <param name="awaitedOf">The claims of an owner for which others may wait.</param>
/// <param name="of">The owner.</param>
internal sealed class Dependents(Func<OwnerId, IReadOnlyCollection<Claim>> awaitedOf, OwnerId of)
{
    // Enough for the usual owner, so that the other search does not begin.
    private const int HeadStart = 32;

    private readonly HashSet<OwnerId> _reached = [];
    private readonly Queue<OwnerId> _next = new([of]);
    private IEnumerator<OwnerId?>? _search;
    private bool _isComplete;

    /// <summary>How many steps have been taken.</summary>
    public int Steps { get; private set; }

    /// <summary>Continues the search, and returns whether it has shown by now that the owner is in no cycle.</summary>
    /// <param name="otherSteps">The steps that the other search has taken.</param>
    public bool RuleOutCycle(int otherSteps)
    {
        _search ??= Awaited().SelectMany(WaitingFor).GetEnumerator();
        for (; !_isComplete && !_reached.Contains(of) && Steps - HeadStart < otherSteps; Steps++)
        {
            if (!_search.MoveNext())
                _isComplete = true;
            else if (_search.Current is { } waiter && _reached.Add(waiter))
                _next.Enqueue(waiter);
        }

        return _isComplete;
    }

    private IEnumerable<Claim> Awaited()
    {
        while (_next.TryDequeue(out var blocker))
        {
            foreach (var claim in awaitedOf(blocker))
                yield return claim;
        }
    }

    /// <summary>The owners that wait directly for a claim. Null stands for a step that found none, so that it counts too.</summary>
    private static IEnumerable<OwnerId?> WaitingFor(Claim claim)
    {
        for (var i = 0; i < claim.Places.Length; i++)
        {
            var place = claim.Places[i];
            var behind = place.Nodes?.QueueNode?.Next?.Value.OwnerId;
            yield return behind == claim.OwnerId ? null : behind;
            foreach (var waiter in claim.IsHeld ? place.Lock.Waiters : [])
                yield return place.Lock.Blocks(claim, waiter) ? waiter.OwnerId : null;
        }
    }
}
