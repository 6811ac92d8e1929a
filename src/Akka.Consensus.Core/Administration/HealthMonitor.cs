using System.Collections.Immutable;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Administration;

/// <summary>
/// Decides each member's <see cref="MemberHealth"/>. Only the leader sees whose votes arrive, so it judges, and sends its verdicts with its
/// heartbeats. Not thread-safe.
/// </summary>
/// <remarks>
/// Under load no member has the newest entry. So a member must have what the leader had between one and two election timeouts ago.
/// </remarks>
internal sealed class HealthMonitor(NodeId self, GroupSettings settings, LeaderRole leader, Reconfigurer members)
{
    private readonly Dictionary<NodeId, TimeSpan> _votedAt = [];
    private Ballot _ballot = Ballot.Zero;
    private Sample _due = Sample.Empty;
    private Sample _next = Sample.Empty;
    private bool _wasReady;

    /// <summary>Whether this node's learner has said that it cannot go on.</summary>
    public bool IsHalted { get; set; }

    /// <summary>Until when the learner's word counts that it cannot take a snapshot.</summary>
    public TimeSpan CannotSnapshotUntil { get; set; } = TimeSpan.MinValue;

    /// <summary>Records the votes since the last tick. Call this before the leader's tick, which forgets them.</summary>
    /// <returns>The report for the next heartbeats.</returns>
    public HealthReport Tick(TimeSpan now)
    {
        if (leader.IsServing)
            Observe(now);
        if (!_wasReady && members.Autopilot.ManagesMembers)
            _wasReady = Status(now, id: 0).Health == MemberHealth.Healthy;
        return new HealthReport(leader.Applied, IsHalted, leader.IsServing ? Verdicts(now) : [])
        {
            Release = settings.Release,
            MayBootstrap = settings.MayBootstrap,
        };
    }

    /// <summary>The members, and the health of each. Call this only while the node serves as the leader.</summary>
    public MembersAnswer Describe(TimeSpan now, long number)
    {
        BeginBallot(now);
        var answer = members.Describe(now, number);
        var judged = answer.Membership.Members.Zip(answer.Progress, (member, known) => known with
        {
            Health = Judge(now, member, known),
            IsDrained = known.IsHeard && IsDrained(now, member.Id),
        });
        return answer with { Progress = [.. judged] };
    }

    /// <summary>This node's status, with the health of the voters and its own.</summary>
    public StatusAnswer Status(TimeSpan now, long id)
    {
        var status = leader.Status(now, id);
        var verdicts = leader.IsServing ? Verdicts(now)
            : !status.IsLeaderHeard || status.Leader.Node == self ? []
            : leader.Election.HealthReportOf(status.Leader.Node)?.Verdicts ?? [];
        return status with
        {
            Health = HealthOf(self, isHeard: true),
            CannotSnapshot = now < CannotSnapshotUntil,
            Voters = [.. status.Voters.Select(voter => voter with
            {
                Health = HealthOf(voter.Node, voter.IsHeard),
                Zone = ReportOf(voter.Node)?.Zone ?? "",
                MayBootstrap = ReportOf(voter.Node) is { MayBootstrap: true },
                IsDrained = voter.IsHeard && IsDrained(now, voter.Node),
            })],
        };

        HealthReport? ReportOf(NodeId node) => node == self ? leader.Election.Health : leader.Election.HealthReportOf(node);

        // A verdict may be older than this process, so what the node knows about itself comes first.
        MemberHealth HealthOf(NodeId node, bool isHeard)
        {
            if (node == self && (!leader.IsAdmitted || leader.Membership.Retired.Contains(self)))
                return MemberHealth.NotAdmitted;
            if (node == self && IsHalted)
                return MemberHealth.NotApplying;

            // It has not replaced its predecessor yet. A rollout that went on now would take a second voter away.
            if (node == self && leader.Membership.Members.Any(m => m.Role != MemberRole.Learner && NodeName.AreNamesakes(m.Id, self)))
                return MemberHealth.NotVoting;
            if (node == self && members.Autopilot.AwaitsReplacement(self, !_wasReady, leader.Membership, verdicts))
                return MemberHealth.NotVoting;
            return verdicts.FirstOrDefault(v => v.Member == node)?.Health ?? (isHeard ? MemberHealth.Unknown : MemberHealth.Silent);
        }
    }

    /// <summary>How many more voters may fail while a majority of them stays healthy.</summary>
    public static int ToleratedFailures(IReadOnlyCollection<MemberHealth> voters) =>
        Math.Max(0, voters.Count(health => health == MemberHealth.Healthy) - (voters.Count / 2) - 1);

    private List<HealthVerdict> Verdicts(TimeSpan now) =>
        [.. Describe(now, number: 0).Progress.Select(member => new HealthVerdict(member.Id, member.Health))];

    /// <summary>A drained node that has given its vote away answers no heartbeats. Only its greetings tell.</summary>
    private bool IsDrained(TimeSpan now, NodeId node) => node == self ? leader.Election.IsDrained
        : leader.Membership.IsVoter(node) ? leader.Election.WasDrained(node)
        : members.Autopilot.IsStopping(now, node);

    private MemberHealth Judge(TimeSpan now, Member member, MemberProgress known)
    {
        if (!known.IsHeard)
            return MemberHealth.Silent;
        if (member.Role != MemberRole.Voter)
            return known.Reached >= LogIndex.Max(_due.Applied, member.Since) ? MemberHealth.Healthy : MemberHealth.NotApplying;
        if (!Votes(now, member.Id))
            return MemberHealth.NotVoting;
        return Applies(member.Id) ? MemberHealth.Healthy : MemberHealth.NotApplying;
    }

    /// <summary>Compares with what was proposed, not with what was chosen: if most disks are full, nothing is chosen.</summary>
    private bool Votes(TimeSpan now, NodeId voter) => leader.Proposer.ProgressOf(voter) is { } acceptor && acceptor.Matched >= _due.Proposed
        && (acceptor.WasHeard || (_votedAt.TryGetValue(voter, out var at) && now - at < settings.ElectionTimeout));

    /// <summary>A voter with a slower state machine than the leader's is healthy while it advances.</summary>
    private bool Applies(NodeId voter) => ReportOf(voter) is not { } report || (!report.IsHalted
        && (report.Applied >= _due.Applied || (_due.AppliedBy.TryGetValue(voter, out var before) && report.Applied > before)));

    private HealthReport? ReportOf(NodeId voter) =>
        voter == self ? new HealthReport(leader.Applied, IsHalted, []) : leader.Election.HealthReportOf(voter);

    private void Observe(TimeSpan now)
    {
        BeginBallot(now);
        Invariant.Require(_due.Applied <= _next.Applied && _next.Applied <= leader.Applied, "The leader's applied index never decreases.");
        var voters = leader.Membership.Voters;
        foreach (var voter in voters)
        {
            // The votes of a process that has ended say nothing about its successor.
            if (!leader.Election.Hears(now, voter))
                _votedAt.Remove(voter);
            else if (leader.Proposer.ProgressOf(voter) is { WasHeard: true })
                _votedAt[voter] = now;
        }

        if (now - _next.At < settings.ElectionTimeout)
            return;
        var applied = voters.Where(v => leader.Election.Hears(now, v) && ReportOf(v) is not null)
            .ToImmutableDictionary(v => v, v => ReportOf(v)!.Applied);
        (_due, _next) = (_next, new Sample(now, leader.Proposer.Last, leader.Applied, applied));
    }

    private void BeginBallot(TimeSpan now)
    {
        if (_ballot == leader.Proposer.Ballot)
            return;
        (_ballot, _due) = (leader.Proposer.Ballot, Sample.Empty);
        _next = Sample.Empty with { At = now, Proposed = leader.Proposer.Last, Applied = leader.Applied };
        _votedAt.Clear();
    }

    /// <summary>How far the leader was at some time, and how far each voter had applied the log.</summary>
    private sealed record Sample(TimeSpan At, LogIndex Proposed, LogIndex Applied, ImmutableDictionary<NodeId, LogIndex> AppliedBy)
    {
        public static Sample Empty { get; } = new(default, LogIndex.Zero, LogIndex.Zero, []);
    }
}
