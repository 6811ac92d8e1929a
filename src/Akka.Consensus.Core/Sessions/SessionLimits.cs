using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Sessions;

/// <summary>
/// The limits on sessions. Without them one client could use up the memory of every replica. They are part of the state machine, so they
/// must be the same on every replica and cannot be configured: a change would change the meaning of an existing log.
/// </summary>
/// <remarks>
/// A client is identified by its name, which ends with the digest of its secret. So no client can use up the limits of another. But a
/// client can invent any number of names, so only the limits for all clients together protect the memory of the replicas. Against a client
/// that uses these up, there are <c>sessions end</c> and mutual TLS. Nothing identifies clients better: the address in a message is
/// whatever its sender writes, and clients outside the cluster connect through a member. Bytes are counted by <see cref="SessionUsage"/>.
/// </remarks>
internal record SessionLimits
{
    /// <summary>One mebibyte, in bytes.</summary>
    protected const long MiB = 1024 * 1024;

    /// <summary>How many sessions may be open. Every process that uses the group has one.</summary>
    public int Sessions { get; init; } = 16_384;

    /// <summary>
    /// How many sessions may be open before only operators can open another. A client that uses up all sessions must not keep out the
    /// operators who could end them.
    /// </summary>
    public int NonOperatorSessions => Sessions - Sessions / 256;

    /// <summary>
    /// How many sessions of one client may be open. A client needs one. It opens another if the answer to an attempt is lost, and the first
    /// one then lasts until its time to live has passed.
    /// </summary>
    public int SessionsOfClient { get; init; } = 64;

    /// <summary>How many bytes of answers go into one message. A single answer may be larger.</summary>
    public int AnswerBytes { get; init; } = Pieces.MaxBytes;

    /// <summary>How many requests a session may send beyond the last acknowledged one.</summary>
    public int Window { get; init; } = 1024;

    /// <summary>How many bytes the unacknowledged answers of one session may take.</summary>
    public long AnswerBytesOfSession { get; init; } = MiB;

    /// <summary>How many bytes all sessions of one client may take, including lock delays after the loss of a session.</summary>
    public long BytesOfClient { get; init; } = 64 * MiB;

    /// <summary>
    /// How many bytes all clients may take together. A snapshot is not larger, and must fit into one database row: SQLite allows
    /// 1,000,000,000 bytes. Some things, such as one answer per session, may exceed this limit. With locks alone they stay below that of
    /// SQLite; the largest answers of an application's state machine, in all sessions at once, do not.
    /// </summary>
    public long Bytes { get; init; } = 640 * MiB;
}

/// <summary>The limit for which something was refused. The numbers must never change.</summary>
internal enum TableLimit
{
    /// <summary>The active requests of one session.</summary>
    RequestsOfSession = 0,

    /// <summary>The active requests of all sessions together.</summary>
    Requests = 1,

    /// <summary>The bytes that the requests of one session take.</summary>
    BytesOfSession = 2,

    /// <summary><see cref="SessionLimits.BytesOfClient"/>.</summary>
    BytesOfClient = 3,

    /// <summary><see cref="SessionLimits.Bytes"/>.</summary>
    Bytes = 4,

    /// <summary><see cref="SessionLimits.Sessions"/>.</summary>
    Sessions = 5,

    /// <summary><see cref="SessionLimits.SessionsOfClient"/>.</summary>
    SessionsOfClient = 6,

    /// <summary>The bytes that lock delays of one client take.</summary>
    DelayBytesOfClient = 7,

    /// <summary>The bytes that lock delays of all clients together take.</summary>
    DelayBytes = 8,
}
