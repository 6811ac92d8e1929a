using Akka.Consensus.Actors.Setups;
using Akka.Consensus.Client;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Locks;
using Akka.Consensus.Transactions.Runtime;

namespace Akka.Consensus.Inspection;

/// <summary>Puts the state of a group into sentences.</summary>
internal static class Diagnosis
{
    public static GroupSummary Of(GroupStatus status, bool hasQuorum, Contention? contention)
    {
        var voters = status.Members.Count;
        var remedies = Remedies.ForGroup(status.HasSeats);

        // A node reports itself as unreachable until it may vote.
        var starting = status.Members.FirstOrDefault(m => m.Id == status.AnsweredBy && !m.Reachable);
        string[] ofStart = starting is null ? [] : [$"{starting.Id} does not vote yet. If it has not just started, see its log."];
        if (!hasQuorum)
        {
            var silent = status.Members.Where(m => !m.Reachable && m != starting).Select(m => m.Id).ToList();
            var reachable = status.Members.Where(m => m.Reachable).ToList();

            // That is also how an ordinary failover looks, and it needs no repair.
            var hasMajority = VoterPolicy.KeepsQuorum(voters, reachable);
            string[] remedy = hasMajority ? ["A change of leader takes a few seconds. If this lasts longer, see the nodes' logs."]
                : silent.Count > 0 ? [$"{status.AnsweredBy} cannot reach {string.Join(", ", silent)}. {remedies.UnreachableMajority}"]
                : [];
            return new GroupSummary(IsHealthy: false, hasMajority
                    ? $"No leader responds, although {reachable.Count} of the {voters} voters are reachable. No lock is granted."
                    : $"The group has no quorum. No lock is granted until {voters / 2 + 1} of the {voters} voters are available.",
                [.. SecondGroup.Problems(status.ForeignMembers), .. status.DatabaseProblem, .. ofStart, .. remedy], status, contention)
            {
                LacksQuorum = true,
            };
        }

        var sick = status.Members.Where(m => m.Health is not (MemberHealth.Healthy or MemberHealth.Unknown) || !m.Reachable).ToList();
        List<string> problems =
        [
            .. SecondGroup.Problems(status.ForeignMembers),
            .. status.DatabaseProblem,
            .. ofStart,
            .. sick.Where(m => m != starting).Select(m => m.Reachable
                ? $"{m.Id} is not healthy. {HealthReading.Fault(m.Health)}"
                : $"{m.Id} is unreachable. {remedies.UnreachableVoter}"),
            .. status.StateMachines.Where(m => m.Problem is not null).GroupBy(m => m.Problem!, m => m.Node)
                .Select(nodes => $"On {string.Join(", ", nodes)}: {nodes.Key.TrimEnd('.')}."),
            .. status.TransactionProblems.Where(problem => !ParticipantProblems.IsNotice(problem)),
        ];
        return new GroupSummary(problems.Count == 0,
            $"Locks are served by {voters - sick.Count} of {Words.Count(voters, "voter")}. "
            + $"{HealthReading.ToleranceSentence(status.ToleratedFailures)}{DescribeZones(voters, [.. status.Members.Except(sick)])}",
            problems, status, contention);
    }

    public static IReadOnlyList<string> NoticesOf(GroupStatus status) =>
    [
        .. status.Members.Where(m => m.IsDrained).Select(m => $"{m.Id} is drained, or is shutting down. Restart it to undo a drain."),
        .. BootstrapNotices(status),
        .. status.TransactionProblems.Where(ParticipantProblems.IsNotice),
    ];

    private static IReadOnlyList<string> BootstrapNotices(GroupStatus status) =>
        string.Join(", ", status.Members.Where(m => m.MayBootstrap).Select(m => NodeName.Of(new Core.NodeId(m.Id)))) is [_, ..] names
            ? [$"Bootstrapping is still allowed on {names}. Nodes that start with empty data directories could create a second group. "
                + "Set akka.consensus.join = on (the option Join, or node --join) on every node, in a rolling restart."]
            : [];

    public static string Of(Contention? contention) => contention switch
    {
        null => "Lock contention is shown after all voters are upgraded.",
        { Blockers: [var worst, ..] } => $"Requests are waiting for {Words.Count(contention.Count, "lock")}. The top blocker is "
            + $"{Who(worst)} at '{worst.Name}', with {Words.Count(worst.Waiting, "request")} waiting for "
            + $"{Words.AtLeast(worst.Waited, worst.IsWaitedPartial)} in total.",
        _ => "No requests are waiting for a lock.",
    };

    public static string Of(DownedMember member) => member.IsUpAgain
        ? $"{member.Address} is up again. Its previous instance was removed for this reason: {member.Reason}"
        : $"{member.Address} was downed. {member.Reason}";

    public static string Who(RootBlocker blocker) => blocker.Holder is { } holder
        ? Words.Who(holder) + (blocker.IsInCycle ? " (in a deadlock)" : "")
        : "a lock delay";

    /// <summary>A warning if no quorum has confirmed a reading; else null.</summary>
    public static string? Caveat<T>(Reading<T> reading) =>
        reading.IsConfirmed ? null : "No quorum has confirmed this. "
            + $"It is the last state known to {reading.AnsweredBy}, and may be out of date."
            + (reading.MinimumAge is { } age ? $" That node has had no leader for {Words.Of(age)}." : "");

    private static string DescribeZones(int voters, List<MemberStatus> healthy)
    {
        var zones = healthy.Select(voter => voter.Zone).OfType<string>().Distinct().ToList();
        var critical = zones.FindAll(zone => !VoterPolicy.KeepsQuorum(voters, healthy.Where(voter => voter.Zone != zone)));
        if (critical.Count > 0)
            return $" The loss of the zone {string.Join(" or ", critical.Select(zone => $"'{zone}'"))} would cost the quorum.";
        return zones.Count > 0 && healthy.TrueForAll(voter => voter.Zone is not null) ? " It can tolerate the loss of any one zone." : "";
    }
}
