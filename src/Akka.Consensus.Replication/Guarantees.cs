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
