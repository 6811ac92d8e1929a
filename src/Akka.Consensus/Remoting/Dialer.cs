using System.Net;
using System.Net.Sockets;
using System.Runtime.ExceptionServices;
using Akka.Consensus.Threads;

namespace Akka.Consensus.Remoting;

/// <summary>
/// Opens one connection to a host. The attempts at its addresses overlap, as in RFC 8305, so a dead address costs only a short delay.
/// They run on threads of their own, because the thread pool may be exhausted. Disposing closes all sockets, from any thread.
/// </summary>
internal sealed class Dialer(TcpSettings settings) : IDisposable
{
    private const string ThreadName = "akka.remote.connect";

    private static readonly TimeSpan ConnectDelay = TimeSpan.FromMilliseconds(250);

    // Longer, because a node logs an abandoned handshake, and a first handshake is slow.
    private static readonly TimeSpan HandshakeDelay = TimeSpan.FromSeconds(1.5);

    // Also the monitor for the other fields.
    private readonly List<Socket> _sockets = [];
    private bool _isOver;
    private int _running;
    private TimeSpan _nextAt;
    private Exception? _failure;

    /// <summary>Whether the handshake is a request, so that an address wins only with a response. A paused process sends none.</summary>
    public bool AwaitsResponse { get; init; }

    /// <summary>Why a connection failed, as sentences for an operator.</summary>
    public static string Explain(SocketException failure) => failure.SocketErrorCode switch
    {
        SocketError.HostNotFound or SocketError.TryAgain or SocketError.NoData => "The host name cannot be resolved.",
        SocketError.ConnectionRefused => "The connection was refused. Start the node, or correct the port.",
        _ => $"The host is unreachable ({failure.Message}).",
    };

    /// <summary>Connects to the addresses of a host, in random order within a family, and returns the first completed handshake.</summary>
    /// <exception cref="SocketException">No address accepts the connection. A failed handshake throws its own exception.</exception>
    /// <exception cref="ObjectDisposedException">This instance was disposed.</exception>
    public T Connect<T>(string host, int port, Func<Socket, T> handshake)
    {
        var addresses = settings.ResolveAll(host);
        var preferred = addresses[0].AddressFamily;
        Random.Shared.Shuffle(addresses);
        return Connect([.. addresses.OrderBy(a => a.AddressFamily != preferred).Select(a => new IPEndPoint(a, port))], handshake);
    }

    /// <summary>The same, for endpoints in the given order.</summary>
    public T Connect<T>(IPEndPoint[] targets, Func<Socket, T> handshake)
    {
        if (targets is [var only])
            return handshake(Open(only));
        var (waiting, winner) = (new Queue<IPEndPoint>(targets), new TaskCompletionSource<(Socket Socket, T Result)>());
        lock (_sockets)
        {
            while (!winner.Task.IsCompleted)
            {
                ObjectDisposedException.ThrowIf(_isOver, this);
                var left = _nextAt - TimerThread.Now;
                if (waiting.Count == 0 && _running == 0)
                    ExceptionDispatchInfo.Throw(_failure!);
                else if (waiting.Count > 0 && left <= TimeSpan.Zero)
                    Start(waiting.Dequeue(), handshake, winner);
                else
                    Monitor.Wait(_sockets, waiting.Count > 0 ? left : Timeout.InfiniteTimeSpan);
            }
        }

        // On another thread: on macOS, closing a socket waits until its attempt to connect has timed out.
        TcpConnection.TryStart(ThreadName, () => CloseAll(except: winner.Task.Result.Socket));
        return winner.Task.Result.Result;
    }

    public void Dispose() => CloseAll(except: null);

    private void Start<T>(IPEndPoint target, Func<Socket, T> handshake, TaskCompletionSource<(Socket, T)> winner)
    {
        (_running, _nextAt) = (_running + 1, TimerThread.Now + ConnectDelay);
        if (!TcpConnection.TryStart(ThreadName, Attempt))
            Finish(new IOException("No thread could be started for a connection."));

        void Attempt()
        {
            try
            {
                var socket = Open(target);
                var result = handshake(socket);

                // A socket that is readable without data was closed.
                if (AwaitsResponse && socket.Poll(Timeout.Infinite, SelectMode.SelectRead) && socket.Available == 0)
                    throw new EndOfStreamException();
                winner.TrySetResult((socket, result));
                Finish(failure: null);
            }
            catch (Exception failure)
            {
                Finish(failure);
            }
        }
    }

    private void Finish(Exception? failure)
    {
        lock (_sockets)
        {
            // A failed handshake explains more than an address at which nothing listens.
            if (_failure is null || failure is not (null or SocketException))
                _failure = failure;
            (_running, _nextAt) = (_running - 1, TimerThread.Now);
            Monitor.Pulse(_sockets);
        }
    }

    private Socket Open(IPEndPoint target)
    {
        Socket socket;
        lock (_sockets)
        {
            ObjectDisposedException.ThrowIf(_isOver, this);
            _sockets.Add(socket = new Socket(target.AddressFamily, SocketType.Stream, ProtocolType.Tcp));
        }

        settings.Configure(socket);
        socket.Connect(target);
        lock (_sockets)
            _nextAt = TimerThread.Now + HandshakeDelay;
        return socket;
    }

    private void CloseAll(Socket? except)
    {
        List<Socket> sockets;
        lock (_sockets)
        {
            (_isOver, sockets) = (true, _sockets.FindAll(socket => socket != except));
            Monitor.Pulse(_sockets);
        }

        sockets.ForEach(socket => socket.Dispose());
    }
}
