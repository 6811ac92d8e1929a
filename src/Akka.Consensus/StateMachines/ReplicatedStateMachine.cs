using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Objects;

namespace Akka.Consensus;

/// <summary>
/// A state machine that uses the application's own types. It is one function, from a state and a command to the next state and an answer.
/// </summary>
/// <remarks>
/// <para>A command that throws changes nothing, and a query is a command whose new state is discarded. That costs nothing if the state is
/// immutable: records, numbers, immutable collections. Any other state is copied for each query and after each exception, and earlier
/// commands may then run again. Do not depend on the order of a dictionary or set: it may differ between voters.</para>
/// <para>The requirements of <see cref="IReplicatedStateMachine"/> apply here too.</para>
/// </remarks>
/// <typeparam name="TState">The type of the state.</typeparam>
/// <typeparam name="TCommand">The type of the commands.</typeparam>
/// <typeparam name="TAnswer">The type of the answers.</typeparam>
/// <param name="initial">The state before the first command.</param>
/// <param name="serializer">The serializer of all three types; null for JSON.</param>
public abstract class ReplicatedStateMachine<TState, TCommand, TAnswer>(TState initial, IStateMachineSerializer? serializer = null)
    : IReplicatedStateMachine, ISelfFreezing, ITypedStateMachine
{
    private static readonly bool IsImmutable = Immutability.Holds(typeof(TState));

    private readonly IStateMachineSerializer _serializer = serializer ?? StateMachineJson.Instance;

    // Several instances may be given the same initial state.
    private TState _state = Protect(initial);

    // Null for an immutable state, and before the first command.
    private RevertibleState<TState>? _revertible;

    /// <summary>Returns the next state and the answer. They must depend only on the arguments.</summary>
    protected abstract (TState State, TAnswer Answer) Apply(TState state, TCommand command);

    ReadOnlyMemory<byte> IReplicatedStateMachine.Apply(ReadOnlyMemory<byte> command)
    {
        var read = Read(command);
        _revertible ??= IsImmutable ? null : new(_state);
        ReadOnlyMemory<byte> written;
        try
        {
            (_state, written) = Run(_state, read, isQuery: false);
        }
        catch (Exception thrown) when (_revertible is not null && !ProcessFailure.Is(thrown))
        {
            _state = _revertible.Revert();
            throw;
        }

        _revertible?.Add(_state, RepeatOf(command.ToArray()), command.Length);
        return written;
    }

    ReadOnlyMemory<byte> IReplicatedStateMachine.Query(ReadOnlyMemory<byte> query) =>
        Run(Protect(_state), Read(query), isQuery: true).Answer;

    ReadOnlyMemory<byte> IReplicatedStateMachine.Save() => Save(_state);

    void IReplicatedStateMachine.Restore(ReadOnlyMemory<byte> saved) => (_state, _revertible) =
        (_serializer is StateMachineJson ? StateMachineJson.Restore<TState>(saved) : _serializer.Read<TState>(saved), null);

    Func<SavedState> ISelfFreezing.Freeze()
    {
        var isOwn = IsOwn(nameof(Save));
        var (state, saved) = (_state, isOwn && IsImmutable ? null : ((IReplicatedStateMachine)this).Save().ToArray());
        return () => (saved is null ? Save(state) : saved) is var bytes && isOwn && _serializer is StateMachineJson
            ? new SavedState(bytes, StateMachineJson.Digest<TState>(bytes))
            : new SavedState(bytes, SavedState.DigestInAnyOrder(bytes.Span));
    }

    string? ITypedStateMachine.FindTypeProblem()
    {
        if (_serializer is not StateMachineJson)
            return null;
        var ofState = IsOwn(nameof(Save)) && this is not IFreezableStateMachine ? StateMachineJson.FindProblem<TState>() : null;
        return ofState is not null || !IsOwn(nameof(Apply))
            ? ofState
            : StateMachineJson.FindProblem<TCommand>() ?? StateMachineJson.FindProblem<TAnswer>();
    }

    private static TState Protect(TState state) => IsImmutable ? state : ObjectCopy.Of(state);

    // A derived class may implement the interface again, with its own methods.
    private bool IsOwn(string method)
    {
        var map = GetType().GetInterfaceMap(typeof(IReplicatedStateMachine));
        return map.TargetMethods[Array.FindIndex(map.InterfaceMethods, m => m.Name == method)].DeclaringType
            == typeof(ReplicatedStateMachine<TState, TCommand, TAnswer>);
    }

    private TCommand Read(ReadOnlyMemory<byte> command) =>
        _serializer is StateMachineJson ? StateMachineJson.ReadCommand<TCommand>(command) : _serializer.Read<TCommand>(command);

    private (TState State, ReadOnlyMemory<byte> Answer) Run(TState state, TCommand command, bool isQuery)
    {
        var (next, answer) = Apply(state, command);
        var written = _serializer is StateMachineJson ? StateMachineJson.WriteAnswer(answer, isQuery) : _serializer.Write(answer);
        if (written.Length > StateMachineLimits.MaxBytes)
            throw new InvalidOperationException($"The result has {written.Length} bytes, but the limit is {StateMachineLimits.MaxBytes}.");
        return (next, written);
    }

    /// <summary>A function that applies a command again, in the version that is in effect now.</summary>
    private Func<TState, TState> RepeatOf(byte[] command)
    {
        var versioned = this as IVersionedStateMachine;
        var version = versioned?.VersionInEffect ?? 0;
        return state =>
        {
            var present = versioned?.VersionInEffect ?? 0;
            versioned?.VersionInEffect = version;
            var next = Apply(state, Read(command)).State;
            versioned?.VersionInEffect = present;
            return next;
        };
    }

    // Copied, because snapshots refer to the result, and the serializer may use its buffer again.
    private ReadOnlyMemory<byte> Save(TState state) =>
        _serializer is StateMachineJson ? StateMachineJson.Save(state) : _serializer.Write(state).ToArray();
}
