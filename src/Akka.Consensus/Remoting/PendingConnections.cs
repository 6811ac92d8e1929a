using Akka.Consensus.Threads;

namespace Akka.Consensus.Remoting;

/// <summary>
/// Connections that are not established yet. Each has a thread, and a stranger can cause them. So one is closed when it takes too long, or
/// is the oldest of too many: then an honest peer still gets through. Thread-safe.
/// </summary>
/// <param name="alarm">Runs the timeouts.</param>
/// <param name="timeout">How long one may take.</param>
/// <param name="most">How many there may be.</param>
internal sealed class PendingConnections(TimerThread alarm, TimeSpan timeout, int most)
{
    private readonly List<IDisposable> _sockets = [];

    /// <summary>A connection is begun.</summary>
    public void Add(IDisposable socket)
    {
        IDisposable? oldest;
        lock (_sockets)
        {
            _sockets.Add(socket);
            oldest = _sockets.Count > most ? _sockets[0] : null;
        }

        if (oldest is not null)
            Close(oldest);
        alarm.Set(timeout, () => Close(socket));
    }

    /// <summary>A connection is established.</summary>
    /// <returns>False if it was closed before.</returns>
    public bool Remove(IDisposable socket)
    {
        lock (_sockets)
            return _sockets.Remove(socket);
    }

    private void Close(IDisposable socket)
    {
        if (Remove(socket))
            socket.Dispose();
    }
}
