using Akka.Consensus.Locks;

namespace Akka.Consensus.Replication;

/// <summary>What still works after the loss of the most important copy, before anybody does anything about it.</summary>
public enum Availability
{
    /// <summary>Neither reads nor writes.</summary>
    Down,

    /// <summary>Reads, but no writes.</summary>
    ReadOnly,

    /// <summary>Reads and writes, after a short time at most.</summary>
    ReadWrite,
}

/// <summary>What a strategy guarantees, and what it supports.</summary>
/// <remarks>
/// The strategies other than <c>paxos</c> have further limits.
/// <para>With <c>two-phase</c>, <c>three-phase</c> and <c>paxos-commit</c>:</para>
/// <list type="bullet">
/// <item>A write may have about 26 KiB with three copies, and 15 KiB with five. Each written key's name counts twice.</item>
/// <item>The voters need fixed addresses. If one moves during a write, those keys stay blocked until it returns to its former
/// address.</item>
/// <item>A copy that loses its journal is never refilled, so the map becomes read-only. To start again with an empty map, delete the
/// journals and snapshots of all copies.</item>
/// </list>
/// <para>With <c>master-slave</c> and <c>backups</c>, the first master is the voter whose id sorts first. A master that has lost its disk
/// serves nothing. <see cref="IReplicatedMap.PromoteAsync"/> has the rules for a promotion.</para>
/// <para>With <c>multi-master</c>, if a copy is lost before it has sent a write to all others, only gossip repairs them. Gossip fails if
/// the differences exceed one frame of Akka.Remote. In that case, restart the nodes that have the write. A key whose concurrent values
/// alone exceed a frame is repaired only by its next write.</para>
/// </remarks>
public sealed record Guarantees
{
    internal Guarantees()
    {
    }

    /// <summary>The strategy, as it is configured, such as <c>paxos</c>.</summary>
    public required string Strategy { get; init; }

    /// <summary>
    /// The strongest consistency at which it can be read: <see cref="Consistency.Linearizable"/>, and then all others are offered too, or
    /// <see cref="Consistency.Eventual"/>.
    /// </summary>
    public required Consistency Consistency { get; init; }

    /// <summary>
    /// Whether it has <see cref="IReplicatedMap.CompareAndSetAsync"/> and <see cref="IReplicatedMap.TransactAsync"/>.
    /// </summary>
    public required bool HasTransactions { get; init; }

    /// <summary>Whether every acknowledged write survives the loss of any one copy, with its disk.</summary>
    public required bool KeepsAcknowledgedWrites { get; init; }

    /// <summary>What still works when one copy is lost: the one that serves, if there is such a one.</summary>
    public required Availability AfterLoss { get; init; }

    /// <summary>Whether an operator must promote a copy after the loss of the one that serves.</summary>
    public required bool NeedsPromotion { get; init; }

    /// <summary>The limits of these guarantees, in a few sentences.</summary>
    public required string Limits { get; init; }
}
