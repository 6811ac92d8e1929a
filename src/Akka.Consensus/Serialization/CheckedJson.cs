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

    // How many of those had a StandardComparer.
    [ThreadStatic]
    private static int _comparers;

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

    private enum Check
    {
        None,
        Value,
        State,
    }

    /// <summary>The options for plain JSON.</summary>
    public JsonSerializerOptions Options { get; }

    private JsonSerializerOptions ExtendedOptions => field ??= ExtendedJson.Extend(Options);

    // What the writer puts in place of half a surrogate pair.
    private static ReadOnlySpan<byte> Replacement => @"\uFFFD"u8;

    /// <summary>Why no value of a type may be written, with the remedy; null if some may.</summary>
    public string? FindProblem(Type type) => ReadBack.Describe(type, CheckOf(type).Problem);

    /// <summary>Writes a value. One that is declared as <see cref="object"/> must be readable as its own type.</summary>
    /// <param name="value">The value.</param>
    /// <param name="loss">What would be lost, with the remedy; null for nothing.</param>
    public byte[] Write<T>(T value, out string? loss) => MarkBlanks(Write(value, TypeOf(value), Check.Value, out loss), TypeOf(value));

    /// <summary>
    /// Writes the bytes of <see cref="Write{T}(T, out string?)"/> without <see cref="UsedBlanks"/>, for a caller that looks for a loss
    /// itself, and records the members in use.
    /// </summary>
    public byte[] WriteUnchecked<T>(T value) => Write(value, TypeOf(value), Check.None, out _);

    /// <summary>Writes a value without <see cref="ExtendedJson"/>, and throws where System.Text.Json does.</summary>
    /// <inheritdoc cref="Write{T}(T, out string?)"/>
    public byte[] WritePlain<T>(T value, out string? loss)
    {
        var doubts = _doubts;
        var bytes = JsonSerializer.SerializeToUtf8Bytes(value, Options);
        loss = FindLoss(value, TypeOf(value), Check.Value, bytes, Options, isDoubtful: _doubts != doubts);
        return bytes;
    }

    /// <summary>Whether each value of a type has a form of <see cref="ExtendedJson"/>, because it is a union of records.</summary>
    public bool IsNeverPlain(Type type) =>
        _layouts.Of(type) is { NamedCases: { } named } union && named.Count == union.Info.UnionCases.Count;

    /// <inheritdoc cref="JsonScan.IsExtended"/>
    public bool IsExtended<T>(T value, ReadOnlySpan<byte> json) => new JsonScan(json, _layouts.Of(TypeOf(value))).IsExtended;

    /// <summary>Writes a state, which must come back exactly: a restart would otherwise change what later commands do.</summary>
    /// <param name="state">The state.</param>
    /// <param name="loss">What would be lost, with the remedy; null for nothing.</param>
    public byte[] WriteState<T>(T state, out string? loss)
    {
        _written = new(ReferenceEqualityComparer.Instance);
        try
        {
            return MarkBlanks(Write(state, typeof(T), Check.State, out loss), typeof(T));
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
        return JsonSerializer.Deserialize(scan.Respell(), type, scan.IsExtended ? ExtendedOptions : Options);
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
            info.OnSerializing += WatchCollection;
        else if (!ObjectShape.Of(declared).IsReadOnly || !declared.IsSealed)
            info.OnSerializing += value => _doubts += value.GetType() != declared || IsRepeated(value) ? 1 : 0;

        void WatchCollection(object collection)
        {
            var isPlain = CollectionComparison.IsPlain(collection, declared, isState: _written is not null);
            _doubts += IsRepeated(collection) || !isPlain ? 1 : 0;
            _comparers += !isPlain && StandardComparer.Of(collection) is not null ? 1 : 0;
        }
    }

    private static bool IsRepeated(object value) =>
        _written is not null && value is not Array { Length: 0 } && ObjectShape.Of(value.GetType()).ChangesInPlace && !_written.Add(value);

    private static Type TypeOf<T>(T value) => typeof(T) == typeof(object) ? value?.GetType() ?? typeof(T) : typeof(T);

    /// <summary>Writes plain JSON wherever that keeps the value, so that its bytes are the same in all releases.</summary>
    private byte[] Write<T>(T value, Type type, Check check, out string? loss)
    {
        // The plain writer would throw for most values of such a type.
        if (CheckOf(type).MayHaveNoPlainForm && TryWriteExtended(value) is { } only && new JsonScan(only, _layouts.Of(type)).HasNoPlainForm)
            return Judged(only, out loss);
        var (doubts, comparers) = (_doubts, _comparers);
        byte[] plain;
        try
        {
            plain = JsonSerializer.SerializeToUtf8Bytes(value, Options);
        }
        catch (Exception failure) when (!ProcessFailure.Is(failure))
        {
            return Judged(JsonSerializer.SerializeToUtf8Bytes(value, ExtendedOptions), out loss);
        }

        // A constructor may restore the comparer, or the member's type may have no use for it. Only reading shows that.
        var hasComparer = _comparers != comparers;
        loss = check == Check.None && !hasComparer ? null : FindLoss(value, type, check, plain, Options, isDoubtful: _doubts != doubts);
        if (loss is null || !hasComparer || TryWriteExtended(value) is not { } extended)
            return plain;
        loss = FindLoss(value, type, check, extended, ExtendedOptions, isDoubtful: true);
        return loss is null ? extended : plain;

        byte[] Judged(byte[] bytes, out string? found)
        {
            found = check == Check.None ? null : FindLoss(value, type, check, bytes, ExtendedOptions, isDoubtful: true);
            return bytes;
        }
    }

    private byte[] MarkBlanks(byte[] json, Type type)
    {
        if (!CheckOf(type).MayUseBlanks)
            return json;
        List<int> offsets = [];
        _ = new JsonScan(json, _layouts.Of(type), offsets);
        return offsets.Count == 0 ? json : UsedBlanks.Insert(json, offsets);
    }

    private byte[]? TryWriteExtended<T>(T value)
    {
        try
        {
            return JsonSerializer.SerializeToUtf8Bytes(value, ExtendedOptions);
        }
        catch (Exception failure) when (!ProcessFailure.Is(failure))
        {
            return null;
        }
    }

    private string? FindLoss<T>(T value, Type type, Check check, byte[] bytes, JsonSerializerOptions writer, bool isDoubtful)
    {
        var (known, isState) = (CheckOf(type), check == Check.State);
        isDoubtful |= known.IsUndecided || (isState && known.HasBytes) || bytes.AsSpan().IndexOf(Replacement) >= 0;
        return ReadBack.Describe(type, known.Problem ?? (isDoubtful ? Compare(value, type, isState, bytes, writer) : null));
    }

    private string? Compare<T>(T value, Type type, bool isState, byte[] bytes, JsonSerializerOptions writer)
    {
        try
        {
            var (check, copy) = (CheckOf(type), Read(bytes, type, out _));
            Func<object, object?> again = read => Read(JsonSerializer.SerializeToUtf8Bytes((T)read, writer), type, out _);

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

    private JsonTypeCheck CheckOf(Type type) => _types.GetOrAdd(type, static (type, json) => new(type, json.Options, json._lossless), this);
}
