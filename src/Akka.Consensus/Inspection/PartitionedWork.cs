using Akka.Consensus.Locks;
using Akka.Consensus.Names;

namespace Akka.Consensus.Inspection;

/// <summary>The partitions of one process.</summary>
/// <param name="Node">Its node, or its host and process id.</param>
/// <param name="Session">Its session.</param>
/// <param name="IsLeaving">Whether it still has partitions, but no share, as when it is stopping.</param>
/// <param name="Partitions">In ascending order.</param>
internal sealed record PartitionOwner(string Node, long Session, bool IsLeaving, IReadOnlyList<int> Partitions);

/// <summary>A partitioned worker that at least one process runs.</summary>
/// <param name="Name">The worker's name.</param>
/// <param name="Count">The number of its partitions.</param>
/// <param name="Owners">Its replicas, the oldest session first.</param>
/// <param name="Unowned">The partitions without an owner, in ascending order.</param>
internal sealed record PartitionedWork(string Name, int Count, IReadOnlyList<PartitionOwner> Owners, IReadOnlyList<int> Unowned)
{
    public const string NoneKnown = "No process runs a partitioned worker.";

    private const int MaxRanges = 12;

    public static async Task<List<PartitionedWork>> ReadAsync(ConsensusInspector.Source source)
    {
        var held = await source.SearchAllAsync(PartitionName.Prefix).ConfigureAwait(false);
        return [.. held.GroupBy(one => PartitionName.Of(one.Name)).Select(locks => Of(locks.Key, [.. locks])).OfType<PartitionedWork>()];
    }

    public static IEnumerable<string> Lines(List<PartitionedWork> all) => all.Count == 0 ? [NoneKnown] :
    [
        .. Columns.Lines(
        [
            ["WORKER", "OWNER", "SESSION", "STATE", "COUNT", "PARTITIONS"],
            .. all.SelectMany(work => work.Owners
                .Select(owner => Row(work, owner.Node, $"{owner.Session}", StateOf(owner), owner.Partitions))
                .Concat(work.Unowned.Count == 0 ? [] : [Row(work, Words.None, Words.None, "unowned", work.Unowned)])),
        ]),
        $"Count: {Words.Count(all.Count, "worker")}, {Words.Count(all.Sum(work => work.Count), "partition")}, "
            + $"{all.Sum(work => work.Unowned.Count)} unowned",
    ];

    public static string StateOf(PartitionOwner owner) => owner.IsLeaving ? "leaving" : "active";

    /// <summary>The first ranges of ascending numbers, such as <c>0-3,7</c>.</summary>
    public static string Ranges(IReadOnlyList<int> partitions)
    {
        // The numbers of one range are all equally far from their places in the list.
        var ranges = partitions.Index().GroupBy(one => one.Item - one.Index, one => one.Item)
            .Select(range => range.Skip(1).Any() ? $"{range.First()}-{range.Last()}" : $"{range.First()}").ToList();
        return ranges.Count == 0 ? Words.None : string.Join(',', ranges.Take(MaxRanges)) + (ranges.Count > MaxRanges ? ",..." : "");
    }

    private static string[] Row(PartitionedWork work, string owner, string session, string state, IReadOnlyList<int> partitions) =>
        [work.Name, owner, session, state, $"{partitions.Count}", Ranges(partitions)];

    /// <returns>Null if the last replica stopped while the list was read.</returns>
    private static PartitionedWork? Of(PartitionName name, List<LockStatus> held)
    {
        if (held.Find(one => one.Name == name.Semaphore) is not { } semaphore)
            return null;
        var count = Math.Clamp(PartitionName.CountFor(semaphore.Permits), 0, WorkPartition.MaxCount);
        List<PartitionOwner> owners =
        [
            .. held.Where(one => one != semaphore).GroupBy(one => one.Session).OrderBy(own => own.Key).Select(own => new PartitionOwner(
                own.First().Node ?? Words.Process(own.First().Holder), own.Key, IsLeaving: !own.Any(one => name.IsReplica(one.Name)),
                [.. own.Select(one => PartitionName.PartitionOf(one.Name)).OfType<int>()])),
        ];
        var unowned = Enumerable.Range(0, count).Except(owners.SelectMany(owner => owner.Partitions));
        return new PartitionedWork(name.Worker, count, owners, [.. unowned]);
    }
}
