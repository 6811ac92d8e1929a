using Akka.Configuration;

namespace Akka.Consensus;

/// <summary>
/// How soon Akka.Remote closes an unresponsive connection. After a network partition, the kernel retransmits only after a wait that doubles
/// each time. Akka's own defaults tolerate two minutes of silence. A connection could thus stay unusable for longer than a session's time
/// to live, although the network works again.
/// </summary>
public static class SilentConnections
{
    /// <summary>
    /// Closes a connection after 5 s of silence, and gives up an attempt to connect, including Akka's handshake, after 10 s. The
    /// <c>akka-consensus</c> tool and <c>WithConsensusThreads</c> use it. It applies to the application's connections too: messages to a
    /// process that pauses for longer are lost. Add it before the ActorSystem is created.
    /// </summary>
    public static Config Config { get; } = ConfigurationFactory.ParseString("""
        akka.remote.transport-failure-detector.acceptable-heartbeat-pause = 4s
        akka.remote.transport-failure-detector.heartbeat-interval = 1s
        akka.remote.dot-netty.tcp.connection-timeout = 10s
        """);
}
