using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Actors;

/// <summary>
/// Publishes the lock events that this node's learner applies while the node leads. Skips events applied at other times, including those
/// replayed after a restart. Not thread-safe: used only by the learner's actor, through all its restarts.
/// </summary>
/// <param name="group">The group's name.</param>
/// <param name="node">This node's id.</param>
/// <param name="leads">Returns whether this node leads now.</param>
/// <param name="publish">Publishes a message to the topic.</param>
internal sealed class LockEventPublisher(string group, string node, Func<bool> leads, Action<PublishedLockEvents> publish)
{
    // Fits easily into a frame of Akka.Remote.
    private const int MostBytes = 48 * 1024;

    private EventPosition _seen;

    /// <summary>Publishes the new events. Call it after each call of the learner, because the history is limited.</summary>
    public void Publish(History history)
    {
        var newest = history.Newest;
        if (newest <= _seen)
            return;
        if (leads())
            Send(history.After(_seen), after: _seen < history.Since ? history.Since : _seen);
        _seen = newest;
    }

    private void Send(IEnumerable<LockEvent> events, EventPosition after)
    {
        foreach (var piece in Pieces.Of(events, e => e.Size, MostBytes))
        {
            publish(new PublishedLockEvents(group, node, after, piece));
            after = piece[^1].Position;
        }
    }
}
