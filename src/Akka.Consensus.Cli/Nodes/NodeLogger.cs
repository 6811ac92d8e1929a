using System.Globalization;
using Akka.Actor;
using Akka.Dispatch;
using Akka.Event;

namespace Akka.Consensus.Cli;

/// <summary>
/// Writes a node's log to standard output, one line per event: time, level, source, message. (Akka creates this class by its name in
/// <c>logging.conf</c>.)
/// </summary>
internal sealed class NodeLogger : ReceiveActor, IRequiresMessageQueue<ILoggerMessageQueueSemantics>
{
    // Akka.Remote logs twenty error lines whenever a connection ends, which happens after each command, and ten lines per second while a
    // node is down. Akka.Cluster reports a lost node once. A node that tries to join the cluster causes two lines per second.
    private static readonly string[] NoisySources =
        ["/system/endpointManager", "/system/transports/", "TcpServerHandler", "TcpClientHandler", "eedNodeProcess"];

    private static readonly string[] NoisyMessages =
        ["Tried to associate with unreachable", "is still unreachable or has not been restarted", "Received InitJoin message"];

    // Akka.Remote logs each unreadable message, and an attacker can send any number of them.
    private const string Unreadable = "Deserialization failed for message";

    private readonly LogLimit _limit = new();

    public NodeLogger()
    {
        Receive<InitializeLogger>(_ => Sender.Tell(new LoggerInitialized()));
        Receive<LogEvent>(Write);
    }

    private void Write(LogEvent happened)
    {
        var text = $"{happened.Message}";
        var isUnreadable = text.StartsWith(Unreadable, StringComparison.Ordinal);
        if (isUnreadable ? !_limit.TryPass(Unreadable, subject: "") : IsNoise(happened, text))
            return;

        var level = happened.LogLevel().ToString()[..^"Level".Length].ToUpperInvariant();
        Terminal.Out.Line(string.Create(CultureInfo.InvariantCulture,
            $"{happened.Timestamp:yyyy-MM-ddTHH:mm:ss.fffZ} {level} {happened.LogSource}: {text.ReplaceLineEndings(" ")}"));
        if (happened.Cause is { } cause && !isUnreadable)
            Terminal.Out.Lines(cause.ToString().Split('\n').Select(line => $"    {line.TrimEnd()}"));
    }

    private static bool IsNoise(LogEvent happened, string text) =>
        Array.Exists(NoisySources, happened.LogSource.Contains) || Array.Exists(NoisyMessages, text.Contains);
}
