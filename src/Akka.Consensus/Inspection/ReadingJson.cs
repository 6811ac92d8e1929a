using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Inspection;

/// <summary>
/// Readings as JSON, alike in the tool and in the console. Durations are seconds, and tokens are text, as they exceed 2^53.
/// </summary>
internal static class ReadingJson
{
    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        Converters =
        {
            new JsonStringEnumConverter(JsonNamingPolicy.KebabCaseLower),
            new Writer<TimeSpan>((json, time) => json.WriteNumberValue(time.TotalSeconds)),
            new Writer<FencingToken>((json, token) => json.WriteStringValue(token.ToString())),
            new Writer<SessionId>((json, session) => json.WriteNumberValue(session.Value)),
        },
    };

    public static string Of<T>(Reading<T> reading) => JsonSerializer.Serialize(reading, Options);

    private sealed class Writer<T>(Action<Utf8JsonWriter, T> write) : JsonConverter<T>
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw new NotSupportedException("Readings can be serialized, but not deserialized.");

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => write(writer, value);
    }
}
