namespace Akka.Consensus.Cli;

/// <summary>Converts the exception that ended a command into one line on stderr and an exit code.</summary>
internal static class Failures
{
    public static int Report(Exception failure)
    {
        Warn(failure is OperationRefusedException or InvalidDataException ? $"{failure.Message.TrimEnd('.')}." : failure.Message);
        return failure switch
        {
            CliException foreseen => foreseen.ExitCode,
            ConsensusConfigurationException => ExitCodes.Usage,
            ConsensusUnavailableException or ConsensusOverloadedException => ExitCodes.Unavailable,
            _ => ExitCodes.Failure,
        };
    }

    /// <summary>Writes a message on one line. Line breaks in it become spaces.</summary>
    public static void Warn(string message) => Terminal.Error.Line($"akka-consensus: {message.Trim().ReplaceLineEndings(" ")}");
}
