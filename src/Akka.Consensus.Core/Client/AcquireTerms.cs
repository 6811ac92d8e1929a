using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Client;

/// <summary>The terms of an acquire that the client itself enforces.</summary>
internal readonly record struct AcquireTerms
{
    /// <summary>How long to wait in the queue; null for no limit.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>
    /// How long to wait for the group's first answer if <see cref="Timeout"/> is shorter: a caller that does not want to wait for another
    /// holder still wants to know whether there is one.
    /// </summary>
    public TimeSpan AnswerWithin { get; init; }

    /// <summary>
    /// The maximum time to hold the lock; null for no limit. Then the lock is lost, by the client's clock, and the client reports this to
    /// the group. If it cannot, its session expires.
    /// </summary>
    public TimeSpan? MaxHold { get; init; }

    /// <summary>
    /// When the lock is lost at the latest, by the client's clock. Set when an owner upgrades a lock whose hold time is limited; otherwise
    /// null.
    /// </summary>
    public TimeSpan? HoldUntil { get; init; }

    /// <summary>The session in which the owner already holds a lock: the acquire fails in any other. Null for any session.</summary>
    public SessionId? Within { get; init; }

    /// <summary>When a lock that is granted now is lost at the latest; null for no limit.</summary>
    public TimeSpan? EndOfHold(TimeSpan now) => Deadline.After(now, MaxHold) is { } end && !(HoldUntil < end) ? end : HoldUntil;
}
