namespace Akka.Consensus.Core.StateMachines;

/// <summary>
/// A state machine of the application, as a replica uses it: bytes in, bytes out. It must be deterministic, and has no clock.
/// <see cref="StateMachineTable"/> handles its exceptions. Not thread-safe.
/// </summary>
internal interface IApplicationStateMachine
{
    /// <summary>Carries out a command.</summary>
    /// <returns>The answer.</returns>
    ReadOnlyMemory<byte> Apply(ReadOnlyMemory<byte> command);

    /// <summary>Answers a query. Must not change the state.</summary>
    ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query);

    /// <summary>The whole state, for a snapshot.</summary>
    ReadOnlyMemory<byte> Save();

    /// <summary>Restores a saved state. Called before any command.</summary>
    void Restore(ReadOnlyMemory<byte> saved);
}

/// <summary>A state machine that this node can run.</summary>
/// <param name="Name">The name that clients use.</param>
/// <param name="Kind">The kind of state machine. It must be the same on all replicas that run it.</param>
/// <param name="Create">Creates a state machine that has applied no commands.</param>
internal sealed record RegisteredStateMachine(string Name, string Kind, Func<IApplicationStateMachine> Create);
