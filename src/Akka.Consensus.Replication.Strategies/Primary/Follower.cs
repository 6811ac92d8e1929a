using Akka.Consensus.Replication.Wire;

namespace Akka.Consensus.Replication.Primary;

/// <summary>What the copy that serves knows of another one.</summary>
internal sealed class Follower
{
    /// <summary>How far it is; null before it has answered.</summary>
    public long? Position { get; set; }

    /// <summary>The number of the last question. Only one answer to it counts: another one would start a second exchange.</summary>
    public long Number { get; set; }

    /// <summary>Whether it has yet to answer the last message.</summary>
    public bool IsAsked { get; set; }

    /// <summary>When the last message was sent.</summary>
    public TimeSpan AskedAt { get; set; }

    /// <summary>When it last got the whole map.</summary>
    public TimeSpan? CopiedAt { get; set; }

    /// <summary>The parts of the map that it is getting; none if it is not getting any.</summary>
    public IReadOnlyList<Piece> Pieces { get; set; } = [];
}
