using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Core.Administration;

/// <summary>A stopping node's wait for the leader, which gives its vote to a learner. Not thread-safe.</summary>
/// <remarks>
/// A learner waits too, because its promotion may already be proposed. The leader releases a node only when no change is pending, and no
/// leader promotes a node that keeps announcing its stop. So a released node is in no quorum, however many nodes stop at the same time.
/// <para>A node that gets no answer stops anyway, which can cost only availability.</para>
/// </remarks>
internal sealed class VoteHandOver(LeaderRole leader, Roster roster, bool hasSeats = false)
{
    private Advice _advice = Advice.Wait;
    private TimeSpan? _lastLeaderAt;

    /// <summary>Announces the stop, unless that is done already.</summary>
    public void Begin(TimeSpan now) => roster.StoppingSince ??= now;

    /// <summary>The node stays after all.</summary>
    public void Cancel() => (roster.StoppingSince, _advice) = (null, Advice.Wait);

    public void Tick(TimeSpan now)
    {
        if (!leader.HasLeader)
            return;
        if (now - _lastLeaderAt >= roster.Times.Stopped)
            roster.BeginProbation(now);
        _lastLeaderAt = now;
    }

    /// <summary>Takes a reply to this node's greeting.</summary>
    public void Receive(NodeId from, Advice advice)
    {
        // A reply without advice answers a greeting from before the stop.
        if (advice != Advice.None && roster.StoppingSince is not null && from == leader.Leader.Node)
            _advice = advice;
    }

    /// <summary>The leader's advice, or <see cref="Advice.None"/> if there is no point in waiting for it.</summary>
    public Advice StateAt(TimeSpan now)
    {
        var present = leader.Membership;
        var hasNoChoice = !present.IsChanging && present.Members.Length == present.Voters.Length
            && present.Voters.Length <= (hasSeats ? 1 : VoterPolicy.FewestTolerant) && !roster.ExpectsNewcomer(present);

        // A former leader stays while it keeps the sessions alive, because the election of its successor is slow.
        var isLeaderless = now - (_lastLeaderAt ?? roster.StoppingSince) >= roster.Times.HandOverPatience && !leader.Fallback.IsInUse(now);
        var isOverdue = now - roster.StoppingSince >= roster.Times.LongestHandOver;
        return _advice == Advice.Wait && (roster.Voters == 0 || hasNoChoice || isLeaderless || isOverdue) ? Advice.None : _advice;
    }
}
