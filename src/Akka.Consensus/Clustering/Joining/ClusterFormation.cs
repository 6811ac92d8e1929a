using System.Diagnostics;
using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Clustering.Joining;

/// <summary>
/// Decides which node forms the Akka cluster. Akka leaves this to the first seed node. Without that node, a majority could elect a leader,
/// but clients could not connect. And if that node reaches no other for a moment, it forms a second cluster beside the first. Here the
/// leader of the log forms the cluster. This needs a majority, and happens only if no member of a cluster is known, because two clusters
/// never merge. With our downing provider a lock excludes a second founder, so the first name may form it. That member becomes the
/// oldest, and a StatefulSet restarts it last. Used once.
/// </summary>
/// <param name="system">The ActorSystem that is to join.</param>
/// <param name="announce">Takes a line when this node forms the cluster.</param>
internal sealed class ClusterFormation(ActorSystem system, Action<string> announce)
{
    // A voter that has been silent for this long is down, not only busy.
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(system);
    private readonly HashSet<string> _outside = [];
    private readonly Stopwatch _sure = Stopwatch.StartNew();
    private readonly Stopwatch _mayFormFor = new();
    private readonly ClusterJoiner _joiner = new(system, Cluster.Cluster.Get(system).Settings.SeedNodes);
    private readonly bool _hasLock = ConsensusDowningProvider.IsUsedBy(system);

    private ReplicatedLocks Locks => system.WithExtension<ReplicatedLocks, ReplicatedLocksProvider>();

    /// <summary>Returns when this node is in a cluster, or has formed one.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        var consensus = Consensus.Get(system);
        while (_joiner.IsOutside)
        {
            if (!consensus.IsVoter)
                _joiner.Join(consensus.Peers.Discovery.Found.Addresses);
            else if (await JoinOrFormAsync(consensus.Settings.NodeId.Value, stop).ConfigureAwait(false))
                return;
            await Task.Delay(Pause, stop).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Whether certainly no voter is in a cluster: either all voters have reported it, or, after some time, a majority, including every
    /// reachable voter.
    /// </summary>
    /// <param name="status">The last answer.</param>
    /// <param name="outside">The voters that reported that no voter is in a cluster.</param>
    /// <param name="sure">How long no voter has reported otherwise.</param>
    internal static bool MayForm(GroupStatus status, IReadOnlySet<string> outside, TimeSpan sure) =>
        status.Members.All(m => outside.Contains(m.Id))
        || (sure > Silence && outside.Count * 2 > status.Members.Count && status.Members.All(m => !m.Reachable || outside.Contains(m.Id)));

    /// <summary>The nodes whose responses show that they are in no cluster.</summary>
    /// <remarks>
    /// A response lists only the voters, so a learner's says nothing about that learner. Another node than this one may be such a
    /// responder, because a relay responds in place of the node that was asked (see <see cref="Core.Client.Detour"/>).
    /// </remarks>
    /// <param name="answers">The responses.</param>
    /// <param name="self">This node, which knows that it is outside.</param>
    internal static HashSet<string> OutsideOf(IEnumerable<GroupStatus> answers, string self) =>
    [
        .. answers.Where(answer => answer.AnsweredBy == self || answer.Members.Any(m => m.Id == answer.AnsweredBy))
            .Where(answer => !answer.Members.Any(m => m.IsMember)).Select(answer => answer.AnsweredBy),
    ];

    /// <summary>
    /// A voter that has joined reports no member until one is up. With our provider it registers, and downs the members that keep it from
    /// being up, so its cluster is worth waiting for. Without, that cluster may stay stuck.
    /// </summary>
    private HashSet<string> FindOutside(List<GroupStatus> answers) =>
        OutsideOf(answers.Where(answer => !(_hasLock && answer.HasJoined)), Consensus.Get(system).Settings.NodeId.Value);

    /// <summary>Each voter reports the members as it sees them itself. The first answer says which others are worth waiting for.</summary>
    private async Task<List<GroupStatus>> AskVotersAsync(CancellationToken stop)
    {
        var consensus = Consensus.Get(system);
        var self = consensus.Peers.Identity.Membership.IsKnown ? consensus.Settings.NodeId : default(NodeId?);
        if (await TryGetStatusAsync(self, stop).ConfigureAwait(false) is not { Members.Count: > 0 } first)
            return [];
        var others = first.Members.Where(m => m.Reachable && m.Id != first.AnsweredBy).Select(m => TryGetStatusAsync(new(m.Id), stop));
        return [first, .. (await Task.WhenAll(others).ConfigureAwait(false)).OfType<GroupStatus>().Where(s => s.Members.Count > 0)];
    }

    private async Task<GroupStatus?> TryGetStatusAsync(NodeId? voter, CancellationToken stop)
    {
        try
        {
            return await Locks.GetStatusAsync(voter, Patience, stop).ConfigureAwait(false);
        }
        catch (Exception unanswered) when (unanswered is ConsensusUnavailableException or ConsensusOverloadedException)
        {
            return null;
        }
    }

    /// <returns>Whether this node has formed the cluster.</returns>
    private async Task<bool> JoinOrFormAsync(string id, CancellationToken stop)
    {
        if (await AskVotersAsync(stop).ConfigureAwait(false) is not [var status, ..] answers)
            return false;
        var members = answers.SelectMany(answer => answer.Members).Where(m => m.IsMember).ToList();
        if (members.Count > 0 || (_hasLock ? status.Leader is null : answers.Exists(answer => answer.Leader != id)))
        {
            _outside.Clear();
            _sure.Restart();
        }
        else
        {
            _outside.UnionWith(FindOutside(answers));
        }

        // The seed nodes may have been replaced since this node was configured.
        _joiner.Join(members.Count > 0
            ? members.Where(m => m is { Reachable: true, Address: not null } && m.Id != id).Select(m => Address.Parse(m.Address)).Distinct()
            : await FindRegisteredAsync(answers).ConfigureAwait(false));
        if (!MayForm(status, _outside, _sure.Elapsed))
            return false;
        if (_hasLock)
        {
            return IsFounder(id, status)
                && await _joiner.FormUnlessRegisteredAsync(Announce, () => FindMayRunAsync(stop), stop).ConfigureAwait(false);
        }

        Announce();
        _cluster.Join(_cluster.SelfAddress);
        return true;

        void Announce() => announce($"No voter is in an Akka cluster, so {id} forms one.");
    }

    /// <summary>
    /// The leader steps in if the first name does nothing, and later any node, because both may have a <see cref="JoinDelay"/>. The name
    /// a-2 precedes a-10.
    /// </summary>
    private bool IsFounder(string id, GroupStatus status)
    {
        _mayFormFor.Start();
        return _outside.OrderBy(voter => voter.Length).ThenBy(voter => voter, StringComparer.Ordinal).First() == id
            || _mayFormFor.Elapsed > (status.Leader == id ? Silence / 2 : Silence);
    }

    /// <summary>The voters are asked again under the formation lock, because one may have formed a cluster just before.</summary>
    private async Task<Predicate<Registration>> FindMayRunAsync(CancellationToken stop) =>
        MayRun(await AskVotersAsync(stop).ConfigureAwait(false));

    /// <summary>The lock of a voter that reports no cluster is its former process's, unless a founder has to wait to be up.</summary>
    /// <remarks>A founder of 2.0 does not report that it has joined.</remarks>
    private Predicate<Registration> MayRun(List<GroupStatus> answers)
    {
        var outside = FindOutside(answers);
        var waitsToBeUp = _cluster.Settings.MinNrOfMembers > 1 || !_cluster.Settings.MinNrOfMembersOfRole.IsEmpty;
        return member => waitsToBeUp || member.Node is not { } node || !outside.Contains(node.Value);
    }

    /// <summary>
    /// The members of a cluster in which no voter is up. They have outlived all voters, or the founder waits for <c>min-nr-of-members</c>.
    /// </summary>
    /// <remarks>A request to the future founder would be refused, and is repeated only after a pause.</remarks>
    private async Task<IEnumerable<Address>> FindRegisteredAsync(List<GroupStatus> answers)
    {
        if (answers[0].Leader is null || !_hasLock)
            return [];
        var mayRun = MayRun(answers);
        return await _joiner.FindRegisteredAsync((member, _) => mayRun(member)).ConfigureAwait(false) ?? [];
    }
}
