using System.Net;
using System.Net.Sockets;
using System.Runtime.Serialization;
using Akka.Consensus.Actors;
using Akka.Consensus.Client.Proto;
using Akka.Consensus.Remoting;
using Akka.Consensus.Serialization;
using Akka.Consensus.Tls;
using Google.Protobuf;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Client;

/// <summary>A node has sent a message to an actor path of this process.</summary>
internal sealed record Received(NodeAddress From, string Recipient, Packet Packet);

/// <summary>An association has ended, or could not be made.</summary>
internal sealed record AssociationEnded(NodeAddress Node);

/// <summary>
/// One connection to a node, which takes this process for a remote ActorSystem. The node answers over the same connection, so this process
/// listens on no port. Its address is that of its end of the connection. One thread connects and reads. Thread-safe.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="tls">Null for no encryption.</param>
/// <param name="post">Takes each <see cref="Received"/>, and finally one <see cref="AssociationEnded"/>.</param>
internal sealed class Association(NodeAddress node, TlsHandshake? tls, Action<object> post)
{
    private const string ThreadName = "akka.consensus.association";

    // While it connects, further messages are dropped. The client sends them again.
    private const int MaxWaiting = 64;

    private static readonly TcpSettings Settings = TcpSettings.Create(Configuration.Config.Empty);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(1);

    // A send blocks only if the node has not read for a long time. The other connections must not wait for it.
    private static readonly TimeSpan SendTimeout = TimeSpan.FromMilliseconds(200);

    private readonly Lock _lock = new();
    private readonly OutBuffer _buffer = new();
    private readonly List<(Packet Packet, string Sender, string Recipient)> _waiting = [];
    private readonly TaskCompletionSource _read = new();
    private TimeSpan _endAt = Clock.Now + ConnectTimeout;
    private TimeSpan _heartbeatAt;
    private Socket? _socket;
    private Stream? _stream;
    private NodeAddress? _self;
    private TimeSpan? _endedAt;

    /// <summary>When it ended, by <see cref="Clock"/>; null while it connects or is open.</summary>
    public TimeSpan? EndedAt
    {
        get
        {
            lock (_lock)
                return _endedAt;
        }
    }

    /// <summary>Begins to connect.</summary>
    public void Start()
    {
        if (TcpConnection.TryStart(ThreadName, Run))
            return;
        lock (_lock)
            ReportEnd();
    }

    /// <summary>Sends a message, or drops it.</summary>
    /// <param name="packet">The message.</param>
    /// <param name="sender">The path that gets the answers, without an address.</param>
    /// <param name="recipient">The path on the node, without an address.</param>
    public void Send(Packet packet, string sender, string recipient)
    {
        lock (_lock)
        {
            if (_stream is not null)
                Write(Frames.Of(packet, _self + sender, node + recipient));
            else if (_waiting.Count < MaxWaiting)
                _waiting.Add((packet, sender, recipient));
        }
    }

    /// <summary>Sends a heartbeat if one is due, and gives up a connection that is silent or takes too long to open.</summary>
    public void Tick()
    {
        lock (_lock)
        {
            var now = Clock.Now;
            if (now >= _endAt)
            {
                End();
            }
            else if (now >= _heartbeatAt)
            {
                _heartbeatAt = now + HeartbeatInterval;
                Write(Frames.Heartbeat);
            }
        }
    }

    /// <summary>
    /// Tells the node that this end is gone for good. Reading goes on until the node closes the connection: if it were reset from here, the
    /// node could miss the last frame.
    /// </summary>
    /// <returns>Completes when the node has closed the connection, or at once if there is none.</returns>
    public Task CloseAsync()
    {
        lock (_lock)
        {
            Write(Frames.ShuttingDown);
            var isOpen = _stream is not null && _endedAt is null;
            _endedAt ??= Clock.Now;
            return isOpen ? _read.Task : Task.CompletedTask;
        }
    }

    private void Run()
    {
        try
        {
            if (Connect() is { } stream)
                Read(stream);
        }
        catch (Exception)
        {
            // The node is down, or whatever listens there is no node. For the client all of that is a node that does not answer.
        }

        _socket?.Dispose();
        lock (_lock)
            ReportEnd();
        _read.SetResult();
    }

    private Stream? Connect()
    {
        var where = Settings.Resolve(node.Host!.Trim('[', ']'), node.Port!.Value);
        var socket = new Socket(where.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        lock (_lock)
        {
            _socket = socket;
            if (_endedAt is not null)
                return null;
        }

        Settings.Configure(socket);
        socket.Connect(where);
        socket.SendTimeout = (int)SendTimeout.TotalMilliseconds;
        var own = (IPEndPoint)socket.LocalEndPoint!;
        Stream? stream = tls is null ? new NetworkStream(socket) : tls.Connect(socket, node);
        var self = new NodeAddress(node.Protocol, node.System, TcpTransport.HostOf(own.Address), own.Port);
        return stream is not null && Open(stream, self) ? stream : null;
    }

    /// <summary>A node takes messages as soon as it has the handshake, so they need not wait for its reply.</summary>
    /// <returns>False if the association has ended meanwhile.</returns>
    private bool Open(Stream stream, NodeAddress self)
    {
        lock (_lock)
        {
            (_stream, _self) = (stream, self);
            Write(Frames.Associate(self));
            foreach (var (packet, sender, recipient) in _waiting)
                Send(packet, sender, recipient);
            _waiting.Clear();
            return _endedAt is null;
        }
    }

    private void Read(Stream stream)
    {
        var frames = new FrameReader(Settings.MaxFrameSize);
        while (stream.Read(frames.Room.Span) is > 0 and var count)
        {
            frames.Came(count);
            while (frames.TryRead(out var bytes))
            {
                var frame = Frame.Parser.ParseFrom(bytes);
                if (Frames.IsEnd(frame))
                    return;
                lock (_lock)
                    _endAt = Clock.Now + TcpSettings.SilenceTimeout;
                Deliver(frame);
            }
        }
    }

    private void Deliver(Frame frame)
    {
        try
        {
            if (Frames.Read(frame) is var (packet, recipient))
                post(new Received(node, recipient, packet));
        }
        catch (SerializationException)
        {
            // A newer node may send a message that this version does not know. The next one may be fine.
        }
    }

    private void Write(Frame frame)
    {
        if (_stream is null || _endedAt is not null)
            return;
        try
        {
            _buffer.Clear();
            _buffer.Add(frame.ToByteArray());
            _stream.Write(_buffer.Bytes);
        }
        catch (Exception broken) when (broken is IOException or ObjectDisposedException)
        {
            // Part of a frame may have been sent, so nothing may follow it.
            End();
        }
    }

    // On another thread: on macOS, closing a socket waits until its attempt to connect has timed out.
    private void End()
    {
        if (_endedAt is null && _socket is { } socket && !TcpConnection.TryStart(ThreadName, socket.Dispose))
            socket.Dispose();
        ReportEnd();
    }

    private void ReportEnd()
    {
        if (_endedAt is not null)
            return;
        _endedAt = Clock.Now;
        post(new AssociationEnded(node));
    }
}
