using System.CommandLine;

namespace Akka.Consensus.Cli;

/// <summary>The common part of the commands that send queries: the connection, the timeout, and the message if no node answers.</summary>
internal static class ClusterQuery
{
    public const string TimeoutVariable = "AKKA_CONSENSUS_TIMEOUT";

    /// <summary>How long a command waits for an answer.</summary>
    public static TimeSpan Patience => Terminal.Variable(TimeoutVariable) switch
    {
        null or "" => TimeSpan.FromSeconds(5),
        var text when Duration.TryParse(text, out var given) && given.Length.TotalSeconds is >= 1 and <= 3600 => given.Length,
        var text => throw new CliException(
            $"{TimeoutVariable}={text} is invalid. Give a duration from 1s to 1h, such as 30s.", ExitCodes.Usage),
    };

    public static Option<bool> JsonOption() => new("--json") { Description = "Print one JSON object." };

    public static Task<T> AskAsync<T>(Access access, Func<IReplicatedLocks, CancellationToken, Task<T>> ask) =>
        AskDirectlyAsync(access, (connection, stop) => ask(connection.Locks, stop));

    public static Task<T> AskDirectlyAsync<T>(Access access, Func<DirectConnection, CancellationToken, Task<T>> ask) =>
        AskAsync(access, times => new DirectConnection(access, times), ask);

    public static Task<T> AskAsync<T>(Access access, Func<ClusterConnection, CancellationToken, Task<T>> ask) =>
        AskAsync(access, times => ClusterConnection.Open(access, times), ask);

    private static async Task<T> AskAsync<TConnection, T>(Access access, Func<ClientTimes, TConnection> open,
        Func<TConnection, CancellationToken, Task<T>> ask)
        where TConnection : IConnection
    {
        using var interruption = new Interruption();
        await using var connection = open(new ClientTimes(Request: Patience));
        try
        {
            return await ask(connection, interruption.Token);
        }
        catch (ConsensusUnavailableException unavailable)
        {
            throw new CliException($"{unavailable.Message.TrimEnd('.')}. {access.Explain(connection)}", ExitCodes.Unavailable);
        }
        catch (UnauthorizedAccessException refused)
        {
            throw new CliException(refused.Message, ExitCodes.Failure);
        }
        catch (OperationCanceledException) when (interruption.Signal != 0)
        {
            throw new CliException("interrupted.", ExitCodes.OfSignal(interruption.Signal));
        }
    }
}
