using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Together;

/// <summary>The log, registers and transactions on the same nodes.</summary>
internal sealed class TogetherSubject : Subject
{
    public override string Name => "together";

    public override string Unit => "values, commands and transactions";

    public override IReadOnlyList<Enum> Probes { get; } = [.. Kit.Probes.Of<TogetherProbe>()];

    public override bool HasSize => true;

    public override IReadOnlyList<string> Oracles { get; } = ["amnesia", GroupsKeepApart.Rule];

    public override IReadOnlyList<Mutant> Mutants { get; } =
    [
        New("others vote on a node whose log may not", new TogetherCores { Log = new OthersVoteAfterAmnesia() }, 200, "amnesia"),
        New("what is for one group taken by another", new TogetherCores { KeepsGroupsApart = false }, 50, GroupsKeepApart.Rule),
    ];

    public override RunResult Run(RunRequest request) => Run(request, TogetherCores.Correct);

    private static Mutant New(string name, TogetherCores cores, int seeds, string oracle) =>
        new(name, request => Run(request, cores), seeds, oracle);

    private static RunResult Run(RunRequest request, TogetherCores cores) => new TogetherRun(request, cores).Run(request.Seed);
}
