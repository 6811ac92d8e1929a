using System.CommandLine;
using Akka.Consensus.Simulation.Campaigns;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Commands;

/// <summary>
/// The commands of a <see cref="Subject"/>: a campaign, <c>replay</c> for one seed, <c>shrink</c>, <c>verify</c> and <c>mutants</c>.
/// </summary>
/// <param name="subject">The subject.</param>
/// <param name="output">Where the reports go.</param>
/// <param name="options">The subject's own options, which select a variant of it.</param>
/// <param name="choose">Returns the variant that the options select.</param>
internal sealed class SubjectCommands(Subject subject, TextWriter output, IReadOnlyList<Option> options, Func<ParseResult, Subject> choose)
{
    public SubjectCommands(Subject subject, TextWriter output)
        : this(subject, output, [], _ => subject)
    {
    }

    public Subject Subject => subject;

    /// <summary>The campaign command, with all other commands as subcommands.</summary>
    public Command All(string description)
    {
        var command = Run(subject.Name, description);
        foreach (var other in Others())
            command.Add(other);
        return command;
    }

    /// <summary>All commands except the campaign.</summary>
    public IEnumerable<Command> Others() => [Replay(), Shrink(), Verify(), Hashes(), Mutants()];

    /// <summary>The campaign command, which runs many seeds.</summary>
    public Command Run(string name, string description)
    {
        var (seeds, from, parallel) = (Seeds(), new FirstSeed(), Parallel());
        var time = new Option<int>("--time")
        {
            Description = "Begin no seed after so many seconds; 0 for no limit. With a limit, only a violation fails the campaign.",
        };
        var command = New(name, description, seeds, parallel, time);
        from.AddTo(command);
        command.SetAction(parsed =>
        {
            using var interruption = new Interruption();
            var (chosen, seconds) = (choose(parsed), parsed.GetValue(time));
            var campaign = new CampaignOptions
            {
                From = from.Read(parsed, parsed.GetValue(seeds), name + chosen.Options, output),
                Seeds = parsed.GetValue(seeds),
                Parallel = parsed.GetValue(parallel),
                Limit = seconds > 0 ? TimeSpan.FromSeconds(seconds) : TimeSpan.MaxValue,
            };
            return new RunReport(chosen, output, interruption.Token).Run(campaign);
        });
        return command;
    }

    private Command Replay()
    {
        var run = new RunOptions(subject);
        var trace = new Option<bool>("--trace")
        {
            Description = "Write down everything that happens: a line for each event, faults marked "
            + "with !!."
        };
        var command = New("replay", "Runs one seed again, as it was or with changes", trace);
        run.AddTo(command);
        command.SetAction(parsed => new ReplayReport(output).Replay(run.Read(parsed, choose(parsed)), parsed.GetValue(trace)));
        return command;
    }

    private Command Shrink()
    {
        var run = new RunOptions(subject);
        var effort = new Option<int>("--effort") { Description = "How many million steps to spend.", DefaultValueFactory = _ => 30 };
        var command = New("shrink", "Looks for a smaller run in which a failing seed fails in the same way", effort);
        run.AddTo(command);
        command.SetAction(parsed =>
        {
            using var interruption = new Interruption();
            return new ShrinkReport(output, interruption.Token).Shrink(run.Read(parsed, choose(parsed)), parsed.GetValue(effort));
        });
        return command;
    }

    private Command Verify()
    {
        var (seeds, from) = (Seeds(), From());
        var command = New("verify", "Runs each seed twice, in two processes; fails if any of them is not the same both times", seeds, from);
        command.SetAction(parsed =>
        {
            using var interruption = new Interruption();
            return new VerifyReport(output, interruption.Token).Verify(choose(parsed), parsed.GetValue(from), parsed.GetValue(seeds));
        });
        return command;
    }

    /// <summary>The hidden command that <c>verify</c> runs in its child processes.</summary>
    private Command Hashes()
    {
        var (seeds, from, parallel) = (Seeds(), From(), Parallel());
        var command = New("hashes", "Prints the hash of the trace of each seed", seeds, from, parallel);
        command.Hidden = true;
        command.SetAction(parsed =>
        {
            using var interruption = new Interruption();
            return VerifyReport.PrintHashes(choose(parsed), new CampaignOptions
            {
                From = parsed.GetValue(from),
                Seeds = parsed.GetValue(seeds),
                Parallel = parsed.GetValue(parallel),
                MaxFailures = int.MaxValue,
            }, output, interruption.Token);
        });
        return command;
    }

    private Command Mutants()
    {
        var only = new Option<string?>("--only") { Description = "Only mutants with this in their name." };
        var known = new Option<bool>("--known") { Description = "Try the seed of KnownSeeds.txt first, as the tests do." };
        var command = new Command("mutants",
            "Runs every known-wrong variant; fails if one is not caught within its number of seeds") { only, known };
        command.SetAction(parsed =>
        {
            using var interruption = new Interruption();
            return new MutantsReport(output, interruption.Token).Run(subject.Mutants, parsed.GetValue(only) ?? "",
                parsed.GetValue(known) ? mutant => KnownSeeds.Of(subject, mutant) : null);
        });
        return command;
    }

    private Command New(string name, string description, params IEnumerable<Option> own)
    {
        var command = new Command(name, description);
        foreach (var option in own.Concat(options))
            command.Add(option);
        return command;
    }

    private static Option<ulong> Seeds() => new("--seeds") { Description = "How many seeds to run.", DefaultValueFactory = _ => 1000 };

    private static Option<ulong> From() => new("--from") { Description = "The first seed.", DefaultValueFactory = _ => 1 };

    private static Option<int> Parallel() =>
        new("--parallel") { Description = "How many to run at the same time.", DefaultValueFactory = _ => Environment.ProcessorCount };
}
