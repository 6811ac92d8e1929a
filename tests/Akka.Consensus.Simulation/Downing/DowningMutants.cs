using Akka.Consensus.Core;
using Akka.Consensus.Core.Downing;

namespace Akka.Consensus.Simulation.Downing;

/// <summary>Stops when it has had a quorum and has none now, as Akka's resolver does.</summary>
internal sealed class StopsWithoutAQuorum(ClusterMember self, DowningSettings settings) : DowningRule(self, settings)
{
    private bool _hasJudged;

    protected override string? ReasonToStop(bool mayJudge) =>
        (_hasJudged |= mayJudge) && !mayJudge ? "It has no quorum." : base.ReasonToStop(mayJudge);
}

/// <summary>Downs an unreachable member without waiting for its lock.</summary>
internal sealed class TrustsTheFailureDetector(ClusterMember self, DowningSettings settings) : DowningRule(self, settings)
{
    protected override bool Claim(TimeSpan now, string id, Effects effects) => true;
}

/// <summary>Never asks for the lock of an unreachable member.</summary>
internal sealed class NeverClaims(ClusterMember self, DowningSettings settings) : DowningRule(self, settings)
{
    protected override bool Claim(TimeSpan now, string id, Effects effects) => false;
}

/// <summary>Gives the others no time to come back after an outage of the quorum.</summary>
internal sealed class JudgesAtOnce(ClusterMember self, DowningSettings settings) : DowningRule(self, settings)
{
    protected override bool MayJudge(TimeSpan confirmedFor) => confirmedFor > TimeSpan.Zero;
}

/// <summary>Reports only members of its own cluster as out of reach.</summary>
internal sealed class IgnoresOtherClusters(ClusterMember self, DowningSettings settings) : DowningRule(self, settings)
{
    protected override IEnumerable<string> OutOfReach(IReadOnlyList<ClusterMember> others, IEnumerable<string> registered) =>
        base.OutOfReach(others, []);
}

/// <summary>Never chooses an end of a dead link.</summary>
internal sealed class NeverArbitrates(ClusterMember self, DowningSettings settings) : DowningRule(self, settings)
{
    protected override bool Arbitrate(TimeSpan now, Effects effects) => false;
}

/// <summary>Takes the report of a crashed member for a dead link.</summary>
internal sealed class ResolvesAtOnce(TimeSpan wait) : DeadLinks(wait)
{
    protected override bool IsDue(TimeSpan now, Registry registry, Core.Downing.Link link) => true;
}

/// <summary>Downs a voter where a member that does not vote would do.</summary>
internal sealed class PrefersVoters(TimeSpan wait) : DeadLinks(wait)
{
    protected override bool IsCostly(Registry registry, NodeId? node) => !base.IsCostly(registry, node);
}

/// <summary>Downs the other end of a link too, while the first still runs.</summary>
internal sealed class ResolvesTwice(TimeSpan wait) : DeadLinks(wait)
{
    protected override bool IsDecided(Registry registry, string id) => false;

    protected override bool CanSpare(TimeSpan now, Registry registry, string id, IEnumerable<string> planned) =>
        !registry.Downed.ContainsKey(id) && base.CanSpare(now, registry, id, planned);
}

/// <summary>Downs a voter that the quorum needs.</summary>
internal sealed class SparesAnyVoter(TimeSpan wait) : DeadLinks(wait)
{
    protected override bool CanSpare(TimeSpan now, Registry registry, string id, IEnumerable<string> planned) => true;
}

/// <summary>Keeps the lock of a voter that it will not down.</summary>
internal sealed class ClaimsAnyVoter(ClusterMember self, DowningSettings settings) : DowningRule(self, settings)
{
    protected override bool MayClaim(ClusterMember member) => true;
}

/// <summary>Downs the healthy peers of a faulty voter that the quorum needs.</summary>
internal sealed class DownsTheBetterEnd(TimeSpan wait) : DeadLinks(wait)
{
    protected override bool IsWorseEnd(Registry registry, string id, Core.Downing.Link link) => true;
}

/// <summary>Downs the end that is the first to notice that its link has recovered.</summary>
internal sealed class DownsTheFirstToRecover(TimeSpan wait) : DeadLinks(wait)
{
    protected override bool IsStable(TimeSpan possibleFor) => true;
}

/// <summary>Downs a member although another dead link keeps Akka from removing it.</summary>
internal sealed class DownsInVain(TimeSpan wait) : DeadLinks(wait)
{
    protected override bool Helps(int linksLeft) => true;
}

/// <summary>Treats both ends of a quarantine alike.</summary>
internal sealed class IgnoresQuarantines(TimeSpan wait) : DeadLinks(wait)
{
    protected override bool IsQuarantined(Registry registry, string id) => false;
}

/// <summary>Shortens the wait for a member that is only paused, and so reports nothing.</summary>
internal sealed class TrustsOneEnd(TimeSpan wait) : DeadLinks(wait)
{
    public static DowningRule In(ClusterMember self, DowningSettings times) =>
        new(self, times, new TrustsOneEnd(times.LinkWait) { StableAfter = times.StableAfter });

    protected override bool IsMutual(Registry registry, Core.Downing.Link link) => true;
}
