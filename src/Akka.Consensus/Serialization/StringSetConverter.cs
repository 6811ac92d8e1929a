using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Akka.Consensus.Serialization;

/// <summary>A set of strings that may have a <see cref="StandardComparer"/>. <see cref="ExtendedJson"/> has the format.</summary>
internal sealed class StringSetConverter<TSet>(JsonSerializerOptions plain) : JsonConverter<TSet>
    where TSet : IEnumerable<string>
{
    public override TSet? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader.TokenType != JsonTokenType.StartObject)
            return JsonSerializer.Deserialize<TSet>(ref reader, plain);
        reader.Read();
        var (_, comparer, isSorting) = StandardComparer.Named(reader.GetString());
        List<string> items = [];
        if (!reader.Read() || reader.TokenType != JsonTokenType.StartArray)
            throw new JsonException("The items of a set must be a JSON array.");
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
            items.Add(JsonSerializer.Deserialize<string>(ref reader, plain)!);
        reader.Read();
        var isSorted = typeof(TSet).IsInterface ? isSorting : typeof(TSet).Name.Contains("Sorted", StringComparison.Ordinal);
        IEnumerable<string> set = (typeof(TSet).IsAssignableTo(typeof(IImmutableSet<string>)), isSorted) switch
        {
            (true, true) => items.ToImmutableSortedSet(comparer),
            (true, false) => items.ToImmutableHashSet(comparer),
            (false, true) => new SortedSet<string>(items, comparer),
            (false, false) => items.ToHashSet(comparer),
        };
        return (TSet)set;
    }

    public override void Write(Utf8JsonWriter writer, TSet value, JsonSerializerOptions options)
    {
        var standard = StandardComparer.Of(value);
        if (standard is not null)
        {
            writer.WriteStartObject();
            writer.WritePropertyName(standard.Name);
        }

        JsonSerializer.Serialize(writer, value, plain);
        if (standard is not null)
            writer.WriteEndObject();
    }
}
