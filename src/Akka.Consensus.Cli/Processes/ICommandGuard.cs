namespace Akka.Consensus.Cli;

/// <summary>The result of a command.</summary>
/// <param name="ExitCode">Its exit code.</param>
/// <param name="WasStopped">Whether the guard ended it because its lock was lost, or about to be.</param>
internal readonly record struct CommandEnd(int ExitCode, bool WasStopped);

/// <summary>Runs the command of <c>lock</c>, and ends it with all its descendants at its deadline, or with this process.</summary>
internal interface ICommandGuard : IDisposable
{
    /// <summary>Runs the command. Call it only once.</summary>
    /// <param name="order">The command.</param>
    /// <param name="limits">Its deadlines: each replaces the previous one.</param>
    /// <param name="relay">Forwards signals to the command.</param>
    /// <exception cref="CliException">The command cannot be started, or the guard was killed.</exception>
    Task<CommandEnd> RunAsync(GuardOrder order, IAsyncEnumerable<RunLimits> limits, SignalRelay relay);
}
