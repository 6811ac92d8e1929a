using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Event;

namespace Akka.Consensus.Remoting;

/// <summary>Logs the IP address on which a node listens. Akka logs only the host name.</summary>
internal static class BoundAddress
{
    public static void Log(ExtendedActorSystem system)
    {
        var (config, own) = (system.Settings.Config.GetConfig("akka.remote.dot-netty.tcp"), system.Provider.DefaultAddress);
        var host = config.GetString("hostname", "") is { Length: > 0 } given ? given : IPAddress.Any.ToString();
        var port = config.GetInt("port", 0) is > 0 and var configured ? configured : own.Port ?? 0;
        try
        {
            var bound = (TcpSettings.Default with { UsesIpv6 = config.GetBoolean("dns-use-ipv6", false) }).Resolve(host, port);
            Log(system.ConsensusLog("peers"), host, bound, own);
        }
        catch (SocketException)
        {
            // The name has resolved a moment ago, or another transport is in use. A log line must not fail the start.
        }
    }

    /// <summary>Debian and Ubuntu map a host's own name to 127.0.1.1.</summary>
    public static void Log(ILoggingAdapter log, string host, IPEndPoint bound, Address advertised)
    {
        var isIntended = IPAddress.TryParse(host.Trim('[', ']'), out _) || host.EndsWith("localhost", StringComparison.OrdinalIgnoreCase);
        if (isIntended || !IPAddress.IsLoopback(bound.Address))
        {
            log.Info("This node listens on {0}, and advertises {1}.", bound, advertised);
            return;
        }

        log.Warning("This node listens only on the loopback address {0}, because '{1}' resolves to it here (see /etc/hosts). Other hosts "
            + "cannot connect. Use --listen 0.0.0.0:{2} --advertise {1}, or in an application set akka.remote.dot-netty.tcp.hostname to "
            + "0.0.0.0 and public-hostname to {1}.", bound, host, bound.Port);
    }
}
