using System.Collections.Immutable;
using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Core.Administration;

/// <summary>What a node that wants to stop has learned about its group.</summary>
/// <param name="Membership">The members.</param>
/// <param name="Health">The leader's verdict on each member.</param>
/// <param name="Reach">The voters that each voter can reach, including itself. Empty for a voter that did not respond.</param>
/// <param name="Stopping">The nodes in the queue of those that want to stop.</param>
/// <param name="IsFirst">Whether this process was the first in that queue, before the health was read.</param>
internal sealed record StopView(Membership Membership, IReadOnlyDictionary<NodeId, MemberHealth> Health, ILookup<NodeId, NodeId> Reach,
    IReadOnlyList<NodeId> Stopping, bool IsFirst);

/// <summary>Whether a node stops now, and a sentence that says why.</summary>
internal sealed record StopVerdict(bool MayStop, string Reason);

/// <summary>Decides when a voter that no learner has replaced can stop without costing the quorum. Not thread-safe.</summary>
/// <remarks>
/// <para>
/// Several nodes can be asked at the same time, and each would count on the others. So they queue in the log, and a voter stops only as
/// the first in the queue. A place is never released: it expires with its session, after the process has exited. The next node reads the
/// members' health after that, when the leader no longer counts the exited process. So every voter that the first node counts on is
/// either not stopping, or is behind it and will run this check without it.
/// </para>
/// <para>
/// This assumes that a session outlasts an election timeout, and that no voter fails during the few seconds of a shutdown. Only
/// availability depends on it. The exceptions are in <see cref="WhyWaitingIsUseless"/>.
/// </para>
/// </remarks>
/// <param name="self">This node.</param>
/// <param name="patience">How long a condition must last before it is no longer taken for a restart or an election.</param>
internal sealed class StopGuard(NodeId self, TimeSpan patience)
{
    private TimeSpan? _uselessSince;

    /// <summary>Decides on the newest view, which is null if no quorum has responded.</summary>
    /// <param name="now">The time.</param>
    /// <param name="view">The view.</param>
    /// <param name="isLearner">Whether this node is a learner according to its own log.</param>
    public StopVerdict Decide(TimeSpan now, StopView? view, bool isLearner = false)
    {
        if (view is null && isLearner)
            return new StopVerdict(MayStop: true, "This node does not vote.");
        var useless = WhyWaitingIsUseless(view);
        _uselessSince = useless is null ? null : _uselessSince ?? now;
        if (useless is not null && now - _uselessSince >= patience)
            return new StopVerdict(MayStop: true, useless);
        if (view is null)
            return new StopVerdict(MayStop: false, useless!);

        var present = view.Membership;

        // A change of voters needs a majority of the former and of the next voters too.
        var needing = new[] { present.Voters, present.Former, present.Target }.Where(voters => voters.Contains(self)).ToList();
        if (needing.Count == 0)
            return new StopVerdict(MayStop: true, "This node does not vote.");
        if (present.Voters.Length < VoterPolicy.FewestTolerant && !present.IsChanging)
            return new StopVerdict(MayStop: true, "A group of fewer than 3 voters is unavailable while a voter is stopped.");
        if (!view.IsFirst)
            return new StopVerdict(MayStop: false, $"{view.Stopping[0]} is stopping first.");
        if ((needing.Select(voters => FindShortage(view, voters)).FirstOrDefault(s => s is not null) ?? FindSplit(view)) is { } obstacle)
            return new StopVerdict(MayStop: false, obstacle);
        return new StopVerdict(MayStop: true, "The other voters form a quorum.");
    }

    /// <summary>Without these, uninstalling would not finish, and neither would the restart that repairs a node or a group.</summary>
    private string? WhyWaitingIsUseless(StopView? view)
    {
        if (view is null)
            return "This node cannot reach a quorum.";
        if (!view.Health.TryGetValue(self, out var own) || own != MemberHealth.Healthy)
            return "This node is unhealthy.";
        return view.Health.All(m => m.Value == MemberHealth.Silent || view.Stopping.Contains(m.Key))
            ? "All running members are stopping."
            : null;
    }

    private string? FindShortage(StopView view, ImmutableArray<NodeId> voters)
    {
        var left = HealthyOthers(view, voters);
        return VoterPolicy.KeepsQuorum(voters.Length, left)
            ? null
            : $"The group would lose its quorum. Of the voters {string.Join(", ", voters)}, the healthy ones left would be: "
              + $"{(left.Count == 0 ? "none" : string.Join(", ", left))}. Start or repair the others.";
    }

    /// <summary>
    /// Health shows only the links to the leader, which may be this node. Two restarted voters can both reach it and not each other, for
    /// as long as DNS caches their former addresses.
    /// </summary>
    private string? FindSplit(StopView view)
    {
        var voters = view.Membership.Voters;
        var left = HealthyOthers(view, voters);
        return VoterPolicy.KeepsQuorum(voters.Length, left, (a, b) => view.Reach[a].Contains(b) || view.Reach[b].Contains(a))
            ? null
            : $"The voters {string.Join(", ", left)} cannot reach each other. If this persists, check DNS and the network.";
    }

    private List<NodeId> HealthyOthers(StopView view, ImmutableArray<NodeId> voters) =>
        [.. voters.Where(id => id != self && view.Health.TryGetValue(id, out var health) && health == MemberHealth.Healthy)];
}
