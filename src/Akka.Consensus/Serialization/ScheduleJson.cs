using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Consensus.Core.Schedules;

namespace Akka.Consensus.Serialization;

/// <summary>The stored form of a scheduled job's record. It is JSON, so that <c>akka-consensus map get</c> shows it.</summary>
internal static class ScheduleJson
{
    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
    };

    public static byte[] Write(ScheduleRecord record) => JsonSerializer.SerializeToUtf8Bytes(record, Options);

    /// <returns>Null if the value is not a record.</returns>
    public static ScheduleRecord? TryRead(ReadOnlyMemory<byte> value)
    {
        try
        {
            return JsonSerializer.Deserialize<ScheduleRecord>(value.Span, Options);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
