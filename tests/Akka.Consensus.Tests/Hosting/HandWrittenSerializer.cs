using System.Text.Json;
using Akka.Actor;
using Akka.Serialization;
using Manual;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>The serializer that the manual of 0.6 has shown. Applications have stored their data with it.</summary>
public sealed class HandWrittenSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    private static readonly Dictionary<string, Type> Types =
        typeof(Samples.IBankData).Assembly.GetTypes().Where(typeof(Samples.IBankData).IsAssignableFrom).ToDictionary(type => type.Name);

    public override int Identifier => 7001;

    public override string Manifest(object o) => o.GetType().Name;

    public override byte[] ToBinary(object obj) => JsonSerializer.SerializeToUtf8Bytes(obj);

    public override object FromBinary(byte[] bytes, string manifest) => JsonSerializer.Deserialize(bytes, Types[manifest])!;
}
