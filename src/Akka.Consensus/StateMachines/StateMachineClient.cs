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
    public async Task<TAnswer> ApplyAsync(TCommand command, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        _serializer.Read<TAnswer>(
            await _machines.ApplyAsync(_name, _serializer.Write(command), timeout, cancellationToken).ConfigureAwait(false));

    /// <summary>
    /// Returns what the command would answer now, without applying it: see <see cref="IReplicatedStateMachines.QueryAsync"/>.
    /// </summary>
    public async Task<TAnswer> QueryAsync(TCommand command, Consistency consistency = default, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => _serializer.Read<TAnswer>(
            await _machines.QueryAsync(_name, _serializer.Write(command), consistency, timeout, cancellationToken).ConfigureAwait(false));
}
