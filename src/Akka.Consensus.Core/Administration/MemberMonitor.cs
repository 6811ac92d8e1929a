using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;

namespace Akka.Consensus.Core.Administration;

/// <summary>
/// What the leader of one ballot knows about the other nodes. It learns about voters from their votes, and asks the others. Only
/// progress depends on this, except for <see cref="IsReady"/>. Not thread-safe.
/// </summary>
internal sealed class MemberMonitor(LeaderRole leader, GroupSettings settings, TimeSpan electedAt)
{
    private readonly SortedDictionary<NodeId, (TimeSpan At, MemberReport Report)> _reports = [];
    private readonly SortedDictionary<NodeId, TimeSpan> _heardAt = [];
    private readonly SortedDictionary<NodeId, (TimeSpan First, TimeSpan Last)> _probed = [];
    private readonly SortedDictionary<NodeId, TimeSpan> _fullSince = [];
    private readonly SortedDictionary<NodeId, TimeSpan> _behindAt = [];
    private readonly HashSet<RoleAddress> _ready = [];
    private (TimeSpan At, LogIndex Committed) _sample = (electedAt, leader.Proposer.Committed);

    // The commit index of a moment ago. Under load, no node has the present one.
    private LogIndex _recent = leader.Proposer.Committed;

    /// <summary>The ballot.</summary>
    public Ballot Ballot { get; } = leader.Proposer.Ballot;

    private TimeSpan GiveUpAfter { get; } = new VoterTimes(settings.ElectionTimeout).Stopped;

    /// <summary>Asks the members that do not vote how far they are, and the roles whether they still need former voters.</summary>
    public void Tick(TimeSpan now, Membership membership, Effects effects)
    {
        if (now - _sample.At >= settings.ElectionTimeout / 2)
            (_recent, _sample) = (_sample.Committed, (now, leader.Proposer.Committed));
        foreach (var (id, _) in _probed.Where(s => now - s.Value.Last >= 2 * settings.ElectionTimeout).ToList())
            _probed.Remove(id);
        foreach (var id in _reports.Keys.Where(id => membership.Find(id) is null && !_probed.ContainsKey(id)).ToList())
        {
            _reports.Remove(id);
            _fullSince.Remove(id);
        }

        foreach (var id in _heardAt.Keys.Where(id => membership.Find(id) is null).ToList())
        {
            _heardAt.Remove(id);
            _behindAt.Remove(id);
        }

        Role[] asked = !membership.Former.IsEmpty ? [Role.RegisterAcceptor, Role.Coordinator, Role.CommitAcceptor]
            : membership.With(MemberRole.Leaving).Any() ? [Role.Coordinator, Role.CommitAcceptor]
            : [];
        foreach (var member in membership.Members)
        {
            _heardAt.TryAdd(member.Id, now);
            if (!_behindAt.TryAdd(member.Id, now) && !IsCaughtUp(now, member))
                _behindAt[member.Id] = now;

            // A leaving member that cannot store its stop-sign, with a full disk say, would never get ready.
            if (ProgressOf(now, member) is { IsHeard: true } progress
                && (member.Role != MemberRole.Leaving || progress.Reached >= member.Since))
                _heardAt[member.Id] = now;
            if (member.Role != MemberRole.Voter)
                effects.Send(RoleAddress.Acceptor(member.Id), membership.NoticeFor(member.Id));
            foreach (var role in asked.Where(role => !IsReady(member, role)))
                effects.Send(new RoleAddress(role, member.Id.Value), new GetReadiness(Ballot.Configuration));
        }
    }

    /// <summary>Takes an answer.</summary>
    public void Receive(TimeSpan now, RoleAddress from, IMessage message)
    {
        if (message is MemberReport report)
        {
            _reports[from.Node] = (now, report);
            if (report.IsFull)
                _fullSince.TryAdd(from.Node, now);
            else
                _fullSince.Remove(from.Node);
        }
        else if (message is Ready ready && ready.Configuration == Ballot.Configuration)
        {
            _ready.Add(from);
        }
    }

    /// <summary>Asks a node that is not a member whether it runs.</summary>
    /// <returns>False if it has been asked in vain for too long.</returns>
    public bool Probe(TimeSpan now, NodeId id, Effects effects)
    {
        if (!_probed.TryGetValue(id, out var asked))
        {
            if (_probed.Count == Membership.MaxMembers)
                return false;
            asked.First = now;
        }

        _probed[id] = (asked.First, now);
        effects.Send(RoleAddress.Acceptor(id), new MembershipNotice(Ballot.Configuration, Journal: null));
        if (now - asked.First < GiveUpAfter)
            return true;
        _probed.Remove(id);
        return false;
    }

    /// <summary>A recent report of a node that does not vote; null if there is none.</summary>
    public MemberReport? ReportOf(TimeSpan now, NodeId id) =>
        _reports.TryGetValue(id, out var last) && now - last.At < settings.ElectionTimeout ? last.Report : null;

    /// <summary>What is known about a member.</summary>
    public MemberProgress ProgressOf(TimeSpan now, Member member)
    {
        if (member.Role != MemberRole.Voter)
        {
            var report = _reports.GetValueOrDefault(member.Id).Report;
            return new MemberProgress(member.Id, ReportOf(now, member.Id) is { } fresh && fresh.Journal == member.Journal,
                report?.Applied ?? LogIndex.Zero);
        }

        var matched = leader.Proposer.Followers.FirstOrDefault(f => f.Member == member.Id)?.Matched ?? leader.Proposer.Committed;
        return new MemberProgress(member.Id, leader.Election.Hears(now, member.Id), LogIndex.Max(matched, LogIndex.Zero));
    }

    /// <summary>The version that a member runs; null if it is silent, because it may come back with another.</summary>
    public int? VersionOf(TimeSpan now, Member member) => !ProgressOf(now, member).IsHeard ? null
        : member.Role == MemberRole.Voter ? leader.Election.VersionOf(member.Id)
        : ReportOf(now, member.Id)?.Version;

    /// <summary>A member's version of the product; empty if it is silent.</summary>
    public string ReleaseOf(TimeSpan now, Member member) => !ProgressOf(now, member).IsHeard ? ""
        : member.Id == Ballot.Node ? settings.Release
        : member.Role == MemberRole.Voter ? leader.Election.HealthReportOf(member.Id)?.Release ?? ""
        : ReportOf(now, member.Id)?.Release ?? "";

    /// <summary>Whether a member answers, knows that it is one, lacks only the newest entries, and can take them.</summary>
    public bool IsCaughtUp(TimeSpan now, Member member) => ReportOf(now, member.Id) is not { IsFull: true }
        && ProgressOf(now, member) is { IsHeard: true } progress && progress.Reached >= LogIndex.Max(_recent, member.Since);

    /// <summary>Whether this leader has found a member caught up on every tick for some time.</summary>
    public bool HasKeptUp(TimeSpan now, NodeId id, TimeSpan time) => now - _behindAt.GetValueOrDefault(id, now) >= time;

    /// <summary>Whether a learner has taken no entries for longer than a snapshot under way would explain.</summary>
    public bool StaysFull(TimeSpan now, NodeId id) =>
        ReportOf(now, id) is not null && _fullSince.TryGetValue(id, out var since) && now - since >= GiveUpAfter;

    /// <summary>Whether this leader has led for some time. After an election timeout, every running voter has answered it.</summary>
    public bool HasLedFor(TimeSpan now, TimeSpan time) => now - electedAt >= time;

    /// <inheritdoc cref="DiskMonitor.IsLogSlow"/>
    public bool IsLogSlow(TimeSpan now) => leader.Proposer.IsLogSlow(now);

    /// <summary>For how long this leader has not heard from a member, at most since its election or the member's addition.</summary>
    public TimeSpan SilenceOf(TimeSpan now, Member member) => now - _heardAt.GetValueOrDefault(member.Id, now);

    /// <summary>Whether a member has been silent for so long that nobody should wait for it.</summary>
    public bool IsStopped(TimeSpan now, Member member) => SilenceOf(now, member) >= GiveUpAfter;

    /// <summary>Whether a member has said that the present voters have its unfinished transactions.</summary>
    public bool HasHandedOver(Member member) => IsReady(member, Role.Coordinator) && IsReady(member, Role.CommitAcceptor);

    /// <summary>Whether a member's role has said that it needs no voter of an earlier configuration.</summary>
    public bool IsReady(Member member, Role role) => _ready.Contains(new RoleAddress(role, member.Id.Value));
}
