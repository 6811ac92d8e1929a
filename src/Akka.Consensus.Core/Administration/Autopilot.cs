using System.Collections.Immutable;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;

namespace Akka.Consensus.Core.Administration;

/// <summary>The next voters, and what becomes of those that stop voting.</summary>
internal sealed record VoterPlan(ImmutableArray<NodeId> Voters, MemberRole Dropped);

/// <summary>
/// Decides the changes of members that an operator would otherwise ask for, in a group whose nodes have names. They are ordinary changes
/// through the log, so they need a majority, and an id still has one journal. Not thread-safe.
/// </summary>
internal class Autopilot(Roster roster, GroupSettings settings)
{
    // A learner that was scaled away must not hold back the next upgrade of the format.
    private TimeSpan ForgetAfter => 600 * settings.ElectionTimeout;

    /// <summary>How long a voter may be unresponsive before it swaps roles with a learner. A restart takes less.</summary>
    protected virtual TimeSpan SwapAfter => 30 * settings.ElectionTimeout;

    /// <summary>The nodes to add as learners. A name that is in use has to fall silent first.</summary>
    public IEnumerable<NodeId> Newcomers(TimeSpan now, Membership present, MemberMonitor monitor) => roster.Newcomers(now)
        .Where(id => !present.UsedIds.Contains(id) && !HasRunningNamesake(now, id, present, monitor)).DistinctBy(NodeName.Of);

    /// <summary>The learners that have come back as another incarnation, or are gone for long.</summary>
    public IReadOnlyList<NodeId> Departed(TimeSpan now, Membership present, MemberMonitor monitor) =>
    [
        .. present.With(MemberRole.Learner).Where(m => monitor.IsStopped(now, m)
            && (HasRunningNamesake(now, m.Id, present, monitor) || monitor.SilenceOf(now, m) >= ForgetAfter))
            .Select(m => m.Id),
    ];

    /// <summary>The next change of the voters; null if none is due.</summary>
    public VoterPlan? Plan(TimeSpan now, Membership present, MemberMonitor monitor)
    {
        var voters = present.With(MemberRole.Voter).ToList();
        var ready = present.With(MemberRole.Learner).Where(m => monitor.IsCaughtUp(now, m)).Select(m => m.Id).ToList();
        ready.Sort(NodeName.Order);
        foreach (var lost in voters.Where(v => monitor.IsStopped(now, v)))
        {
            if (ready.FindAll(id => Succeeds(id, lost.Id)) is [var successor, ..])
                return new VoterPlan(present.Voters.Replace(lost.Id, successor), MemberRole.Leaving);
        }

        // A wrong suspicion costs no safety: the swap is a stop-sign, which a majority of the old voters chooses. The number of voters
        // stays, and one that the leader cannot reach gives way to one that has its log. The former voter stays a member, with its journal.
        var spares = Spares(ready, present);
        if (settings.SwapsUnresponsiveVoters && spares.Count > 0 && voters.Find(v => monitor.SilenceOf(now, v) >= SwapAfter) is { } absent)
            return new VoterPlan(present.Voters.Replace(absent.Id, spares[0]), MemberRole.Learner);
        if (!IsAgreed(now, present, monitor))
            return null;
        if (voters.Count < roster.Voters && spares.Count > 0)
            return new VoterPlan([.. present.Voters, .. spares.Take(roster.Voters - voters.Count)], MemberRole.Learner);
        if (!monitor.HasLedForElectionTimeout(now))
            return null;
        var silent = voters.FindAll(v => !monitor.ProgressOf(now, v).IsHeard);
        var last = (silent.Count > 0 ? silent : voters).Select(v => v.Id).Max(NodeName.Order);
        if (voters.Count > roster.Voters)
            return new VoterPlan(present.Voters.Remove(last), MemberRole.Learner);

        // A StatefulSet that shrinks takes away the last names, so the first ones vote.
        return silent.Count == 0 && spares is [var first, ..] && NodeName.Order.Compare(first, last) < 0
            ? new VoterPlan(present.Voters.Replace(last, first), MemberRole.Learner)
            : null;
    }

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
        // A change needs a majority of the former voters until it is complete.
        if (!present.Former.IsEmpty && !present.Former.Contains(node) && (isNew || present.IsVoter(node)))
            return true;
        if (present.IsVoter(node) || settings is { SwapsUnresponsiveVoters: false, AutoReplaceAfter: null })
            return false;
        var vacancies = verdicts.Count(v => v.Health == MemberHealth.Silent && present.IsVoter(v.Member));
        var healthy = verdicts.Where(v => v.Health == MemberHealth.Healthy && present.Find(v.Member)?.Role == MemberRole.Learner);
        return vacancies > 0 && (isNew || Spares(healthy.Select(v => v.Member), present).Take(vacancies).Contains(node));
    }

    /// <summary>Whether a learner is a later incarnation of a voter.</summary>
    protected virtual bool Succeeds(NodeId learner, NodeId voter) => NodeName.AreNamesakes(learner, voter);

    /// <summary>While a rollout changes the number, each leader would otherwise undo what the one before has done.</summary>
    protected virtual bool IsAgreed(TimeSpan now, Membership present, MemberMonitor monitor) =>
        present.Members.All(m => roster.Agrees(m.Id) || monitor.IsStopped(now, m));

    private static List<NodeId> Spares(IEnumerable<NodeId> learners, Membership present) =>
        [.. learners.Order(NodeName.Order).ExceptBy(present.Voters.Select(NodeName.Of), NodeName.Of)];

    private static bool HasRunningNamesake(TimeSpan now, NodeId id, Membership present, MemberMonitor monitor) =>
        present.Members.Any(m => NodeName.AreNamesakes(m.Id, id) && monitor.ProgressOf(now, m).IsHeard);
}
