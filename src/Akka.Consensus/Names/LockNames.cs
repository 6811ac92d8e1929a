using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Names;

/// <summary>Rejects invalid lock names before a request is sent.</summary>
internal static class LockNames
{
    /// <summary>Checks the name of a lock that an application wants to acquire.</summary>
    /// <exception cref="ArgumentException">The name is invalid or reserved.</exception>
    public static void Check(string name, string parameter)
    {
        ArgumentNullException.ThrowIfNull(name, parameter);
        if (!ResourceName.IsValid(name))
            throw new ArgumentException($"The name of a lock must have 1 to {ResourceName.MaxBytes} bytes of UTF-8.", parameter);
        if (LeaseName.IsReserved(name))
            throw new ArgumentException($"'{name}' is the lock of an Akka.Coordination lease. Use the lease.", parameter);
        if (ElectionName.IsReserved(name))
            throw new ArgumentException($"'{name}' is the lock of an election. Use GetElection.", parameter);
        if (PartitionName.IsReserved(name))
            throw new ArgumentException($"'{name}' is the lock of a partitioned worker. Choose another name.", parameter);
        if (ScheduleName.IsReserved(name))
            throw new ArgumentException($"'{name}' is the lock of a scheduled job. Choose another name.", parameter);
        if (MemberLocks.Includes(name) && ClusterLocks.NamesMember(name))
            throw new ArgumentException($"'{name}' is reserved for a member of an Akka cluster. Choose another name.", parameter);
    }

    /// <summary>Whether the name is that of a lease, an election, a partitioned worker, a scheduled job or the downing provider.</summary>
    public static bool IsReserved(string name) => ReservedPrefixOf(name) is not null;

    /// <summary>The prefix that makes a name reserved; null for a name of the application.</summary>
    public static string? ReservedPrefixOf(string name) =>
        LeaseName.IsReserved(name) ? LeaseName.Prefix
        : ElectionName.IsReserved(name) ? ElectionName.Prefix
        : PartitionName.IsReserved(name) ? PartitionName.Prefix
        : ScheduleName.IsReserved(name) ? ScheduleName.Prefix
        : ClusterLocks.IsReserved(name) ? ClusterLocks.Prefix
        : null;

    /// <summary>Checks several locks that are to be acquired together, and returns them.</summary>
    /// <exception cref="ArgumentException">They cannot be acquired together.</exception>
    public static IReadOnlyList<LockDemand> Checked(IEnumerable<LockDemand> demands, string parameter)
    {
        ArgumentNullException.ThrowIfNull(demands, parameter);
        LockDemand[] all = [.. demands];
        foreach (var demand in all)
        {
            Check(demand.Name, parameter);
            if (!demand.IsSound)
                throw new ArgumentException(
                    $"The request for '{demand.Name}' is invalid: {demand.Mode}, {demand.Count} of {demand.Permits} permits.", parameter);
        }

        return all.Length is >= 1 and <= Acquire.MaxDemands && all.Select(d => d.Name).Distinct(StringComparer.Ordinal)
            .Count() == all.Length
            ? all
            : throw new ArgumentException($"A request must name 1 to {Acquire.MaxDemands} locks, each only once.", parameter);
    }

    /// <summary>Checks the name in a query. It may be reserved, but must be valid text of a valid length.</summary>
    /// <exception cref="ArgumentException">The name is invalid.</exception>
    public static void CheckQuestion(string? name, string parameter)
    {
        if (name is not null && !ResourceName.IsBounded(name))
            throw new ArgumentException($"The name of a lock must have 1 to {ResourceName.MaxBytes} bytes of UTF-8.", parameter);
    }
}
