using Akka.Actor;
using Akka.Configuration;

namespace Akka.Consensus;

/// <summary>
/// How soon Akka.Remote closes a silent connection. After a network partition, the kernel retransmits only after a wait that doubles each
/// time. Akka's own defaults tolerate two minutes of silence. A connection could thus stay unusable for longer than a session lives,
/// although the network works again.
/// </summary>
public static class SilentConnections
{
    private const string Pause = "akka.remote.transport-failure-detector.acceptable-heartbeat-pause";
    private static readonly TimeSpan LongestAcceptablePause = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Closes a connection after 5 s of silence, and gives up an attempt to connect, including Akka's handshake, after 10 s. The
    /// <c>akka-consensus</c> tool and Akka.Consensus.Hosting use it. An application with its own HOCON adds it before it creates the
    /// ActorSystem.
    /// </summary>
    public static Config Config { get; } = ConfigurationFactory.ParseString($$"""
        {{Pause}} = 4s
        akka.remote.transport-failure-detector.heartbeat-interval = 1s
        akka.remote.dot-netty.tcp.connection-timeout = 10s
        """);

    /// <summary>Logs a warning if this process tolerates too much silence.</summary>
    /// <returns>False if it does.</returns>
    /// <remarks>This cannot correct the settings: Akka.Remote has read them before an extension starts.</remarks>
    internal static bool Check(ActorSystem system)
    {
        if (!((ExtendedActorSystem)system).Provider.DefaultAddress.HasGlobalScope)
            return true;
        var pause = system.Settings.Config.GetTimeSpan(Pause, TimeSpan.Zero);
        if (pause <= LongestAcceptablePause)
            return true;
        system.Log.Warning("{0} is {1:0} s: after a network outage a connection may stay silent for that long; set it to 4s, with "
            + "heartbeat-interval = 1s", Pause, pause.TotalSeconds);
        return false;
    }
}
