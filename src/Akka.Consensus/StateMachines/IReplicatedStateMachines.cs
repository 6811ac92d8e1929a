using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Locks;

namespace Akka.Consensus;

/// <summary>The application's state machines, by the names under which the voters have registered them. Thread-safe.</summary>
public interface IReplicatedStateMachines
{
    /// <summary>What this process has seen so far: the same as <see cref="IReplicatedLocks.Seen"/>.</summary>
    CausalToken Seen { get; }

    /// <summary>Returns a client for a state machine that uses the application's own types.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="serializer">The serializer that the voters use for it; null for JSON.</param>
    StateMachineClient<TCommand, TAnswer> Get<TCommand, TAnswer>(string name, IStateMachineSerializer? serializer = null);

    /// <summary>
    /// Returns the same state machines, for commands and queries that need a version: see <see cref="IVersionedStateMachine"/>. Until that
    /// version is in effect, such a call waits, and then fails with a <see cref="StateMachineException"/>. Nothing is applied then.
    /// </summary>
    /// <param name="version">The version, from 1.</param>
    /// <exception cref="ArgumentOutOfRangeException">The version is below 1.</exception>
    IReplicatedStateMachines WithVersion(int version);

    /// <summary>Applies a command. It is applied only once, despite lost messages, retries and changes of leader.</summary>
    /// <param name="name">The state machine's name.</param>
    /// <param name="command">The command: up to 32 KiB.</param>
    /// <param name="timeout">How long to wait for the answer; null for <c>akka.consensus.client.request-timeout</c>.</param>
    /// <param name="cancellationToken">Stops waiting. The command may still be applied.</param>
    /// <returns>The state machine's answer.</returns>
    /// <exception cref="ArgumentException">The name is invalid, or the command is too large.</exception>
    /// <exception cref="StateMachineException">The state machine threw an exception, or the voters have none of that name.</exception>
    /// <exception cref="OutcomeUnknownException">No answer arrived before the timeout or the loss of the session. The command may have been
    /// applied, or may still be. Only the state machine's own state shows it.</exception>
    /// <exception cref="ConsensusUnavailableException">The cluster could not be reached in time, or is still starting, or the state
    /// machine or its version is still being rolled out. The command is not applied.</exception>
    /// <exception cref="ConsensusOverloadedException">Too many requests are in progress. The command is not applied.</exception>
    /// <exception cref="ObjectDisposedException">The ActorSystem has terminated.</exception>
    Task<ReadOnlyMemory<byte>> ApplyAsync(string name, ReadOnlyMemory<byte> command, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default);

    /// <summary>Sends a query, which writes no log entry.</summary>
    /// <param name="name">The state machine's name.</param>
    /// <param name="query">The query: up to 32 KiB.</param>
    /// <param name="consistency">How old the answer may be. The default is <see cref="Consistency.Linearizable"/>: it reflects every
    /// command that was answered before.</param>
    /// <param name="timeout">How long to wait for the answer; null for <c>akka.consensus.client.request-timeout</c>.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The state machine's answer.</returns>
    /// <exception cref="ArgumentException">The name is invalid, or the query is too large.</exception>
    /// <exception cref="StateMachineException">The state machine threw an exception, or the answering voter has none of that
    /// name.</exception>
    /// <exception cref="ConsensusUnavailableException">No answer arrived in time, or the cluster is still starting, or the state machine
    /// or its version is still being rolled out.</exception>
    /// <exception cref="ConsensusOverloadedException">Too many requests are in progress.</exception>
    /// <exception cref="ObjectDisposedException">The ActorSystem has terminated.</exception>
    Task<ReadOnlyMemory<byte>> QueryAsync(string name, ReadOnlyMemory<byte> query, Consistency consistency = default,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default);
}

/// <summary>
/// A state machine of the application threw an exception, or no state machine has that name. The message says what to do.
/// </summary>
public sealed class StateMachineException(string message) : Exception(message)
{
    /// <summary>Why the call did not reach the state machine; null if it did.</summary>
    internal Refusal? Refusal { get; init; }
}
