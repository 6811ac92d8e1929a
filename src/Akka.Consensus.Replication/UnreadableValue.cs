using System.Text.Json;
using Akka.Consensus.Security;

namespace Akka.Consensus.Replication;

/// <summary>Adds the map and the key to the exception of a serializer.</summary>
internal static class UnreadableValue
{
    /// <summary>Returns an exception of the same type, which programs may catch; the same exception if it cannot be copied.</summary>
    public static Exception Describe(Exception failure, string map, string key, long version, Type type)
    {
        var message = Printable.Text($"The value of the key '{key}' in the map '{map}', version {version}, cannot be read as {type}. "
            + $"Overwrite or remove the key. {failure.Message}");
        var described = failure.GetType() == typeof(JsonException) && failure is JsonException json
            ? new JsonException(message, json.Path, json.LineNumber, json.BytePositionInLine, json)
            : TryCopy(failure, message) ?? failure;
        (described.Data["Map"], described.Data["Key"], described.Data["Version"]) = (map, key, version);
        return described;
    }

    // A copy would lose the values of further properties.
    private static Exception? TryCopy(Exception failure, string message) =>
        failure.GetType().GetProperties().All(property => typeof(Exception).GetProperty(property.Name) is not null)
            ? failure.GetType().GetConstructor([typeof(string), typeof(Exception)])?.Invoke([message, failure]) as Exception
            : null;
}
