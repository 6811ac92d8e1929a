using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Objects;

namespace Akka.Consensus.Serialization;

/// <summary>Writes and reads the application's values with System.Text.Json, and finds what they lose. Thread-safe.</summary>
/// <remarks>
/// Reading back costs several times as much as writing. So it is done only if the type cannot decide, or if the writer has met something
/// that no declaration shows.
/// </remarks>
internal sealed class CheckedJson
{
    // The serializer's callbacks have no context. This counts the subclasses, comparers and shared objects that they have met.
    [ThreadStatic]
    private static int _doubts;

    // While a state is written: its objects that can change in place.
    [ThreadStatic]
    private static HashSet<object>? _written;

    private readonly ConcurrentDictionary<Type, JsonTypeCheck> _types = [];
    private readonly JsonConverter[] _lossless;
    private readonly JsonLayout.Cache _layouts;

    /// <param name="options">The options.</param>
    /// <param name="lossless">The converters of this library. Those in the options keep their precedence.</param>
    public CheckedJson(JsonSerializerOptions options, params JsonConverter[] lossless)
    {
        _lossless = lossless;
        var resolver = options.TypeInfoResolver ?? new DefaultJsonTypeInfoResolver();
        Options = new(options) { TypeInfoResolver = resolver.WithAddedModifier(Watch) };
        foreach (var converter in lossless)
            Options.Converters.Add(converter);
        Options.MakeReadOnly();
        _layouts = new(Options);
    }

    public JsonSerializerOptions Options { get; }

    // What the writer puts in place of half a surrogate pair.
    private static ReadOnlySpan<byte> Replacement => @"\uFFFD"u8;

    /// <summary>Why no value of a type may be written, with the remedy; null if some may.</summary>
    public string? FindProblem(Type type) => ReadBack.Describe(type, CheckOf(type).Problem);

    /// <summary>Writes a value. One that is declared as <see cref="object"/> must be readable as its own type.</summary>
    /// <param name="value">The value.</param>
    /// <param name="loss">What would be lost, with the remedy; null for nothing.</param>
    public byte[] Write<T>(T value, out string? loss) =>
        Write(value, typeof(T) == typeof(object) ? value?.GetType() ?? typeof(T) : typeof(T), isState: false, out loss);

    /// <summary>Writes a state, which must come back exactly: a restart would otherwise change what later commands do.</summary>
    /// <param name="state">The state.</param>
    /// <param name="loss">What would be lost, with the remedy; null for nothing.</param>
    public byte[] WriteState<T>(T state, out string? loss)
    {
        _written = new(ReferenceEqualityComparer.Instance);
        try
        {
            return Write(state, typeof(T), isState: true, out loss);
        }
        finally
        {
            _written = null;
        }
    }

    /// <summary>Reads a value. A name may differ in case from that of its member, as when a person has typed it.</summary>
    /// <param name="json">The JSON.</param>
    /// <param name="dropped">Null unless the value lacks a member of the JSON. Such a value must not be stored.</param>
    public T? Read<T>(ReadOnlySpan<byte> json, out DroppedMember? dropped) => (T?)Read(json, typeof(T), out dropped);

    /// <inheritdoc cref="Read{T}"/>
    public object? Read(ReadOnlySpan<byte> json, Type type, out DroppedMember? dropped)
    {
        var scan = new JsonScan(json, _layouts.Of(type));
        dropped = scan.Dropped;
        return JsonSerializer.Deserialize(scan.Respell(), type, Options);
    }

    /// <summary>What <see cref="Read{T}"/> would drop; null for nothing, and for invalid JSON.</summary>
    public DroppedMember? FindDropped<T>(ReadOnlySpan<byte> json) => new JsonScan(json, _layouts.Of(typeof(T))).Dropped;

    private static void Watch(JsonTypeInfo info)
    {
        var declared = info.Type;
        if (info.Kind is JsonTypeInfoKind.None or JsonTypeInfoKind.Union || declared.IsValueType)
            return;
        if (declared.IsArray)
            info.OnSerializing += value => _doubts += IsRepeated(value) ? 1 : 0;
        else if (info.Kind != JsonTypeInfoKind.Object)
            info.OnSerializing += value => _doubts += IsRepeated(value) || !IsPlain(value) ? 1 : 0;
        else if (!ObjectShape.Of(declared).IsReadOnly || !declared.IsSealed)
            info.OnSerializing += value => _doubts += value.GetType() != declared || IsRepeated(value) ? 1 : 0;

        bool IsPlain(object collection) => CollectionComparison.IsPlain(collection, declared, isState: _written is not null);
    }

    private static bool IsRepeated(object value) =>
        _written is not null && value is not Array { Length: 0 } && ObjectShape.Of(value.GetType()).ChangesInPlace && !_written.Add(value);

    private byte[] Write<T>(T value, Type type, bool isState, out string? loss)
    {
        var (check, doubts) = (CheckOf(type), _doubts);
        var bytes = JsonSerializer.SerializeToUtf8Bytes(value, Options);
        var problem = check.Problem;
        var isUndecided = check.IsUndecided || (isState && check.HasBytes);
        if (problem is null && (isUndecided || _doubts != doubts || bytes.AsSpan().IndexOf(Replacement) >= 0))
            problem = Compare(value, type, isState, bytes);
        loss = ReadBack.Describe(type, problem);
        return bytes;
    }

    private string? Compare<T>(T value, Type type, bool isState, byte[] bytes)
    {
        try
        {
            var (check, copy) = (CheckOf(type), Read(bytes, type));
            Func<object, object?> again = read => Read(JsonSerializer.SerializeToUtf8Bytes((T)read, Options), type);

            // The box gives the comparison the declared type of the state.
            return isState
                ? ReadBack.FindLoss(new StrongBox<T>(value), new StrongBox<T>((T)copy!), again: null, ObjectComparison.Scope.MachineState)
                : ApplicationCode.TryGet(() =>
                    ReadBack.FindLoss(value, copy, check.HasConverter ? again : null, ObjectComparison.Scope.JsonValue, check.Unread));
        }
        catch (Exception unreadable) when (!ProcessFailure.Is(unreadable))
        {
            return $"It cannot be read. Change the type or the options, or add a JsonConverter. {unreadable.Message}";
        }
    }

    private object? Read(byte[] bytes, Type type) => JsonSerializer.Deserialize(bytes, type, Options);

    private JsonTypeCheck CheckOf(Type type) => _types.GetOrAdd(type, static (type, json) => new(type, json.Options, json._lossless), this);
}
