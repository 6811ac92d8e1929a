using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Names;

/// <summary>Maps the names of leases to the names of their locks.</summary>
internal static class LeaseName
{
    /// <summary>The prefix of the name of a lease's lock.</summary>
    public const string Prefix = "akka.coordination.lease/";

    /// <summary>Returns the name of a lease's lock.</summary>
    /// <exception cref="ArgumentException">The name is empty, too long, or not valid text.</exception>
    public static string ToLock(string lease)
    {
        var name = Prefix + lease;
        if (lease.Length > 0 && ResourceName.IsValid(name))
            return name;
        throw new ArgumentException(
            $"The lease name '{lease}' is invalid. "
            + $"It must have 1 to {ResourceName.MaxBytes - Prefix.Length} bytes of UTF-8.", nameof(lease));
    }

    /// <summary>Whether a lock of this name belongs to a lease and not to the application.</summary>
    public static bool IsReserved(string lockName) => lockName.StartsWith(Prefix, StringComparison.Ordinal);
}
