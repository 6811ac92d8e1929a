using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Locks;

/// <summary>The locks are granted. This can come long after the acquire, when its turn has come.</summary>
/// <param name="Token">The token of the lock; of several locks, that of the first.</param>
internal sealed record Granted(FencingToken Token) : Answer
{
    /// <summary>The tokens of the other locks, in the order of the request.</summary>
    public IReadOnlyList<FencingToken> Others { get; init; } = [];

    /// <summary>The note of the previous holder.</summary>
    public string? Note { get; init; }

    public override int Size => WireSize.Of(1 + Others.Count, Note) + WireSize.Nesting;

    public override long CountBytes() => 10 * Others.Count + Footprint.Of(Note);

    public override string ToString() =>
        $"Granted {string.Join(", ", Others.Prepend(Token))}{(Note is null ? "" : $", told '{Note}'")}";

    public bool Equals(Granted? other) =>
        other is not null && Token == other.Token && Note == other.Note && Others.SequenceEqual(other.Others);

    public override int GetHashCode() => Token.GetHashCode();
}

/// <summary>The lock is not free, so the request waits. The position in the queue counts from 1.</summary>
internal sealed record Queued(int Position) : Answer;

/// <summary>The lock is not free, and the request did not want to wait.</summary>
internal sealed record Denied(string Holder) : Answer
{
    public override int Size => WireSize.Of(Holder);

    public override long CountBytes() => Footprint.Of(Holder);
}

/// <summary>The lock is released.</summary>
internal sealed record Released : Answer;

/// <summary>The token is not the holder's. Nothing has changed.</summary>
internal sealed record NotHeld : Answer;

/// <summary>The acquire is withdrawn, and will never be granted (L6).</summary>
internal sealed record Cancelled : Answer;

/// <summary>A name is empty or too long, or the request contradicts itself.</summary>
internal sealed record BadName : Answer;

/// <summary>The session, its client, or all sessions together have reached a limit for locks.</summary>
/// <param name="Limit">The limit in <see cref="TableLimits"/> that the request would exceed.</param>
internal sealed record TooManyRequests(TableLimit Limit) : Answer;

/// <summary>The name is in use for something else: a lock, or a semaphore with another number of permits.</summary>
/// <param name="Name">The name.</param>
/// <param name="Permits">The permits of the existing semaphore; 0 for a lock.</param>
internal sealed record Mismatch(string Name, int Permits) : Answer
{
    public override int Size => WireSize.Of(1, Name);

    public override long CountBytes() => Footprint.Of(Name);
}

/// <summary>The owner already holds the lock as many times as <see cref="TableLimits.Reentries"/> allows.</summary>
internal sealed record TooManyReentries(string Name) : Answer
{
    public override int Size => WireSize.Of(Name);

    public override long CountBytes() => Footprint.Of(Name);
}

/// <summary>Waiting would cause a deadlock: a cycle of owners that wait for each other.</summary>
/// <param name="Cycle">A description of the cycle.</param>
internal sealed record Deadlock(string Cycle) : Answer
{
    public override int Size => WireSize.Of(Cycle);

    public override long CountBytes() => Footprint.Of(Cycle);
}

/// <summary>An operator has taken the lock away. This is sent unasked, after the grant.</summary>
internal sealed record Revoked(string By) : Answer
{
    public override int Size => WireSize.Of(By);
}
