using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Actor;

namespace Akka.Consensus.Hosting;

/// <summary>Writes a value as a string that has an actor path, also as the key of a dictionary. Thread-safe.</summary>
/// <remarks>Journals store these strings, so they must be the same in all releases.</remarks>
internal abstract class PathTextConverter<T> : JsonConverter<T>
    where T : class
{
    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => FromText(reader.GetString()!);

    public override T ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        FromText(reader.GetString()!);

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => writer.WriteStringValue(ToText(value));

    public override void WriteAsPropertyName(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
        writer.WritePropertyName(ToText(value));

    protected static ActorPath ParsePath(string text) => ActorPath.TryParse(text, out var path)
        ? path
        : throw new JsonException($"An {typeof(T).Name} must be an actor path with an address, such as akka.tcp://shop@host:4053/user/a.");

    protected abstract string ToText(T value);

    protected abstract T FromText(string text);
}

/// <summary>Keeps a path as it is. As with Akka's default serializer, a local path does not get the node's address.</summary>
internal sealed class ActorPathConverter : PathTextConverter<ActorPath>
{
    protected override string ToText(ActorPath value) => value.ToSerializationFormat();

    protected override ActorPath FromText(string text) => ParsePath(text);
}

/// <summary>Writes a reference as its path, with the node's address and the actor's uid.</summary>
/// <remarks>
/// This is safe under hardening. Resolving a path loads no type, creates no actor and opens no connection. And a sender can already name
/// any path as the sender of its message.
/// </remarks>
internal sealed class ActorRefConverter(ExtendedActorSystem system) : PathTextConverter<IActorRef>
{
    // Its path resolves to another reference.
    private const string NobodyText = "nobody";

    protected override string ToText(IActorRef value)
    {
        if (value is Nobody)
            return NobodyText;

        // Outside Akka.Remote, Akka adds the address only to the path of an ordinary actor, and not to that of an Ask. Another node would
        // then look the path up among its own actors.
        var path = Akka.Serialization.Serialization.SerializedActorPath(value);
        var isUnchanged = path == value.Path.ToSerializationFormat();
        return isUnchanged ? value.Path.ToSerializationFormatWithAddress(system.Provider.DefaultAddress) : path;
    }

    protected override IActorRef FromText(string text)
    {
        if (text == NobodyText)
            return ActorRefs.Nobody;

        // Akka would silently turn invalid text into null or the dead letters.
        _ = ParsePath(text);
        return system.Provider.ResolveActorRef(text);
    }
}
