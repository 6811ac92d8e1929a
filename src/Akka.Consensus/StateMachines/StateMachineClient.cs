using Akka.Consensus.Locks;

namespace Akka.Consensus;

/// <summary>
/// A client of a <see cref="ReplicatedStateMachine{TState, TCommand, TAnswer}"/>. Created by <see cref="IReplicatedStateMachines.Get"/>.
/// Thread-safe.
/// </summary>
/// <typeparam name="TCommand">The type of the commands.</typeparam>
/// <typeparam name="TAnswer">The type of the answers.</typeparam>
public sealed class StateMachineClient<TCommand, TAnswer>
{
    private readonly IReplicatedStateMachines _machines;
    private readonly string _name;
    private readonly IStateMachineSerializer _serializer;

    internal StateMachineClient(IReplicatedStateMachines machines, string name, IStateMachineSerializer? serializer) =>
        (_machines, _name, _serializer) = (machines, name, serializer ?? StateMachineJson.Instance);

    /// <summary>Applies a command, only once: see <see cref="IReplicatedStateMachines.ApplyAsync"/>.</summary>
    /// <exception cref="ArgumentException">The command would lose data in JSON. It is not sent.</exception>
    /// <exception cref="NotSupportedException">The type of the answers loses data in JSON. The command is not sent.</exception>
    /// <exception cref="InvalidOperationException">The command was applied, but its answer would lose data in JSON.</exception>
    public async Task<TAnswer> ApplyAsync(TCommand command, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Read(await _machines.ApplyAsync(_name, Write(command), timeout, cancellationToken).ConfigureAwait(false), isApplied: true);

    /// <summary>
    /// Returns what the command would answer now, without applying it: see <see cref="IReplicatedStateMachines.QueryAsync"/>.
    /// </summary>
    public async Task<TAnswer> QueryAsync(TCommand command, Consistency consistency = default, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => Read(
            await _machines.QueryAsync(_name, Write(command), consistency, timeout, cancellationToken).ConfigureAwait(false),
            isApplied: false);

    private ReadOnlyMemory<byte> Write(TCommand command) => _serializer is not StateMachineJson ? _serializer.Write(command)
        : StateMachineJson.FindProblem<TAnswer>() is not { } problem ? StateMachineJson.WriteCommand(command)
        : throw new NotSupportedException($"Nothing was sent to the state machine '{_name}', because of its answers. {problem}");

    // Not a StateMachineException, after which a caller may rely on an unchanged state.
    private TAnswer Read(ReadOnlyMemory<byte> answer, bool isApplied) =>
        _serializer is StateMachineJson && StateMachineJson.FindLoss(answer.Span) is { } loss
            ? throw new InvalidOperationException(
                $"The state machine '{_name}' has {(isApplied ? "applied the command" : "run the query")}, but cannot return the answer. "
                + loss)
            : _serializer.Read<TAnswer>(answer);
}
