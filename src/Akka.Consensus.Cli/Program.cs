using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;

namespace Akka.Consensus.Cli;

internal static class Program
{
    // `lock` waits for its guard to start, so the guard does not load the parser.
    public static int Main(string[] args) =>
        Report(() => args is [GuardCommand.Name, var orders, var news] ? GuardCommand.Run(orders, news) : Run(args));

    private static int Run(string[] args)
    {
        if (OperatingSystem.IsWindows())
            NodeLog.Redirect();
        var parsed = CommandTree.Parse(args);
        if (parsed.Action is ParseErrorAction)
        {
            // An unknown token explains more than the missing argument that it causes.
            var error = parsed.UnmatchedTokens is [var unknown, ..] ? $"Unknown command or option '{unknown}'." : parsed.Errors[0].Message;
            Failures.Warn($"{error} See {CommandTree.PathOf(parsed.CommandResult)} --help.");
            return ExitCodes.Usage;
        }

        if (args is not [LockCommand.Name, ..] && FindMisspeltOption(parsed) is { } misspelt)
        {
            Failures.Warn($"Unknown command or option '{misspelt}'. See {CommandTree.PathOf(parsed.CommandResult)} --help. A name or a "
                + "value that begins with -- needs -- before it.");
            return ExitCodes.Usage;
        }

        // Commands that run for a long time handle signals themselves, and report the result of their end.
        var invocation = new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null };
        return parsed.InvokeAsync(invocation).GetAwaiter().GetResult();
    }

    /// <summary>The parser takes an option that it does not know for an argument, such as the name of a lock.</summary>
    private static string? FindMisspeltOption(ParseResult parsed) => parsed.CommandResult.Children.OfType<ArgumentResult>()
        .SelectMany(argument => argument.Tokens)
        .Intersect<Token>(parsed.Tokens.TakeWhile(token => token.Type != TokenType.DoubleDash), ReferenceEqualityComparer.Instance)
        .FirstOrDefault(token => token.Value.StartsWith("--", StringComparison.Ordinal))?.Value;

    private static int Report(Func<int> run)
    {
        try
        {
            return run();
        }
#pragma warning disable CA1031 // the last handler: a person gets one line, whatever it was
        catch (Exception failure)
#pragma warning restore CA1031
        {
            return Failures.Report(failure);
        }
    }
}
