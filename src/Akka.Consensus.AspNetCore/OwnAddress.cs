using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Akka.Consensus.Hosting;

/// <summary>Finds the address at which other hosts most likely reach this one. It sends no packet to them.</summary>
internal static class OwnAddress
{
    /// <summary>Microsoft's images set this variable.</summary>
    public static bool IsInContainer => Environment.GetEnvironmentVariable("DOTNET_RUNNING_IN_CONTAINER") is "true" or "1";

    /// <returns>Null if this host has no network.</returns>
    public static IPAddress? Find() => Choose(
        NetworkInterface.GetAllNetworkInterfaces()
            .Where(each => each.OperationalStatus is OperationalStatus.Up or OperationalStatus.Unknown)
            .Select(each => each.GetIPProperties())
            .SelectMany(each => each.UnicastAddresses.Select(own => (own.Address, each.GatewayAddresses.Count > 0))),
        IsInContainer ? OfHostName() : null);

    /// <summary>
    /// A container runtime maps the container's name to its address in the network of its peers, which in a swarm has no gateway. On any
    /// other host, the gateway tells the real network from the bridges of containers and virtual machines.
    /// </summary>
    /// <param name="addresses">Those of this host's interfaces.</param>
    /// <param name="named">The address of a container's name; null for none.</param>
    public static IPAddress? Choose(IEnumerable<(IPAddress Address, bool HasGateway)> addresses, IPAddress? named) => addresses
        .Where(own => !IPAddress.IsLoopback(own.Address) && !IsLinkLocal(own.Address))
        .OrderByDescending(own => (own.Address.Equals(named), own.HasGateway, own.Address.AddressFamily == AddressFamily.InterNetwork))
        .Select(own => own.Address).FirstOrDefault();

    private static bool IsLinkLocal(IPAddress address) => address.IsIPv6LinkLocal || address.GetAddressBytes() is [169, 254, _, _];

    private static IPAddress? OfHostName()
    {
        try
        {
            return Dns.GetHostAddresses(Dns.GetHostName()).FirstOrDefault();
        }
        catch (SocketException)
        {
            return null;
        }
    }
}
