using Akka.Consensus.Core;

namespace Akka.Consensus.Locks.Session;

/// <summary>
/// The client's present session, and what the client has seen in all its sessions, for readers outside the client actor, which writes it.
/// Thread-safe.
/// </summary>
internal sealed class CurrentSession
{
    private SessionLease? _lease;
    private long _seen;

    /// <summary>The session's deadline; null if there is no session.</summary>
    public SessionLease? Lease
    {
        get => Volatile.Read(ref _lease);
        set => Volatile.Write(ref _lease, value);
    }

    /// <summary>Called for each new session, on the client's thread. It must neither block nor throw.</summary>
    public Action<Core.Sessions.SessionId, ClientSecret>? OnOpened { get; set; }

    public SessionState State => Volatile.Read(ref _lease)?.State switch
    {
        LockState.Held => SessionState.Held,
        LockState.Suspended => SessionState.Suspended,
        _ => SessionState.None,
    };

    /// <summary>The highest log index that an answer to this process included.</summary>
    public LogIndex Seen => new(Volatile.Read(ref _seen));

    /// <summary>An answer included this index. A restarted client actor begins at 0 again, which changes nothing here.</summary>
    public void See(LogIndex applied) => Volatile.Write(ref _seen, Math.Max(_seen, applied.Value));
}
