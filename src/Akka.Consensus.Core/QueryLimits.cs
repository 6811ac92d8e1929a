namespace Akka.Consensus.Core;

/// <summary>The limits on the work for one query, so that queries do not keep a node from applying the log.</summary>
internal record QueryLimits
{
    /// <summary>The largest number of locks, sessions or claimants in one answer.</summary>
    public int MaxPageItems { get; init; } = 128;

    /// <summary>How many bytes of names and texts one answer may hold. A single item may be larger.</summary>
    public int MaxPageBytes { get; init; } = 48 * 1024;

    /// <summary>
    /// How many events or locks a node looks at for one answer. If that is not enough, the answer tells where to continue.
    /// </summary>
    public int MaxScanned { get; init; } = 2048;

    /// <summary>How many events of locks and sessions a node remembers.</summary>
    public int MaxEvents { get; init; } = 65_536;

    /// <summary>The items that fit into an answer, and at least the first.</summary>
    internal List<T> Page<T>(IEnumerable<T> items, Func<T, int> sizeOf, int mostBytes, out bool isComplete)
    {
        var page = new List<T>();
        var bytes = 0;
        foreach (var item in items)
        {
            bytes += sizeOf(item);
            isComplete = false;
            if (page.Count == MaxPageItems || (page.Count > 0 && bytes > mostBytes))
                return page;
            page.Add(item);
        }

        isComplete = true;
        return page;
    }
}
