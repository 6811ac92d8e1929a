using System.Text;
using System.Text.Json;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Objects;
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

    /// <exception cref="ArgumentException">The value would not be read back as it is, or was itself read in part.</exception>
    public ReadOnlyMemory<byte> Write<T>(T value)
    {
        if (DroppedMember.Of(value) is { } dropped)
            throw new ArgumentException(dropped.Problem);
        var written = Json.Write(value, out var loss);
        return loss is null ? written : throw new ArgumentException(loss);
    }

    public T Read<T>(ReadOnlyMemory<byte> bytes) => Read<T>(bytes, out _);

    /// <summary>Deserializes a value that is shown to the application, and may have members of a later release.</summary>
    public static T Read<T>(ReadOnlyMemory<byte> bytes, out DroppedMember? dropped)
    {
        var value = Json.Read<T>(bytes.Span, out dropped);
        if (dropped is not null && value is not null)
            dropped.Mark(value);
        return value!;
    }

    /// <summary>
    /// Deserializes a command. A replay must repeat what a voter of any release did with it. So a member that the type lacks, or spells
    /// in another case, is skipped. A state machine's version keeps new members from the voters that lack them.
    /// </summary>
    public static T ReadCommand<T>(ReadOnlyMemory<byte> bytes) => Json.IsNeverPlain(typeof(T))
        ? Json.Read<T>(bytes.Span, out _)!
        : JsonSerializer.Deserialize<T>(bytes.Span, Json.Options)!;

    /// <summary>
    /// Serializes a command. Voters without <see cref="ExtendedJson"/> would fail a command in one of its forms, while the others apply it.
    /// That cannot happen if the type of the commands is itself a union of records, because such voters could never run the state machine.
    /// </summary>
    /// <exception cref="ArgumentException">Some voters might not read the command as it is.</exception>
    public static ReadOnlyMemory<byte> WriteCommand<T>(T command)
    {
        var written = Instance.Write(command);
        if (Json.IsNeverPlain(typeof(T)) || !Json.IsExtended(command, written.Span) || IsPlain(command))
            return written;
        throw new ArgumentException($"The command {typeof(T).Name} has a typed id as a key, a comparer, a union of records or a number "
            + "that is not finite, which not every release reads alike. Use a list of records instead of such a dictionary or set, "
            + "[JsonDerivedType] instead of the union, and null instead of the number.");
    }

    /// <summary>Deserializes a saved state. The next snapshot replaces it, so it must be read whole.</summary>
    /// <exception cref="InvalidOperationException">The type lacks one of its members.</exception>
    public static T Restore<T>(ReadOnlyMemory<byte> saved)
    {
        var state = Json.Read<T>(saved.Span, out var dropped);
        return dropped is null ? state! : throw new InvalidOperationException(dropped.Problem);
    }

    /// <inheritdoc cref="CheckedJson.FindDropped"/>
    public static DroppedMember? FindDropped<T>(ReadOnlyMemory<byte> bytes) => Json.FindDropped<T>(bytes.Span);

    /// <inheritdoc cref="CheckedJson.FindProblem"/>
    public static string? FindProblem<T>() => Json.FindProblem(typeof(T));

    /// <summary>
    /// Serializes an answer. A loss must not fail the command, because voters of other releases keep its effect, and so did this voter
    /// before a replay. For the same reason, a command must fail if plain JSON cannot write its answer, or makes it too long.
    /// </summary>
    /// <param name="answer">The answer.</param>
    /// <param name="isQuery">Whether the state stays as it is in any case.</param>
    /// <returns>The answer, or a notice for <see cref="FindLoss"/>. The caller checks its length.</returns>
    public static byte[] WriteAnswer<T>(T answer, bool isQuery)
    {
        var written = isQuery ? Json.Write(answer, out var loss) : Json.WritePlain(answer, out loss);
        if (loss is null || written.Length > StateMachineLimits.MaxBytes)
            return written;
        if (!isQuery)
        {
            written = Json.Write(answer, out loss);
            loss ??= written.Length > StateMachineLimits.MaxBytes ? $"It has more than {StateMachineLimits.MaxBytes} bytes." : null;
        }

        return loss is null ? written : [.. LossMark, .. Encoding.UTF8.GetBytes(PlainText.Shorten(loss, MaxLossLength))];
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

    // A property's own [JsonNumberHandling] lets plain JSON have a number that is not finite.
    private static bool IsPlain<T>(T command) => ApplicationCode.TryGet(() =>
    {
        JsonSerializer.Deserialize<T>(Json.WritePlain(command, out var loss), Json.Options);
        return loss is null;
    });
}
