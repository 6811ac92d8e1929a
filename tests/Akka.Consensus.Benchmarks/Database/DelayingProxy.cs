using System.Net;
using System.Net.Sockets;

namespace Akka.Consensus.Benchmarks.Database;

/// <summary>
/// Stands between replicas and their database, and counts and delays round trips. A round trip begins when a client sends after its
/// server has sent. Each direction has a thread, because a timer would miss the delay by a millisecond or more.
/// </summary>
internal sealed class DelayingProxy : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly (string Host, int Port) _server;
    private long _roundTrips;
    private volatile int _delayMs;

    public DelayingProxy(string host, int port)
    {
        _server = (host, port);
        _listener.Start();
        RunOnThread(Accept);
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public long RoundTrips => Interlocked.Read(ref _roundTrips);

    /// <summary>What is added to each round trip.</summary>
    public int DelayMs
    {
        get => _delayMs;
        set => _delayMs = value;
    }

    /// <summary>Open connections end with their clients.</summary>
    public void Dispose() => _listener.Dispose();

    private static void RunOnThread(Action work) => new Thread(() =>
    {
        try
        {
            work();
        }
        catch (Exception ended) when (ended is SocketException or ObjectDisposedException)
        {
            // A replica was killed, or the proxy was disposed of.
        }
    })
    { IsBackground = true }.Start();

    /// <summary>Closes the receiver at the end, which also ends the opposite direction.</summary>
    private static void Copy(Socket from, Socket to, Action received)
    {
        using var closed = to;
        var buffer = new byte[64 * 1024];
        while (from.Receive(buffer) is > 0 and var count)
        {
            received();
            to.Send(buffer.AsSpan(0, count));
        }
    }

    private void Accept()
    {
        while (true)
        {
            var client = _listener.AcceptSocket();
            RunOnThread(() => Serve(client));
        }
    }

    private void Serve(Socket accepted)
    {
        using var client = accepted;
        using var server = new Socket(SocketType.Stream, ProtocolType.Tcp);
        client.NoDelay = server.NoDelay = true;
        server.Connect(_server.Host, _server.Port);
        var isAnswered = true;
        RunOnThread(() => Copy(server, client, () => Volatile.Write(ref isAnswered, true)));
        Copy(client, server, () =>
        {
            if (!Interlocked.Exchange(ref isAnswered, false))
                return;
            Interlocked.Increment(ref _roundTrips);
            if (DelayMs > 0)
                Thread.Sleep(DelayMs);
        });
    }
}
