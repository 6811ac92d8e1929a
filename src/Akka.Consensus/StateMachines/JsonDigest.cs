using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Objects;
using Akka.Consensus.Serialization;

namespace Akka.Consensus;

/// <summary>
/// The digest of a state in JSON. The order within dictionaries and sets does not count, because it differs between processes. Neither do
/// computed members, nor those with a default value: new code may add such members without changing the state. Not thread-safe.
/// </summary>
internal sealed class JsonDigest(JsonSerializerOptions options)
{
    // Of null, false, zero, and everything that is empty.
    private const ulong Nothing = 0;

    private readonly Dictionary<Type, bool> _isOrdered = [];
    private readonly JsonLayout.Cache _layouts = new(options);

    /// <summary>The digest of a value of a type.</summary>
    public long Of(ReadOnlySpan<byte> json, Type type)
    {
        var reader = new Utf8JsonReader(json);
        reader.Read();
        return unchecked((long)Value(ref reader, options.GetTypeInfo(type)));
    }

    private static ulong Hash(ReadOnlySpan<byte> bytes, ulong seed)
    {
        var hash = Fingerprint.Empty;
        hash.Add(bytes);
        return Mix(hash.Value, seed);
    }

    // Digests are added up, so each bit must depend on all others.
    private static ulong Mix(ulong first, ulong second)
    {
        var high = Math.BigMul(first ^ 0x9E3779B97F4A7C15, second ^ 0xD1B54A32D192ED03, out var low);
        return high ^ low;
    }

    private ulong Value(ref Utf8JsonReader reader, JsonTypeInfo? type) => reader.TokenType switch
    {
        JsonTokenType.StartObject when type?.Kind == JsonTypeInfoKind.Union && _layouts.Of(type.Type).NamedCases is { } cases =>
            NamedCase(ref reader, cases),
        JsonTokenType.StartObject => Members(ref reader, type),
        JsonTokenType.StartArray => Items(ref reader, type),
        JsonTokenType.Null or JsonTokenType.False => Nothing,
        JsonTokenType.Number when reader.ValueSpan is [(byte)'0'] => Nothing,
        _ => reader.ValueSpan.IsEmpty ? Nothing : Hash(reader.ValueSpan, (ulong)reader.TokenType),
    };

    private ulong Members(ref Utf8JsonReader reader, JsonTypeInfo? type)
    {
        var digest = Nothing;
        var typedKey = type?.Kind == JsonTypeInfoKind.Dictionary && _layouts.Of(type.Type).HasTypedKeys ? type.KeyType : null;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var member = Find(ref reader, type);
            var name = typedKey is null
                ? Hash(reader.ValueSpan, seed: 0)
                : unchecked((ulong)Of(Encoding.UTF8.GetBytes(reader.GetString()!), typedKey));
            var isDiscriminator = type?.PolymorphismOptions is { } derived && reader.ValueTextEquals(derived.TypeDiscriminatorPropertyName);
            reader.Read();
            if (isDiscriminator)
                type = Derived(ref reader, type!.PolymorphismOptions!);
            var value = Value(ref reader, InfoOf(type?.Kind == JsonTypeInfoKind.Dictionary ? type.ElementType : member?.PropertyType));
            if (member is null || (value != Nothing && member is not { Set: null, AssociatedParameter: null }))
                digest = unchecked(digest + Mix(name, value));
        }

        return digest;
    }

    private ulong NamedCase(ref Utf8JsonReader reader, Dictionary<string, Type> cases)
    {
        reader.Read();
        var (name, type) = (Hash(reader.ValueSpan, seed: 0), cases[reader.GetString()!]);
        reader.Read();
        var value = Value(ref reader, InfoOf(type));
        reader.Read();
        return Mix(name, value);
    }

    private ulong Items(ref Utf8JsonReader reader, JsonTypeInfo? type)
    {
        // A dictionary with a comparer is an array of the comparer's name and the dictionary.
        var (digest, item) = (Nothing, type?.Kind == JsonTypeInfoKind.Dictionary ? type : InfoOf(type?.ElementType));
        var isOrdered = type?.Kind == JsonTypeInfoKind.Enumerable && IsOrdered(type.Type);
        for (ulong place = 0; reader.Read() && reader.TokenType != JsonTokenType.EndArray; place++)
            digest = unchecked(digest + Mix(Value(ref reader, item), isOrdered ? place : 0));
        return digest;
    }

    private bool IsOrdered(Type collection) =>
        _isOrdered.TryGetValue(collection, out var known) ? known : _isOrdered[collection] = ObjectShape.PromisesOrder(collection);

    private JsonTypeInfo? InfoOf(Type? type) => type is null ? null : options.GetTypeInfo(Nullable.GetUnderlyingType(type) ?? type);

    private JsonTypeInfo? Derived(ref Utf8JsonReader reader, JsonPolymorphismOptions derived)
    {
        object? name = reader.TokenType == JsonTokenType.String ? reader.GetString() : reader.GetInt32();
        return InfoOf(derived.DerivedTypes.FirstOrDefault(d => Equals(d.TypeDiscriminator, name)).DerivedType);
    }

    private static JsonPropertyInfo? Find(ref Utf8JsonReader reader, JsonTypeInfo? type)
    {
        for (var i = 0; type?.Kind == JsonTypeInfoKind.Object && i < type.Properties.Count; i++)
        {
            if (reader.ValueTextEquals(type.Properties[i].Name))
                return type.Properties[i];
        }

        return null;
    }
}
