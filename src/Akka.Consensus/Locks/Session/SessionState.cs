namespace Akka.Consensus.Locks;

/// <summary>The state of a process's session, on which all its locks depend.</summary>
public enum SessionState
{
    /// <summary>There is no session, and no lock is held. The next acquire opens one.</summary>
    None,

    /// <summary>The cluster has confirmed the session recently.</summary>
    Held,

    /// <summary>
    /// The cluster has not responded for half the session's time to live. The locks are still held, but start no new work under them.
    /// </summary>
    Suspended,
}
