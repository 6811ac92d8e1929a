using System.Runtime.Serialization;
using System.Text.Json;
using Akka.Actor;
using Akka.Consensus.Transactions;
using Akka.Serialization;

namespace Akka.Consensus.Hosting;

/// <summary>System.Text.Json for the types of a marker interface. Thread-safe.</summary>
/// <remarks>Each failure is a <see cref="SerializationException"/>, for which Akka.Remote drops the message, not the connection.</remarks>
internal sealed class MarkedJsonSerializer(ExtendedActorSystem system, int identifier, JsonManifests manifests,
    JsonSerializerOptions options) : SerializerWithStringManifest(system), IStrictSerializer
{
    // The first converter that matches is used, so those of the application keep their precedence.
    private readonly JsonSerializerOptions _options =
        new(options) { Converters = { new ActorRefConverter(system), new ActorPathConverter() } };

    public override int Identifier => identifier;

    public JsonManifests Manifests => manifests;

    /// <inheritdoc cref="JsonTypeCheck.FindProblem"/>
    public string? FindProblem(Type type) => JsonTypeCheck.FindProblem(type, _options);

    public bool WritesSame(object value, object readBack) =>
        JsonElement.DeepEquals(JsonSerializer.SerializeToElement(value, _options), JsonSerializer.SerializeToElement(readBack, _options));

    public override string Manifest(object o) => manifests.ManifestOf(o.GetType());

    public override byte[] ToBinary(object obj)
    {
        var manifest = Manifest(obj);
        try
        {
            // The digests of requests depend on these bytes. The overload with a type would omit the $type of a polymorphic value.
            return JsonSerializer.SerializeToUtf8Bytes(obj, _options);
        }
        catch (Exception failure)
        {
            throw new SerializationException($"{manifest} cannot be written as JSON. {failure.Message}", failure);
        }
    }

    public override object FromBinary(byte[] bytes, string manifest)
    {
        var type = manifests.TypeOf(manifest);
        try
        {
            return JsonSerializer.Deserialize(bytes, type, _options) ?? throw new JsonException("The value is null.");
        }
        catch (Exception failure)
        {
            throw new SerializationException($"{type} cannot be read from JSON. {failure.Message}", failure);
        }
    }
}
