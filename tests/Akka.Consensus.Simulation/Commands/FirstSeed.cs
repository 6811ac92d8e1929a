using System.CommandLine;
using System.Globalization;

namespace Akka.Consensus.Simulation.Commands;

/// <summary>The first seed of a campaign: the given one, 1 by default, or a random one that has probably never been run.</summary>
internal sealed class FirstSeed
{
    // Short enough to type, and far above the seeds of campaigns that start at 1.
    private const long Lowest = 1_000_000_000;
    private const long Highest = 1_000_000_000_000;

    private readonly Option<ulong> _from = new("--from") { Description = "The first seed.", DefaultValueFactory = _ => 1 };
    private readonly Option<bool> _fresh = new("--fresh")
    {
        Description = "Begin at a random seed, and print the command that runs the "
        + "same seeds again."
    };

    public void AddTo(Command command)
    {
        command.Add(_from);
        command.Add(_fresh);
        command.Validators.Add(result =>
        {
            if (result.GetValue(_fresh) && result.GetResult(_from) is { Implicit: false })
                result.AddError("--from names the first seed and --fresh draws it: choose one");
        });
    }

    /// <summary>Returns the first seed. A random seed is printed with the command that repeats the campaign.</summary>
    /// <param name="parsed">The parsed command line.</param>
    /// <param name="seeds">How many seeds will be run.</param>
    /// <param name="command">The command and its other options.</param>
    /// <param name="output">Where to print.</param>
    public ulong Read(ParseResult parsed, ulong seeds, string command, TextWriter output)
    {
        if (!parsed.GetValue(_fresh))
            return parsed.GetValue(_from);
        var drawn = (ulong)Random.Shared.NextInt64(Lowest, Highest);
        output.WriteLine("fresh seeds; the same again with");
        output.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"  {AskedRun.Line(command)} --from {drawn} --seeds {seeds}"));
        return drawn;
    }
}
