using Akka.Consensus.Locks;

namespace Akka.Consensus.Inspection;

/// <summary>Follows each waiter to the holders at the end of its chain.</summary>
internal static class RootBlockers
{
    /// <summary>A waiter that needs several holders to release counts for each of them.</summary>
    public static List<RootBlocker> Of(IReadOnlyList<ContendedLock> locks)
    {
        var byName = locks.DistinctBy(l => l.Name).ToDictionary(l => l.Name);
        return
        [
            .. locks.Where(l => l.Waiting > 0).SelectMany(l => RootsOf(l, byName).Select(root => (Root: root, Behind: l)))
                .GroupBy(pair => pair.Root, pair => pair.Behind)
                .Select(behind => new RootBlocker(behind.Key.Name, behind.Key.Holder, behind.Sum(l => l.Waiting),
                    new TimeSpan(behind.Sum(l => l.Waited.Ticks)), [.. behind.Select(l => l.Name)])
                {
                    IsInCycle = behind.Key.IsInCycle,
                    IsWaitedPartial = behind.Any(l => l.IsWaitedPartial),
                })
                .OrderByDescending(b => b.Waited).ThenByDescending(b => b.Waiting).ThenBy(b => b.Name, StringComparer.Ordinal),
        ];
    }

    private static List<(string Name, ClaimStatus? Holder, bool IsInCycle)> RootsOf(ContendedLock from,
        Dictionary<string, ContendedLock> byName)
    {
        var roots = new List<(string, ClaimStatus?, bool)>();
        var (seen, path) = (new HashSet<string>(), new List<ContendedLock>());
        Visit(from);
        return [.. roots.Distinct()];

        void Visit(ContendedLock named)
        {
            if (path.IndexOf(named) is >= 0 and var start)
            {
                // Wherever a search enters a cycle, the same member stands for it.
                var first = path[start..].MinBy(l => l.Name, StringComparer.Ordinal)!;
                roots.Add((first.Name, first.BlockedBy.First(b => b.WaitsFor is not null).Claim, true));
            }

            if (!seen.Add(named.Name))
                return;
            if (named.BlockedBy.Count == 0)
                roots.Add((named.Name, null, false));
            path.Add(named);
            foreach (var blocker in named.BlockedBy)
            {
                if (blocker.WaitsFor is { } name && byName.TryGetValue(name, out var next))
                    Visit(next);
                else
                    roots.Add((named.Name, blocker.Claim, false));
            }

            path.RemoveAt(path.Count - 1);
        }
    }
}
