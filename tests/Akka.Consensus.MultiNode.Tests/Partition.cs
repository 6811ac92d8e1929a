using System.Collections.Concurrent;
using System.Globalization;
using Google.Protobuf;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>
/// A proxy in front of Akka.Remote processes that can partition them into two sides, or cut single links. All processes keep running, and
/// nothing passes between the sides, not even the close of a connection.
/// </summary>
internal sealed class Partition : IAsyncDisposable
{
    private readonly List<TcpProxy> _proxies = [];
    private readonly ConcurrentDictionary<int, int> _ownPorts = [];
    private volatile HashSet<int> _side = [];
    private volatile HashSet<(int From, int To)> _links = [];

    /// <summary>Whether processes without a proxy can reach both sides.</summary>
    public bool SparesClients { get; init; }

    /// <inheritdoc cref="TcpProxy.Retransmits"/>
    public bool Retransmits { get; init; }

    /// <summary>Returns the HOCON that makes a process reachable at the given port only through the proxy.</summary>
    public string Before(int port)
    {
        var own = Behind(port);
        return string.Create(CultureInfo.InvariantCulture, $$"""
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{own}}, public-hostname = "127.0.0.1", public-port = {{port}} }
            """);
    }

    /// <summary>Returns the port on which a process listens that is reached at the given port, through the proxy.</summary>
    public int Behind(int port)
    {
        var own = FreePorts.Take(1);
        _ownPorts[port] = own;
        _proxies.Add(new TcpProxy(own, port)
        {
            Retransmits = Retransmits,
            IsCut = (opening, isAnswer) => isAnswer ? IsCut(port, PortIn(opening)) : IsCut(PortIn(opening), port),
        });
        return own;
    }

    /// <summary>The port that leads past the proxy, to the process that is reached at the given port.</summary>
    public int OwnPortOf(int port) => _ownPorts[port];

    /// <summary>The proxy at a port; null if there is none.</summary>
    public TcpProxy? At(int port) => _proxies.Find(proxy => proxy.Port == port);

    /// <summary>Partitions the processes at these ports from all others. Outside clients have no port, and are among those.</summary>
    public void Cut(params IEnumerable<int> ports) => _side = [.. ports];

    /// <summary>Drops what the process at one port sends to that at another, whichever of them has connected.</summary>
    public void CutOneWay(int from, int to) => _links = [.. _links, (from, to)];

    /// <summary>Heals the partition and all links.</summary>
    public void Heal() => (_side, _links) = ([], []);

    public async ValueTask DisposeAsync()
    {
        foreach (var proxy in _proxies)
            await proxy.DisposeAsync();
    }

    private bool IsCut(int from, int to) => _links.Contains((from, to))
        || (_side.Contains(from) != _side.Contains(to) && (!SparesClients || (_ownPorts.ContainsKey(from) && _ownPorts.ContainsKey(to))));

    /// <summary>The port of the connecting process. Akka's handshake starts with the sender's host, followed by its port.</summary>
    private static int PortIn(byte[] opening)
    {
        var host = "127.0.0.1"u8;
        var at = opening.AsSpan().IndexOf(host) + host.Length;
        using var port = new CodedInputStream(opening, at, opening.Length - at);
        port.ReadTag();
        return port.ReadInt32();
    }
}
