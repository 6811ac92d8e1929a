using System.Collections.Concurrent;
using System.Net.Sockets;
using Akka.Consensus.Remoting;
using Akka.Event;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Actors.Peering;

/// <summary>
/// Keeps messages from an address that cannot be connected to. A plain TCP connection tests it once in each interval, and one message
/// passes after each success. Akka.Remote would log every failed attempt, for as long as the peer is down. Thread-safe.
/// </summary>
/// <remarks>
/// Akka.Remote has a gate too, but not for an address at which it has ever quarantined a process, as it does with a removed member.
/// There each message opens a connection. When the voter returns, these connections race with its own, which can leave Akka with a link
/// that nobody reads, and the split brain resolver then downs both ends.
/// </remarks>
/// <param name="interval">Akka's <c>retry-gate-closed-for</c>.</param>
/// <param name="log">Gets the reasons why a peer cannot be connected to: each once in an outage, and only if it lasts.</param>
/// <param name="patience">How long a reason must last.</param>
/// <param name="isSeeking">Whether this node has yet to find its voters. Otherwise the peer may have been stopped on purpose.</param>
internal sealed class Gates(TimeSpan interval, ILoggingAdapter log, TimeSpan patience, Func<bool> isSeeking)
{
    // Pods get new addresses all the time, and the former ones never respond again.
    private const int MaxProblems = 1024;

    private readonly ConcurrentDictionary<NodeAddress, Gate> _closed = new();
    private readonly Dictionary<(HostAndPort Peer, string Reason), Episode> _problems = [];

    /// <summary>The only addresses that may be connected to; null for all.</summary>
    public Contacts? Contacts { get; init; }

    /// <summary>An attempt to connect has failed.</summary>
    public void Close(NodeAddress address) => _closed.TryAdd(address, new Gate(Clock.Now + interval));

    /// <summary>A connection works.</summary>
    public void Open(NodeAddress address)
    {
        // Called for each message, so the usual case takes no lock.
        if (_closed.ContainsKey(address) && _closed.TryRemove(address, out _))
            ClearProblems(HostAndPort.Of(address));
    }

    /// <summary>Whether a message may be sent now.</summary>
    public bool TryPass(NodeAddress address)
    {
        if (Contacts?.Contains(address) == false)
            return false;
        if (!_closed.TryGetValue(address, out var gate))
            return true;
        if (Clock.Now < gate.Until)
            return false;
        if (gate.IsListening || !address.Protocol.EndsWith(".tcp", StringComparison.Ordinal))
            return _closed.TryUpdate(address, new Gate(Clock.Now + interval), gate);

        // A test that hangs, or gets no thread, is repeated.
        var testing = new Gate(Clock.Now + TcpSettings.SilenceTimeout + interval);
        if (_closed.TryUpdate(address, testing, gate))
            TcpConnection.TryStart("akka.consensus.gate", () => Test(address, testing));
        return false;
    }

    /// <summary>An attempt to connect has failed, for a reason in sentences for an operator.</summary>
    public void ReportProblem(HostAndPort peer, string reason)
    {
        lock (_problems)
        {
            if (_problems.Count >= MaxProblems)
                _problems.Clear();
            _problems.TryAdd((peer, reason), new Episode());
            if (!_problems[(peer, reason)].IsDue(Clock.Now, holds: true, patience))
                return;
        }

        const string Line = "This node cannot connect to the peer {0}. {1}";
        if (isSeeking())
            log.Warning(Line, peer, reason);
        else
            log.Info(Line, peer, reason);
    }

    /// <summary>A peer has responded.</summary>
    public void ClearProblems(HostAndPort peer)
    {
        lock (_problems)
        {
            foreach (var problem in _problems.Keys.Where(problem => problem.Peer == peer))
                _problems.Remove(problem);
        }
    }

    private void Test(NodeAddress address, Gate testing)
    {
        var peer = HostAndPort.Of(address);
        try
        {
            using var dialer = new Dialer(TcpSettings.Default);
            dialer.Connect(peer.Host, peer.Port, socket => socket);
            if (_closed.TryGetValue(address, out var present))
                _closed.TryUpdate(address, new Gate(Clock.Now, IsListening: true), present);
        }
        catch (Exception failure)
        {
            _closed.TryUpdate(address, new Gate(Clock.Now + interval), testing);
            if (_closed.ContainsKey(address))
                ReportProblem(peer, failure is SocketException socket ? Dialer.Explain(socket) : failure.Message);
        }
    }

    private sealed record Gate(TimeSpan Until, bool IsListening = false);
}
