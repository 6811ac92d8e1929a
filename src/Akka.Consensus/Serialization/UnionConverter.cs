using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Akka.Consensus.Serialization;

/// <summary>A union of which several cases are JSON objects. <see cref="ExtendedJson"/> has the format.</summary>
/// <param name="plain">Its contract in System.Text.Json, which handles the other cases.</param>
internal sealed class UnionConverter<TUnion>(JsonTypeInfo<TUnion> plain) : JsonConverter<TUnion>
{
    private readonly Dictionary<string, Type> _cases = ExtendedJson.NamedCasesOf(plain)!;

    public override TUnion? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader.TokenType != JsonTokenType.StartObject)
            return JsonSerializer.Deserialize(ref reader, plain);
        if (!reader.Read() || reader.TokenType != JsonTokenType.PropertyName || !_cases.TryGetValue(reader.GetString()!, out var type))
        {
            throw new JsonException($"The union {typeof(TUnion).Name} names none of its cases {string.Join(", ", _cases.Keys)}. If a case "
                + "was renamed, give it its former name. If a newer release has added it, complete the rollout.");
        }

        reader.Read();
        var value = JsonSerializer.Deserialize(ref reader, type, options);
        reader.Read();
        return plain.UnionConstructor!(type, value);
    }

    public override void Write(Utf8JsonWriter writer, TUnion value, JsonSerializerOptions options)
    {
        var (type, content) = plain.UnionDeconstructor!(value);
        if (content is null || _cases.FirstOrDefault(named => named.Value == type).Key is not { } name)
        {
            JsonSerializer.Serialize(writer, value, plain);
            return;
        }

        writer.WriteStartObject();
        writer.WritePropertyName(name);
        JsonSerializer.Serialize(writer, content, _cases[name], options);
        writer.WriteEndObject();
    }
}
