using System.Globalization;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Campaigns;

/// <summary>
/// The seed that caught each mutant in the last search. A change to the simulator can invalidate a seed. Other seeds are then searched,
/// which takes longer.
/// </summary>
internal static class KnownSeeds
{
    private static readonly Dictionary<(string Command, string Mutant), ulong> Seeds = Read();

    /// <summary>The known seed of a mutant; 1 if none is recorded.</summary>
    public static ulong Of(Subject subject, Mutant mutant) => Seeds.GetValueOrDefault((CommandOf(subject), mutant.Name), 1UL);

    /// <summary>The failure message for a mutant that is not caught.</summary>
    public static string Missed(Subject subject, Mutant mutant) =>
        $"'{mutant.Name}' is not caught any more: `{CommandOf(subject)} --only \"{mutant.Name}\"` shows what is seen instead";

    private static string CommandOf(Subject subject) => $"{subject.Name} mutants".Trim();

    private static Dictionary<(string, string), ulong> Read()
    {
        using var lines = new StreamReader(typeof(KnownSeeds).Assembly.GetManifestResourceStream("KnownSeeds.txt")!);
        return lines.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(l => l[0] != '#').Select(l => l.Split('\t'))
            .ToDictionary(l => (l[0], l[2]), l => ulong.Parse(l[1], CultureInfo.InvariantCulture));
    }
}
