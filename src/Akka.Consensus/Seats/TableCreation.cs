using Akka.Actor;
using Akka.Consensus.Seats.Database;
using Akka.Event;

namespace Akka.Consensus.Seats;

/// <summary>Waits for a plugin to create its tables. If that fails, the plugin only logs the cause, and never answers.</summary>
internal static class TableCreation
{
    /// <param name="system">Logs errors. It is terminated, because a failing plugin would repeat its statements without a pause.</param>
    /// <param name="owner">The plugin, for messages.</param>
    /// <param name="start">Starts the plugin.</param>
    /// <param name="ask">Sends it any request.</param>
    /// <exception cref="IOException">The tables cannot be created at present.</exception>
    /// <exception cref="TimeoutException">The plugin does not respond.</exception>
    /// <exception cref="ConsensusConfigurationException">The connection string lacks an option that the plugin needs.</exception>
    public static void Run(ExtendedActorSystem system, string owner, Func<IActorRef> start, Action<PluginThread> ask)
    {
        PluginThread? thread = null;
        try
        {
            var failed = new TaskCompletionSource<Exception>();
            system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Listener(failed))), typeof(Error));
            thread = new PluginThread("akka.consensus.seat-check", system, start());
            var asked = thread.RunAsync(() =>
            {
                ask(thread);
                return Done.Instance;
            });
            if (Task.WaitAny(asked, failed.Task) != 0)
                throw Explain(owner, failed.Task.Result);
            asked.GetAwaiter().GetResult();
        }
        finally
        {
            thread?.Close();
            _ = system.Terminate();
        }
    }

    private static Exception Explain(string owner, Exception failure)
    {
        var words = ConnectionMistakes.WordsOf(failure.GetBaseException());
        var problem = $"The tables of {owner} cannot be created ({words}).";
        return words.Contains("Allow User Variables", StringComparison.Ordinal)
            ? new ConsensusConfigurationException($"{problem} The plugin's auto-initialize needs that option.")
            : new IOException($"{problem} Correct that, or create the tables yourself and turn off the plugin's auto-initialize. "
                + "With AddConsensus, set TablePrefix if your application has a table of the same name, or set CreateTables to false.",
                failure);
    }

    private sealed class Listener : ReceiveActor
    {
        // Replicas that start together race to create the same table. The loser's plugin succeeds after its restart.
        private const int Attempts = 3;

        // The plugin logs a failure, and so does its supervisor.
        private const int ErrorsPerAttempt = 2;

        private int _errors;

        public Listener(TaskCompletionSource<Exception> failed) => Receive<Error>(error =>
        {
            if (error.Cause is { } cause && ++_errors >= Attempts * ErrorsPerAttempt)
                failed.TrySetResult(cause);
        });
    }
}
