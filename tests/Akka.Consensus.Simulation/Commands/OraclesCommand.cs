using System.CommandLine;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Commands;

/// <summary>The command <c>oracles</c>: prints the rules that each campaign checks.</summary>
internal static class OraclesCommand
{
    public static Command Create(IEnumerable<Subject> subjects, TextWriter output)
    {
        var command = new Command("oracles", "Prints the rules that each campaign checks");
        command.SetAction(_ =>
        {
            output.WriteLine("E is the election timeout, and TTL is a session's time to live.");
            foreach (var subject in subjects)
            {
                output.WriteLine();
                output.WriteLine(subject.Name is "" ? "run" : subject.Name);
                foreach (var (name, rule) in OracleRules.ByName.Where(entry => subject.Oracles.Contains(entry.Key)))
                    output.WriteLine($"  {name,-10} {rule}");
                foreach (var rule in subject.Oracles.Except(OracleRules.ByName.Keys))
                    output.WriteLine($"  {rule}");
            }
        });
        return command;
    }
}
