using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Simulation.Checks;

/// <summary>An acquire that holds or waits.</summary>
internal sealed class ReferenceClaim(RequestId owner, Acquire request)
{
    public RequestId Owner => owner;

    public Acquire Request => request;

    public bool IsHeld { get; set; }

    public bool Wants(string name) => request.Demands.Any(d => d.Name == name);

    public LockDemand Demand(string name) => request.Demands.First(d => d.Name == name);

    /// <summary>Whether both claims have the same owner.</summary>
    public bool IsOf(ReferenceClaim other) =>
        other.Owner == owner || (request.OwnerId > 0 && other.Owner.Session == owner.Session && other.Request.OwnerId == request.OwnerId);
}

/// <summary>The holders and waiters of all locks, in plain lists that are searched linearly.</summary>
/// <param name="upgrades">How many waiters that already hold a lock may be queued ahead of all other waiters.</param>
internal sealed class ReferenceQueues(int upgrades)
{
    private readonly SortedDictionary<string, List<ReferenceClaim>> _holders = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, List<ReferenceClaim>> _waiting = new(StringComparer.Ordinal);
    private readonly Dictionary<FencingToken, (string Name, LogIndex LostAt)> _keptBack = [];
    private readonly Dictionary<string, int> _formerPermits = [];
    private IReadOnlyList<ReferenceClaim>? _all;

    public IEnumerable<string> Held => [.. _holders.Keys];

    public IEnumerable<string> Awaited => [.. _waiting.Keys];

    public IReadOnlyList<ReferenceClaim> All => _all ??= [.. _holders.Values.Concat(_waiting.Values).SelectMany(c => c).Distinct()];

    public IReadOnlyList<ReferenceClaim> Holders(string name) => _holders.TryGetValue(name, out var holders) ? holders : [];

    public IReadOnlyList<ReferenceClaim> Waiting(string name) => _waiting.TryGetValue(name, out var waiting) ? waiting : [];

    public ReferenceClaim? Find(RequestId owner) => All.FirstOrDefault(c => c.Owner == owner);

    public bool HasLockDelay(string name) => _keptBack.Values.Any(k => k.Name == name);

    public void KeepBack(string name, FencingToken token, LogIndex lostAt) => _keptBack[token] = (name, lostAt);

    /// <summary>Ends the lock delay that began with a given loss. The delay of a later loss is not affected.</summary>
    public void EndDelay(FencingToken token, LogIndex lostAt)
    {
        if (_keptBack.TryGetValue(token, out var kept) && kept.LostAt == lostAt)
            _keptBack.Remove(token);
    }

    /// <summary>Ends a lock delay at an operator's request.</summary>
    /// <returns>Whether the lock had a delay for the loss of that token.</returns>
    public bool Free(string name, FencingToken token) =>
        _keptBack.TryGetValue(token, out var kept) && kept.Name == name && _keptBack.Remove(token);

    /// <summary>The number of permits with which a name is in use: 0 for a lock, null if the name is not in use.</summary>
    public int? PermitsOf(string name)
    {
        if (Holders(name).Concat(Waiting(name)).FirstOrDefault() is { } user)
            return user.Demand(name).Permits;
        return HasLockDelay(name) ? _formerPermits[name] : null;
    }

    public void Grant(ReferenceClaim claim)
    {
        (claim.IsHeld, _all) = (true, null);
        foreach (var demand in claim.Request.Demands)
        {
            Remove(_waiting, demand.Name, claim);
            ListOf(_holders, demand.Name).Add(claim);
            _formerPermits[demand.Name] = demand.Permits;
        }
    }

    public void Enqueue(ReferenceClaim claim)
    {
        _all = null;
        foreach (var demand in claim.Request.Demands)
        {
            var line = ListOf(_waiting, demand.Name);
            var hasPart = demand.Permits == 0 && Holders(demand.Name).Any(h => h.IsOf(claim));
            var place = hasPart ? line.TakeWhile(w => Holders(demand.Name).Any(h => h.IsOf(w))).Count() : line.Count;
            line.Insert(place < upgrades ? place : line.Count, claim);
        }
    }

    public void Remove(ReferenceClaim claim)
    {
        _all = null;
        foreach (var demand in claim.Request.Demands)
        {
            Remove(_holders, demand.Name, claim);
            Remove(_waiting, demand.Name, claim);
        }
    }

    /// <summary>A waiter that is first in all its queues and could be granted all its locks.</summary>
    public ReferenceClaim? NextServable() => All.Where(c => !c.IsHeld)
        .FirstOrDefault(c => c.Request.Demands.All(d => Waiting(d.Name)[0] == c && IsFree(c, d)));

    /// <summary>
    /// Whether a new claim can be granted all its locks at once. Only an owner that already holds a lock may overtake its waiters.
    /// </summary>
    public bool IsServableAtOnce(ReferenceClaim claim) => claim.Request.Demands.All(d =>
        IsFree(claim, d) && (Waiting(d.Name).Count == 0 || (d.Permits == 0 && Holders(d.Name).Any(h => h.IsOf(claim)))));

    private bool IsFree(ReferenceClaim claim, LockDemand demand)
    {
        var name = demand.Name;
        if (demand.Permits > 0)
            return !HasLockDelay(name) && Holders(name).Sum(h => (long)h.Demand(name).Count) + demand.Count <= demand.Permits;
        var own = Holders(name).Where(h => h.IsOf(claim)).Select(h => h.Demand(name).Mode).ToList();
        if (own.Any(m => m == LockMode.Exclusive || m == demand.Mode || demand.Mode == LockMode.Shared))
            return true;
        return !HasLockDelay(name) && Holders(name).Where(h => !h.IsOf(claim)).All(h => AreCompatible(h.Demand(name).Mode, demand.Mode));
    }

    public static bool AreCompatible(LockMode one, LockMode other) =>
        one != LockMode.Exclusive && other != LockMode.Exclusive && (one == LockMode.Shared || other == LockMode.Shared);

    /// <summary>Whether an owner transitively waits for itself.</summary>
    public bool WaitsForItself(ReferenceClaim claim)
    {
        var seen = new List<ReferenceClaim>();
        var next = new List<ReferenceClaim>(All.Where(c => !c.IsHeld && c.IsOf(claim)));
        while (next.Count > 0)
        {
            var blockers = next.SelectMany(BlockersOf).Distinct().ToList();
            if (blockers.Any(b => b.IsOf(claim)))
                return true;
            next = [.. All.Where(c => !c.IsHeld && !seen.Contains(c) && blockers.Any(b => b.IsOf(c)))];
            seen.AddRange(next);
        }

        return false;
    }

    /// <summary>The claim that blocks a request that does not wait: a holder, or else the first waiter; null for none.</summary>
    public ReferenceClaim? BlockerOf(ReferenceClaim claim) =>
        claim.Request.Demands.Select(d => Holders(d.Name).FirstOrDefault(h => IsInTheWay(h, claim, d))).FirstOrDefault(h => h is not null)
        ?? claim.Request.Demands.SelectMany(d => Waiting(d.Name).Take(1).Concat(Holders(d.Name)).Take(1)).FirstOrDefault();

    private IEnumerable<ReferenceClaim> BlockersOf(ReferenceClaim waiter) => waiter.Request.Demands.SelectMany(d => BlockersOf(waiter, d));

    /// <summary>
    /// The claims that block a waiter on a lock: conflicting holders and earlier waiters. A claim that is not queued counts as last.
    /// </summary>
    public IEnumerable<ReferenceClaim> BlockersOf(ReferenceClaim waiter, LockDemand demand) =>
        Waiting(demand.Name).TakeWhile(w => w != waiter).Where(w => !w.IsOf(waiter))
            .Concat(Holders(demand.Name).Where(h => IsInTheWay(h, waiter, demand)));

    private static bool IsInTheWay(ReferenceClaim holder, ReferenceClaim claim, LockDemand demand) => demand.Permits > 0
        ? (long)holder.Demand(demand.Name).Count + demand.Count > demand.Permits
        : !holder.IsOf(claim) && !AreCompatible(holder.Demand(demand.Name).Mode, demand.Mode);

    private static void Remove(SortedDictionary<string, List<ReferenceClaim>> lists, string name, ReferenceClaim claim)
    {
        if (lists.TryGetValue(name, out var list) && list.Remove(claim) && list.Count == 0)
            lists.Remove(name);
    }

    private static List<ReferenceClaim> ListOf(SortedDictionary<string, List<ReferenceClaim>> lists, string name)
    {
        if (!lists.TryGetValue(name, out var list))
            lists.Add(name, list = []);
        return list;
    }
}
