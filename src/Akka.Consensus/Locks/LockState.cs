using Akka.Consensus.Core.Client;

namespace Akka.Consensus.Locks;

/// <summary>The state of a lock, as its handle knows it.</summary>
public enum LockState
{
    /// <summary>The lock is held.</summary>
    Held,

    /// <summary>
    /// The lock is held, but the cluster has not responded for half the session's time to live: start no new work under it.
    /// </summary>
    Suspended,

    /// <summary>The lock is lost: another owner may hold it. Final.</summary>
    Lost,

    /// <summary>The lock was released. Final.</summary>
    Released,
}

/// <summary>Why a lock was lost.</summary>
/// <param name="Reason">The kind of loss.</param>
/// <param name="By">The operator who force-released the lock or closed the session, or null.</param>
public sealed record Loss(LossReason Reason, string? By);
