namespace Akka.Consensus.Core.Sessions;

// Messages between a client and the group. A client may use any node: one that does not lead forwards the message, once.
//
//   ClientCommands --> Propose ... --> SessionOpened, SessionAnswers, SessionEnded   from the learner of the node that was asked
//   KeepAlive      --> quorum round --> KeepAliveAnswer                              not in the log
//   Query          --> quorum round, or none --> IQueryAnswer                        see Queries.cs
//
// Answers name the log index that they include. A client that must not see older state later gives it along with its next query.

/// <summary>Keeps a session alive.</summary>
/// <param name="Client">The client of the session.</param>
/// <param name="Session">The session.</param>
/// <param name="Number">The number of the keep-alive. The answer repeats it.</param>
/// <param name="Waiting">Requests for which the client still expects a message. It is sent again, in case the first one was lost.</param>
internal sealed record KeepAlive(ClientId Client, SessionId Session, long Number, IReadOnlyList<long> Waiting) : ClientMessage(Client)
{
    /// <summary>How many requests it may name. If there are more, the next keep-alive names the others.</summary>
    public const int MaxWaiting = 1024;

    public override bool IsSound =>
        base.IsSound && Command.IsInRange(Session.Value) && Command.IsInRange(Number) && Waiting.Count <= MaxWaiting
        && Waiting.All(Command.IsInRange);
}

/// <summary>The session is open.</summary>
internal sealed record SessionOpened(SessionId Session, long Nonce) : IMessage;

/// <summary>No session was opened, because a limit is reached. A later retry may succeed, because dead sessions expire.</summary>
/// <param name="Nonce">The nonce of the attempt.</param>
/// <param name="Limit">The limit that another session would exceed.</param>
internal sealed record SessionRefused(long Nonce, TableLimit Limit) : IMessage;

/// <summary>A session has ended: closed, expired, or ended by an operator.</summary>
internal sealed record SessionEnded(SessionId Session) : ReplicaAnswer
{
    /// <summary>The operator who ended it; null if none did.</summary>
    public string? By { get; init; }
}

/// <summary>The answer to one request.</summary>
internal readonly record struct SessionAnswer(SessionId Session, long Sequence, Answer Answer)
{
    /// <summary>Its largest size in a message, in bytes.</summary>
    public int Size => WireSize.Of(2) + Answer.Size;
}

/// <summary>The answers to some requests of one client.</summary>
internal sealed record SessionAnswers(IReadOnlyList<SessionAnswer> Items) : ReplicaAnswer;

/// <summary>A request was not carried out: only operators may send it, and the client has not shown the operator secret.</summary>
internal sealed record NotPermitted(SessionId Session, long Sequence) : IMessage;

/// <summary>Acknowledges a keep-alive. The answering node still led after the keep-alive arrived.</summary>
internal sealed record KeepAliveAnswer(SessionId Session, long Number) : IMessage;
