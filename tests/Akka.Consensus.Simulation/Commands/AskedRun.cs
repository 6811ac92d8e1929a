using System.Globalization;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Commands;

/// <summary>One run, as specified on the command line.</summary>
/// <param name="Subject">The subject to run.</param>
/// <param name="Seed">Its seed.</param>
/// <param name="Mutant">The mutant to run; null for the product's own cores.</param>
/// <param name="Changes">How the run differs from the plan of its seed.</param>
internal sealed record AskedRun(Subject Subject, ulong Seed, Mutant? Mutant, PlanChanges Changes)
{
    /// <summary>A seed without changes.</summary>
    public AskedRun(Subject subject, ulong seed)
        : this(subject, seed, Mutant: null, PlanChanges.None)
    {
    }

    /// <summary>The command line that replays the run.</summary>
    public string Command
    {
        get
        {
            var mutant = Mutant is null ? "" : $" --mutant \"{Mutant.Name}\"";
            return string.Create(CultureInfo.InvariantCulture,
                $"{Line($"{Subject.Name} replay")} {Seed}{mutant}{Subject.Options}{Changes}");
        }
    }

    /// <summary>The full command line for a command of this program.</summary>
    public static string Line(string command) => $"dotnet run -c Release --project tests/Akka.Consensus.Simulation -- {command.Trim()}";

    /// <summary>Runs it, possibly with other changes. A mutant is checked only by its own oracles.</summary>
    public RunResult Run(RunRequest request) =>
        Mutant is null ? Subject.Run(request) : Mutant.Run(request with { Oracles = Oracles.Only(Mutant.By) });

    /// <summary>Runs it.</summary>
    public RunResult Run(TextWriter? output = null) => Run(new RunRequest(Seed) { Changes = Changes, Output = output });
}
