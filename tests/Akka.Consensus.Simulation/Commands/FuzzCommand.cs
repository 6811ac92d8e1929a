using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Akka.Consensus.Simulation.Wire;

namespace Akka.Consensus.Simulation.Commands;

/// <summary>The command <c>fuzz</c>: feeds mutated messages to all code that reads bytes from other processes.</summary>
internal static class FuzzCommand
{
    public static Command Create(TextWriter output)
    {
        var inputs = new Option<long>("--inputs") { Description = "How many inputs to try.", DefaultValueFactory = _ => 1_000_000 };
        var seed = new Option<ulong>("--seed") { Description = "The seed of the inputs.", DefaultValueFactory = _ => 1 };
        var command = new Command("fuzz",
            "Gives mutated messages to all that reads bytes; fails if anything comes of it but a message or a refusal") { inputs, seed };
        command.SetAction(parsed =>
        {
            using var interruption = new Interruption();
            var watch = Stopwatch.StartNew();
            var result = new Fuzzer(parsed.GetValue(seed)).Run(parsed.GetValue(inputs), interruption.Token);
            foreach (var broken in result.Broken)
                output.WriteLine(broken);
            output.WriteLine(string.Create(CultureInfo.InvariantCulture,
                $"{result.Inputs:#,0} inputs in {watch.Elapsed.TotalSeconds:0} s: {result.Read:#,0} read, {result.Refused:#,0} refused, "
                    + $"{result.Broken.Count} neither"));
            return result.Broken.Count == 0 && result.Inputs == parsed.GetValue(inputs) ? 0 : 1;
        });
        return command;
    }
}
