using Akka.Consensus.Core.Downing;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Downing;

/// <summary>The rule that downs members of an Akka cluster, on the real log.</summary>
internal sealed class DowningSubject : Subject
{
    public override string Name => "downing";

    public override string Unit => "members downed";

    public override IReadOnlyList<Enum> Probes { get; } = [.. Kit.Probes.Of<DowningProbe>()];

    public override IReadOnlyList<string> Oracles { get; } =
    [
        DowningChecker.Decided, DowningChecker.Innocent, DowningChecker.Cost, DowningChecker.Quorum,
        Liveness.Rule(DowningRun.Removed), Liveness.Rule(DowningRun.Resolved), Liveness.Rule(DowningRun.Whole),
        Liveness.Rule(DowningRun.Readmitted),
    ];

    public override IReadOnlyList<Mutant> Mutants { get; } =
    [
        New("stops without a quorum", (self, times) => new StopsWithoutAQuorum(self, times), DowningChecker.Decided),
        New("trusts the failure detector", (self, times) => new TrustsTheFailureDetector(self, times), DowningChecker.Innocent),
        New("judges right after an outage", (self, times) => new JudgesAtOnce(self, times), DowningChecker.Innocent),
        New("never claims a lock", (self, times) => new NeverClaims(self, times), Liveness.Rule(DowningRun.Removed)),
        New("never resolves a link", (self, times) => new NeverArbitrates(self, times), Liveness.Rule(DowningRun.Resolved)),
        New("ignores a second cluster", (self, times) => new IgnoresOtherClusters(self, times), Liveness.Rule(DowningRun.Whole)),
        New("resolves a link at once", wait => new ResolvesAtOnce(wait), DowningChecker.Innocent),
        New("prefers to down a voter", wait => new PrefersVoters(wait), DowningChecker.Innocent),
        New("downs both ends of a link", wait => new ResolvesTwice(wait), DowningChecker.Cost),
        New("downs a voter that the quorum needs", wait => new SparesAnyVoter(wait), DowningChecker.Quorum),
        New("keeps a reachable voter's lock", (self, times) => new ClaimsAnyVoter(self, times), Liveness.Rule(DowningRun.Readmitted)),
        New("downs the better end of a link", wait => new DownsTheBetterEnd(wait), DowningChecker.Innocent),
        New("downs the end that recovers first", wait => new DownsTheFirstToRecover(wait), DowningChecker.Innocent),
        New("downs a member in vain", wait => new DownsInVain(wait), DowningChecker.Innocent),
        New("downs the end that has quarantined", wait => new IgnoresQuarantines(wait), DowningChecker.Innocent),
        New("is less patient than Akka", wait => new DeadLinks(wait / 2), DowningChecker.Innocent),
        new("a witness reports a paused process", request => Run(request, Evidence.Pause), Seeds: 500, DowningChecker.Innocent),
        new("trusts the report of one end", request => Run(request, TrustsOneEnd.In, isTuned: true), Seeds: 500, DowningChecker.Innocent),
    ];

    public override RunResult Run(RunRequest request) => Run(request, request.Seed % 2 == 0 ? Evidence.Exit : Evidence.None);

    private static Mutant New(string name, Func<ClusterMember, DowningSettings, DowningRule> rule, string oracle) =>
        new(name, request => Run(request, rule), Seeds: 500, oracle);

    private static Mutant New(string name, Func<TimeSpan, DeadLinks> links, string oracle) =>
        New(name, (self, times) => new DowningRule(self, times, links(times.LinkWait)), oracle);

    private static RunResult Run(RunRequest request, Func<ClusterMember, DowningSettings, DowningRule> rule, bool isTuned = false) =>
        new DowningRun(request, rule, Evidence.None, isTuned).Run(request.Seed);

    private static RunResult Run(RunRequest request, Evidence witnessed) =>
        new DowningRun(request, (self, times) => new DowningRule(self, times), witnessed, request.Seed % 3 == 0).Run(request.Seed);
}
