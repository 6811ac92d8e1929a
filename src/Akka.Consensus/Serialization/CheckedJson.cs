using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Objects;

namespace Akka.Consensus.Serialization;

/// <summary>Writes the application's values with System.Text.Json, and finds what they would lose. Thread-safe.</summary>
/// <remarks>
/// Reading back costs several times as much as writing. So it is done only if the type cannot decide, or if the writer has met something
/// that no declaration shows.
/// </remarks>
internal sealed class CheckedJson
{
    // The serializer's callbacks have no context. This counts the subclasses, comparers and shared objects that they have met.
    [ThreadStatic]
    private static int _doubts;

    // While a state is written: its objects with setters.
    [ThreadStatic]
    private static HashSet<object>? _written;

    private readonly ConcurrentDictionary<Type, JsonTypeCheck> _types = [];
    private readonly JsonConverter[] _lossless;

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

    private static void Watch(JsonTypeInfo info)
    {
        var declared = info.Type;
        if (info.Kind is JsonTypeInfoKind.None or JsonTypeInfoKind.Union || declared.IsValueType || declared.IsArray)
            return;
        var hasSetters = !ObjectShape.Of(declared).IsReadOnly;
        if (info.Kind != JsonTypeInfoKind.Object)
            info.OnSerializing += value => _doubts += CollectionComparison.IsPlain(value, declared, isState: _written is not null) ? 0 : 1;
        else if (hasSetters || !declared.IsSealed)
            info.OnSerializing += value => _doubts += value.GetType() != declared || (hasSetters && _written?.Add(value) == false) ? 1 : 0;
    }

    private byte[] Write<T>(T value, Type type, bool isState, out string? loss)
    {
        var (check, doubts) = (CheckOf(type), _doubts);
        var bytes = JsonSerializer.SerializeToUtf8Bytes(value, Options);
        var problem = check.Problem;
        if (problem is null && (check.IsUndecided || _doubts != doubts || bytes.AsSpan().IndexOf(Replacement) >= 0))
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
                : ApplicationCode.TryGet(() => ReadBack.FindLoss(value, copy, check.HasConverter ? again : null, unread: check.Unread));
        }
        catch (Exception unreadable) when (!ProcessFailure.Is(unreadable))
        {
            return $"It cannot be read. Change the type or the options, or add a JsonConverter. {unreadable.Message}";
        }
    }

    private object? Read(byte[] bytes, Type type) => JsonSerializer.Deserialize(bytes, type, Options);

    private JsonTypeCheck CheckOf(Type type) => _types.GetOrAdd(type, static (type, json) => new(type, json.Options, json._lossless), this);
}
