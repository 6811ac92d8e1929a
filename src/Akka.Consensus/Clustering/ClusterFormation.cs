using System.Collections.Immutable;
using System.Diagnostics;
using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Clustering;

/// <summary>
/// Decides which node forms the Akka cluster. Akka leaves this to the first seed node. Without that node, a majority could elect a leader,
/// but clients could not connect. And if that node reaches no other for a moment, it forms a second cluster beside the first. Here the
/// leader of the log forms the cluster. This needs a majority, and happens only if no member of a cluster is known, because two clusters
/// never merge. Used once.
/// </summary>
/// <param name="system">The ActorSystem that is to join.</param>
/// <param name="announce">Takes a line when this node forms the cluster.</param>
internal sealed class ClusterFormation(ActorSystem system, Action<string> announce)
{
    // A voter that has been silent for this long is down, not only busy.
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(system);
    private readonly HashSet<string> _outside = [];
    private readonly Stopwatch _sure = Stopwatch.StartNew();
    private readonly ClusterJoiner _joiner = new(system);
    private int _queries;

    private ReplicatedLocks Locks => system.WithExtension<ReplicatedLocks, ReplicatedLocksProvider>();

    /// <summary>Returns when this node is in a cluster, or has formed one.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        var consensus = Consensus.Get(system);
        while (_joiner.IsOutside)
        {
            if (!consensus.IsVoter)
                _joiner.Join(consensus.Peers.Discovery.Found.Addresses);
            else if (await TryGetStatusAsync(consensus.Peers.Voters, stop).ConfigureAwait(false) is { Members.Count: > 0 } status
                && await JoinOrFormAsync(consensus.Settings.NodeId.Value, status, stop).ConfigureAwait(false))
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

    /// <summary>Each query goes to another voter, which reports the members as it sees them itself.</summary>
    private async Task<GroupStatus?> TryGetStatusAsync(ImmutableArray<NodeId> voters, CancellationToken stop)
    {
        try
        {
            return await Locks.GetStatusAsync(voters.IsEmpty ? null : voters[_queries++ % voters.Length], Patience, stop)
                .ConfigureAwait(false);
        }
        catch (Exception unanswered) when (unanswered is ConsensusUnavailableException or ConsensusOverloadedException)
        {
            return null;
        }
    }

    /// <returns>Whether this node has formed the cluster.</returns>
    private async Task<bool> JoinOrFormAsync(string id, GroupStatus status, CancellationToken stop)
    {
        if (status.Leader != id || status.Members.Any(m => m.IsMember))
        {
            _outside.Clear();
            _sure.Restart();
        }
        else
        {
            _outside.Add(status.AnsweredBy);
        }

        // The seed nodes may have been replaced since this node was configured.
        _joiner.Join(status.Members.Any(m => m.IsMember)
            ? status.Members.Where(m => m is { IsMember: true, Reachable: true, Address: not null } && m.Id != id)
                .Select(m => Address.Parse(m.Address))
            : await FindRegisteredAsync(status).ConfigureAwait(false));
        if (!MayForm(status, _outside, _sure.Elapsed))
            return false;
        if (ConsensusDowningProvider.IsUsedBy(system))
            return await _joiner.FormUnlessRegisteredAsync(Announce, MayRun, stop).ConfigureAwait(false);
        Announce();
        _cluster.Join(_cluster.SelfAddress);
        return true;

        void Announce() => announce($"{id} is the leader and no voter is in an Akka cluster, so it forms one.");
    }

    /// <summary>The lock of a voter that reports no cluster is its former process's, unless a founder has to wait to be up.</summary>
    private bool MayRun(Registration member) => _cluster.Settings.MinNrOfMembers > 1 || !_cluster.Settings.MinNrOfMembersOfRole.IsEmpty
        || !_outside.Contains(member.Node?.Value ?? "");

    /// <summary>
    /// The members of a cluster in which no voter is up. They have outlived all voters, or the founder waits for <c>min-nr-of-members</c>.
    /// </summary>
    private async Task<IEnumerable<Address>> FindRegisteredAsync(GroupStatus status) =>
        status.Leader is not null && ConsensusDowningProvider.IsUsedBy(system)
            ? await _joiner.FindRegisteredAsync().ConfigureAwait(false) ?? []
            : [];
}
