using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Internals;
using Akka.Consensus.Threads;
using Akka.Consensus.Tls;
using Akka.Event;
using Akka.Remote;
using Akka.Remote.Transport;

namespace Akka.Consensus.Remoting;

/// <summary>
/// A TCP transport for Akka.Remote that runs on its own threads. Uses mutual TLS if <c>akka.consensus.tls</c> is configured. It has the
/// same wire protocol and settings as Akka's own transport, so nodes with either can communicate. Akka creates it from the class name in
/// <c>akka.remote.dot-netty.tcp.transport-class</c>. Thread-safe.
/// </summary>
/// <remarks>
/// Akka's own transport receives data on the .NET thread pool. When the application exhausts the pool, keep-alives do not get through, and
/// its locks are lost. It also shuts down its ActorSystem when the TLS handshake of an outgoing connection fails.
/// </remarks>
internal sealed class TcpTransport : Transport
{
    // Each connection needs one or two threads. A client of a group has one connection.
    private const int MaxConnections = 4096;
    private const int MaxPending = 256;
    private static readonly TimeSpan AcceptPause = TimeSpan.FromSeconds(1);

    /// <summary>The class name, as <c>transport-class</c> needs it.</summary>
    public static string ClassName { get; } = $"{typeof(TcpTransport).FullName}, {typeof(TcpTransport).Assembly.GetName().Name}";

    private static readonly ConditionalWeakTable<ActorSystem, TlsHandshake> Handshakes = [];

    private readonly TcpSettings _settings;
    private readonly TlsHandshake? _tls;
    private readonly PendingConnections _inbound;
    private readonly PendingConnections _outbound;

    // Akka's handles are equal if their addresses are, but a new connection to a peer may open before the former one has ended.
    private readonly HashSet<TcpConnection> _connections = new(ReferenceEqualityComparer.Instance);
    private readonly TaskCompletionSource<IAssociationEventListener> _listener = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Socket? _server;
    private Address? _local;
    private int _accepted;
    private bool _isOver;

    /// <exception cref="ConsensusConfigurationException">
    /// The certificates cannot be used, or the settings enable the TLS of Akka's own transport, which this one does not support.
    /// </exception>
    public TcpTransport(ActorSystem system, Config config)
    {
        System = system;
        Config = config;
        Log = system.ConsensusLog("TCP");
        if (config.GetBoolean("enable-ssl", false))
            throw new ConsensusConfigurationException("akka.remote.dot-netty.tcp.enable-ssl is on, but applies only to Akka's own "
                + "transport. Set akka.consensus.tls instead, or set akka.remote.dot-netty.tcp.transport-class = "
                + "\"Akka.Remote.Transport.DotNetty.TcpTransport, Akka.Remote\".");
        _settings = TcpSettings.Create(config);
        Alarm = new TimerThread("akka.remote.alarm", failure => Log.Error(failure, "Closing a connection failed."));
        var tlsLog = system.ConsensusLog("TLS");
        _tls = TlsHandshake.Create(system.Settings.Config, text => tlsLog.Warning("{0}", text), Alarm,
            inform: text => tlsLog.Info("{0}", text));
        if (_tls is not null)
            Handshakes.AddOrUpdate(system, _tls);
        _inbound = new PendingConnections(Alarm, _settings.ConnectTimeout, MaxPending);
        _outbound = new PendingConnections(Alarm, _settings.ConnectTimeout, MaxPending);
        SchemeIdentifier = _tls is null ? "tcp" : "ssl.tcp";
        MaximumPayloadBytes = _settings.MaxFrameSize;
    }

    /// <summary>The log of this transport and its connections.</summary>
    public ILoggingAdapter Log { get; }

    /// <summary>Limits the log entries about peers that speak another protocol.</summary>
    public LogLimit Strangers { get; } = new(maxSubjects: 256);

    /// <inheritdoc cref="TcpSettings.IsBigEndian"/>
    public bool IsBigEndian => _settings.IsBigEndian;

    /// <summary>Whether the ActorSystem is terminating. Akka.Remote stops only after the application's actors.</summary>
    public bool IsTerminating => System.HaveUserActorsStopped();

    /// <summary>Runs the timeouts of connections.</summary>
    public TimerThread Alarm { get; }

    public override bool IsResponsibleFor(Address remote) => true;

    public override Task<bool> ManagementCommand(object message) => Task.FromResult(true);

    public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        try
        {
            _server = _settings.Listen(_settings.Resolve(_settings.Hostname, _settings.Port));
        }
        catch (SocketException failure)
        {
            return Task.FromException<(Address, TaskCompletionSource<IAssociationEventListener>)>(new RemoteTransportException(
                $"Failed to bind to [{_settings.Hostname}:{_settings.Port}]: {failure.Message}", failure));
        }

        var port = ((IPEndPoint)_server.LocalEndPoint!).Port;
        _local = new Address(SchemeIdentifier, System.Name, HostOf(_settings.PublicHostname), _settings.PublicPort ?? port);
        TcpConnection.Start("akka.remote.accept", Accept);
        return Task.FromResult((_local, _listener));
    }

    public override Task<AssociationHandle> Associate(Address remoteAddress)
    {
        var result = new TaskCompletionSource<AssociationHandle>(TaskCreationOptions.RunContinuationsAsynchronously);
        if (!TryStartReader(() => Connect(remoteAddress, result)))
            result.SetException(new InvalidAssociationException($"No thread could be started for a connection to {remoteAddress}."));
        return result.Task;
    }

    public override async Task<bool> Shutdown()
    {
        List<TcpConnection> connections;
        lock (_connections)
        {
            _isOver = true;
            connections = [.. _connections];
        }

        _server?.Dispose();
        _listener.TrySetCanceled();
        foreach (var connection in connections)
            connection.Close();
        await Task.WhenAll(connections.Select(c => c.Ended.Task)).ConfigureAwait(false);
        Alarm.Stop();
        return true;
    }

    /// <summary>The TLS of an ActorSystem that uses this transport; null if it has none.</summary>
    public static TlsHandshake? TlsOf(ActorSystem system) => Handshakes.TryGetValue(system, out var tls) ? tls : null;

    /// <summary>A connection has ended.</summary>
    public void Ended(TcpConnection connection)
    {
        lock (_connections)
            _connections.Remove(connection);
    }

    /// <summary>Formats a host for an address: an IPv6 address in brackets, anything else unchanged.</summary>
    public static string HostOf(string host) => IPAddress.TryParse(host, out var address) ? HostOf(address) : host;

    /// <inheritdoc cref="HostOf(string)"/>
    public static string HostOf(IPAddress address)
    {
        var plain = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
        return plain.AddressFamily == AddressFamily.InterNetworkV6 ? $"[{plain}]" : plain.ToString();
    }

    private void Accept()
    {
        try
        {
            // Accept no connections until Akka has set a listener.
            var listener = _listener.Task.GetAwaiter().GetResult();
            while (true)
                AcceptNext(listener);
        }
        catch (Exception over) when (over is OperationCanceledException or ObjectDisposedException || IsOver)
        {
            // the transport was shut down
        }
    }

    private void AcceptNext(IAssociationEventListener listener)
    {
        try
        {
            Accept(_server!.Accept(), listener);
        }
        catch (SocketException failure) when (!IsOver)
        {
            // For example when the process has too many open files. This usually passes.
            Log.Warning("A connection could not be accepted: {0}", failure.Message);
            Thread.Sleep(AcceptPause);
        }
    }

    private bool IsOver
    {
        get
        {
            lock (_connections)
                return _isOver;
        }
    }

    private void Accept(Socket socket, IAssociationEventListener listener)
    {
        if (Interlocked.Increment(ref _accepted) <= MaxConnections && TryStartReader(ServeAndCount))
            return;
        Log.Warning("A connection from {0} was refused, because {1} are already "
            + "open.", socket.RemoteEndPoint, Interlocked.Decrement(ref _accepted));
        socket.Dispose();

        void ServeAndCount()
        {
            Serve(socket, listener);
            Interlocked.Decrement(ref _accepted);
        }
    }

    private static bool TryStartReader(Action read) => TcpConnection.TryStart("akka.remote.reader", read);

    private void Serve(Socket socket, IAssociationEventListener listener)
    {
        _inbound.Add(socket);
        try
        {
            if (socket.RemoteEndPoint is not IPEndPoint peer || Probes.Answer(socket))
                return;
            var tls = _tls?.Accept(socket, peer);
            if ((_tls is not null && tls is null) || !_inbound.Remove(socket))
                return;
            var connection = new TcpConnection(socket, tls, _local!,
                new Address(SchemeIdentifier, System.Name, HostOf(peer.Address), peer.Port), this);
            if (!Keep(connection))
                return;
            listener.Notify(new InboundAssociation(connection));
            connection.Read();
        }
        catch (Exception gone) when (gone is SocketException or ObjectDisposedException)
        {
            // the peer closed the connection at once
        }
        catch (Exception failure)
        {
            Log.Error(failure, "a connection failed");
        }
        finally
        {
            socket.Dispose();
        }
    }

    private void Connect(Address remote, TaskCompletionSource<AssociationHandle> result)
    {
        try
        {
            var port = remote.Port ?? throw new InvalidAssociationException($"{remote} has no port.");
            using var dialer = new Dialer(_settings);
            _outbound.Add(dialer);
            var (socket, tls) = dialer.Connect(remote.Host!, port, opened => (opened, _tls is null ? null
                : _tls.Connect(opened, remote) ?? throw new InvalidAssociationException($"The TLS handshake with {remote} failed.")));
            var connection = new TcpConnection(socket, tls, _local!, remote, this);
            if (!_outbound.Remove(dialer) || !Keep(connection))
                throw new InvalidAssociationException(
                    $"No connection to {remote} was established within {_settings.ConnectTimeout.TotalSeconds} s.");
            result.SetResult(connection);
            connection.Read();
        }
        catch (Exception failure)
        {
            result.TrySetException(failure as InvalidAssociationException ?? new InvalidAssociationException($"{failure.Message} {remote}",
                failure));
        }
    }

    private bool Keep(TcpConnection connection)
    {
        lock (_connections)
            return !_isOver && _connections.Add(connection);
    }
}
