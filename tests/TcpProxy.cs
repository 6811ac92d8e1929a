using System.Net;
using System.Net.Sockets;

namespace Akka.Consensus.Tests;

/// <summary>
/// A proxy between a client and a server that can drop all traffic: connections stay open and new ones are accepted, but nothing is
/// forwarded.
/// </summary>
internal sealed class TcpProxy : IAsyncDisposable
{
    private readonly TcpListener _listener;
    private readonly CancellationTokenSource _end = new();
    private Task _accepting;
    private volatile int _target;
    private volatile bool _isBlackhole;
    private volatile int _opened;
    private volatile int _frozen;

    /// <param name="target">The port of the server.</param>
    /// <param name="port">The port to listen on; 0 for any free port.</param>
    public TcpProxy(int target, int port = 0)
    {
        _target = target;
        _listener = new TcpListener(IPAddress.Loopback, port);
        _listener.Start();
        _accepting = AcceptAsync();
    }

    /// <summary>
    /// Decides from a connection's first bytes whether one direction is cut now: the server's if the flag is set. A cut direction loses
    /// bytes, so it never works again.
    /// </summary>
    public Func<byte[], bool, bool> IsCut { get; init; } = (_, _) => false;

    /// <summary>Whether a cut direction delivers its bytes when the cut ends, as TCP does, instead of losing them.</summary>
    public bool Retransmits { get; init; }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>While true, drops all traffic on every connection. Once it is reset, new connections work again.</summary>
    public bool IsBlackhole
    {
        get => _isBlackhole;
        set => _isBlackhole = value;
    }

    /// <summary>
    /// Permanently drops all traffic on the connections that are open now, as after a long outage while both ends wait to retransmit. New
    /// connections work.
    /// </summary>
    public void FreezeOpen() => _frozen = _opened;

    /// <summary>Sends new connections to another port, as a name does that has changed. Open ones stay.</summary>
    public void Redirect(int target) => _target = target;

    /// <summary>Refuses new connections, as the port of a process that has ended does. Open ones stay.</summary>
    public void Refuse() => _listener.Stop();

    /// <summary>Ends <see cref="Refuse"/>. Only for a proxy that was given its port.</summary>
    public void Listen()
    {
        _listener.Start();
        _accepting = Task.WhenAll(_accepting, AcceptAsync());
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        _listener.Stop();
        await _accepting;
        _end.Dispose();
    }

    private async Task AcceptAsync()
    {
        var connections = new List<Task>();
        try
        {
            while (true)
                connections.Add(ServeAsync(await _listener.AcceptTcpClientAsync(_end.Token)));
        }
        catch (Exception ended) when (ended is OperationCanceledException or SocketException or InvalidOperationException)
        {
            await Task.WhenAll(connections);
        }
    }

    private async Task ServeAsync(TcpClient client)
    {
        var connection = new Connection(Interlocked.Increment(ref _opened));
        using var server = new TcpClient();
        using (client)
        {
            try
            {
                await server.ConnectAsync(IPAddress.Loopback, _target, _end.Token);
                await Task.WhenAny(CopyAsync(connection, client.GetStream(), server.GetStream(), isAnswer: false),
                    CopyAsync(connection, server.GetStream(), client.GetStream(), isAnswer: true));
                while (_isBlackhole)
                    await Task.Delay(100, _end.Token);
            }
            catch (Exception ended) when (ended is OperationCanceledException or SocketException)
            {
                // the connection ends with the proxy, or with its server
            }
        }
    }

    private async Task CopyAsync(Connection connection, NetworkStream from, NetworkStream to, bool isAnswer)
    {
        var (buffer, wasCut) = (new byte[16384], false);
        try
        {
            while (await from.ReadAsync(buffer, _end.Token) is var count and > 0)
            {
                connection.Opening ??= buffer[..count];
                while (Retransmits && IsCut(connection.Opening, isAnswer))
                    await Task.Delay(100, _end.Token);
                wasCut |= !Retransmits && IsCut(connection.Opening, isAnswer);
                if (!_isBlackhole && connection.Number > _frozen && !wasCut)
                    await to.WriteAsync(buffer.AsMemory(0, count), _end.Token);
            }
        }
        catch (Exception ended) when (ended is OperationCanceledException or IOException or ObjectDisposedException)
        {
            // the other direction ends too
        }
    }

    private sealed class Connection(int number)
    {
        public int Number => number;

        public byte[]? Opening { get; set; }
    }
}
