using System.Collections.Immutable;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;

namespace Akka.Consensus.Core.Administration;

/// <summary>The next voters, and what becomes of those that stop voting.</summary>
internal sealed record VoterPlan(ImmutableArray<NodeId> Voters, MemberRole Dropped);

/// <summary>
/// Decides all automatic changes of members, by applying the <see cref="VoterPolicy"/> to what the leader knows. They are ordinary changes
/// through the log, so they need a majority, and an id still has one journal. Not thread-safe.
/// </summary>
internal class Autopilot(Roster roster, GroupSettings settings)
{
    // So many members of each zone are kept beyond the limit on learners, because five voters in three zones need them.
    private const int MembersPerZone = 2;

    private readonly Dictionary<NodeId, TimeSpan> _downedAt = [];

    public VoterPolicy Policy { private get; init; } = settings.HasSeats
        ? new SeatVoterPolicy(roster.Self, roster.Voters, roster.Voters + roster.ExtraVoters)
        : new VoterPolicy(roster.Voters, roster.Voters + roster.ExtraVoters);

    /// <summary>Whether the nodes have names. Otherwise only <c>auto-replace-after</c> changes the members.</summary>
    public bool ManagesMembers => roster.Voters > 0;

    protected virtual VoterTimes Times => roster.Times;

    /// <summary>The Akka cluster has downed a node's process, so there is no reason to wait for it.</summary>
    public virtual void Downed(TimeSpan now, NodeId node)
    {
        foreach (var (old, _) in _downedAt.Where(downed => now - downed.Value > Times.Swap).ToList())
            _downedAt.Remove(old);
        _downedAt[node] = now;
    }

    /// <summary>The nodes to add as learners. A name that is in use has to fall silent first.</summary>
    public List<NodeId> Newcomers(TimeSpan now, Membership present, MemberMonitor monitor)
    {
        var added = new List<NodeId>();
        foreach (var (id, hello) in roster.Newcomers(now).OrderBy(greeting => greeting.Node, NodeName.Order))
        {
            var isNameFree = !HasRunningNamesake(now, id, present, monitor) && !added.Exists(other => NodeName.AreNamesakes(other, id));
            if (isNameFree && !present.UsedIds.Contains(id) && MayAdopt(hello, present) && IsNeeded(now, id, added, present, monitor))
                added.Add(id);
        }

        return added;
    }

    /// <summary>Whether a node that is older than this build may be waiting to be added.</summary>
    public bool ExpectsOlderNewcomer(TimeSpan now, Membership present, MemberMonitor monitor)
    {
        // A node that stands by greets only the members that it knows, until it has missed the leader for some time.
        var hasEnoughLearners = ManagesMembers && present.With(MemberRole.Learner).Count() >= settings.MaxLearners;
        return roster.ExpectsNewcomerBelow(Versions.Current)
            || (hasEnoughLearners && !monitor.HasLedFor(now, Times.Stopped + Times.Timeout));
    }

    /// <summary>The learners that have come back as another incarnation, are gone for long, or are gone and take the last place.</summary>
    public IReadOnlyList<NodeId> Departed(TimeSpan now, Membership present, MemberMonitor monitor) =>
    [
        .. present.With(MemberRole.Learner).Where(m => monitor.IsStopped(now, m) && (HasRunningNamesake(now, m.Id, present, monitor)
            || monitor.SilenceOf(now, m) >= Times.Forget || present.Members.Length == Membership.MaxMembers)).Select(m => m.Id),
    ];

    /// <summary>The next change of the voters; null if none is due.</summary>
    public VoterPlan? Plan(TimeSpan now, Membership present, MemberMonitor monitor)
    {
        var learners = present.With(MemberRole.Learner).Where(m => MayPromote(now, m.Id) && monitor.IsCaughtUp(now, m)).ToList();
        if (PlanRemoval(now, present, monitor, learners) is { } removal)
            return new VoterPlan(removal, MemberRole.Leaving);
        if (!ManagesMembers || IsGathering(now, present, monitor))
            return null;
        var lastStop = present.Voters.Max(voter => roster.StopOf(now, voter));
        var voters = present.With(MemberRole.Voter).Select(m => Describe(now, m.Id, AvailabilityOf(now, m, monitor)) with
        {
            StoppedEarlier = lastStop - roster.StopOf(now, m.Id) >= Times.Gather,
        }).ToList();
        var spares = Spares(learners.Select(m => m.Id), present).ConvertAll(id => Describe(now, id, Availability.Available));

        // No lock is granted during a change of voters, which takes several syncs. An optional one waits for fast disks.
        var isCalm = monitor.HasLedFor(now, Times.Timeout) && !monitor.IsLogSlow(now);
        var mayImprove = IsAgreed(now, present, monitor) && (voters.Count < roster.Voters || isCalm);

        // With seats, further voters add no copy of the state, so there is no hurry. Two slow ones would stop a healthy single voter.
        var warm = spares.FindAll(spare => !settings.HasSeats || monitor.HasKeptUp(now, spare.Id, Times.WarmUp));
        return (Policy.Replace(voters, spares) ?? (mayImprove ? Policy.Improve(voters, warm) : null)) is { } next
            ? new VoterPlan(next, MemberRole.Learner)
            : null;
    }

    /// <summary>
    /// Whether a change of voters still waits for a majority of the former ones to hand over their transactions. The wait is limited,
    /// because the locks may need the next change. The hand-over continues without it.
    /// </summary>
    public virtual bool AwaitsTransactions(TimeSpan now, Membership present, MemberMonitor monitor)
    {
        var former = present.Members.Where(m => present.Former.Contains(m.Id)).ToList();
        var isUrgent = present.Voters.Any(voter => now - roster.StopOf(now, voter) >= Times.HandOverPatience);
        return !VoterPolicy.KeepsQuorum(present.Former.Length, former.Where(monitor.HasHandedOver))
            && VoterPolicy.KeepsQuorum(present.Former.Length, former.Where(m => monitor.HasHandedOver(m) || !monitor.IsStopped(now, m)))
            && !monitor.HasLedFor(now, isUrgent ? Times.HandOverPatience : Times.Swap);
    }

    /// <summary>Whether a node has said that it has only just started, or returned from an outage.</summary>
    public bool IsOnProbation(TimeSpan now, NodeId node) => roster.Find(now, node) is { IsOnProbation: true };

    /// <summary>What to tell a stopping node. Call this only while no change of members is proposed and not yet applied.</summary>
    public virtual Advice AdviseStop(TimeSpan now, NodeId node, Membership present, MemberMonitor monitor)
    {
        // A change needs a majority of the former voters until it is complete.
        if (!present.IsVoter(node) && !present.Former.Contains(node) && !present.Target.Contains(node))
            return Advice.Released;
        var mayChange = present.IsChanging || IsGathering(now, present, monitor) || Plan(now, present, monitor) is not null;
        return mayChange ? Advice.Wait : Advice.NoSuccessor;
    }

    /// <summary>What to tell a node that wants to be added.</summary>
    public Advice AdviseNewcomer(TimeSpan now, Greeting newcomer, Membership present, MemberMonitor monitor) =>
        MayAdopt(newcomer.Hello, present) && !IsNeeded(now, newcomer.Node, [], present, monitor) ? Advice.StandBy : Advice.None;

    /// <summary>
    /// Whether a node must not be ready, because a voter has yet to be replaced. A rollout would stop the next voter, and lose the quorum.
    /// </summary>
    /// <param name="node">The node.</param>
    /// <param name="isNew">
    /// Whether it has not been ready since its start. Of the other learners, only the successors wait: one failed voter must not take
    /// most replicas of an application out of service.
    /// </param>
    /// <param name="present">The membership.</param>
    /// <param name="verdicts">The leader's verdicts.</param>
    public virtual bool AwaitsReplacement(NodeId node, bool isNew, Membership present, IReadOnlyList<HealthVerdict> verdicts)
    {
        if (!ManagesMembers)
            return false;

        // A change needs a majority of the former voters until it is complete.
        if (!present.Former.IsEmpty && !present.Former.Contains(node) && (isNew || present.IsVoter(node)))
            return true;
        if (present.IsVoter(node) || settings is { SwapsUnresponsiveVoters: false, AutoReplaceAfter: null })
            return false;
        var vacancies = verdicts.Count(v => v.Health == MemberHealth.Silent && present.IsVoter(v.Member));
        var healthy = verdicts.Where(v => v.Health == MemberHealth.Healthy && present.Find(v.Member)?.Role == MemberRole.Learner);
        return vacancies > 0 && (isNew || Spares(healthy.Select(v => v.Member), present).Take(vacancies).Contains(node));
    }

    /// <summary>Whether a member has said that it is drained, or is shutting down.</summary>
    public bool IsStopping(TimeSpan now, NodeId member) => roster.StopOf(now, member) is not null;

    /// <summary>Whether a learner is a later incarnation of a voter.</summary>
    protected virtual bool Succeeds(NodeId learner, NodeId voter) => NodeName.AreNamesakes(learner, voter);

    /// <summary>While a rollout changes the number, each leader would otherwise undo what the one before has done.</summary>
    protected virtual bool IsAgreed(TimeSpan now, Membership present, MemberMonitor monitor) =>
        present.Members.All(m => roster.Agrees(m.Id) || monitor.IsStopped(now, m));

    /// <summary>A node with a name must have said lately that it stays.</summary>
    protected virtual bool MayPromote(TimeSpan now, NodeId learner) =>
        !ManagesMembers || (roster.Find(now, learner) is not null && roster.StopOf(now, learner) is null);

    /// <summary>A restored group may be a drill. It must not take a node from the group that it came from.</summary>
    protected virtual bool MayAdopt(Hello newcomer, Membership present) =>
        present.Epoch == 0 || (!newcomer.IsSearching && (newcomer.OldestGroup == 0 || newcomer.OldestGroup == present.Group));

    /// <summary>Whether a node should be a member. Each learner costs the voters a copy of all their traffic.</summary>
    protected virtual bool IsNeeded(TimeSpan now, NodeId node, List<NodeId> added, Membership present, MemberMonitor monitor)
    {
        if (present.Members.Any(m => NodeName.Of(m.Id) == NodeName.Of(node)))
            return true;

        // A stopping voter cannot wait until the members that have just left count as stopped.
        var isUrgent = present.Voters.Any(voter => roster.StopOf(now, voter) is not null) && monitor.HasLedFor(now, Times.Gather);
        var staying = present.Members.Where(m => isUrgent ? roster.Find(now, m.Id) is not null : !monitor.IsStopped(now, m))
            .Select(m => m.Id).Where(id => roster.StopOf(now, id) is null).Concat(added).ToList();

        // The last place is kept for a member that returns with an empty data directory.
        if (staying.Count >= Membership.MaxMembers - 1)
            return false;
        var voters = roster.Voters + roster.ExtraVoters;
        var hasAFirstName = staying.Count(other => NodeName.Order.Compare(other, node) < 0) < voters;
        var zone = roster.Find(now, node)?.Zone ?? "";
        var isZoneShort = zone.Length > 0 && staying.Select(other => roster.Find(now, other)?.Zone).Distinct().Count() <= voters
            && staying.Count(other => (roster.Find(now, other)?.Zone ?? zone) == zone) < MembersPerZone;
        return staying.Count - voters < settings.MaxLearners || hasAFirstName || isZoneShort;
    }

    /// <summary>Replaces a voter that has lost its journal, or has been unresponsive for <c>auto-replace-after</c>.</summary>
    private ImmutableArray<NodeId>? PlanRemoval(TimeSpan now, Membership present, MemberMonitor monitor, List<Member> learners)
    {
        foreach (var lost in present.With(MemberRole.Voter).Where(voter => ManagesMembers && monitor.IsStopped(now, voter)))
        {
            if (learners.Find(learner => Succeeds(learner.Id, lost.Id)) is { } successor)
                return present.Voters.Replace(lost.Id, successor.Id);
        }

        var silent = present.With(MemberRole.Voter).FirstOrDefault(voter => monitor.SilenceOf(now, voter) >= settings.AutoReplaceAfter);
        var spare = learners.Where(learner => !present.Voters.Any(voter => NodeName.AreNamesakes(voter, learner.Id))).MinBy(m => m.Since);
        return silent is null || spare is null ? null : present.Voters.Replace(silent.Id, spare.Id);
    }

    /// <summary>Whether a voter is stopping, and the leader may not know yet who else stops, or who can take its place.</summary>
    private bool IsGathering(TimeSpan now, Membership present, MemberMonitor monitor)
    {
        var stops = present.Voters.Select(voter => now - roster.StopOf(now, voter)).OfType<TimeSpan>().ToList();
        if (stops.Count == 0)
            return false;
        var learners = present.With(MemberRole.Learner).Where(m => MayPromote(now, m.Id)).ToLookup(m => monitor.IsCaughtUp(now, m));
        var isOneAwaited = learners[true].Count() < stops.Count && (learners[false].Any() || roster.ExpectsNewcomer(present));
        return !monitor.HasLedFor(now, Times.Gather) || stops.Min() < (isOneAwaited ? Times.HandOverPatience : Times.Gather);
    }

    private Availability AvailabilityOf(TimeSpan now, Member voter, MemberMonitor monitor)
    {
        if (monitor.SilenceOf(now, voter) >= Times.Absence && (settings.SwapsUnresponsiveVoters || roster.HasShutDown(voter.Id)))
            return Availability.Gone;
        var isDowned = _downedAt.TryGetValue(voter.Id, out var at) && now - at < Times.Swap;
        if (settings.SwapsUnresponsiveVoters && monitor.SilenceOf(now, voter) >= (isDowned ? Times.Timeout : Times.Swap))
            return Availability.Lost;
        if (roster.StopOf(now, voter.Id) is not null)
            return Availability.Stopping;
        return monitor.ProgressOf(now, voter).IsHeard ? Availability.Available : Availability.Unresponsive;
    }

    private Candidate Describe(TimeSpan now, NodeId node, Availability availability) => roster.Find(now, node) is { } hello
        ? new Candidate(node, availability, hello.Zone) { IsOnProbation = hello.IsOnProbation }
        : new Candidate(node, availability);

    private static List<NodeId> Spares(IEnumerable<NodeId> learners, Membership present) =>
        [.. learners.Order(NodeName.Order).ExceptBy(present.Voters.Select(NodeName.Of), NodeName.Of)];

    private static bool HasRunningNamesake(TimeSpan now, NodeId id, Membership present, MemberMonitor monitor) =>
        present.Members.Any(m => NodeName.AreNamesakes(m.Id, id) && monitor.ProgressOf(now, m).IsHeard);
}
