using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Downing;

/// <summary>What a fault may cost.</summary>
/// <param name="Suspects">The members that may be downed.</param>
/// <param name="Most">How many of them.</param>
internal sealed record Budget(IReadOnlyList<SimulatedMember> Suspects, int Most)
{
    /// <summary>Whether the fault is a set of dead links, which must leave a majority of the voters.</summary>
    public bool KeepsQuorum { get; init; }

    public static Budget Of(params IEnumerable<Host> hosts) => new([.. hosts.Select(host => host.Member)], int.MaxValue);
}

/// <summary>Judges each downing against the log, and against the budget of the present fault.</summary>
internal sealed class DowningChecker(AkkaCluster cluster)
{
    public const string Decided = "downed by the log";
    public const string Innocent = "only a suspect is downed";
    public const string Cost = "one member for a dead link";
    public const string Quorum = "the quorum is kept";

    private readonly HashSet<string> _decided = [];
    private readonly HashSet<SimulatedMember> _downed = [];
    private readonly HashSet<SimulatedMember> _astray = [];
    private Budget _budget = Budget.Of();
    private int _spent;

    public int Count => _downed.Count;

    public bool IsDowned(SimulatedMember member) => _downed.Contains(member);

    public void Allow(Budget budget) => (_budget, _spent) = (budget, 0);

    /// <summary>Call it when the cluster is whole. A decision whose maker crashed before another member read it had no effect.</summary>
    public void ForgetLostDecisions() => _downed.ExceptWith(cluster.Hosts.Select(host => host.Member));

    /// <summary>Whether the members that are not downed form a cluster without dead links, or the manual says why they cannot.</summary>
    public bool AreLinksResolved(bool mayExcuse)
    {
        var hosts = cluster.Hosts.Where(host => !IsDowned(host.Member)).ToList();
        if (AkkaCluster.IsSettled(hosts))
            return true;
        var voters = cluster.Voters.Intersect(hosts).ToList();
        var hasWorseVoter = voters.Exists(voter => CutFrom(voter).Exists(peer => CutFrom(peer).Count < CutFrom(voter).Count));
        var betterEnds = voters.FindAll(voter => CutFrom(voter).TrueForAll(peer => CutFrom(peer).Count > CutFrom(voter).Count));
        var isNeeded = hasWorseVoter && !cluster.HasConnectedMajority(betterEnds);
        return mayExcuse && cluster.World.IsExcused(Excuse.QuorumNeedsTheWorseEnd, isNeeded);

        List<Host> CutFrom(Host host) => hosts.FindAll(other => !cluster.AreLinked(host, other));
    }

    /// <summary>Takes the answer to a linearizable read.</summary>
    public void Read(IEnumerable<HeldLock> locks) => _decided.UnionWith(locks.Select(held => held.Name));

    /// <summary>The manual names this: a process that joins through a downed member is in a cluster of its own, and is downed.</summary>
    public void Joins(SimulatedMember member, SimulatedMember through)
    {
        if (IsDowned(through) || _astray.Contains(through))
            _astray.Add(member);
    }

    public void Downs(SimulatedMember by, SimulatedMember member, string reason)
    {
        var world = cluster.World;
        world.Trace.Note(by.Id, $"downs {member.Id}: {reason}");
        if (!_decided.Contains(ClusterLocks.Downed(member.Id)))
            world.Violate(Decided, $"{by.Id} downs {member.Id} without a decision: {reason}");
        foreach (var (_, probe) in DowningProbes.ByReason.Where(p => reason.Contains(p.Words, StringComparison.Ordinal)))
            world.Probes.Hit(probe);
        if (!_downed.Add(member) || world.IsExcused(Excuse.JoinedThroughADownedMember, _astray.Contains(member)))
            return;
        if (!_budget.Suspects.Contains(member))
            world.Violate(Innocent, $"{by.Id} downs {member.Id}: {reason}");
        if (++_spent > _budget.Most)
            world.Violate(Cost, $"{member.Id} is number {_spent} of at most {_budget.Most}: {reason}");
        if (_budget.KeepsQuorum && cluster.Voters.Count(host => !IsDowned(host.Member)) < cluster.Majority)
            world.Violate(Quorum, $"the quorum needs {member.Id}: {reason}");
    }
}
