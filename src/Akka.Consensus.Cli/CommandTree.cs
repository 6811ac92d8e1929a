using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using Akka.Consensus.Cli.Lab;
using Akka.Consensus.Cli.Lab.Compare;
using Akka.Consensus.Cli.Lab.Demo.Transfer;

namespace Akka.Consensus.Cli;

/// <summary>All commands, and the format of their help.</summary>
internal static class CommandTree
{
    private const string Name = "akka-consensus";

    /// <summary>The commands for these arguments. Scripts run <c>lock</c> often, so it does not wait until all others are built.</summary>
    public static RootCommand Build(params string[] args)
    {
        var root = new RootCommand("Locks that survive the machines they run on: runs, uses and inspects an Akka.Consensus cluster.");
        foreach (var command in args is [LockCommand.Name, ..] ? [LockCommand.Create()] : All())
            root.Add(command);
        var help = root.Options.OfType<HelpOption>().Single();
        help.Action = new HelpWithExamples((HelpAction)help.Action!);
        return root;
    }

    public static string PathOf(CommandResult command) => command.Parent is CommandResult parent
        ? $"{PathOf(parent)} {command.Command.Name}"
        : Name;

    private static Command[] All() =>
    [
        NodeCommand.Create(),
        UpCommand.Create(),
        DemoCommand.Create(),
        LockCommand.Create(),
        ClusterCommand.Create(),
        LeaderCommand.Create(),
        MembersCommand.Create(),
        BackupCommand.Create(),
        NewGroupCommands.CreateRestore(),
        NewGroupCommands.CreateRecover(),
        HealthCommand.Create(),
        ContentionCommands.CreateStatus(),
        ContentionCommands.CreateBlockers(),
        ContentionCommands.CreateTop(),
        ConsoleCommand.Create(),
        LocksCommand.Create(),
        SessionsCommand.Create(),
        LogCommand.CreateLog(),
        LogCommand.CreateHistory(),
        TailCommand.Create(),
        ReleaseCommand.Create(),
        DecideCommand.Create(),
        StateMachinesCommand.Create(),
        TransactionsCommand.Create(),
        MapCommands.Create(),
        BankNodeCommand.Create(),
        BenchCommand.Create(),
        CompareCommand.Create(),
        CompareNodeCommand.Create(),
    ];

    private sealed class HelpWithExamples(HelpAction usual) : SynchronousCommandLineAction
    {
        public override bool ClearsParseErrors => true;

        public override int Invoke(ParseResult parseResult)
        {
            usual.Invoke(parseResult);
            parseResult.InvocationConfiguration.Output.WriteLine(
                HelpTexts.For(PathOf(parseResult.CommandResult)[Name.Length..].TrimStart()));
            return ExitCodes.Success;
        }
    }
}
