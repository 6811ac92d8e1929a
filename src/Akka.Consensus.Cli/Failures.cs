using System.Reflection;
using Akka.Consensus.Security;

namespace Akka.Consensus.Cli;

/// <summary>Converts the exception that ended a command into one line on stderr and an exit code.</summary>
internal static class Failures
{
    public static int Report(Exception failure)
    {
        var text = Describe(failure);
        Warn(failure is OperationRefusedException or InvalidDataException ? $"{text.TrimEnd('.')}." : text);
        return failure switch
        {
            CliException foreseen => foreseen.ExitCode,
            ConsensusConfigurationException => ExitCodes.Usage,
            ConsensusUnavailableException or ConsensusOverloadedException => ExitCodes.Unavailable,
            _ => ExitCodes.Failure,
        };
    }

    /// <summary>The message of a failure, and that of its innermost cause unless the first includes it.</summary>
    public static string Describe(Exception failure)
    {
        // The messages of these wrappers say nothing.
        while (failure is AggregateException or TargetInvocationException or TypeInitializationException
            && failure.InnerException is { } wrapped)
            failure = wrapped;
        var cause = failure;
        while (cause.InnerException is { } inner)
            cause = inner;
        return failure.Message.Contains(cause.Message.Trim().TrimEnd('.'), StringComparison.Ordinal)
            ? failure.Message
            : $"{failure.Message.TrimEnd('.')}. Cause: {cause.Message}";
    }

    /// <summary>Writes a message on one line. Line breaks in it become spaces. It may quote any input, so secrets are hidden.</summary>
    public static void Warn(string message) =>
        Terminal.Error.Line($"akka-consensus: {SecretText.Hide(message).Trim().ReplaceLineEndings(" ")}");
}
