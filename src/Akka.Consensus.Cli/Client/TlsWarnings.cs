using Akka.Actor;
using Akka.Consensus.Client;
using Akka.Dispatch;
using Akka.Event;

namespace Akka.Consensus.Cli;

/// <summary>
/// Prints on standard error that a node fails the TLS handshake, or is of another group. Otherwise it would only seem not to answer. (Akka
/// creates this class by name.)
/// </summary>
internal sealed class TlsWarnings : ReceiveActor, IRequiresMessageQueue<ILoggerMessageQueueSemantics>
{
    public TlsWarnings()
    {
        Receive<InitializeLogger>(_ => Sender.Tell(new LoggerInitialized()));
        Receive<LogEvent>(happened =>
        {
            var text = $"{happened.Message}";
            if (text.StartsWith("TLS: ", StringComparison.Ordinal) || text.StartsWith(OwnGroup.Prefix, StringComparison.Ordinal))
                Failures.Warn(text);
        });
    }
}
