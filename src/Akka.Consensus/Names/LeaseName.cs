namespace Akka.Consensus.Names;

/// <summary>Maps the names of leases to the names of their locks.</summary>
internal static class LeaseName
{
    /// <summary>The prefix of the name of a lease's lock.</summary>
    public const string Prefix = "akka.coordination.lease/";

    /// <summary>Returns the name of a lease's lock. Akka allows any shard id, so a name that is too long ends in its hash.</summary>
    /// <exception cref="ArgumentException">The name is empty.</exception>
    public static string ToLock(string lease) => lease.Length > 0
        ? SafeName.OfReserved(Prefix + lease)
        : throw new ArgumentException("The name of a lease must not be empty.", nameof(lease));

    /// <summary>Whether a lock of this name belongs to a lease and not to the application.</summary>
    public static bool IsReserved(string lockName) => lockName.StartsWith(Prefix, StringComparison.Ordinal);
}
