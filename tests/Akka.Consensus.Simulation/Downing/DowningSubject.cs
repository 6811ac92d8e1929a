using Akka.Consensus.Core.Downing;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Downing;

/// <summary>The rule that downs members of an Akka cluster, on the real log.</summary>
internal sealed class DowningSubject : Subject
{
    /// <inheritdoc/>
    public override string Name => "downing";

    /// <inheritdoc/>
    public override string Unit => "members downed";

    /// <inheritdoc/>
    public override IReadOnlyList<Enum> Probes { get; } = [.. Kit.Probes.Of<DowningProbe>()];

    /// <inheritdoc/>
    public override IReadOnlyList<string> Oracles { get; } =
    [
        DowningChecker.Decided, DowningChecker.Innocent, DowningChecker.Cost, DowningChecker.Quorum,
        Liveness.Rule(DowningRun.Removed), Liveness.Rule(DowningRun.Resolved), Liveness.Rule(DowningRun.Whole),
    ];

    /// <inheritdoc/>
    public override IReadOnlyList<Mutant> Mutants { get; } =
    [
        New("stops without a quorum", (self, times) => new StopsWithoutAQuorum(self, times), DowningChecker.Decided),
        New("trusts the failure detector", (self, times) => new TrustsTheFailureDetector(self, times), DowningChecker.Innocent),
        New("judges right after an outage", (self, times) => new JudgesAtOnce(self, times), DowningChecker.Innocent),
        New("never claims a lock", (self, times) => new NeverClaims(self, times), Liveness.Rule(DowningRun.Removed)),
        New("never resolves a link", (self, times) => new NeverArbitrates(self, times), Liveness.Rule(DowningRun.Resolved)),
        New("ignores a second cluster", (self, times) => new IgnoresOtherClusters(self, times), Liveness.Rule(DowningRun.Whole)),
        New("resolves a link at once", timeToLive => new ResolvesAtOnce(timeToLive), DowningChecker.Innocent),
        New("prefers to down a voter", timeToLive => new PrefersVoters(timeToLive), DowningChecker.Innocent),
        New("downs both ends of a link", timeToLive => new ResolvesTwice(timeToLive), DowningChecker.Cost),
        New("downs a voter that the quorum needs", timeToLive => new SparesAnyVoter(timeToLive), DowningChecker.Quorum),
    ];

    /// <inheritdoc/>
    public override RunResult Run(RunRequest request) => Run(request, (self, times) => new DowningRule(self, times));

    private static Mutant New(string name, Func<ClusterMember, DowningSettings, DowningRule> rule, string oracle) =>
        new(name, request => Run(request, rule), Seeds: 500, oracle);

    private static Mutant New(string name, Func<TimeSpan, DeadLinks> links, string oracle) =>
        New(name, (self, times) => new DowningRule(self, times, links(times.SessionTimeToLive)), oracle);

    private static RunResult Run(RunRequest request, Func<ClusterMember, DowningSettings, DowningRule> rule) =>
        new DowningRun(request, rule).Run(request.Seed);
}
