using System.Net;
using System.Net.Sockets;

namespace Akka.Consensus.Cli;

/// <summary>Checks whether a port is free.</summary>
internal static class Ports
{
    public static bool IsFree(int port) => WhyNot(LocalCluster.Host, port) is null;

    /// <summary><c>::</c> stands for every address of both families, so it also has to work on a host without IPv6.</summary>
    public static string Bindable(string host) => host == "::" && !Socket.OSSupportsIPv6 ? "0.0.0.0" : host;

    public static bool Resolves(string host)
    {
        try
        {
            return IPAddress.TryParse(host, out _) || Dns.GetHostAddresses(host).Length > 0;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    /// <summary>Null if the port is free, otherwise the system's error.</summary>
    public static string? WhyNot(string host, int port)
    {
        try
        {
            var address = IPAddress.TryParse(host, out var given) ? given : Dns.GetHostAddresses(host)[0];
            using var listener = new TcpListener(address, port);
            listener.Start();
            return null;
        }
        catch (SocketException failure)
        {
            return failure.Message;
        }
    }
}
