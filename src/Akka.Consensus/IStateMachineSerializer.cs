using System.Text.Json;

namespace Akka.Consensus;

/// <summary>
/// Serializes the types of a <see cref="ReplicatedStateMachine{TState, TCommand, TAnswer}"/>. Use the same serializer at its voters and its
/// clients, and keep it compatible for as long as the voters' journals exist. Thread-safe.
/// </summary>
public interface IStateMachineSerializer
{
    /// <summary>Serializes a value. Equal values give the same bytes in every process.</summary>
    ReadOnlyMemory<byte> Write<T>(T value);

    /// <summary>Deserializes a value that this or an older version wrote.</summary>
    T Read<T>(ReadOnlyMemory<byte> bytes);
}

/// <summary>JSON by System.Text.Json. Includes fields, because those of a tuple would otherwise be dropped silently.</summary>
internal sealed class StateMachineJson : IStateMachineSerializer
{
    private static readonly JsonSerializerOptions Options = new() { IncludeFields = true };

    public static StateMachineJson Instance { get; } = new();

    public ReadOnlyMemory<byte> Write<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value, Options);

    public T Read<T>(ReadOnlyMemory<byte> bytes) => JsonSerializer.Deserialize<T>(bytes.Span, Options)!;
}
