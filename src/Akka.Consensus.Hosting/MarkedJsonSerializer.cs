using System.Runtime.Serialization;
using System.Text.Json;
using Akka.Actor;
using Akka.Consensus.Serialization;
using Akka.Consensus.Transactions;
using Akka.Serialization;

namespace Akka.Consensus.Hosting;

/// <summary>System.Text.Json for the types of a marker interface. Thread-safe.</summary>
/// <remarks>Each failure is a <see cref="SerializationException"/>, for which Akka.Remote drops the message, not the connection.</remarks>
internal sealed class MarkedJsonSerializer(ExtendedActorSystem system, int identifier, JsonManifests manifests,
    JsonSerializerOptions options) : SerializerWithStringManifest(system), IStrictSerializer
{
    private readonly CheckedJson _json = new(options, new ActorRefConverter(system), new ActorPathConverter());

    public override int Identifier => identifier;

    public JsonManifests Manifests => manifests;

    public override string Manifest(object o) => manifests.ManifestOf(o.GetType());

    public override byte[] ToBinary(object obj)
    {
        var bytes = Write(obj, isChecked: true, out var loss);
        if (loss is not null)
            throw new SerializationException(loss);
        if (DroppedMember.Of(obj) is not { } dropped)
            return bytes;

        // A node that only forwards a message, as a shard region does, must pass on the members of a later release too.
        var isUnchanged = dropped.Source is { } source
            && WriteUnchecked(FromBinary(source, Manifest(obj))).AsSpan().SequenceEqual(WriteUnchecked(obj));
        return isUnchanged ? dropped.Source! : throw new SerializationException(dropped.Problem);
    }

    public byte[] WriteUnchecked(object value) => Write(value, isChecked: false, out _);

    public string? FindLoss(object value)
    {
        Write(value, isChecked: true, out var loss);
        return loss;
    }

    /// <inheritdoc cref="CheckedJson.FindProblem"/>
    public string? FindProblem(Type type) => _json.FindProblem(type);

    public override object FromBinary(byte[] bytes, string manifest)
    {
        var type = manifests.TypeOf(manifest);
        try
        {
            var value = _json.Read(bytes, type, out var dropped) ?? throw new JsonException("The value is null.");
            if (dropped is null)
                return value;
            (dropped with { Source = [.. bytes] }).Mark(value);
            PartialRead.Add(value);
            return value;
        }
        catch (Exception failure)
        {
            throw new SerializationException($"{type} cannot be read from JSON. {failure.Message}", failure);
        }
    }

    private byte[] Write(object value, bool isChecked, out string? loss)
    {
        (var manifest, loss) = (Manifest(value), null);
        try
        {
            // The digests of requests depend on these bytes. The overload with a type would omit the $type of a polymorphic value.
            return isChecked ? _json.Write(value, out loss) : _json.WriteUnchecked(value);
        }
        catch (Exception failure)
        {
            throw new SerializationException($"{manifest} cannot be written as JSON. {failure.Message}", failure);
        }
    }
}
