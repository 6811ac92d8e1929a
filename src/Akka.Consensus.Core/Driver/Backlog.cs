using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.MultiPaxos;

namespace Akka.Consensus.Core.Driver;

/// <summary>
/// Decides which messages an overloaded role drops: during recovery, while its journal hangs, or when it is too slow. An actor's mailbox,
/// its stash and its pending writes are otherwise unbounded. Messages from other nodes and from clients may be dropped, because they are
/// resent; messages between the roles of a node may not. Not thread-safe.
/// </summary>
/// <param name="self">This node's id.</param>
/// <param name="limit">The maximum number of waiting messages.</param>
/// <param name="waiting">Returns the number of messages in the mailbox.</param>
internal sealed class Backlog(NodeId self, int limit, Func<int> waiting)
{
    private int _stashed;
    private int _unwritten;
    private int _periodic;

    /// <summary>Whether too much waits for the journal. The role then gets no ticks either: its resends would only pile up.</summary>
    public bool IsJournalBehind => _unwritten >= limit;

    /// <summary>An event starts waiting for the journal.</summary>
    public void Defer() => _unwritten++;

    /// <summary>An event is durable.</summary>
    public void Done() => _unwritten--;

    /// <summary>A message, or an outcome (null), starts waiting for the journal.</summary>
    /// <returns>False if it must be dropped instead.</returns>
    public bool TryDefer(IMessage? message)
    {
        if (!IsPeriodic(message))
            _unwritten++;
        else if (_periodic < limit)
            _periodic++;
        else
            return false;
        return true;
    }

    /// <summary>A message or an outcome has stopped waiting.</summary>
    public void Done(IMessage? message)
    {
        if (IsPeriodic(message))
            _periodic--;
        else
            _unwritten--;
    }

    /// <summary>Whether to drop a message.</summary>
    /// <param name="from">Its sender.</param>
    /// <param name="message">The message.</param>
    /// <param name="isRecovering">
    /// Whether the role is still replaying its journal. After that it asks again for everything it missed, also from its own node.
    /// </param>
    public bool ShouldDrop(RoleAddress from, IMessage message, bool isRecovering)
    {
        if (isRecovering)
            return ++_stashed > limit;
        var isOfApplication = message is ClientMessage || from.Role is Role.Client or Role.Participant;
        if (!isOfApplication && from.Node == self)
            return false;
        var mayNeedJournal = message is not GetAcceptedBallot;
        return (IsJournalBehind && mayNeedJournal) || (isOfApplication && waiting() >= limit);
    }

    /// <summary>
    /// Each tick causes these again, so they pile up for as long as a disk hangs. They have a limit of their own, because the role must
    /// keep running: it keeps the sessions alive.
    /// </summary>
    private static bool IsPeriodic(IMessage? message) => message is Prepare or Promise or Accepted or HeartbeatReply;
}
