using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Leader;

/// <summary>
/// The leadership transfer of a leader that is about to stop, so that clients need not wait for an election timeout. The leader takes no
/// new commands, sends the whole log to the follower that is furthest ahead, and asks it to take over. If that follower does not, the
/// leader asks the next one.
/// </summary>
/// <remarks>
/// Ongaro, "Consensus: Bridging Theory and Practice" (2014), §3.10. Safety does not depend on it: any node may start a ballot at any time.
/// A node that was asked to leave keeps voting until it stops, but does not lead. If there is no leader for as long as a transfer may
/// take, the request counts as withdrawn. Not thread-safe.
/// </remarks>
internal class HandOver(GroupSettings settings)
{
    private readonly QuorumLatency _latency = new(memory: 10 * settings.ElectionTimeout);
    private readonly SortedSet<NodeId> _asked = [];
    private TimeSpan? _leaderlessSince;
    private TimeSpan _patience;
    private Step _step;
    private TimeSpan _began;
    private TimeSpan? _askedAt;
    private NodeId _successor;
    private NodeId? _wanted;

    private enum Step
    {
        Staying,
        Draining,
        Asking,
        Over,
    }

    /// <summary>Whether this node was asked to leave.</summary>
    public bool IsLeaving => _step != Step.Staying;

    /// <summary>Whether this node still leads and looks for a successor. It takes no new commands.</summary>
    public bool IsUnderWay => _step is Step.Draining or Step.Asking;

    /// <summary>
    /// Whether this node was asked to leave and no longer leads. Either another node leads, or no successor was found in time.
    /// </summary>
    public bool IsOver => _step == Step.Over;

    /// <summary>For how many state machines a node could not answer. The fewer, the earlier it is asked.</summary>
    public Func<NodeId, int> Drawbacks { private get; set; } = _ => 0;

    private TimeSpan Limit => 4 * _patience;

    /// <summary>Starts the transfer: this node is about to stop.</summary>
    /// <param name="now">The time on the node's monotonic clock.</param>
    /// <param name="isLeader">Whether this node leads. If not, there is nothing to transfer.</param>
    /// <param name="wanted">The only node to ask, if this node stays and an operator wants another leader; otherwise null.</param>
    public void Begin(TimeSpan now, bool isLeader, NodeId? wanted = null)
    {
        if (!IsLeaving || wanted is null)
            _wanted = wanted;
        if (IsLeaving)
            return;
        _step = isLeader ? Step.Draining : Step.Over;
        _began = now;
        _asked.Clear();
        _leaderlessSince = null;

        // A successor must store its ballot and get a promise before this node can notice it. If the next follower were asked sooner, or
        // this node led again, their ballots would compete. So the wait follows the speed of the group.
        var (shortest, longest) = (settings.ElectionTimeout / 4, settings.ElectionTimeout);
        _patience = isLeader ? TimeSpan.FromTicks(Math.Clamp(3 * _latency.Slowest.Ticks, shortest.Ticks, longest.Ticks)) : shortest;
    }

    /// <summary>Takes the next step if possible, or gives up. Call this after every event that may allow a step.</summary>
    /// <param name="now">The time on the node's monotonic clock.</param>
    /// <param name="proposer">The proposer of this node.</param>
    /// <param name="hears">Whether a node was heard from within the election timeout.</param>
    /// <param name="effects">Takes the messages.</param>
    public void Proceed(TimeSpan now, Proposer proposer, Func<NodeId, bool> hears, Effects effects)
    {
        if (proposer.IsEstablished)
            _latency.Observe(now, proposer.Rounds);
        if (!IsUnderWay)
            return;
        if (!proposer.IsEstablished || now - _began >= Limit)
            End();
        else if (_step == Step.Draining)
            Drain(now, proposer, hears, effects);
        else if (_askedAt is not { } asked || now - asked >= _patience)
            Ask(now, Next(proposer, hears), proposer.Ballot, effects);
    }

    /// <summary>A node refuses to take over, so the next one is asked at once.</summary>
    public void Refused(NodeId node, Ballot ballot, Ballot own)
    {
        if (_step == Step.Asking && node == _successor && ballot == own)
            _askedAt = null;
    }

    /// <summary>If this node has not stopped and there is no leader for too long, it may lead again.</summary>
    public void Tick(TimeSpan now, bool isContent)
    {
        _leaderlessSince = IsOver && !isContent ? _leaderlessSince ?? now : null;
        if (now - _leaderlessSince >= Limit)
            _step = Step.Staying;
    }

    /// <summary>Asks a node to take over.</summary>
    protected virtual void SendTakeOver(NodeId successor, Ballot ballot, Effects effects) =>
        effects.Send(RoleAddress.Proposer(successor), new TakeOver(ballot));

    private void End() => _step = _wanted is null ? Step.Over : Step.Staying;

    private void Drain(TimeSpan now, Proposer proposer, Func<NodeId, bool> hears, Effects effects)
    {
        var next = Next(proposer, hears);
        if (next is null || (proposer.IsQuiet && next.Matched == proposer.Last) || now - _began >= _patience)
            Ask(now, next, proposer.Ballot, effects);
    }

    private void Ask(TimeSpan now, Progress? next, Ballot own, Effects effects)
    {
        if (next is null)
        {
            End();
            return;
        }

        _step = Step.Asking;
        _askedAt = now;
        _successor = next.Member;
        var isFirstRequest = _asked.Add(_successor);
        Invariant.Require(isFirstRequest, "A hand-over asks each node at most once.");
        SendTakeOver(_successor, own, effects);
    }

    /// <summary>The follower with the fewest drawbacks and the longest log, of those that are alive and were not asked yet.</summary>
    private Progress? Next(Proposer proposer, Func<NodeId, bool> hears) =>
        proposer.Followers.Where(f => f.IsAlive && hears(f.Member) && !_asked.Contains(f.Member) && f.Member == (_wanted ?? f.Member))
            .MaxBy(f => (-Drawbacks(f.Member), f.Matched));
}
