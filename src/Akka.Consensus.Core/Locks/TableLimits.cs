using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Locks;

/// <summary>The limits on sessions and their locks. See also <see cref="SessionLimits"/>.</summary>
internal sealed record TableLimits : SessionLimits
{
    /// <summary>The limits of every group.</summary>
    public static TableLimits Standard { get; } = new();

    /// <summary>How many requests of one session may hold or wait for a lock.</summary>
    public int RequestsOfSession { get; init; } = 16_384;

    /// <summary>How many requests of all sessions together may hold or wait for a lock.</summary>
    public int Requests { get; init; } = 1_048_576;

    /// <summary>How many requests of one owner may hold the same lock.</summary>
    public int Reentries { get; init; } = 64;

    /// <summary>
    /// How many requests of owners that hold part of a lock may wait for more of it before all other waiters. Further ones go to the end of
    /// the queue.
    /// </summary>
    public int Upgrades { get; init; } = 1024;

    /// <summary>
    /// How many claims, places and holders a search for a deadlock looks at. A larger deadlock is not found, and its owners wait.
    /// </summary>
    public int DeadlockSteps { get; init; } = 65_536;

    /// <summary>
    /// How many bytes of memory the requests of one session may take that hold or wait for locks: enough for the largest number of requests
    /// with the longest names.
    /// </summary>
    public long BytesOfSession { get; init; } = 32 * MiB;

    /// <summary>
    /// How many bytes of memory the lock delays of one client may take. This includes the memory reserved for locks that it may still lose.
    /// </summary>
    public long DelayBytesOfClient { get; init; } = 16 * MiB;

    /// <summary>How many bytes of memory the lock delays of all clients together may take.</summary>
    public long DelayBytes { get; init; } = 128 * MiB;

    /// <summary>
    /// The locks of this many latest acquires stay objects; older ones may be packed. Unlike the other limits, this changes no answer.
    /// </summary>
    public int RecentLocks { get; init; } = 4096;
}
