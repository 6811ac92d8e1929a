using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Locks;

/// <summary>How an owner holds a lock, and what other owners may hold at the same time.</summary>
public enum LockMode
{
    /// <summary>One owner holds the lock, and no other owner holds it in any mode.</summary>
    Exclusive = 0,

    /// <summary>Several owners may hold the lock at the same time, but none exclusively. For readers.</summary>
    Shared = 1,

    /// <summary>
    /// Like <see cref="Shared"/>, but only one owner at a time may hold the lock in this mode. For a reader that may later acquire it
    /// exclusively.
    /// </summary>
    Upgradeable = 2,

    /// <summary>A number of permits of a semaphore.</summary>
    Permits = 3,
}

/// <summary>A lock that a request wants to acquire.</summary>
/// <param name="Name">The name of the lock or the semaphore.</param>
/// <param name="Mode">The mode in which the lock is wanted.</param>
public readonly record struct LockDemand(string Name, LockMode Mode = LockMode.Exclusive)
{
    /// <summary>How many permits of a semaphore are wanted; 0 for a lock.</summary>
    public int Count { get; init; }

    /// <summary>
    /// The total number of permits of the semaphore; 0 for a lock. The first request sets it. While the semaphore is in use, other requests
    /// must give the same number.
    /// </summary>
    public int Permits { get; init; }

    /// <inheritdoc/>
    public override string ToString() => Mode == LockMode.Permits ? $"{Name} ({Count} of {Permits})" : $"{Name} ({Mode})";

    /// <summary>Whether the values are within the bounds for messages, even if they make no sense.</summary>
    internal bool IsBounded =>
        ResourceName.IsBounded(Name) && Mode is >= LockMode.Exclusive and <= LockMode.Permits && Count >= 0 && Permits >= 0;

    /// <summary>Whether the values are valid.</summary>
    internal bool IsSound => ResourceName.IsValid(Name) && Mode switch
    {
        LockMode.Permits => Count >= 1 && Count <= Permits,
        LockMode.Exclusive or LockMode.Shared or LockMode.Upgradeable => Count == 0 && Permits == 0,
        _ => false,
    };
}
