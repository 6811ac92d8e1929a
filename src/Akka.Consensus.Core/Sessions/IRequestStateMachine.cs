using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Sessions;

/// <summary>How a session ended.</summary>
internal enum SessionEnd
{
    /// <summary>Its client closed it.</summary>
    Closed,

    /// <summary>Its client was silent for too long, or considers the session lost by its own clock.</summary>
    Expired,

    /// <summary>An operator ended it.</summary>
    ByOperator,
}

/// <summary>A message to the client of a request, besides the direct answer.</summary>
/// <param name="Owner">The request.</param>
/// <param name="Answer">The message.</param>
internal readonly record struct Notice(RequestId Owner, Answer Answer)
{
    /// <summary>
    /// Whether the request must no longer be carried out although it may not be in the log yet. Then this is stored as its answer, and is
    /// sent when the request appears in the log.
    /// </summary>
    public bool IsPreemptive { get; init; }
}

/// <summary>
/// The state machine that carries out the requests of sessions. It gets each request once, even if the log contains it several times, and
/// learns when sessions open and end. Deterministic. Not thread-safe.
/// </summary>
internal interface IRequestStateMachine
{
    /// <summary>The limits on sessions.</summary>
    SessionLimits Limits { get; }

    /// <summary>The memory that sessions take. <see cref="SessionTable"/> counts the sessions and their answers.</summary>
    SessionUsage Usage { get; }

    /// <summary>The limits on the answer to one query.</summary>
    QueryLimits Queries { get; }

    /// <summary>The time on the node's monotonic clock when the next entries are applied. Only for display.</summary>
    TimeSpan Now { set; }

    /// <summary>Carries out a request, or answers <see cref="Deferred"/>.</summary>
    Answer Apply(LogIndex index, RequestId id, Request request);

    /// <summary>The result of a request that was deferred; null if this replica does not have it.</summary>
    Answer? FindResult(RequestId id) => null;

    /// <summary>The client of a session needs no answers up to this number any more.</summary>
    void Acknowledged(SessionId session, long upTo)
    {
    }

    /// <summary>
    /// Carries out a command that belongs to no session, such as one that the state machine's own <see cref="ILeaderWatch"/> proposes.
    /// </summary>
    /// <exception cref="InvariantException">The command is unknown.</exception>
    void Apply(LogIndex index, Command command);

    /// <summary>A session has been opened.</summary>
    void Opened(LogIndex index, SessionView session);

    /// <summary>A session has ended.</summary>
    /// <param name="index">The log index.</param>
    /// <param name="session">The session.</param>
    /// <param name="how">How it ended.</param>
    /// <param name="by">The operator who ended it; null if none did.</param>
    void Ended(LogIndex index, SessionView session, SessionEnd how, string? by);

    /// <summary>The messages to clients since the last call.</summary>
    IReadOnlyList<Notice> TakeNotices();

    /// <summary>The messages that a client may have missed.</summary>
    /// <param name="session">The client's session.</param>
    /// <param name="waiting">The requests that the client believes to be waiting.</param>
    IEnumerable<Notice> Remind(SessionId session, IReadOnlyList<long> waiting);

    /// <summary>How many requests of a session are still active.</summary>
    int CountOf(SessionId session);

    /// <summary>The node on which a session's client runs; null if it is not known. Only for display.</summary>
    string? NodeOf(SessionId session) => null;

    /// <summary>A few of the requests of a session that hold or wait. Only for display.</summary>
    IReadOnlyList<ListedRequest> ExamplesOf(SessionId session) => [];

    /// <inheritdoc cref="IStateMachine.CaughtUpAt"/>
    void CaughtUpAt(TimeSpan now)
    {
    }

    /// <summary>Answers a query; null if the state machine sends the answer itself, later.</summary>
    ReplicaAnswer? Answer(TimeSpan now, LogIndex applied, Query query);

    /// <summary>See <see cref="IStateMachine.Watched"/>.</summary>
    IEnumerable<IWatched> Watched();

    /// <summary>See <see cref="IStateMachine.TakeChanges"/>.</summary>
    IEnumerable<IWatched> TakeChanges();

    /// <summary>Writes an answer of this state machine into a snapshot.</summary>
    void Write(StateWriter writer, Answer answer);

    /// <summary>Reads an answer of this state machine from a snapshot.</summary>
    Answer ReadAnswer(StateReader reader);

    /// <summary>Writes the whole state, without the sessions, into a snapshot.</summary>
    void Write(StateWriter writer);

    /// <summary>Clears the state, before a snapshot is read.</summary>
    void Forget();

    /// <summary>Restores the state from a snapshot taken at an index. The sessions are already open.</summary>
    void Read(LogIndex index, StateReader reader);
}
