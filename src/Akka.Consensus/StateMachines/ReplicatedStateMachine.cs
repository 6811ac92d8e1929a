using Akka.Consensus.Core.StateMachines;

namespace Akka.Consensus;

/// <summary>
/// A state machine that uses the application's own types. It is one function, from a state and a command to the next state and an answer.
/// </summary>
/// <remarks>
/// <para>States are immutable values that are replaced: records, numbers, immutable collections. So a command that throws changes nothing,
/// and a query is a command whose new state is discarded. Do not depend on the order of a dictionary or set with string keys: it may
/// differ between voters.</para>
/// <para>The requirements of <see cref="IReplicatedStateMachine"/> apply here too.</para>
/// </remarks>
/// <typeparam name="TState">The type of the state.</typeparam>
/// <typeparam name="TCommand">The type of the commands.</typeparam>
/// <typeparam name="TAnswer">The type of the answers.</typeparam>
/// <param name="initial">The state before the first command.</param>
/// <param name="serializer">The serializer of all three types; null for JSON.</param>
public abstract class ReplicatedStateMachine<TState, TCommand, TAnswer>(TState initial, IStateMachineSerializer? serializer = null)
    : IReplicatedStateMachine, ISelfFreezing
{
    private readonly Lazy<bool> _isImmutable = new(() => Immutability.Holds(typeof(TState)));
    private readonly IStateMachineSerializer _serializer = serializer ?? StateMachineJson.Instance;
    private TState _state = initial;
    private bool _hasPassed;

    /// <summary>Returns the next state and the answer. They must depend only on the arguments.</summary>
    protected abstract (TState State, TAnswer Answer) Apply(TState state, TCommand command);

    ReadOnlyMemory<byte> IReplicatedStateMachine.Apply(ReadOnlyMemory<byte> command)
    {
        var (next, answer) = Apply(_state, _serializer.Read<TCommand>(command));
        var written = _serializer.Write(answer);
        if (written.Length > StateMachineLimits.MaxBytes)
            throw new InvalidOperationException($"The result has {written.Length} bytes, but the limit is {StateMachineLimits.MaxBytes}.");
        _state = next;
        return written;
    }

    ReadOnlyMemory<byte> IReplicatedStateMachine.Query(ReadOnlyMemory<byte> query) =>
        _serializer.Write(Apply(_state, _serializer.Read<TCommand>(query)).Answer);

    ReadOnlyMemory<byte> IReplicatedStateMachine.Save() => Save(_state);

    void IReplicatedStateMachine.Restore(ReadOnlyMemory<byte> saved) => _state = _serializer.Read<TState>(saved);

    Func<SavedState> ISelfFreezing.Freeze()
    {
        // A derived class may implement the interface again, with its own Save.
        var map = GetType().GetInterfaceMap(typeof(IReplicatedStateMachine));
        var isOwn = map.TargetMethods[Array.FindIndex(map.InterfaceMethods, m => m.Name == nameof(Save))].DeclaringType
            == typeof(ReplicatedStateMachine<TState, TCommand, TAnswer>);
        var (state, saved) = (_state, isOwn && _isImmutable.Value ? null : ((IReplicatedStateMachine)this).Save().ToArray());
        return () => (saved is null ? Save(state) : saved) is var bytes && isOwn && _serializer is StateMachineJson
            ? new SavedState(bytes, StateMachineJson.Digest<TState>(bytes))
            : new SavedState(bytes, SavedState.DigestInAnyOrder(bytes.Span));
    }

    private ReadOnlyMemory<byte> Save(TState state)
    {
        // Copied, because snapshots refer to the result, and the serializer may use its buffer again.
        if (_serializer is not StateMachineJson json)
            return _serializer.Write(state).ToArray();
        (var hadPassed, _hasPassed) = (_hasPassed, false);
        var saved = json.Save(state, hadPassed);
        _hasPassed = true;
        return saved;
    }
}
