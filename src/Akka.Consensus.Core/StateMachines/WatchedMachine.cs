using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;

namespace Akka.Consensus.Core.StateMachines;

/// <summary>What a proposer knows about one state machine. This node's own report is the first to be added. Not thread-safe.</summary>
internal sealed class WatchedMachine(NodeId self, GroupSettings settings)
{
    // In election timeouts: how long a report counts.
    private const int TimeoutsToStale = 3;

    private readonly SortedDictionary<NodeId, (MachineReport Report, TimeSpan At)> _reports = [];

    /// <summary>This node's last report.</summary>
    public MachineReport Own => _reports[self].Report;

    /// <summary>How many commands were admitted since this node's last report.</summary>
    public int Admitted { get; set; }

    /// <summary>The check that all running members have finished, and since when.</summary>
    public (LogIndex Check, TimeSpan At) Settled { get; set; }

    /// <summary>Since when the state machine is unavailable on this node; null if it is available.</summary>
    public TimeSpan? StoppedAt { get; private set; }

    /// <summary>What this node has proposed since its last election.</summary>
    public MachineTerm Term { get; set; } = new();

    public void Add(TimeSpan now, MachineReport report)
    {
        _reports[report.Node] = (report, now);
        if (report.Node == self)
            (Admitted, StoppedAt) = (0, report.IsServing ? null : StoppedAt ?? now);
    }

    /// <summary>Forgets the reports of former members.</summary>
    public void KeepMembers(Membership membership)
    {
        if (_reports.Count <= membership.Members.Length)
            return;
        foreach (var former in _reports.Keys.Where(node => node != self && membership.Find(node) is null).ToList())
            _reports.Remove(former);
    }

    /// <summary>The reports that still count, of all nodes.</summary>
    public IEnumerable<MachineReport> RecentReports(TimeSpan now) => _reports.Values.Where(r => IsRecent(now, r.At)).Select(r => r.Report);

    /// <summary>The members' reports that still count; null if this node's own does not.</summary>
    public VoterReports? Recent(TimeSpan now, Membership membership)
    {
        if (!IsRecent(now, _reports[self].At))
            return null;
        var ofMembers = RecentReports(now).Where(r => membership.Find(r.Node) is not null).ToList();
        return new VoterReports(Own, ofMembers.FindAll(r => membership.IsVoter(r.Node)), membership.Voters.Length)
        {
            OfMembers = ofMembers,
        };
    }

    /// <summary>Whether a node serves the state machine. A report from before this node stopped may predate the same problem.</summary>
    public bool IsServedBy(TimeSpan now, NodeId node)
    {
        if (!_reports.TryGetValue(node, out var last))
            return false;
        var isAfterOwnStop = StoppedAt is not { } stoppedAt || last.At > stoppedAt;
        return last.Report.IsServing && IsRecent(now, last.At) && isAfterOwnStop;
    }

    private bool IsRecent(TimeSpan now, TimeSpan at) => now - at < TimeoutsToStale * settings.ElectionTimeout;
}

/// <summary>What a leader has proposed for one state machine in its ballot. Another ballot starts with a new one.</summary>
internal sealed class MachineTerm
{
    /// <summary>When the last check was proposed, and the last check in the log before that.</summary>
    public (TimeSpan At, LogIndex LastCheck)? Proposed { get; set; }

    /// <summary>The last request of an operator whose entry was proposed.</summary>
    public long Request { get; set; }

    /// <summary>The last request of an operator that was refused after it had begun, and why.</summary>
    public (long Request, string Reason)? Refused { get; set; }

    /// <summary>The skip that waits for confirmations. Its hold is proposed, and no <see cref="ResumeMachine"/> after it.</summary>
    public PendingSkip? Skip { get; set; }

    /// <summary>The last <see cref="HoldCommand.Round"/> that was proposed.</summary>
    public LogIndex LastRound { get; set; }

    /// <summary>When an entry that ends a hold was last proposed.</summary>
    public TimeSpan? HoldEndedAt { get; set; }

    /// <summary>When each member's enrollment was last proposed.</summary>
    public Dictionary<NodeId, TimeSpan> EnrolledAt { get; } = [];
}
