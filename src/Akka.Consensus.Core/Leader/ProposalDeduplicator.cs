using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Leader;

/// <summary>
/// Passes commands to the proposer, but no retry of a command in progress. A client that waits long for an answer retries. If its command
/// is pending, or proposed in this ballot and not yet chosen, the first copy will be answered. Without this, a queue that takes longer than
/// clients wait would fill up with retries. Also limits slow commands: see <see cref="MaxSlow"/>. Not thread-safe.
/// </summary>
/// <remarks>
/// Exactly-once semantics do not depend on this: the session's window of answers provides them. Commands proposed in an earlier ballot may
/// be lost, so they are proposed again. The size is limited by the limits on pending and in-flight commands.
/// </remarks>
internal class ProposalDeduplicator(Proposer proposer)
{
    /// <summary>
    /// How many slow commands may be admitted and not yet applied. Keep-alives wait for them, so all together must take far less than the
    /// usual time to live.
    /// </summary>
    public const int MaxSlow = 256;

    private readonly Queue<LogIndex> _slow = new();
    private readonly Queue<CommandKey?> _order = new();
    private readonly HashSet<CommandKey> _known = [];
    private Ballot _ballot = Ballot.Zero;
    private LogIndex _settled;

    /// <summary>How many commands are pending or in flight.</summary>
    public int Count => _order.Count;

    /// <summary>Adds a command to the next batch, unless it is already in progress.</summary>
    /// <returns>False if this proposer does not lead, or if too much is pending.</returns>
    public virtual bool Propose(Command command)
    {
        if (proposer.Phase is not Phase.Leading)
            return false;
        RemoveChosen();
        var key = command.FindKey();
        if (key is { } wanted && _known.Contains(wanted))
            return true;
        var isSlow = command.MayBeSlow();
        if ((isSlow && _slow.Count == MaxSlow) || !proposer.Propose(command))
            return false;
        _order.Enqueue(key);
        if (isSlow)
            _slow.Enqueue(new LogIndex(_settled.Value + _order.Count));
        if (key is { } added)
            _known.Add(added);
        Invariant.Require(_settled.Value + _order.Count == proposer.Last.Value + proposer.Pending.Count,
            "Every command of a ballot passes through the deduplicator, in the order of the log.");
        return true;
    }

    /// <summary>This node's replica has applied the log up to an index.</summary>
    public void Applied(LogIndex upTo)
    {
        while (_slow.TryPeek(out var index) && index <= upTo)
            _slow.Dequeue();
    }

    /// <summary>A new ballot has begun. Commands proposed in the previous one may be lost.</summary>
    protected virtual void Begin() => _known.Clear();

    /// <summary>
    /// Removes chosen commands. After the log that phase 1 adopted, commands enter the log in the order in which they were proposed here.
    /// </summary>
    private void RemoveChosen()
    {
        if (_ballot != proposer.Ballot)
        {
            _ballot = proposer.Ballot;
            _settled = proposer.Adopted;
            _order.Clear();
            _slow.Clear();
            Begin();
        }

        for (; _settled < proposer.Committed; _settled = _settled.Next)
        {
            if (_order.TryDequeue(out var chosen) && chosen is { } key)
                _known.Remove(key);
        }
    }
}
