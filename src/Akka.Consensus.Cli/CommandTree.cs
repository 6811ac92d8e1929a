using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using Akka.Consensus.Cli.Lab;
using Akka.Consensus.Cli.Lab.Compare;
using Akka.Consensus.Cli.Lab.Demo.Transfer;
using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Cli;

/// <summary>All commands, and the format of their help.</summary>
/// <remarks>
/// To add a command:
/// <list type="number">
/// <item>Copy <c>LeaderCommand</c>, and list the new command here.</item>
/// <item>Add its help to <c>HelpTexts</c>. <c>HelpSpec</c> requires an example that parses.</item>
/// <item>Declare its JSON record in <c>JsonContext</c>. Report failures with a <c>CliException</c>.</item>
/// <item>Test it in tests/Akka.Consensus.MultiNode.Tests/Commands/, and name it in docs/reference/cli.md.</item>
/// </list>
/// </remarks>
internal static class CommandTree
{
    private const string Name = "akka-consensus";

    /// <summary>The commands for these arguments. Scripts run <c>lock</c> often, so it does not wait until all others are built.</summary>
    public static RootCommand Build(params string[] args)
    {
        var root = new RootCommand("Run, use and inspect an Akka.Consensus group, which provides distributed locks.");
        foreach (var command in args is [LockCommand.Name, ..] ? [LockCommand.Create()] : All())
            root.Add(command);
        var help = root.Options.OfType<HelpOption>().Single();
        help.Action = new HelpWithExamples((HelpAction)help.Action!);
        root.Options.OfType<VersionOption>().Single().Action = new ShowVersion();
        return root;
    }

    /// <summary>Parses a command line. An option before a subcommand is passed on to it; the parser would give it to the parent.</summary>
    public static ParseResult Parse(string[] args)
    {
        var (root, configuration) = (Build(args), new ParserConfiguration { ResponseFileTokenReplacer = null });
        var parsed = root.Parse(args, configuration);
        var inherited = new List<string>();
        for (var parent = parsed.CommandResult.Parent; parent is CommandResult { Parent: not null } outer; parent = parent.Parent)
        {
            foreach (var given in outer.Children.OfType<OptionResult>().Where(option => !option.Implicit && !option.Option.Recursive))
            {
                var name = given.Option.Name;
                var own = parsed.CommandResult.Command.Options.FirstOrDefault(option => option.Name == name);
                if (own is null || parsed.GetResult(own) is { Implicit: false })
                    Failures.Warn($"The option {name} before '{parsed.CommandResult.Command.Name}' has no effect.");
                else
                    inherited.AddRange(given.Tokens.SelectMany(token => new[] { name, token.Value }).DefaultIfEmpty(name));
            }
        }

        if (inherited.Count == 0)
            return parsed;
        var end = args.TakeWhile(argument => argument != "--").Count();
        return root.Parse([.. args[..end], .. inherited, .. args[end..]], configuration);
    }

    public static string PathOf(CommandResult command) => command.Parent is CommandResult parent
        ? $"{PathOf(parent)} {command.Command.Name}"
        : Name;

    private static IEnumerable<Command> All() => Groups().SelectMany(group => group.Commands);

    private static (string Title, Command[] Commands)[] Groups() =>
    [
        ("Run",
        [
            NodeCommand.Create(), UpCommand.Create(), WitnessCommand.Create(), DemoCommand.Create(), BankNodeCommand.Create(),
            CompareNodeCommand.Create(),
        ]),
        ("Use", [LockCommand.Create(), DecideCommand.Create(), MapCommands.Create()]),
        ("Inspect",
        [
            ContentionCommands.CreateStatus(), HealthCommand.Create(), ClusterCommand.Create(), ConsoleCommand.Create(),
            LocksCommand.Create(), ContentionCommands.CreateBlockers(), ContentionCommands.CreateTop(), SessionsCommand.Create(),
            LogCommand.CreateLog(), LogCommand.CreateHistory(), TailCommand.Create(), PartitionsCommand.Create(),
            SchedulesCommand.Create(), TransactionsCommand.Create(),
        ]),
        ("Operate",
        [
            MembersCommand.Create(), LeaderCommand.Create(), ReleaseCommand.Create(), StateMachinesCommand.Create(),
            BackupCommand.Create(), NewGroupCommands.CreateRestore(), NewGroupCommands.CreateRecover(),
        ]),
        ("Measure", [BenchCommand.Create(), CompareCommand.Create()]),
    ];

    /// <summary>The parser's own help would list all commands in one block.</summary>
    private static void WriteOverview(Command root, TextWriter output)
    {
        var groups = Groups();
        var width = groups.SelectMany(group => group.Commands).Where(command => !command.Hidden).Max(command => command.Name.Length);
        output.WriteLine($"{root.Description}\n\nUsage:\n  {Name} COMMAND [options]\n  {Name} COMMAND --help\n  {Name} --version\n");
        foreach (var (title, commands) in groups)
        {
            output.WriteLine($"{title}:");
            foreach (var command in commands.Where(command => !command.Hidden))
                output.WriteLine($"  {command.Name.PadRight(width)}  {command.Description}");
            output.WriteLine();
        }
    }

    private sealed class HelpWithExamples(HelpAction usual) : SynchronousCommandLineAction
    {
        public override bool ClearsParseErrors => true;

        public override int Invoke(ParseResult parseResult)
        {
            var output = parseResult.InvocationConfiguration.Output;
            if (parseResult.CommandResult.Command is RootCommand root)
                WriteOverview(root, output);
            else
                usual.Invoke(parseResult);
            output.WriteLine(HelpTexts.For(PathOf(parseResult.CommandResult)[Name.Length..].TrimStart()));
            return ExitCodes.Success;
        }
    }

    private sealed class ShowVersion : SynchronousCommandLineAction
    {
        public override bool ClearsParseErrors => true;

        public override int Invoke(ParseResult parseResult)
        {
            // Scripts read the first word as a semantic version.
            var commit = ProductVersion.Commit is { } known ? $"+{known}" : "";
            parseResult.InvocationConfiguration.Output.WriteLine($"{ProductVersion.Version}{commit} (format {Versions.Current})");
            return ExitCodes.Success;
        }
    }
}
