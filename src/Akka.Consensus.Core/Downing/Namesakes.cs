namespace Akka.Consensus.Core.Downing;

/// <summary>Tells a split of this cluster from another deployment with the same name, where no environment does. Not thread-safe.</summary>
/// <remarks>
/// Members that reach the same process at a seed node were meant to be in one cluster. Equal addresses would not prove that: a name such
/// as "seed-0" or "localhost" means a different host in each deployment. Both sides judge by the same locks, so they agree.
/// </remarks>
/// <param name="self">This member's id.</param>
/// <param name="patience">How long a member may be registered outside this cluster because it is joining or leaving.</param>
internal sealed class Namesakes(string self, TimeSpan patience)
{
    private static readonly TimeSpan SearchInterval = TimeSpan.FromSeconds(2);

    // The latest process at each address.
    private readonly SortedDictionary<string, string> _seeds = new(StringComparer.Ordinal);
    private Dictionary<string, TimeSpan> _unrelatedSince = [];
    private TimeSpan? _searchedAt;

    /// <summary>A member of another cluster that competes for the leases, and will not be downed; null if there is none.</summary>
    public string? Unrelated { get; private set; }

    /// <summary>A response to <see cref="IdentifySeeds"/>, as <c>address#uid</c>.</summary>
    public void Reached(string process) => _seeds[ClusterLocks.AddressOf(process)] = process;

    /// <summary>Removes those members of other clusters from a new reading that share no seed with this cluster.</summary>
    public void RemoveUnrelated(TimeSpan now, Registry registry, Func<string, bool> isStranger)
    {
        var ours = registry.Seeds.Where(seed => !isStranger(seed.By)).Select(seed => seed.Process).ToHashSet();
        var related = registry.Seeds.Where(seed => ours.Contains(seed.Process)).Select(seed => seed.By);
        var unrelated = registry.Members.Keys.Where(isStranger).Except(related).ToList();
        unrelated.ForEach(id => registry.Members.Remove(id));
        _unrelatedSince = unrelated.Except(registry.Downed.Keys).ToDictionary(id => id, id => _unrelatedSince.GetValueOrDefault(id, now));
        Unrelated = _unrelatedSince.FirstOrDefault(member => now - member.Value >= patience).Key;
    }

    /// <summary>Records the seeds in the log. They are identified again while another cluster runs: one may have restarted.</summary>
    public void Step(TimeSpan now, LockSet locks, Effects effects)
    {
        foreach (var process in _seeds.Values)
            locks.Want(now, ClusterLocks.Seed(self, process), process, waits: true, effects);
        if (_searchedAt is { } last && (_unrelatedSince.Count == 0 || now - last < SearchInterval))
            return;
        _searchedAt = now;
        effects.Tell(new IdentifySeeds());
    }
}
