using System.Collections.Immutable;
using System.Globalization;
using Akka.Configuration;

namespace Akka.Consensus;

/// <summary>Where to connect to. The node there may call itself by another name.</summary>
/// <param name="Host">A host name, or an IP address; one of IPv6 in brackets.</param>
/// <param name="Port">The port.</param>
internal readonly record struct HostAndPort(string Host, int Port)
{
    /// <summary>The port if none is given.</summary>
    public const int UsualPort = 4053;

    /// <summary>The host and port of a remote address.</summary>
    public static HostAndPort Of(Actor.Address address) => new(address.Host ?? "", address.Port ?? 0);

    /// <summary>Reads <c>host</c>, <c>host:port</c> or <c>[::1]:port</c>; null if the text is none of these.</summary>
    public static HostAndPort? Parse(string text)
    {
        var colon = text.LastIndexOf(':');
        var (host, port) = (text, (ushort)UsualPort);
        if (colon > text.LastIndexOf(']'))
        {
            host = text[..colon];
            if (!ushort.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out port))
                return null;
        }

        var kind = Uri.CheckHostName(host);
        return port > 0 && kind != UriHostNameType.Unknown && (kind != UriHostNameType.IPv6 || host.StartsWith('['))
            ? new HostAndPort(host, port)
            : null;
    }

    /// <summary>Reads a list from HOCON.</summary>
    /// <exception cref="FormatException">An item cannot be read.</exception>
    public static ImmutableArray<HostAndPort> ListOf(Config config, string key) =>
    [
        .. config.GetItems(key)
            .Select(text => Parse(text) ?? throw new FormatException($"'{text}' is not a host and port, such as node-1:4053.")),
    ];

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Host}:{Port}");
}
