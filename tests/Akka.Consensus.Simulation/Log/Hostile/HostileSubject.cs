using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Log.Checks;
using Akka.Consensus.Simulation.Log.Mutants;
using Akka.Consensus.Simulation.Log.Runs;

namespace Akka.Consensus.Simulation.Log.Hostile;

/// <summary>
/// The log with malicious clients. Honest clients, crashes and message loss are as usual, and every property must hold as it does without
/// attackers. The attackers continue after the faults end, and honest clients must still make progress.
/// </summary>
internal sealed class HostileSubject : Subject
{
    public override string Name => "hostile";

    public override string Unit => "commands chosen";

    public override IReadOnlyList<Enum> Probes { get; } = [.. Kit.Probes.Of<HostileProbe>()];

    public override bool HasSize => true;

    public override IReadOnlyList<string> Oracles { get; } = ["P7", "L12", "L13", MemoryCheck.Id, "exception"];

    public override IReadOnlyList<Mutant> Mutants { get; } =
    [
        new("the sender of a message believed", request =>
            Run(request with { Shell = new ClaimedSenderTrusted() }, LogCores.Correct), 20, "P7"),
        New("a command in the log that throws when it is applied", new CancelOfItself(), 100, "exception"),
        New("anybody takes away", new AnybodyRevokes(), 20, "L13"),
        New("no limit in bytes", new NoLimitInBytes(), 40, MemoryCheck.Id),
        New("what anybody asks in the name of a session done", new SessionOfAnybody(), 20, "L12"),
    ];

    public override RunResult Run(RunRequest request) => Run(request, LogCores.Correct);

    private static Mutant New(string name, LogCores cores, int seeds, string oracle) =>
        new(name, request => Run(request, cores), seeds, oracle);

    private static RunResult Run(RunRequest request, LogCores cores)
    {
        var cluster = LogCluster.New(request, cores, plan => plan.BesideAttackers(new Prng(request.Seed, RandomStream.Attackers)));
        var watch = cluster.Watch;
        watch.Add([.. LogChecks.All(watch), new HostileProbes(watch), new OnlyOperatorsRevoke(watch)]);
        return new LogRun(cluster).Run(request.Seed, begin: () =>
        {
            new MemoryCheck(cluster).Begin();
            new HostileCleanup(cluster).Begin();
            for (var i = 0; i < cluster.Plan.Attackers; i++)
                _ = new Attacker(cluster, i);
        });
    }
}
