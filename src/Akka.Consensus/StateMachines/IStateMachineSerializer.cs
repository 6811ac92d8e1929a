using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Akka.Consensus;

/// <summary>
/// Serializes the types of a <see cref="ReplicatedStateMachine{TState, TCommand, TAnswer}"/>. Use the same serializer at its voters and its
/// clients, and keep it compatible for as long as the voters' journals exist. Thread-safe.
/// </summary>
public interface IStateMachineSerializer
{
    /// <summary>Serializes a value.</summary>
    ReadOnlyMemory<byte> Write<T>(T value);

    /// <summary>Deserializes a value that this or an older version wrote.</summary>
    T Read<T>(ReadOnlyMemory<byte> bytes);
}

/// <summary>JSON by System.Text.Json. Includes fields, because those of a tuple would otherwise be dropped silently.</summary>
internal sealed class StateMachineJson : IStateMachineSerializer
{
    // Reading takes longer than writing, and as much memory as the state.
    private const int MaxAlwaysChecked = 4 * 1024 * 1024;

    private static readonly JsonSerializerOptions Options = new() { IncludeFields = true, Converters = { MachineLocale.LocalTimes } };

    private static readonly JsonSerializerOptions ForStates = new(Options)
    {
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { RequireMembers } },
    };

    private static readonly JsonSerializerOptions ForDigests = CreateForDigests();

    public static StateMachineJson Instance { get; } = new();

    public ReadOnlyMemory<byte> Write<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value, Options);

    public T Read<T>(ReadOnlyMemory<byte> bytes) => JsonSerializer.Deserialize<T>(bytes.Span, Options)!;

    /// <summary>The digest of a saved state.</summary>
    public static long Digest<T>(ReadOnlyMemory<byte> saved) => new JsonDigest(ForDigests).Of(saved.Span, typeof(T));

    /// <summary>Serializes a state for a snapshot. The log is dropped behind a snapshot, so it must lose nothing.</summary>
    /// <param name="state">The state.</param>
    /// <param name="hasPassed">Whether the previous state was saved. Then a large one is not read back.</param>
    /// <exception cref="InvalidOperationException">The state would not be read back as it is.</exception>
    public ReadOnlyMemory<byte> Save<T>(T state, bool hasPassed)
    {
        var saved = JsonSerializer.SerializeToUtf8Bytes(state, ForStates);
        return (hasPassed && saved.Length > MaxAlwaysChecked) || Write(Read<T>(saved)).Span.SequenceEqual(saved)
            ? saved
            : throw new InvalidOperationException(
                $"{typeof(T)} does not survive a JSON round trip. Use other types, or a custom serializer.");
    }

    // Only options that are read-only keep their contracts.
    private static JsonSerializerOptions CreateForDigests()
    {
        var options = new JsonSerializerOptions(Options);
        options.MakeReadOnly(populateMissingResolver: true);
        return options;
    }

    private static void RequireMembers(JsonTypeInfo type)
    {
        if (type is { Kind: JsonTypeInfoKind.Object, Properties.Count: 0, PolymorphismOptions: null }
            && type.Type.GetFields(BindingFlags.Instance | BindingFlags.NonPublic).Length > 0)
            throw new InvalidOperationException(
                $"{type.Type} has no public members, so JSON serialization drops its content. Use [JsonInclude].");
    }
}
