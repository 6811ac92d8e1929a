using System.Text;
using System.Text.Json;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Serialization;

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
    private const int MaxLossLength = 2000;

    private static readonly CheckedJson Json = new(new() { IncludeFields = true }, MachineLocale.LocalTimes);

    public static StateMachineJson Instance { get; } = new();

    // No JSON begins like this, so a client of any release throws.
    private static ReadOnlySpan<byte> LossMark => "!"u8;

    /// <exception cref="ArgumentException">The value would not be read back as it is.</exception>
    public ReadOnlyMemory<byte> Write<T>(T value)
    {
        var written = Json.Write(value, out var loss);
        return loss is null ? written : throw new ArgumentException(loss);
    }

    public T Read<T>(ReadOnlyMemory<byte> bytes) => JsonSerializer.Deserialize<T>(bytes.Span, Json.Options)!;

    /// <inheritdoc cref="CheckedJson.FindProblem"/>
    public static string? FindProblem<T>() => Json.FindProblem(typeof(T));

    /// <summary>
    /// Serializes an answer. A loss must not fail the command, because voters of other releases keep its effect, and so did this voter
    /// before a replay.
    /// </summary>
    /// <param name="answer">The answer.</param>
    /// <param name="notice">What to send in its place, for <see cref="FindLoss"/>; null if it loses nothing.</param>
    public static byte[] WriteAnswer<T>(T answer, out byte[]? notice)
    {
        var written = Json.Write(answer, out var loss);
        notice = loss is null ? null : [.. LossMark, .. Encoding.UTF8.GetBytes(PlainText.Shorten(loss, MaxLossLength))];
        return written;
    }

    /// <summary>Why a voter has withheld its answer; null if these bytes are the answer.</summary>
    public static string? FindLoss(ReadOnlySpan<byte> answer) =>
        answer.StartsWith(LossMark) ? Encoding.UTF8.GetString(answer[LossMark.Length..]) : null;

    /// <summary>The digest of a saved state.</summary>
    public static long Digest<T>(ReadOnlyMemory<byte> saved) => new JsonDigest(Json.Options).Of(saved.Span, typeof(T));

    /// <summary>Serializes a state for a snapshot. The log is dropped behind a snapshot, so it must lose nothing.</summary>
    /// <exception cref="InvalidOperationException">The state would not be read back as it is.</exception>
    public static byte[] Save<T>(T state)
    {
        var saved = Json.WriteState(state, out var loss);
        return loss is null ? saved : throw new InvalidOperationException(loss);
    }
}
