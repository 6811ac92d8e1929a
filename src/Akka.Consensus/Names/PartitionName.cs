using System.Globalization;
using System.Text;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Names;

/// <summary>
/// The names of the locks of a partitioned worker. In the order of a listing, they are one lock for each partition, one semaphore, and one
/// lock for each replica.
/// </summary>
/// <remarks>Replicas of different releases share these locks, so the names and the number of permits must never change.</remarks>
/// <param name="Worker">The worker's name.</param>
internal readonly record struct PartitionName(string Worker)
{
    public const string Prefix = "akka.consensus.partitions/";
    public const int MaxBytes = 256;

    private const char Separator = '#';

    // More than all sessions of a group, so that the replicas' permits never leave too few for the partitions.
    private const int SparePermits = 1_000_000;

    /// <summary>The beginning of all these names.</summary>
    public string Start => $"{Prefix}{Worker}{Separator}";

    /// <summary>Sorts after all partitions, and before the semaphore.</summary>
    public string AfterPartitions => $"{Start}:";

    public string Semaphore => $"{Start}all";

    /// <exception cref="ArgumentException">The name is invalid.</exception>
    public static PartitionName Checked(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return ResourceName.IsValid(name) && Encoding.UTF8.GetByteCount(name) <= MaxBytes && !name.Contains(Separator)
            ? new PartitionName(name)
            : throw new ArgumentException(
                $"The name of a partitioned worker must have 1 to {MaxBytes} bytes of UTF-8, and no '{Separator}'.", nameof(name));
    }

    public static bool IsReserved(string lockName) => lockName.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>The worker to which a lock with <see cref="Prefix"/> belongs.</summary>
    public static PartitionName Of(string lockName) => new(lockName[Prefix.Length..].Split(Separator)[0]);

    /// <summary>The semaphore's permits say how many partitions there are.</summary>
    public static int PermitsFor(int count) => SparePermits + count;

    /// <inheritdoc cref="PermitsFor"/>
    public static int CountFor(int permits) => permits - SparePermits;

    public string OfPartition(int index) => string.Create(CultureInfo.InvariantCulture, $"{Start}{index:D4}");

    public string OfReplica(long id) => string.Create(CultureInfo.InvariantCulture, $"{Start}replica-{id:x16}");

    public bool IsReplica(string lockName) => lockName.StartsWith($"{Start}replica-", StringComparison.Ordinal);

    /// <summary>The partition of one of a worker's locks; null for its other locks.</summary>
    public static int? PartitionOf(string lockName) =>
        int.TryParse(lockName.AsSpan(lockName.LastIndexOf(Separator) + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var index)
            ? index
            : null;
}
