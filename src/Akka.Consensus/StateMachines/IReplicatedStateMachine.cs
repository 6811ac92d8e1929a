namespace Akka.Consensus;

/// <summary>
/// An application's own state machine. Every voter runs a replica, which applies the same commands in the same order, each exactly once.
/// Register it by name at every voter, in <c>akka.consensus.state-machines</c> or a <see cref="StateMachineSetup"/>, and use it through
/// <see cref="IReplicatedStateMachines"/>. Only one thread at a time calls it.
/// </summary>
/// <remarks>
/// <para>It must be deterministic: its answers and its state depend only on its commands, never on a clock, random numbers, the host,
/// files or other threads. Put such values into the command. Its commands and queries wait for one another, but no lock waits for
/// them.</para>
/// <para>If <see cref="Apply"/> or <see cref="Query"/> throws, the caller gets a <see cref="StateMachineException"/>, and the voter logs
/// the exception. Changes made before the exception remain, on every voter alike: validate first, then change.</para>
/// </remarks>
public interface IReplicatedStateMachine
{
    /// <summary>
    /// Identifies the implementation. The voters compare it, so that they never run different state machines under one name. Up to 512
    /// characters; by default the full name of the type. If you rename the type, return the old name. If the same commands are to have
    /// another effect, implement <see cref="IVersionedStateMachine"/>.
    /// </summary>
    string Kind => GetType().ToString();

    /// <summary>Applies a command.</summary>
    /// <param name="command">Up to 32 KiB.</param>
    /// <returns>The answer, up to 32 KiB. A longer one counts as an exception.</returns>
    ReadOnlyMemory<byte> Apply(ReadOnlyMemory<byte> command);

    /// <summary>Answers a query without changing the state.</summary>
    /// <param name="query">Up to 32 KiB.</param>
    /// <returns>The answer, up to 32 KiB. A longer one counts as an exception.</returns>
    ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query);

    /// <summary>
    /// Serializes the whole state. It may have up to 128 MiB. While this throws, the voters keep the commands since the last
    /// save, and report it.
    /// </summary>
    ReadOnlyMemory<byte> Save();

    /// <summary>
    /// Restores a state that this or an older version saved. Called before any other method, or not at all. If it throws, its node does
    /// not serve this state machine.
    /// </summary>
    void Restore(ReadOnlyMemory<byte> saved);
}
