using System.Diagnostics;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Consensus.Threads;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace Akka.Consensus.Remoting;

/// <summary>
/// A TCP connection. One thread reads. A write is sent at once if the connection is quiet; otherwise a second thread sends writes in
/// batches. Both threads block while idle. Thread-safe.
/// </summary>
internal sealed class TcpConnection : AssociationHandle
{
    // The maximum number of buffered bytes. Beyond it a write is refused, and Akka retries.
    private const int MaxWaiting = 4 * 1024 * 1024;

    // Sending under the lock must not block. A socket that is ready for writing accepts this many bytes.
    private const int MaxAtOnce = 8 * 1024;
    private static readonly TimeSpan Burst = TimeSpan.FromMicroseconds(100);
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(1);

    // Akka.Remote's control frame DISASSOCIATE_SHUTTING_DOWN.
    private static readonly ByteString ShuttingDown = ByteString.CopyFrom(0x12, 0x02, 0x08, 0x04);

    private readonly object _gate = new();
    private readonly Socket _socket;
    private readonly Stream? _tls;
    private readonly FrameReader _frames;
    private readonly TcpTransport _transport;
    private readonly TaskCompletionSource _closing = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private OutBuffer _waiting;
    private OutBuffer _sending;
    private long _writtenAt;
    private long? _fullSince;
    private bool _hasWriter;
    private bool _isSending;
    private bool _isClosing;

    /// <param name="socket">An open connection. This object closes it.</param>
    /// <param name="tls">The encrypted stream; null for no encryption.</param>
    /// <param name="local">This process's address.</param>
    /// <param name="remote">The peer's address.</param>
    /// <param name="transport">The transport that owns the connection.</param>
    public TcpConnection(Socket socket, Stream? tls, Address local, Address remote, TcpTransport transport)
        : base(local, remote)
    {
        (_socket, _tls, _transport) = (socket, tls, transport);
        _frames = new FrameReader((int)transport.MaximumPayloadBytes, transport.IsBigEndian);
        (_waiting, _sending) = (new OutBuffer(transport.IsBigEndian), new OutBuffer(transport.IsBigEndian));
    }

    /// <summary>Completes when the connection has ended.</summary>
    public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Reads on the calling thread until the connection ends. Waits first until Akka has set a listener.</summary>
    public void Read()
    {
        var reason = DisassociateInfo.Unknown;
        try
        {
            var listener = Task.WaitAny(ReadHandlerSource.Task, _closing.Task) == 0 ? ReadHandlerSource.Task.Result : null;
            Read(listener);
        }
        catch (Exception broken) when (broken is IOException or SocketException or ObjectDisposedException)
        {
            // The peer has gone, or nothing got through for too long. Akka opens a new connection when it needs one.
            if (broken is SocketException { SocketErrorCode: SocketError.ConnectionReset }
                or IOException { InnerException: SocketException { SocketErrorCode: SocketError.ConnectionReset } })
                reason = DisassociateInfo.Shutdown;
        }
        catch (InvalidDataException nonsense)
        {
            if (_transport.Strangers.TryPass("foreign protocol", $"{RemoteAddress.Host} {nonsense.Message}"))
                _transport.Log.Warning("Closed the connection from {0}: {1}.", RemoteAddress, nonsense.Message.TrimEnd('.'));
        }
        finally
        {
            End();
            if (ReadHandlerSource.Task.IsCompletedSuccessfully)
                ReadHandlerSource.Task.Result.Notify(new Disassociated(reason));
        }
    }

    public override bool Write(ByteString payload)
    {
        lock (_gate)
        {
            if (_isClosing || IsFull())
                return false;
            _waiting.Add(payload.Span);
            var now = Stopwatch.GetTimestamp();
            var isQuiet = Stopwatch.GetElapsedTime(_writtenAt, now) > Burst;
            _writtenAt = now;
            if (isQuiet && !_isSending && TrySendAtOnce())
                return true;
            if (_hasWriter)
            {
                Monitor.Pulse(_gate);
            }
            else
            {
                _hasWriter = true;
                Start("akka.remote.writer", Send);
            }

            return true;
        }
    }

    [Obsolete("Akka calls the overload that states a reason, which calls this one.")]
    public override void Disassociate() => Close();

    /// <summary>Closes the connection when all buffered data is sent, at the latest after one second.</summary>
    public void Close()
    {
        // Akka stops its connections without waiting for its own announcements. A peer that gets none logs an error.
        if (_transport.IsTerminating)
            Write(ShuttingDown);
        lock (_gate)
        {
            if (_isClosing)
                return;
            _isClosing = true;
            _closing.TrySetResult();
            if (_hasWriter)
                Monitor.Pulse(_gate);
            else
                EndOutput();
        }

        EndSoon();
    }

    /// <summary>Starts a thread that is blocked most of the time.</summary>
    /// <remarks>
    /// Its stack has the default size, like a thread of the pool, because a reader runs the application's deserializers. Only the pages
    /// that it uses take memory.
    /// </remarks>
    public static void Start(string name, Action run) => new Thread(() => run()) { IsBackground = true, Name = name }.UnsafeStart();

    /// <inheritdoc cref="Start"/>
    /// <returns>False if the operating system allows this process no further thread.</returns>
    public static bool TryStart(string name, Action run)
    {
        try
        {
            Start(name, run);
            return true;
        }
        catch (OutOfMemoryException)
        {
            return false;
        }
    }

    /// <param name="listener">Receives the frames; null to discard them.</param>
    private void Read(IHandleEventListener? listener)
    {
        while (true)
        {
            var room = _frames.Room.Span;
            var count = _tls?.Read(room) ?? _socket.Receive(room);
            if (count == 0)
                return;
            if (listener is null)
                continue;
            _frames.Came(count);
            using var scope = new InlineScope();
            while (_frames.TryRead(out var frame))
                listener.Notify(new InboundPayload(frame));
        }
    }

    /// <summary>Akka keeps what is refused, without a limit. So a connection ends if its peer reads too slowly for too long.</summary>
    private bool IsFull()
    {
        if (_waiting.Count <= MaxWaiting)
            return false;
        _fullSince ??= Stopwatch.GetTimestamp();
        if (Stopwatch.GetElapsedTime(_fullSince.Value) > TcpSettings.SilenceTimeout)
        {
            _transport.Log.Warning("The connection to {0} was closed, because the peer reads too slowly.", RemoteAddress);
            End();
        }

        return true;
    }

    /// <summary>Sends on the calling thread: while nobody else is writing, handing over to another thread would only add latency.</summary>
    private bool TrySendAtOnce()
    {
        if (_tls is not null || _waiting.Count > MaxAtOnce)
            return false;
        try
        {
            if (!_socket.Poll(0, SelectMode.SelectWrite))
                return false;
            SendAll(_waiting.Bytes);
            _waiting.Clear();
            return true;
        }
        catch (Exception broken) when (broken is SocketException or ObjectDisposedException)
        {
            StopWriting();
            return true;
        }
    }

    private void Send()
    {
        try
        {
            while (TakeWaiting())
            {
                if (_tls is null)
                    SendAll(_sending.Bytes);
                else
                    _tls.Write(_sending.Bytes);
                _sending.Clear();
            }

            EndOutput();
        }
        catch (Exception)
        {
            // If the peer caused this, the reading thread reports why.
            StopWriting();
        }
    }

    /// <summary>
    /// Part of a frame may have been sent, so nothing may follow it. Reading goes on: a peer that has exited may have announced that in
    /// a frame which is still unread, and without it Akka logs an error.
    /// </summary>
    private void StopWriting()
    {
        lock (_gate)
        {
            _isClosing = true;
            _waiting.Clear();
        }

        EndSoon();
    }

    private void EndSoon()
    {
        if (!_transport.Alarm.Set(CloseTimeout, End))
            End();
    }

    private bool TakeWaiting()
    {
        lock (_gate)
        {
            _isSending = false;
            if (_waiting.Count <= MaxWaiting)
                _fullSince = null;
            while (_waiting.Count == 0)
            {
                if (_isClosing)
                    return false;
                Monitor.Wait(_gate);
            }

            (_waiting, _sending) = (_sending, _waiting);
            return _isSending = true;
        }
    }

    private void SendAll(ReadOnlySpan<byte> bytes)
    {
        while (bytes.Length > 0)
            bytes = bytes[_socket.Send(bytes)..];
    }

    /// <summary>Tells the peer that no more data will come. Reading continues, so that the peer can still receive what was sent.</summary>
    private void EndOutput()
    {
        try
        {
            _socket.Shutdown(SocketShutdown.Send);
        }
        catch (Exception broken) when (broken is SocketException or ObjectDisposedException)
        {
            End();
        }
    }

    private void End()
    {
        lock (_gate)
        {
            _isClosing = true;
            Monitor.PulseAll(_gate);
        }

        _closing.TrySetResult();
        _tls?.Dispose();
        _socket.Dispose();
        if (Ended.TrySetResult())
            _transport.Ended(this);
    }
}
