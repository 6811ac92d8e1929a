namespace Akka.Consensus;

/// <summary>
/// Write-once registers. The first value that is chosen for a name is final: every node returns it from then on. Needs a majority of the
/// voters, but no leader. Thread-safe.
/// </summary>
/// <remarks>
/// Single-decree Paxos (Lamport, "Paxos Made Simple", 2001), one instance per name. A chosen value can be neither changed nor removed, and
/// takes memory on every voter. A voter keeps at most 1,048,576 values, and 256 MiB in total. For data that changes, use a new register
/// name for each version, or a lock. Of several concurrent proposals one wins, not always the first.
/// </remarks>
public interface IConsensusRegister
{
    /// <summary>Proposes a value. It is chosen if the register has none yet.</summary>
    /// <param name="name">The register: up to 512 bytes of UTF-8.</param>
    /// <param name="value">The value: up to 16 KiB.</param>
    /// <param name="cancellationToken">Stops waiting. The value may still be chosen.</param>
    /// <returns>The chosen value, whoever proposed it.</returns>
    /// <exception cref="ArgumentException">The name is invalid, or the value is too large.</exception>
    /// <exception cref="ConsensusUnavailableException">No majority answered in time. The value may still be chosen: propose it again, or
    /// read.</exception>
    /// <exception cref="ConsensusOverloadedException">Too many requests are in progress.</exception>
    /// <exception cref="RegistersFullException">The register has no value, and the voter has no room for another one. If the request went
    /// to another voter before, which had room, the value may still be chosen: read.</exception>
    /// <exception cref="ObjectDisposedException">The ActorSystem has terminated. If the value was proposed before, it may still be
    /// chosen.</exception>
    Task<ReadOnlyMemory<byte>> DecideAsync(string name, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default);

    /// <summary>Proposes a text, which is stored as UTF-8. It is chosen if the register has no value yet.</summary>
    /// <inheritdoc cref="DecideAsync(string, ReadOnlyMemory{byte}, CancellationToken)"/>
    Task<string> DecideAsync(string name, string value, CancellationToken cancellationToken = default);

    /// <summary>Returns the chosen value; null if there was none when the read began.</summary>
    /// <param name="name">The register.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="ArgumentException">The name is invalid.</exception>
    /// <exception cref="ConsensusUnavailableException">No majority answered in time.</exception>
    /// <exception cref="ConsensusOverloadedException">Too many requests are in progress.</exception>
    /// <exception cref="ObjectDisposedException">The ActorSystem has terminated.</exception>
    Task<ReadOnlyMemory<byte>?> ReadAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>Returns the chosen text; null if there was none when the read began.</summary>
    /// <inheritdoc cref="ReadAsync"/>
    Task<string?> ReadTextAsync(string name, CancellationToken cancellationToken = default);
}

/// <summary>The voters have no room for another register. Registers that have a value can still be read and decided.</summary>
public sealed class RegistersFullException(string message) : Exception(message);
