namespace Akka.Consensus.Actors.Peering;

/// <summary>
/// Decides when to close an open connection to one peer: when the peer completes a handshake on a separate connection, and still responds
/// to no probe on this one. A peer that is paused or cut off completes no handshake, so its connection stays as the application has
/// configured it. Time is counted in ticks, so that a pause of this process is not held against the peer. Not thread-safe.
/// </summary>
/// <remarks>
/// If the next attempt to connect fails, Akka discards its unacknowledged system messages, and a watcher never gets its
/// <c>Terminated</c>. So a second handshake confirms that the peer is still reachable, immediately before the connection is closed.
/// </remarks>
/// <param name="canHandshake">False if the transport allows no separate connection.</param>
/// <param name="gateTicks">Akka's <c>retry-gate-closed-for</c>: a peer may send nothing for that long after a failure.</param>
/// <param name="silenceTicks">
/// When Akka closes a connection without transport heartbeats. One that stays open for longer proves as much as a handshake.
/// </param>
internal sealed class ConnectionCheck(bool canHandshake, int gateTicks, int silenceTicks)
{
    private const int TicksAfterResponse = 10;
    private const int TicksAfterHandshake = 4;
    private const int MaxBackoff = 16;

    private object? _connection;
    private Phase _phase;

    // Since the phase began.
    private int _ticks;

    // Doubles with each closing that does not help, so that a congested connection eventually has enough time.
    private int _backoff = 1;

    public enum Step
    {
        None,
        Probe,
        Handshake,
        Close,
    }

    private enum Phase
    {
        Probing,
        Handshaking,
        PeerIsRunning,
        Confirming,
        Confirmed,
        Responded,
        Misaddressed,
    }

    /// <summary>Whether a response to a probe is outstanding.</summary>
    public bool IsWaiting => _phase is not (Phase.Responded or Phase.Misaddressed);

    /// <summary>A tick has passed, and a connection is open.</summary>
    /// <param name="connection">Identifies the connection. The check begins again for a new one.</param>
    public Step Advance(object connection)
    {
        if (!connection.Equals(_connection) || (_phase == Phase.Responded && _ticks >= TicksAfterResponse))
            Enter(Phase.Probing);
        _connection = connection;
        _ticks++;
        var patience = _backoff * (gateTicks + TicksAfterHandshake);
        switch (_phase)
        {
            case Phase.Probing when canHandshake && _ticks > 1:
                Enter(Phase.Handshaking);
                return Step.Handshake;
            case Phase.PeerIsRunning when _ticks > patience:
                Enter(Phase.Confirming);
                return Step.Handshake;
            case Phase.Probing when _ticks > silenceTicks + patience:
            case Phase.Confirmed:
                _backoff = Math.Min(2 * _backoff, MaxBackoff);
                Enter(Phase.Probing);
                return Step.Close;
            case Phase.Probing or Phase.PeerIsRunning:
                return Step.Probe;
            default:
                return Step.None;
        }
    }

    /// <summary>The peer has responded to a probe.</summary>
    public void OnResponse()
    {
        _backoff = 1;
        Enter(Phase.Responded);
    }

    /// <summary>The handshake on a separate connection has ended.</summary>
    public void OnHandshake(bool hasSucceeded)
    {
        if (_phase == Phase.Handshaking)
            Enter(hasSucceeded ? Phase.PeerIsRunning : Phase.Probing);
        else if (_phase == Phase.Confirming)
            Enter(hasSucceeded ? Phase.Confirmed : Phase.Probing);
    }

    /// <summary>The peer calls itself by another address. It would drop each probe and log an error, on a new connection too.</summary>
    public void OnOtherAddress() => Enter(Phase.Misaddressed);

    private void Enter(Phase phase) => (_phase, _ticks) = (phase, 0);
}
