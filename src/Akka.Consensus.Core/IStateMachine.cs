using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core;

/// <summary>
/// A replicated state machine. Deterministic: replicas that have applied the same commands have the same state and give the same answers.
/// Not thread-safe.
/// </summary>
internal interface IStateMachine
{
    /// <summary>Carries out a chosen command. The answers to clients may wait for <see cref="FlushAnswers"/>.</summary>
    /// <param name="now">The time on the node's monotonic clock. Only for display: nothing else may depend on it.
    /// <see cref="TimeSpan.MinValue"/> while the node catches up.</param>
    /// <param name="index">The log index of the command.</param>
    /// <param name="command">The command.</param>
    /// <param name="effects">Takes the messages.</param>
    void Apply(TimeSpan now, LogIndex index, Command command, Effects effects);

    /// <summary>All that the node has restored, or applied while it caught up, happened before this time. Only for display.</summary>
    void CaughtUpAt(TimeSpan now)
    {
    }

    /// <summary>
    /// Sends the waiting answers to clients, in as few messages as possible. Called when all available commands are applied.
    /// </summary>
    void FlushAnswers(Effects effects);

    /// <summary>Answers a query, or another message of a client that needs no log entry.</summary>
    /// <param name="now">The time on the node's monotonic clock.</param>
    /// <param name="applied">The index of the last applied entry.</param>
    /// <param name="asked">The client's message.</param>
    /// <param name="effects">Takes the answer.</param>
    void Answer(TimeSpan now, LogIndex applied, ClientMessage asked, Effects effects);

    /// <summary>The full state that the leader watches: see <see cref="ILeaderWatch"/>.</summary>
    IReadOnlyList<IWatched> Watched();

    /// <summary>The changes of that state since the last call.</summary>
    IReadOnlyList<IWatched> TakeChanges();

    /// <summary>Writes the whole state. An application's part may differ in its bytes between replicas.</summary>
    /// <exception cref="NotSavedException">The state cannot be written now.</exception>
    void Write(StateWriter writer);

    /// <summary>Restores the state from a snapshot taken at an index. Sends no messages.</summary>
    /// <exception cref="InvariantException">The bytes were not written by <see cref="Write"/>. The state machine must not be used any
    /// more.</exception>
    void Read(LogIndex index, StateReader reader);
}

/// <summary>
/// The state cannot be written now, so there is no snapshot this time. The state machine stays in use, and a later snapshot may succeed.
/// </summary>
internal sealed class NotSavedException(string message) : Exception(message);

/// <summary>
/// This replica cannot apply the next entry, or read a snapshot, because its process lacks something that other replicas have. The state
/// machine must not be used before it has read a snapshot. Its node still votes.
/// </summary>
internal sealed class CannotApplyException(string message) : Exception(message);
