using System.Collections.Immutable;
using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Actors;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;
using Akka.Consensus.Locks.Session;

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

    // Akka asks its seed nodes again only after five seconds, which is long while a cluster is forming.
    private static readonly TimeSpan JoinInterval = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan LongJoin = TimeSpan.FromMinutes(1);

    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(system);
    private readonly HashSet<string> _outside = [];
    private readonly Stopwatch _sure = Stopwatch.StartNew();
    private readonly Stopwatch _sinceJoin = new();
    private HashSet<Address> _asked = [];
    private int _queries;

    /// <summary>Whether this node has not joined a cluster yet, and still runs.</summary>
    private bool IsOutside => _cluster is { IsTerminated: false, SelfMember.Status: Cluster.MemberStatus.Removed };

    private ReplicatedLocks Locks => system.WithExtension<ReplicatedLocks, ReplicatedLocksProvider>();

    /// <summary>Joins or forms the cluster of an application that has peers, and no other way to join. Never throws.</summary>
    public static async Task RunInApplicationAsync(ExtendedActorSystem system, Cluster.Cluster cluster)
    {
        try
        {
            var config = system.Settings.Config;
            if (OtherWayOfJoining(config) is { } way)
            {
                system.ConsensusLog().Info("This node joins the Akka cluster through {0}.", way);
                await Task.Delay(LongJoin).ConfigureAwait(false);
                if (cluster is { IsTerminated: false, SelfMember.Status: Cluster.MemberStatus.Removed })
                {
                    system.ConsensusLog().Warning("This node has not joined an Akka cluster through {0}. To let the log form the cluster, "
                        + "set akka.consensus.peers, and configure neither seed nodes nor Cluster Bootstrap.", way);
                }

                return;
            }

            // The cluster starts before the ActorSystem is complete, and the application may prepare something before consensus starts.
            for (var waited = TimeSpan.Zero; waited < Silence && !system.HasExtension<Consensus>(); waited += Pause)
                await Task.Delay(Pause).ConfigureAwait(false);
            system.ConsensusLog().Info("This node joins or forms the Akka cluster through akka.consensus.peers and the log.");
            var (consensus, formation) =
                (Consensus.Get(system), new ClusterFormation(system, line => system.ConsensusLog().Info("{0}", line)));
            if (!consensus.IsVoter)
                PeerSearch.Start(system, consensus.Settings.PeerNames, consensus.Peers, isNeeded: () => formation.IsOutside);
            await formation.RunAsync(CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            if (!Watchdog.IsShuttingDown(system))
                system.ConsensusLog().Error("This node cannot join an Akka cluster. {0}", failure.Message);
        }
    }

    /// <summary>Returns when this node is in a cluster, or has formed one.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        var consensus = Consensus.Get(system);
        while (IsOutside)
        {
            if (!consensus.IsVoter)
                Join(consensus.Peers.Discovery.Found.Addresses);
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

    /// <summary>How the application joins its cluster; null if it leaves that to the log.</summary>
    internal static string? OtherWayOfJoining(Config config)
    {
        if (config.GetStringList("akka.cluster.seed-nodes", []).Count > 0)
            return "its seed nodes";

        // Akka.Management alone adds the section too. The application may start Cluster Bootstrap later, but not without discovery.
        const string Bootstrap = "akka.management.cluster.bootstrap";
        var method = config.GetString($"{Bootstrap}.contact-point-discovery.discovery-method", "akka.discovery");
        var hasDiscovery = method != "akka.discovery" || config.GetString("akka.discovery.method", "<method>") != "<method>";
        var startsByItself = config.GetStringList("akka.extensions", []).Any(e => e.Contains("ClusterBootstrap", StringComparison.Ordinal));
        if (startsByItself || (config.HasPath(Bootstrap) && hasDiscovery))
            return "Cluster Bootstrap";
        return HostAndPort.ListOf(config, "akka.consensus.peers").IsEmpty ? "the application's own call of Cluster.Join" : null;
    }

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
        Join(status.Members.Any(m => m.IsMember)
            ? status.Members.Where(m => m is { IsMember: true, Reachable: true, Address: not null } && m.Id != id)
                .Select(m => Address.Parse(m.Address))
            : await FindRegisteredAsync(status).ConfigureAwait(false));
        if (!MayForm(status, _outside, _sure.Elapsed))
            return false;
        if (ConsensusDowningProvider.IsUsedBy(system))
            return await FormUnlessRegisteredAsync(id, stop).ConfigureAwait(false);
        Form(id);
        return true;
    }

    /// <summary>
    /// A member that does not vote may have outlived all voters, and a former leader may have formed a cluster a moment ago. The first
    /// holds its member lock. The second holds the formation lock until it has its member lock.
    /// </summary>
    private async Task<bool> FormUnlessRegisteredAsync(string id, CancellationToken stop)
    {
        var acquired = await Locks.Client.AcquireAsync(new Acquire(ClusterLocks.Formation(system.Name), Waits: false), LockOptions.Default,
            timeout: null, queued: null, stop).ConfigureAwait(false);
        if (acquired.Handle is not { } formation)
            return false;
        await using var held = formation.ConfigureAwait(false);
        if (await RegistryReader.TryReadAsync(Locks.Client, system.Name).ConfigureAwait(false) is not { } registry)
            return false;

        // The lock of a voter that has reported no cluster is that of its former process, unless a founder has to wait to be up.
        var mayWaitToBeUp = _cluster.Settings.MinNrOfMembers > 1 || !_cluster.Settings.MinNrOfMembersOfRole.IsEmpty;
        var members = registry.Members.Where(m => mayWaitToBeUp || !_outside.Contains(m.Value.Node?.Value ?? "")).Select(m => m.Key)
            .Except(registry.Downed.Keys).Select(AddressOf).ToList();
        Join(members);
        if (members.Count > 0 || formation.State != LockState.Held || !IsOutside)
            return false;
        Form(id);
        await Admission.Of(system).WaitForMemberLockAsync(formation.Lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return true;
    }

    /// <summary>
    /// The members of a cluster in which no voter is up. They have outlived all voters, or the founder waits for <c>min-nr-of-members</c>.
    /// </summary>
    private async Task<IEnumerable<Address>> FindRegisteredAsync(GroupStatus status) =>
        status.Leader is not null && ConsensusDowningProvider.IsUsedBy(system)
        && await RegistryReader.TryReadAsync(Locks.Client, system.Name).ConfigureAwait(false) is { } registry
            ? registry.Members.Keys.Except(registry.Downed.Keys).Select(AddressOf)
            : [];

    private Address AddressOf(string id) => Address.Parse($"{_cluster.SelfAddress.Protocol}://{ClusterLocks.AddressOf(id)}");

    private void Form(string id)
    {
        announce($"{id} is the leader and no voter is in an Akka cluster, so it forms one.");
        _cluster.Join(_cluster.SelfAddress);
    }

    /// <summary>Asks to join through these addresses, unless Akka is already asking them.</summary>
    private void Join(IEnumerable<Address> addresses)
    {
        var seeds = _cluster.Settings.SeedNodes;
        var others = addresses.Where(address => address != _cluster.SelfAddress).ToList();
        var isAsking = others.Exists(seeds.Contains) || (others.TrueForAll(_asked.Contains) && _sinceJoin.Elapsed < JoinInterval);
        if (isAsking || others.Count == 0 || !IsOutside)
            return;
        _asked = [.. others];
        _sinceJoin.Restart();
        _cluster.JoinSeedNodes(seeds.AddRange(others));
    }
}
