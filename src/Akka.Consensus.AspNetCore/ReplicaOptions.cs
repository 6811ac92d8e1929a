using System.Net;
using System.Net.Sockets;
using Akka.Consensus.Remoting;
using Akka.Hosting;
using Akka.Remote.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>The keys that <c>AddConsensus</c> reads beside those of <see cref="ConsensusOptions"/>. They replace calls of Akka.</summary>
internal sealed class ReplicaOptions
{
    private const int UsualPort = 4053;

    /// <summary>The address at which the other replicas reach this one; null for that of <see cref="OwnAddress"/>.</summary>
    public string? Host { get; set; }

    public int? Port { get; set; }

    /// <summary>Has no effect, because a map needs no declaration. A configuration of 2.0 may have this key.</summary>
    public IReadOnlyList<string>? Maps { get; set; }

    /// <summary>Whether this process is a group of its own, without a database.</summary>
    public bool? Development { get; set; }

    /// <summary>False lets replicas send each other messages that have no serializer of their own.</summary>
    public bool? Hardened { get; set; }

    public bool? CreateTables { get; set; }

    public string? TablePrefix { get; set; }

    /// <summary>The name of the ActorSystem, which all replicas of a group must share.</summary>
    public string? SystemName { get; set; }

    /// <param name="akka">The ActorSystem's builder.</param>
    /// <param name="isDevelopment">False in a deployment.</param>
    /// <param name="key">Returns the path of an option, for messages.</param>
    public void Listen(AkkaConfigurationBuilder akka, bool isDevelopment, Func<string, string> key)
    {
        // A developer's replicas share a host, unless each has a container.
        var host = !string.IsNullOrWhiteSpace(Host) ? Host.Trim()
            : isDevelopment && !OwnAddress.IsInContainer ? $"{IPAddress.Loopback}"
            : $"{OwnAddress.Find() ?? (isDevelopment ? IPAddress.Loopback : throw NoNetwork(key(nameof(Host))))}";
        var address = IPAddress.TryParse(host, out var parsed) ? parsed : null;
        if (Uri.CheckHostName(host) == UriHostNameType.Unknown || IPAddress.Any.Equals(address) || IPAddress.IPv6Any.Equals(address))
        {
            throw new ConsensusConfigurationException($"{key(nameof(Host))} is '{host}', but must be a name or an IP address that the "
                + $"other replicas can connect to. Set the port in {key(nameof(Port))}.");
        }

        if (Port is < IPEndPoint.MinPort or > IPEndPoint.MaxPort)
            throw new ConsensusConfigurationException($"{key(nameof(Port))} is {Port}, but must be 0 to {IPEndPoint.MaxPort}.");

        // Replicas on one host need a port each. The others also accept a forwarded port, which arrives on loopback.
        var isLoopback = PlaintextListening.IsLoopback(host);
        var bound = isLoopback ? host : $"{(Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any)}";
        akka.WithRemoting(bound, Port ?? (isLoopback ? 0 : UsualPort), publicHostname: host)
            .AddHocon(new Hocon(TransportCheck.Usual).Add(TcpSettings.PrefersPortKey, Port is null).ToConfig(), HoconAddMode.Prepend);
    }

    // Loopback would cut this replica off for its whole life, although the network may only be late.
    private static ConsensusConfigurationException NoNetwork(string key) => new("This host has no network address at which other replicas "
        + $"could reach it. Start the process after the network. If all replicas run on this host, set {key} to 127.0.0.1.");
}
