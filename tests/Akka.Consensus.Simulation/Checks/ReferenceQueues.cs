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

    /// <summary>Whether both were made in one name.</summary>
    public bool IsOf(ReferenceClaim other) =>
        other.Owner == owner || (request.OwnerId > 0 && other.Owner.Session == owner.Session && other.Request.OwnerId == request.OwnerId);
}

/// <summary>Who has and who wants what: lists, looked through from the beginning each time.</summary>
/// <param name="upgrades">How many of those who have a part may stand before all who have none.</param>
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

    public bool IsKeptBack(string name) => _keptBack.Values.Any(k => k.Name == name);

    public void KeepBack(string name, FencingToken token, LogIndex lostAt) => _keptBack[token] = (name, lostAt);

    /// <summary>The time is over that began with a loss; another loss, since, is none of its business.</summary>
    public void EndDelay(FencingToken token, LogIndex lostAt)
    {
        if (_keptBack.TryGetValue(token, out var kept) && kept.LostAt == lostAt)
            _keptBack.Remove(token);
    }

    /// <summary>An operator ends what a lock is kept back for.</summary>
    /// <returns>Whether it was kept back for the loss of that token.</returns>
    public bool Free(string name, FencingToken token) =>
        _keptBack.TryGetValue(token, out var kept) && kept.Name == name && _keptBack.Remove(token);

    /// <summary>As what a name is in use: so many permits, 0 for a lock; null if it is not in use.</summary>
    public int? PermitsOf(string name)
    {
        if (Holders(name).Concat(Waiting(name)).FirstOrDefault() is { } user)
            return user.Demand(name).Permits;
        return IsKeptBack(name) ? _formerPermits[name] : null;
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

    /// <summary>Somebody who waits, is first wherever he waits, and could have all of it.</summary>
    public ReferenceClaim? NextServable() => All.Where(c => !c.IsHeld)
        .FirstOrDefault(c => c.Request.Demands.All(d => Waiting(d.Name)[0] == c && IsFree(c, d)));

    /// <summary>Whether somebody who just came could have all of it: nobody is overtaken but by who has a part already.</summary>
    public bool IsServableAtOnce(ReferenceClaim claim) => claim.Request.Demands.All(d =>
        IsFree(claim, d) && (Waiting(d.Name).Count == 0 || (d.Permits == 0 && Holders(d.Name).Any(h => h.IsOf(claim)))));

    private bool IsFree(ReferenceClaim claim, LockDemand demand)
    {
        var name = demand.Name;
        if (demand.Permits > 0)
            return !IsKeptBack(name) && Holders(name).Sum(h => (long)h.Demand(name).Count) + demand.Count <= demand.Permits;
        var own = Holders(name).Where(h => h.IsOf(claim)).Select(h => h.Demand(name).Mode).ToList();
        if (own.Any(m => m == LockMode.Exclusive || m == demand.Mode || demand.Mode == LockMode.Shared))
            return true;
        return !IsKeptBack(name) && Holders(name).Where(h => !h.IsOf(claim)).All(h => AreCompatible(h.Demand(name).Mode, demand.Mode));
    }

    public static bool AreCompatible(LockMode one, LockMode other) =>
        one != LockMode.Exclusive && other != LockMode.Exclusive && (one == LockMode.Shared || other == LockMode.Shared);

    /// <summary>Whether an owner waits for someone who waits for ... him.</summary>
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

    /// <summary>
    /// Who is in the way of somebody who does not want to wait: a holder, or else whoever is first in line; null for nobody.
    /// </summary>
    public ReferenceClaim? BlockerOf(ReferenceClaim claim) =>
        claim.Request.Demands.Select(d => Holders(d.Name).FirstOrDefault(h => IsInTheWay(h, claim, d))).FirstOrDefault(h => h is not null)
        ?? claim.Request.Demands.SelectMany(d => Waiting(d.Name).Take(1).Concat(Holders(d.Name)).Take(1)).FirstOrDefault();

    private IEnumerable<ReferenceClaim> BlockersOf(ReferenceClaim waiter) => waiter.Request.Demands.SelectMany(d => BlockersOf(waiter, d));

    /// <summary>For whom somebody waits who wants a lock: holders, and those who stand before him. Who is in no line is the last.</summary>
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
