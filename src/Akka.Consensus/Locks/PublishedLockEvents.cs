using Akka.Consensus.Core.Locks;

namespace Akka.Consensus;

/// <summary>
/// Events of locks and sessions. The leader publishes them to the Distributed PubSub topic <see cref="Topic"/> if
/// <c>akka.consensus.publish-events</c> is on. Each message is sent once: it may be lost, and around a change of leader two nodes may
/// publish the same events.
/// </summary>
/// <param name="Group">The group's name.</param>
/// <param name="PublishedBy">The id of the node that published it.</param>
/// <param name="After">The position before the first of these events. If it is later than the last event that a subscriber received, the
/// subscriber has missed some: <see cref="IReplicatedLocks.ListEventsAsync"/> may still return them.</param>
/// <param name="Events">The events in log order; at least one.</param>
public sealed record PublishedLockEvents(string Group, string PublishedBy, EventPosition After, IReadOnlyList<LockEvent> Events)
{
    /// <summary>The name of the topic.</summary>
    public const string Topic = "akka.consensus.locks";
}
