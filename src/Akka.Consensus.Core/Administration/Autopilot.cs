using System.Collections.Immutable;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Core.Administration;

/// <summary>The next voters, and what becomes of those that stop voting.</summary>
internal sealed record VoterPlan(ImmutableArray<NodeId> Voters, MemberRole Dropped);

/// <summary>
/// Decides the changes of members that an operator would otherwise ask for, in a group whose nodes have names. They are ordinary changes
/// through the log, so they need a majority, and an id still has one journal. Not thread-safe.
/// </summary>
internal class Autopilot(Roster roster, TimeSpan timeout)
{
    // A learner that was scaled away must not hold back the next upgrade of the format.
    private const int TimeoutsToForgetLearner = 600;

    /// <summary>The nodes to add as learners. A name that is in use has to fall silent first.</summary>
    public IEnumerable<NodeId> Newcomers(TimeSpan now, Membership present, MemberMonitor monitor) => roster.Newcomers(now)
        .Where(id => !present.UsedIds.Contains(id) && !HasRunningNamesake(now, id, present, monitor)).DistinctBy(NodeName.Of);

    /// <summary>The learners that have come back as another incarnation, or are gone for long.</summary>
    public IReadOnlyList<NodeId> Departed(TimeSpan now, Membership present, MemberMonitor monitor) =>
    [
        .. present.With(MemberRole.Learner).Where(m => monitor.IsStopped(now, m)
            && (HasRunningNamesake(now, m.Id, present, monitor) || monitor.SilenceOf(now, m) >= TimeoutsToForgetLearner * timeout))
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

        if (!IsAgreed(now, present, monitor))
            return null;
        var spares = ready.ExceptBy(voters.Select(v => NodeName.Of(v.Id)), NodeName.Of).ToList();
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

    /// <summary>Whether a learner is a later incarnation of a voter.</summary>
    protected virtual bool Succeeds(NodeId learner, NodeId voter) => NodeName.AreNamesakes(learner, voter);

    /// <summary>While a rollout changes the number, each leader would otherwise undo what the one before has done.</summary>
    protected virtual bool IsAgreed(TimeSpan now, Membership present, MemberMonitor monitor) =>
        present.Members.All(m => roster.Agrees(m.Id) || monitor.IsStopped(now, m));

    private static bool HasRunningNamesake(TimeSpan now, NodeId id, Membership present, MemberMonitor monitor) =>
        present.Members.Any(m => NodeName.AreNamesakes(m.Id, id) && monitor.ProgressOf(now, m).IsHeard);
}
