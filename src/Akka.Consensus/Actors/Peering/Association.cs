using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Sockets;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Consensus.Actors.Peering.Proto;
using Akka.Consensus.Remoting;
using Akka.Consensus.Serialization;
using Akka.Consensus.Threads;
using Akka.Consensus.Tls;
using Google.Protobuf;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Actors.Peering;

/// <summary>A node has sent a message to an actor path of this process.</summary>
internal sealed record Received(NodeAddress From, string Recipient, Packet Packet);

/// <summary>An association has ended, or could not be made.</summary>
internal sealed record AssociationEnded(NodeAddress Node) : INoSerializationVerificationNeeded;

/// <summary>
/// One connection to a node, which takes this process for a remote ActorSystem. The node answers over the same connection, so this process
/// listens on no port. Akka keeps one association for each address, and drops a message unless it spells the node's address as the node
/// does. So this end draws an address that nobody else has, and learns the node's from its handshake: any name, port or relay that leads
/// to the node will do. One thread connects and reads. Thread-safe.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="tls">Null for no encryption.</param>
/// <param name="post">Takes each <see cref="Received"/>, and finally one <see cref="AssociationEnded"/>.</param>
[SuppressMessage("Design", "CA1001", Justification = "Its thread closes the connection.")]
internal sealed class Association(NodeAddress node, TlsHandshake? tls, Action<object> post)
{
    private const string ThreadName = "akka.consensus.association";

    // While it connects, further messages are dropped. The client sends them again.
    private const int MaxWaiting = 64;

    // Above the largest message that any configuration lets a node send.
    private const int MaxFrame = 2 * 1024 * 1024;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(1);

    // An idle node with Akka's defaults sends a heartbeat every 4 s.
    private static readonly TimeSpan SilenceTimeout = TimeSpan.FromSeconds(6);

    // Longer than a node usually takes from its first connection to its first answer, and well within the default request-timeout.
    private static readonly TimeSpan MuteAfter = TimeSpan.FromSeconds(2);

    // A send blocks only if the node has not read for a long time. The other connections must not wait for it.
    private static readonly TimeSpan SendTimeout = TimeSpan.FromMilliseconds(200);

    private readonly Lock _lock = new();
    private readonly Dialer _dialer = new(TcpSettings.Default) { AwaitsResponse = true };
    private readonly OutBuffer _buffer = new();
    private readonly List<(Packet Packet, string Sender, string Recipient)> _waiting = [];
    private readonly TaskCompletionSource _read = new();
    private readonly TaskCompletionSource<NodeAddress?> _announced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TimeSpan _endAt = Clock.Now + ConnectTimeout;
    private TimeSpan _heartbeatAt;
    private TimeSpan _muteFrom = TimeSpan.MaxValue;
    private Stream? _stream;
    private string? _self;
    private string? _peer;
    private string? _failure;
    private bool _hasAnswered;
    private TimeSpan? _endedAt;

    /// <summary>Whether the nodes of an ActorSystem's cluster understand this class. With Akka's TLS or an adapter they do not.</summary>
    public static bool Suits(ExtendedActorSystem system) =>
        system.Provider.DefaultAddress.Protocol == (TcpTransport.TlsOf(system) is null ? "akka.tcp" : "akka.ssl.tcp")
        && system.Settings.Config.GetString("akka.remote.dot-netty.tcp.byte-order") != "big-endian";

    /// <summary>Whether nodes with these settings answer over this connection. Otherwise they connect to the sender's address.</summary>
    public static bool IsAnswered(ActorSystem system) => system.Settings.Config.GetBoolean("akka.remote.use-passive-connections", true);

    /// <summary>When it ended, by <see cref="Clock"/>; null while it connects or is open.</summary>
    public TimeSpan? EndedAt
    {
        get
        {
            lock (_lock)
                return _endedAt;
        }
    }

    /// <summary>Whether the node keeps the connection but has never answered over it, and Akka.Remote could reach it instead.</summary>
    public bool IsMute
    {
        get
        {
            lock (_lock)
                return !_hasAnswered && _endedAt is null && Clock.Now >= _muteFrom;
        }
    }

    /// <summary>Whether the node's certificate must be for the name by which it is reached, if the settings ask for that.</summary>
    public bool ChecksName { get; init; } = true;

    /// <summary>The address by which the node calls itself; null if the association has ended before the node has said it.</summary>
    public Task<NodeAddress?> Announced => _announced.Task;

    /// <summary>Whether the attempt to connect has a result.</summary>
    public bool IsSettled => Announced.IsCompleted;

    /// <summary>Why the node does not answer, for a person; null if it has, and is still connected.</summary>
    public string? Problem
    {
        get
        {
            lock (_lock)
            {
                return _failure ?? (_hasAnswered ? null
                    : _peer is not null ? $"No voter responds at {_peer}. "
                        + "That process is a client, is still starting, has lost its database, or belongs to a different group."
                    : _stream is not null ? "The peer accepts the connection, but does not respond. It hangs, or is not a node."
                    : "The connection attempt gets no response. The host is down, or a firewall drops the packets.");
            }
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
    /// <param name="sender">The path that gets the answers. If it has an address, the node connects to that.</param>
    /// <param name="recipient">The path on the node, without an address.</param>
    public void Send(Packet packet, string sender, string recipient)
    {
        lock (_lock)
        {
            if (_peer is not null)
                Write(Frames.Of(packet, sender.StartsWith('/') ? _self + sender : sender, _peer + recipient));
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
                _failure ??= _hasAnswered ? "The peer has stopped responding." : Problem;

                // A node that was only slow would log an error otherwise. The next connection has another address anyway.
                Write(Frames.ShuttingDown);
                End();
            }
            else if (now >= _heartbeatAt && _peer is not null)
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
            _announced.TrySetResult(null);

            // Nobody ticks it any more, and a node that hangs would keep its thread.
            OwnThreads.Deadlines.Set(TcpSettings.SilenceTimeout, () => TcpConnection.TryStart(ThreadName, _dialer.Dispose));
            return isOpen ? _read.Task : Task.CompletedTask;
        }
    }

    private void Run()
    {
        string? failure = null;
        try
        {
            if (Connect() is { } stream)
                Read(stream);
        }
        catch (Exception broken)
        {
            // The node is down, or whatever listens there is no node. For the client all of that is a node that does not answer.
            failure = Explain(broken);
        }

        _dialer.Dispose();
        lock (_lock)
        {
            _failure ??= failure ?? ExplainClosing();
            ReportEnd();
        }

        _read.SetResult();
    }

    private static string? Explain(Exception failure) => failure switch
    {
        SocketException socket => Dialer.Explain(socket),
        InvalidDataException or InvalidProtocolBufferException =>
            "The peer uses a different protocol. Specify the node's Akka.Remote port.",
        _ => null,
    };

    private string ExplainClosing() => _peer is not null ? "The peer closed the connection."
        : tls is null ? "The peer closes the connection immediately. "
            + "It requires TLS (--certificate, --key and --authority, or --database-file), or is a proxy with no node behind it."
        : _stream is null ? "The TLS handshake failed. The peer does not use TLS, or its certificate is not trusted here."
        : "The peer rejected this process's certificate. See the peer's log.";

    private Stream? Connect()
    {
        var (stream, self) = _dialer.Connect(node.Host!, node.Port!.Value, Greet);
        lock (_lock)
        {
            (_stream, _self) = (stream, self.ToString());
            return _endedAt is null ? stream : null;
        }
    }

    private (Stream Stream, NodeAddress Self) Greet(Socket socket)
    {
        Stream stream = tls is null ? new NetworkStream(socket)
            : tls.Connect(socket, node, ChecksName) ?? throw new IOException("The TLS handshake failed.");
        socket.SendTimeout = (int)SendTimeout.TotalMilliseconds;
        var own = (IPEndPoint)socket.LocalEndPoint!;
        var self = new NodeAddress(node.Protocol, $"client-{Random.Shared.NextInt64():x}", TcpTransport.HostOf(own.Address), own.Port);
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_endedAt is not null || _self is not null, this);
            _stream = stream;
            Write(stream, Frames.Associate(self));
        }

        return (stream, self);
    }

    private void Open(NodeAddress peer)
    {
        lock (_lock)
        {
            _peer = peer.ToString();
            if (peer == node)
                _muteFrom = Clock.Now + MuteAfter;
            foreach (var (packet, sender, recipient) in _waiting)
                Send(packet, sender, recipient);
            _waiting.Clear();
        }

        _announced.TrySetResult(peer);
    }

    private void Read(Stream stream)
    {
        var frames = new FrameReader(MaxFrame);
        while (stream.Read(frames.Room.Span) is > 0 and var count)
        {
            frames.Came(count);
            while (frames.TryRead(out var bytes))
            {
                var frame = Frame.Parser.ParseFrom(bytes);
                if (Frames.IsEnd(frame))
                    return;
                lock (_lock)
                    (_endAt, _hasAnswered) = (Clock.Now + SilenceTimeout, _hasAnswered || frame.Payload is not null);
                if (Frames.OriginOf(frame) is { } peer)
                    Open(peer);
                else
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
            Write(_stream, frame);
        }
        catch (Exception broken) when (broken is IOException or ObjectDisposedException)
        {
            // The end is reported before the thread that reads has noticed it.
            _failure ??= ExplainClosing();

            // Part of a frame may have been sent, so nothing may follow it.
            End();
        }
    }

    private void Write(Stream stream, Frame frame)
    {
        _buffer.Clear();
        _buffer.Add(frame.ToByteArray());
        stream.Write(_buffer.Bytes);
    }

    // On another thread: on macOS, closing a socket waits until its attempt to connect has timed out.
    private void End()
    {
        if (_endedAt is null && !TcpConnection.TryStart(ThreadName, _dialer.Dispose))
            _dialer.Dispose();
        ReportEnd();
    }

    private void ReportEnd()
    {
        if (_endedAt is not null)
            return;
        _endedAt = Clock.Now;
        _announced.TrySetResult(null);
        post(new AssociationEnded(node));
    }
}
