using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Locks;

/// <summary>The kinds of events of locks and sessions.</summary>
public enum LockEventKind
{
    /// <summary>A session was opened.</summary>
    Opened = 1,

    /// <summary>The client closed its session.</summary>
    Closed = 2,

    /// <summary>A session expired.</summary>
    Expired = 3,

    /// <summary>A request began to wait in the queue.</summary>
    Queued = 4,

    /// <summary>A request was granted the lock.</summary>
    Granted = 5,

    /// <summary>The lock was released.</summary>
    Released = 6,

    /// <summary>A waiting request was withdrawn.</summary>
    Cancelled = 7,

    /// <summary>
    /// The holder lost the lock: its session expired or was closed by an operator, or it held the lock for the longest time allowed.
    /// </summary>
    Lost = 8,

    /// <summary>An operator took the lock away from its holder.</summary>
    Revoked = 9,

    /// <summary>A request was refused, because waiting would have caused a deadlock.</summary>
    Deadlocked = 10,

    /// <summary>The lock delay after a loss has expired.</summary>
    DelayEnded = 11,

    /// <summary>An operator closed a session.</summary>
    Ended = 12,
}

/// <summary>An event of a lock or of a session.</summary>
/// <param name="Index">The log index of the event.</param>
/// <param name="Kind">The kind of the event.</param>
/// <param name="Name">The lock; empty for an event of a session.</param>
/// <param name="Owner">The request. For an event of a session, its sequence is 0.</param>
/// <param name="Token">The token of the grant; 0 if there is none.</param>
/// <param name="Text">More about the event, or null. For a session: its client, or the operator who closed it. For a lock: the value of the
/// request, the note of a release, the operator who took the lock away, or the cycle of a deadlock.</param>
public readonly record struct LockEvent(LogIndex Index, LockEventKind Kind, string Name, RequestId Owner, FencingToken Token, string? Text)
{
    /// <summary>The number of the event within its log entry, from 1.</summary>
    public int Part { get; init; }

    /// <summary>The position of the event among all events.</summary>
    public EventPosition Position => new(Index, Part);

    /// <summary>The largest size of the event in a message, in bytes.</summary>
    public int Size => WireSize.Of(6, Name, Text) + WireSize.Nesting;
}

/// <summary>A position among all events. One log entry can cause several events.</summary>
/// <param name="Index">The log index.</param>
/// <param name="Part">The number of the event within the log entry, from 1; <see cref="int.MaxValue"/> for the position after all of
/// them.</param>
public readonly record struct EventPosition(LogIndex Index, int Part) : IComparable<EventPosition>
{
    /// <summary>
    /// The position after all events, present and future. A query for events after it returns only how far the node has come.
    /// </summary>
    public static EventPosition End { get; } = After(new LogIndex(Command.MaxNumber));

    /// <summary>The position after all events of a log entry.</summary>
    public static EventPosition After(LogIndex index) => new(index, int.MaxValue);

    /// <inheritdoc/>
    public int CompareTo(EventPosition other) => (Index, Part).CompareTo((other.Index, other.Part));

    /// <summary>Order of events.</summary>
    public static bool operator <(EventPosition left, EventPosition right) => left.CompareTo(right) < 0;

    /// <summary>Order of events.</summary>
    public static bool operator >(EventPosition left, EventPosition right) => left.CompareTo(right) > 0;

    /// <summary>Order of events.</summary>
    public static bool operator <=(EventPosition left, EventPosition right) => left.CompareTo(right) <= 0;

    /// <summary>Order of events.</summary>
    public static bool operator >=(EventPosition left, EventPosition right) => left.CompareTo(right) >= 0;
}
