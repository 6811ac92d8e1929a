using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Names;

/// <summary>Maps the names of elections to the names of their locks.</summary>
internal static class ElectionName
{
    /// <summary>
    /// The prefix of the name of an election's lock. <see cref="IReplicatedLocks.Get"/> rejects such names, because the holder of such a
    /// lock is an elected leader.
    /// </summary>
    public const string Prefix = "akka.consensus.election/";

    /// <summary>Returns the name of an election's lock.</summary>
    /// <exception cref="ArgumentException">The name is empty, too long, or not valid text.</exception>
    public static string ToLock(string election)
    {
        ArgumentNullException.ThrowIfNull(election);
        var name = Prefix + election;
        if (election.Length > 0 && ResourceName.IsValid(name))
            return name;
        throw new ArgumentException(
            $"The election name '{election}' is invalid. "
            + $"It must have 1 to {ResourceName.MaxBytes - Prefix.Length} bytes of UTF-8.", nameof(election));
    }

    /// <summary>Whether a lock of this name belongs to an election and not to the application.</summary>
    public static bool IsReserved(string lockName) => lockName.StartsWith(Prefix, StringComparison.Ordinal);
}
