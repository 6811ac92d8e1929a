using Akka.Consensus.Cli;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>Runs a command of the CLI in the tests' process, which saves the start of a runtime.</summary>
internal static class InProcessTool
{
    // The others use signals, child processes, standard input or the working directory.
    private static readonly string[] Requests =
    [
        "status", "health", "leader", "members", "cluster", "locks", "sessions", "blockers", "top", "log", "history", "release", "decide",
        "partitions", "transactions", "state-machines", "map",
    ];

    public static bool CanRun(string[] arguments) => arguments switch
    {
        // The parser writes help to the console itself.
        [.., "--help"] or ["map", "watch", ..] => false,
        ["node", "drain", ..] => true,
        [var command, ..] => Requests.Contains(command),
        _ => false,
    };

    public static async Task<Ended> RunAsync(string[] arguments, string? contacts, string timeout)
    {
        var (output, error) = (new StringWriter(), new StringWriter());
        var variables = new Dictionary<string, string?> { [AccessOptions.Variable] = contacts, [ClusterQuery.TimeoutVariable] = timeout };

        // A command blocks its thread, which must not be one of the pool's.
        var running = Task.Factory.StartNew(Run, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        try
        {
            return new Ended(await running.WaitAsync(Patience), output.ToString(), error.ToString());
        }
        catch (TimeoutException)
        {
            throw new TimeoutException($"{string.Join(' ', arguments)} did not end: {output} {error}");
        }

        int Run()
        {
            Terminal.Replace(TextWriter.Synchronized(output), TextWriter.Synchronized(error), variables);
            return Cli.Program.Main(arguments);
        }
    }
}
