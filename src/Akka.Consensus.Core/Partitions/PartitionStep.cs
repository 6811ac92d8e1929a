namespace Akka.Consensus.Core.Partitions;

/// <summary>What <see cref="PartitionPlan"/> asks its shell to do. Each kind names the calls that report its end.</summary>
internal enum PartitionAction
{
    /// <summary>Acquire the lock that announces this replica. Ends with <c>Joined</c> or <c>NotJoined</c>.</summary>
    Join,

    /// <summary>Release that lock. Ends with <c>Left</c>.</summary>
    Leave,

    /// <summary>List the partitions whose locks are held. Ends with <c>Listed</c>.</summary>
    List,

    /// <summary>Acquire a partition's lock if it is free. Ends with <c>Acquired</c> or <c>NotAcquired</c>.</summary>
    Acquire,

    /// <summary>Start a partition's worker. Ends with <c>Ended</c>.</summary>
    Start,

    /// <summary>Cancel a partition's worker.</summary>
    Cancel,

    /// <summary>Release a partition's lock. Ends with <c>Released</c>.</summary>
    Release,
}

/// <summary>An action, and the partition that it concerns, if any.</summary>
internal readonly record struct PartitionStep(PartitionAction Action, int Partition = 0);

/// <summary>Why a partition's lock was not granted.</summary>
internal enum PartitionRefusal
{
    /// <summary>Another replica holds it.</summary>
    Taken,

    /// <summary>The group did not respond, the session has ended, or this process may hold no more locks.</summary>
    Unavailable,
}
