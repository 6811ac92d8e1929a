using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Akka.Consensus.Serialization;

/// <summary>A dictionary with typed keys or a <see cref="StandardComparer"/>. <see cref="ExtendedJson"/> has the format.</summary>
/// <param name="hasTypedKeys">Whether the name of an entry is the JSON of its key.</param>
internal sealed class DictionaryConverter<TMap, TKey, TValue>(bool hasTypedKeys) : JsonConverter<TMap>
    where TMap : IEnumerable<KeyValuePair<TKey, TValue>>
    where TKey : notnull
{
    public override TMap Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader.TokenType != JsonTokenType.StartArray)
            return (TMap)Create(ReadEntries(ref reader, options), standard: null);
        reader.Read();
        var standard = StandardComparer.Named(reader.GetString());
        reader.Read();
        var entries = ReadEntries(ref reader, options);
        reader.Read();
        return (TMap)Create(entries, standard);
    }

    public override void Write(Utf8JsonWriter writer, TMap value, JsonSerializerOptions options)
    {
        var standard = StandardComparer.Of(value);
        if (standard is not null)
        {
            writer.WriteStartArray();
            writer.WriteStringValue(standard.Name);
        }

        writer.WriteStartObject();
        foreach (var (key, item) in value)
        {
            if (hasTypedKeys)
                writer.WritePropertyName(NameOf(key, options));
            else
                KeysOf(options).WriteAsPropertyName(writer, key, options);
            JsonSerializer.Serialize(writer, item, options);
        }

        writer.WriteEndObject();
        if (standard is not null)
            writer.WriteEndArray();
    }

    // The key's JSON is escaped already, so only its quotes and backslashes need that again.
    private static JsonEncodedText NameOf(TKey key, JsonSerializerOptions options) =>
        JsonEncodedText.Encode(JsonSerializer.SerializeToUtf8Bytes(key, options), JavaScriptEncoder.UnsafeRelaxedJsonEscaping);

    private static JsonConverter<TKey> KeysOf(JsonSerializerOptions options) => (JsonConverter<TKey>)options.GetConverter(typeof(TKey));

    private static object Create(List<KeyValuePair<TKey, TValue>> entries, StandardComparer? standard)
    {
        var (type, equality, order) = (typeof(TMap), standard?.Comparer as IEqualityComparer<TKey>, standard?.Comparer as IComparer<TKey>);
        var isSorted = type.IsInterface && standard?.IsSorting == true;
        if (type.IsAssignableTo(typeof(IImmutableDictionary<TKey, TValue>)))
        {
            return isSorted || type == typeof(ImmutableSortedDictionary<TKey, TValue>)
                ? ImmutableSortedDictionary.CreateRange(order, entries)
                : ImmutableDictionary.CreateRange(equality, entries);
        }

        IDictionary<TKey, TValue> map = type switch
        {
            _ when isSorted || type == typeof(SortedDictionary<TKey, TValue>) => new SortedDictionary<TKey, TValue>(order),
            _ when type == typeof(SortedList<TKey, TValue>) => new SortedList<TKey, TValue>(order),
            _ when type == typeof(OrderedDictionary<TKey, TValue>) => new OrderedDictionary<TKey, TValue>(equality),
            _ when type == typeof(ConcurrentDictionary<TKey, TValue>) => new ConcurrentDictionary<TKey, TValue>(equality),
            _ => new Dictionary<TKey, TValue>(equality),
        };
        entries.ForEach(map.Add);
        return map;
    }

    private List<KeyValuePair<TKey, TValue>> ReadEntries(ref Utf8JsonReader reader, JsonSerializerOptions options)
    {
        if (reader.TokenType != JsonTokenType.StartObject)
            throw new JsonException("The entries of a dictionary must be a JSON object.");
        List<KeyValuePair<TKey, TValue>> entries = [];
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var key = hasTypedKeys
                ? JsonSerializer.Deserialize<TKey>(reader.GetString()!, options) ?? throw new JsonException("A key is null.")
                : KeysOf(options).ReadAsPropertyName(ref reader, typeof(TKey), options);
            reader.Read();
            entries.Add(new(key, JsonSerializer.Deserialize<TValue>(ref reader, options)!));
        }

        return entries;
    }
}
