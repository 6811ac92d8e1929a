using System.CommandLine;

namespace Akka.Consensus.Cli;

/// <summary><c>console</c>: serves the console of a group on this machine.</summary>
internal static class ConsoleCommand
{
    public static Command Create()
    {
        var port = Numbers.Option("--port", "The port on loopback; 0 for a free one.", 0, 0, ushort.MaxValue);
        var command = new Command("console", "Serve the web console on loopback, until Ctrl+C.") { port };
        var access = AccessOptions.Of(command);
        command.SetAction(parsed => ClusterQuery.AskAsync(access.From(parsed),
            (ClusterConnection connection, CancellationToken stop) => ServeAsync(connection, parsed.GetValue(port), stop)));
        return command;
    }

    private static async Task<int> ServeAsync(ClusterConnection connection, int port, CancellationToken stop)
    {
        await connection.Locks.GetStatusAsync(cancellationToken: stop);
        await using var console = await LocalConsole.StartAsync(connection.System, port);
        Terminal.Out.Line($"console: {console.Address}");
        await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return ExitCodes.Success;
    }
}
