using Akka.Consensus.Core.Support;
using Akka.Consensus.Lease;

namespace Akka.Consensus.Cli;

/// <summary>Checks lock names from the command line.</summary>
internal static class LockNames
{
    private const string NotAName = "A lock name must have 1 to 512 bytes of UTF-8.";

    /// <summary>Checks the name by the library's own rules.</summary>
    public static void Check(IReplicatedLocks locks, string name)
    {
        try
        {
            _ = locks.Get(name);
        }
        catch (ArgumentException)
        {
            throw new CliException(IsOfLease(name)
                ? $"Names that begin with '{ConsensusLease.LockNamePrefix}' are reserved for the application's leases. Choose another name."
                : NotAName, ExitCodes.Usage);
        }
    }

    /// <summary>Checks whether a lock can have this name. The lock of a lease can also be inspected and revoked.</summary>
    public static void CheckKnown(string? name)
    {
        if (name is not null && !ResourceName.IsValid(name))
            throw new CliException(NotAName, ExitCodes.Usage);
    }

    private static bool IsOfLease(string name) => name.StartsWith(ConsensusLease.LockNamePrefix, StringComparison.Ordinal);
}
