using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Partitions;

/// <summary>
/// The replicas of one worker, in the order that decides who runs it. Of a lock, they are its holder and its waiters. Of a partitioned
/// worker, they are the announcements, and the first ones each run one partition of the remainder.
/// </summary>
/// <param name="Name">The name of the lock, or of the partitioned worker's semaphore.</param>
/// <param name="Kind">Workers of one kind are spread evenly among themselves too.</param>
/// <param name="Sessions">The replicas.</param>
/// <param name="Holders">How many of the first replicas hold something that the others do not.</param>
internal sealed record Line(string Name, string Kind, IReadOnlyList<SessionId> Sessions, int Holders)
{
    // From this share on, a remainder adds at most a quarter to a replica's load. That is not worth a move.
    private const int LargeShare = 4;

    /// <summary>Equal for lines that have the same replicas.</summary>
    public string Members { get; } = string.Join(',', Sessions.Select(session => session.Value).Order());

    /// <summary>Whether another order would move anything. It is unclear what a replica holds that is in the line twice.</summary>
    public bool IsMovable { get; } = Holders > 0 && Holders < Sessions.Count && Sessions.Distinct().Count() == Sessions.Count;

    /// <summary>The line of a partitioned worker; null if it has no remainder that is worth a move.</summary>
    public static Line? OfPartitions(string name, int count, IReadOnlyList<SessionId> replicas) =>
        count < LargeShare * replicas.Count ? new Line(name, $"{count}", replicas, count % replicas.Count) : null;
}
