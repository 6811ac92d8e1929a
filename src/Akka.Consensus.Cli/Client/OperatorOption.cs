using System.CommandLine;
using Akka.Consensus.Core.Locks;

namespace Akka.Consensus.Cli;

/// <summary><c>--by WHO</c>: names the operator in commands that revoke locks or end sessions.</summary>
internal static class OperatorOption
{
    public static Option<string> Create(string description) => new("--by")
    {
        Description = description,
        HelpName = "WHO",
        DefaultValueFactory = _ => $"{Environment.UserName}@{Environment.MachineName}",
    };

    /// <exception cref="CliException">The name is empty or too long.</exception>
    public static string Checked(string by) => by.Length is > 0 and <= LockRequest.MaxTextLength
        ? by
        : throw new CliException($"--by must have from 1 to {LockRequest.MaxTextLength} characters.", ExitCodes.Usage);
}
