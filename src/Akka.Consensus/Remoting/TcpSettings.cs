using System.Net;
using System.Net.Sockets;
using Akka.Configuration;

namespace Akka.Consensus.Remoting;

/// <summary>
/// The connection settings, read from <c>akka.remote.dot-netty.tcp</c>. The keys have the same meaning as in Akka's own transport.
/// Immutable.
/// </summary>
/// <remarks>
/// The keys that only tune DotNetty have no effect: its worker pools, batching, water marks, buffer pooling and <c>log-transport</c>.
/// </remarks>
/// <param name="Hostname">The address or host name to listen on.</param>
/// <param name="Port">The port to listen on; 0 for any free port.</param>
/// <param name="PublicHostname">The host name under which other nodes reach this process.</param>
/// <param name="PublicPort">The port under which other nodes reach this process; null for the port it listens on.</param>
/// <param name="MaxFrameSize">The maximum size of a message, in bytes.</param>
/// <param name="ConnectTimeout">The time limit for opening a connection, including the TLS handshake.</param>
/// <param name="Backlog">The maximum number of connections that wait to be accepted.</param>
internal sealed record TcpSettings(string Hostname, int Port, string PublicHostname, int? PublicPort, int MaxFrameSize,
    TimeSpan ConnectTimeout, int Backlog)
{
    /// <summary>Our own key in the transport's section. It suits only a node whose peers read its port from the database.</summary>
    public const string PrefersPortKey = "consensus-port-is-preferred";

    // The Linux socket option TCP_USER_TIMEOUT, for which .NET has no name.
    private const int TcpUserTimeout = 18;

    /// <summary>
    /// How long sent data may stay unacknowledged before the connection counts as broken. Akka then opens a new one. Without this, the
    /// kernel would retry for a quarter of an hour at growing intervals, and after an outage of a minute it could resume half a minute
    /// late.
    /// </summary>
    public static readonly TimeSpan SilenceTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The settings of connections that are not the transport's.</summary>
    public static TcpSettings Default { get; } = Create(Config.Empty);

    /// <summary>The byte order of a frame's length.</summary>
    public bool IsBigEndian { get; private init; }

    /// <summary>Whether a name's IPv6 addresses come first.</summary>
    public bool UsesIpv6 { get; init; }

    /// <summary>Whether any free port will do if <see cref="Port"/> is in use.</summary>
    public bool PrefersPort { get; private init; }

    private bool IsDualMode { get; init; }

    private bool NoDelay { get; init; }

    private bool KeepAlive { get; init; }

    private bool ReuseAddress { get; init; }

    private int SendBuffer { get; init; }

    private int ReceiveBuffer { get; init; }

    /// <exception cref="ConfigurationException">A value is invalid, or this transport cannot honour it.</exception>
    public static TcpSettings Create(Config config)
    {
        if (config.GetString("transport-protocol", "tcp") is var protocol && !protocol.Equals("tcp", StringComparison.OrdinalIgnoreCase))
            throw new ConfigurationException(
                $"akka.remote.dot-netty.tcp.transport-protocol is '{protocol}', but the transport of Akka.Consensus supports only tcp.");
        var host = config.GetString("hostname", "") is { Length: > 0 } given ? given : IPAddress.Any.ToString();
        var publicPort = config.GetInt("public-port", 0);
        var frame = config.GetByteSize("maximum-frame-size", 128_000) ?? 128_000;
        if (frame is < 32_000 or > 64 * 1024 * 1024)
            throw new ConfigurationException(
                $"akka.remote.dot-netty.tcp.maximum-frame-size is {frame}b, but must be from 32000b to 64MiB.");
        return new TcpSettings(host, config.GetInt("port", 0), config.GetString("public-hostname", "") is { Length: > 0 } known
            ? known : host,
            publicPort > 0 ? publicPort : null, (int)frame, config.GetTimeSpan("connection-timeout", TimeSpan.FromSeconds(15)),
                config.GetInt("backlog", 4096))
        {
            IsBigEndian = ReadByteOrder(config),
            PrefersPort = config.GetBoolean(PrefersPortKey, false),
            IsDualMode = !config.GetBoolean("enforce-ip-family", false),
            NoDelay = config.GetBoolean("tcp-nodelay", true),
            KeepAlive = config.GetBoolean("tcp-keepalive", true),
            ReuseAddress = config.GetString("tcp-reuse-addr", "off-for-windows").ToUpperInvariant() switch
            {
                "OFF-FOR-WINDOWS" => !OperatingSystem.IsWindows(),
                var word => word is "ON" or "TRUE" or "YES",
            },
            UsesIpv6 = config.GetBoolean("dns-use-ipv6", false),
            SendBuffer = (int)(config.GetByteSize("send-buffer-size", 256_000) ?? 256_000),
            ReceiveBuffer = (int)(config.GetByteSize("receive-buffer-size", 256_000) ?? 256_000),
        };
    }

    /// <summary>Resolves the name to listen on.</summary>
    /// <exception cref="SocketException">The name is unknown.</exception>
    public IPEndPoint Resolve(string host, int port) => new(ResolveAll(host)[0], port);

    /// <summary>All addresses of a host, those of the preferred family first. Never cached, because the host may have moved.</summary>
    /// <exception cref="SocketException">The name is unknown.</exception>
    public IPAddress[] ResolveAll(string host) => IPAddress.TryParse(host.Trim('[', ']'), out var address) ? [address]
        : Dns.GetHostAddresses(host) is { Length: > 0 } all ? [.. Enumerable.Reverse(all).OrderBy(IsOfOtherFamily)]
        : throw new SocketException((int)SocketError.HostNotFound);

    /// <summary>Opens a listening socket.</summary>
    /// <exception cref="SocketException">The socket cannot be opened.</exception>
    public Socket Listen(IPEndPoint where)
    {
        var socket = new Socket(where.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (ReuseAddress)
                socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
            Configure(socket);
            socket.Bind(where);
            socket.Listen(Backlog);
            return socket;
        }
        catch (SocketException taken) when (taken.SocketErrorCode == SocketError.AddressAlreadyInUse && PrefersPort && where.Port != 0)
        {
            socket.Dispose();
            return Listen(new IPEndPoint(where.Address, 0));
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Sets a socket's options. Accepted connections inherit them from the listening socket.</summary>
    public void Configure(Socket socket)
    {
        socket.NoDelay = NoDelay;
        if (IsDualMode && socket.AddressFamily == AddressFamily.InterNetworkV6)
            socket.DualMode = true;

        // To Akka, zero means the platform's default. To a socket it means the smallest buffer.
        if (SendBuffer > 0)
            socket.SendBufferSize = SendBuffer;
        if (ReceiveBuffer > 0)
            socket.ReceiveBufferSize = ReceiveBuffer;
        if (KeepAlive)
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        if (OperatingSystem.IsLinux())
            socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, TcpUserTimeout,
                BitConverter.GetBytes((int)SilenceTimeout.TotalMilliseconds));
    }

    private bool IsOfOtherFamily(IPAddress address) => (address.AddressFamily == AddressFamily.InterNetworkV6) != UsesIpv6;

    /// <returns>Whether it is big-endian.</returns>
    private static bool ReadByteOrder(Config config)
    {
        var order = config.GetString("byte-order", "little-endian");
        if (order.Equals("little-endian", StringComparison.OrdinalIgnoreCase))
            return false;
        if (!order.Equals("big-endian", StringComparison.OrdinalIgnoreCase))
            throw new ConfigurationException(
                $"akka.remote.dot-netty.tcp.byte-order is '{order}', but must be little-endian or big-endian.");

        // In that mode Akka writes little-endian lengths, whatever it reads. With the default order it changes no byte.
        if (config.GetBoolean("enable-backwards-compatibility", false))
            throw new ConfigurationException(
                "akka.remote.dot-netty.tcp.enable-backwards-compatibility must be off if byte-order is big-endian.");
        return true;
    }
}
