using System.Diagnostics;
using Akka.Actor;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Names;

namespace Akka.Consensus.Clustering.Joining;

/// <summary>The steps by which a process joins or forms an Akka cluster. Not thread-safe.</summary>
/// <param name="system">The ActorSystem that is to join.</param>
/// <param name="askedByAkka">The seed nodes that Akka is asking by itself.</param>
internal sealed class ClusterJoiner(ActorSystem system, IReadOnlyList<Address> askedByAkka)
{
    // Akka asks its seed nodes again only after five seconds, which is long while a cluster is forming.
    private static readonly TimeSpan JoinInterval = TimeSpan.FromSeconds(2);

    // The first seed forms the cluster, so a cold start waits this much longer for a seed that is not running.
    private static readonly TimeSpan FirstSeedPatience = TimeSpan.FromSeconds(1);

    private readonly bool _checksTargets = ConsensusDowningProvider.IsUsedBy(system);
    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(system);
    private readonly Stopwatch _sinceJoin = new();
    private HashSet<Address> _asked = [];

    // Null unless Akka is asking the seed nodes.
    private List<Address>? _omittedSeeds;

    public JoinTargets Targets { get; } = new((ExtendedActorSystem)system);

    /// <summary>Whether this node has not joined a cluster yet, and still runs.</summary>
    public bool IsOutside => _cluster is { IsTerminated: false, SelfMember.Status: Cluster.MemberStatus.Removed };

    private SessionClient Client => system.WithExtension<ReplicatedLocks, ReplicatedLocksProvider>().Client;

    private MemberSearch Search => field ??= new MemberSearch(system, Targets);

    /// <inheritdoc cref="MemberSearch.FindAsync"/>
    public Task<List<Address>?> FindRegisteredAsync(Func<Registration, Address, bool>? mayRun = null) => Search.FindAsync(mayRun);

    /// <summary>
    /// A member that does not vote may have outlived all voters, and another node may have formed a cluster a moment ago. The first
    /// holds its member lock, or has lost it in the outage. The second holds the formation lock until it has its member lock.
    /// </summary>
    /// <returns>Whether this node has formed the cluster.</returns>
    public async Task<bool> FormUnlessRegisteredAsync(Action announce, Func<Task<Predicate<Registration>>>? findMayRun,
        CancellationToken stop)
    {
        var request = new Acquire(ClusterLocks.Formation(ClusterName.Of(system)), Waits: false);
        var acquired = await Client.AcquireAsync(request, LockOptions.Default, timeout: null, queued: null, stop).ConfigureAwait(false);
        if (acquired.Handle is not { } formation)
            return false;
        await using var held = formation.ConfigureAwait(false);
        var mayRun = findMayRun is null ? null : await findMayRun().ConfigureAwait(false);
        if (await FindRegisteredAsync((member, _) => mayRun?.Invoke(member) != false).ConfigureAwait(false) is not { } members)
            return false;
        Join(members);
        if (members.Count > 0 || formation.State != LockState.Held || !IsOutside)
            return false;
        announce();
        _cluster.Join(_cluster.SelfAddress);
        await LeaseGate.Of(system).WaitForMemberLockAsync(formation.Lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return true;
    }

    /// <summary>Asks to join through these addresses, unless Akka is already asking them. That never forms a cluster.</summary>
    public void Join(IEnumerable<Address> addresses)
    {
        var others = addresses.Where(address => address != _cluster.SelfAddress && Targets.MayContact(address)).ToList();
        if (_checksTargets)
        {
            Targets.Refresh(others);
            others = others.FindAll(Targets.Permits);
        }

        var isAsking = others.Exists(askedByAkka.Contains) || (others.TrueForAll(_asked.Contains) && _sinceJoin.Elapsed < JoinInterval);
        if (isAsking || others.Count == 0 || !IsOutside)
            return;
        (_asked, _omittedSeeds) = ([.. others], null);
        _sinceJoin.Restart();
        _cluster.JoinSeedNodes([.. askedByAkka, .. others]);
    }

    /// <summary>Leaves the rest to Akka. If this node is the first seed and no other responds, it forms a cluster.</summary>
    public void UseSeeds(IReadOnlyList<Address> seeds)
    {
        var others = seeds.Where(seed => seed != _cluster.SelfAddress).ToList();
        Targets.Refresh(others);
        var patience = seeds[0] == _cluster.SelfAddress ? FirstSeedPatience : AffiliationActor.Patience;
        if (_omittedSeeds is null && others.Exists(seed => Targets.IsPending(seed, patience)))
        {
            Join(others);
            return;
        }

        // Each call restarts Akka's timeouts, so it is repeated only if a seed was found to be foreign, or no longer is.
        var foreign = others.FindAll(Targets.IsForeign);
        if (_omittedSeeds?.SequenceEqual(foreign) != true && IsOutside)
            _cluster.JoinSeedNodes(seeds.Except(foreign));
        _omittedSeeds = foreign;
    }
}
