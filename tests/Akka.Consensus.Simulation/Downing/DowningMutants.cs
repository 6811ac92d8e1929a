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
internal sealed class ResolvesAtOnce(TimeSpan timeToLive) : DeadLinks(timeToLive)
{
    protected override TimeSpan WaitFor(bool isMutual) => TimeSpan.Zero;
}

/// <summary>Downs a voter where a member that does not vote would do.</summary>
internal sealed class PrefersVoters(TimeSpan timeToLive) : DeadLinks(timeToLive)
{
    protected override bool IsCostly(Registry registry, NodeId? node) => !base.IsCostly(registry, node);
}

/// <summary>Downs the other end of a link too, while the first still runs.</summary>
internal sealed class ResolvesTwice(TimeSpan timeToLive) : DeadLinks(timeToLive)
{
    protected override bool IsDecided(Registry registry, string id) => false;

    protected override bool CanSpare(Registry registry, string id) => !registry.Downed.ContainsKey(id) && base.CanSpare(registry, id);
}

/// <summary>Downs a voter that the quorum needs.</summary>
internal sealed class SparesAnyVoter(TimeSpan timeToLive) : DeadLinks(timeToLive)
{
    protected override bool CanSpare(Registry registry, string id) => true;
}
