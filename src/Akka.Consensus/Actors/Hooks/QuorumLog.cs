using System.Collections.Immutable;
using Akka.Consensus.Actors.Setups;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Event;

namespace Akka.Consensus.Actors.Hooks;

/// <summary>What a member knows about its group at one moment.</summary>
/// <param name="Voters">The voters.</param>
/// <param name="Unreachable">Those that have not responded within the election timeout.</param>
/// <param name="Leader">The working leader; null if there is none.</param>
internal sealed record QuorumView(ImmutableArray<NodeId> Voters, ImmutableArray<NodeId> Unreachable, NodeId? Leader)
{
    /// <summary>The voters before a change that is not complete yet.</summary>
    public ImmutableArray<NodeId> Former { get; init; } = [];

    /// <summary>The voters that have announced their shutdown, or have left the Akka cluster gracefully.</summary>
    public ImmutableArray<NodeId> Stopped { get; init; } = [];

    /// <summary>Whether this node has left the Akka cluster.</summary>
    public bool HasExited { get; init; }

    public bool HasLearners { get; init; }

    public int Reachable => Voters.Length - Unreachable.Length;

    public int Majority => (Voters.Length / 2) + 1;
}

/// <summary>Logs each lasting change of the voters' reachability and of the quorum once. Not thread-safe.</summary>
internal sealed class QuorumLog(ConsensusSettings settings, ILoggingAdapter log, Func<QuorumView, Task<bool>> isBeingRemoved)
{
    private static readonly TimeSpan ShortWait = TimeSpan.FromSeconds(2);

    // Nodes are added within seconds in a normal start, which must not suggest disaster recovery.
    private static readonly TimeSpan LongWait = TimeSpan.FromSeconds(30);

    private readonly Episode _wait = new();
    private readonly Episode _notAdded = new();
    private readonly Episode _remembered = new();
    private readonly Dictionary<NodeId, Voter> _voters = [];
    private readonly Episode _noMajority = new();
    private readonly Episode _noLeader = new();
    private readonly Episode _otherCount = new();
    private readonly Episode _otherCountWithoutQuorum = new();
    private readonly Episode _replacement = new();
    private readonly Episode _change = new();
    private TimeSpan? _startedAt;
    private TimeSpan? _lastQuorumAt;
    private bool _hasHadQuorum;
    private bool _isStopJudged;

    private TimeSpan Timeout => settings.Limits.ElectionTimeout;

    private Remedies Remedies => settings.Setup.Remedies;

    private TimeSpan StartTime => 20 * Timeout;

    /// <summary>Call this with each tick while a node with a name is in no group, with the reason if one is known.</summary>
    public void WatchWait(TimeSpan now, string? reason)
    {
        if (_wait.IsDue(now, reason, ShortWait))
            log.Info("This node is in no group yet. {0}", reason);
        if (_remembered.IsDue(now, reason is Bootstrap.RemembersGroup or Bootstrap.LacksNames, LongWait))
            log.Warning("This node has waited {0:0} s for its group. {1}", LongWait.TotalSeconds, reason);
        if (_notAdded.IsDue(now, Bootstrap.IsForExistingGroup(reason) || _notAdded.IsReported, LongWait))
            log.Warning("This node has waited {0:0} s to be added to the group. {1}", LongWait.TotalSeconds, Remedies.NotAdded);
    }

    /// <summary>Call this with each tick, until the node shuts down.</summary>
    public void Watch(TimeSpan now, QuorumView view)
    {
        // An election is no outage, and nodes do not start at the same moment.
        _startedAt ??= now;

        // After a change of voters, a learner gets no responses until it has caught up. The voters report an outage sooner.
        var isLearner = !view.Voters.Contains(settings.NodeId);
        var patience = _lastQuorumAt is null || isLearner ? StartTime : 2 * Timeout;
        WatchSilence(now, view);
        WatchVoters(now, view, patience);
        WatchQuorum(now, view, patience);
        WatchChange(now, view);
        WatchCount(now, view);
    }

    /// <summary>Call this with each tick of a shutdown. Voters that shut down at the same time learn of each other only then.</summary>
    /// <param name="now">The time.</param>
    /// <param name="view">The group.</param>
    /// <param name="staying">How many other voters are reachable, and neither drained nor shutting down.</param>
    public void WatchShutdown(TimeSpan now, QuorumView view, int staying)
    {
        if (_isStopJudged)
            return;

        // The others close their connections to a member that has left, so later views would show them as unreachable.
        _isStopJudged = view.HasExited;

        // A voter that has only just fallen silent is busy, or this node has already left it. One that is down stays silent.
        WatchSilence(now, view);
        staying += view.Unreachable.Except(view.Stopped).Count(id => !_voters[id].Silence.IsReported);
        var isNeeded = view.Voters.Contains(settings.NodeId) && view.Reachable >= view.Majority && staying < view.Majority;
        if (!isNeeded || settings.Setup.IsLastToStop(view))
            return;
        _isStopJudged = true;
        _ = ReportLossAsync(view, isError: false,
            $"The group loses its quorum when this node stops: {staying} of {view.Voters.Length} voters will remain, and {view.Majority} "
            + "are needed. All locks will be lost unless enough voters return within session-ttl.", Remedies.StopLosesQuorum(view));
    }

    /// <summary>The rolling restart that removes this library must lose the quorum.</summary>
    private async Task ReportLossAsync(QuorumView view, bool isError, string loss, string remedy)
    {
        if (_hasHadQuorum && await isBeingRemoved(view).ConfigureAwait(false))
            log.Warning("{0} This is expected while Akka.Consensus is being removed: finish the rolling restart. Otherwise see "
                + "`akka-consensus status`.", loss);
        else if (isError)
            log.Error("{0} {1}", loss, remedy);
        else
            log.Warning("{0} {1}", loss, remedy);
    }

    private void WatchSilence(TimeSpan now, QuorumView view)
    {
        foreach (var id in _voters.Keys.Where(id => !view.Voters.Contains(id)))
            _voters.Remove(id);
        foreach (var id in view.Voters)
        {
            if (!_voters.TryGetValue(id, out var voter))
                _voters[id] = voter = new Voter { StartedAt = now };
            voter.Silence.IsDue(now, view.Unreachable.Contains(id), Timeout);
        }
    }

    private void WatchVoters(TimeSpan now, QuorumView view, TimeSpan patience)
    {
        foreach (var id in view.Voters)
        {
            var (voter, isUnreachable) = (_voters[id], view.Unreachable.Contains(id));
            if (!isUnreachable && voter.Outage.IsReported)
                log.Info("The voter {0} is reachable again.", id);

            // A rolling restart is no reason for a warning. A change of members erases the announcement, so only a response ends a stop.
            if (voter.IsStopped)
                voter.StartedAt = now;
            voter.IsStopped = view.Stopped.Contains(id) || (voter.IsStopped && isUnreachable);
            if (voter.Shutdown.IsDue(now, isUnreachable && voter.IsStopped, TimeSpan.Zero))
                log.Info("The voter {0} has shut down.", id);

            // A new process is busy, and its connections open one by one, so its first responses do not end its start.
            var isExcused = voter.IsStopped || now - voter.StartedAt < StartTime;
            if (voter.Outage.IsDue(now, isUnreachable, isExcused ? 120 * Timeout : patience))
                log.Warning("The voter {0} is unreachable. This node reaches {1} of {2} voters.", id, view.Reachable, view.Voters.Length);
        }
    }

    private void WatchQuorum(TimeSpan now, QuorumView view, TimeSpan patience)
    {
        if (view.Leader is { } leader)
        {
            if (_noMajority.IsReported || _noLeader.IsReported)
                log.Info("The quorum is available again after {0:0} s. {1} is the leader.",
                    (now - (_lastQuorumAt ?? _startedAt))?.TotalSeconds, leader);
            _lastQuorumAt = now;
        }

        // A leader can grant a lock and stop between two ticks. The responses of its majority count for longer.
        var hasMajority = view.Reachable >= view.Majority;
        _hasHadQuorum |= hasMajority || view.Leader is not null;
        if (_noMajority.IsDue(now, view.Leader is null && (!hasMajority || _noMajority.IsReported), patience))
        {
            _ = ReportLossAsync(view, isError: true,
                $"{(_hasHadQuorum ? "The quorum is lost" : "There is no quorum")}: this node reaches {view.Reachable} of "
                + $"{view.Voters.Length} voters, and needs {view.Majority}. It cannot grant locks or renew sessions.",
                Remedies.NoQuorum(view));
        }

        var electionTime = _lastQuorumAt is null ? StartTime : 5 * Timeout;
        if (_noLeader.IsDue(now, view.Leader is null && (hasMajority || _noLeader.IsReported), electionTime))
            log.Warning("This node can reach a majority of the voters, but no leader. Check the network, and see the other voters' logs.");
    }

    private void WatchChange(TimeSpan now, QuorumView view)
    {
        var isAutomatic = settings.Setup.ManagesMembers
            && settings.Limits is not { SwapsUnresponsiveVoters: false, AutoReplaceAfter: null };
        var isPending = isAutomatic && view is { HasLearners: true, Leader: not null, Unreachable.IsEmpty: false };
        if (_replacement.IsDue(now, isPending, 2 * Timeout))
        {
            log.Info("If the leader cannot reach {0} either, a learner takes its place (akka.consensus.auto-replace-after). Until then, "
                + "that learner and newly started ones are not ready.", view.Unreachable[0]);
        }

        if (_change.IsDue(now, !view.Former.IsEmpty, 10 * Timeout))
            log.Warning("The change of voters is not complete. {0}", Remedies.IncompleteChange(string.Join(", ", view.Former)));
    }

    private void WatchCount(TimeSpan now, QuorumView view)
    {
        var (wanted, present) = (settings.Setup.WantedVoters(view.Voters.Length), view.Voters.Length);
        if (_otherCountWithoutQuorum.IsDue(now, wanted != present && _noMajority.IsReported, TimeSpan.Zero))
        {
            log.Warning("akka.consensus.voters is {0}, but the group has {1} voters, and cannot change them without a quorum. Start {2} "
                + "with the same setting and the former data, and scale down only after the change. If that data is permanently lost, see "
                + "`akka-consensus recover --help`.", wanted, present, string.Join(", ", view.Unreachable));
        }

        if (_otherCount.IsDue(now, wanted != present && (view.Leader is not null || _otherCount.IsReported), 30 * Timeout))
        {
            log.Warning("akka.consensus.voters is {0}, but the group still has {1} voters. The number changes when every running member "
                + "has the same setting{2}.", wanted, present, wanted > present ? $", and {wanted} nodes have caught up" : "");
        }
    }

    private sealed class Voter
    {
        /// <summary>Never logged. It decides whether a shutdown of this node may count on the voter.</summary>
        public Episode Silence { get; } = new();

        public Episode Outage { get; } = new();

        public Episode Shutdown { get; } = new();

        public bool IsStopped { get; set; }

        /// <summary>When this node began to watch the voter, or the voter returned from a graceful stop.</summary>
        public TimeSpan StartedAt { get; set; }
    }
}
