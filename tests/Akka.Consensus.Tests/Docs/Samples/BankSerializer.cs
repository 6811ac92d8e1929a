// Packages: Akka
using System.Text.Json;
using Akka.Actor;
using Akka.Serialization;

namespace Manual;

internal static partial class Samples
{
    // sample begin
    public sealed class BankSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
    {
        private static readonly Dictionary<string, Type> Types =
            typeof(IBankData).Assembly.GetTypes().Where(typeof(IBankData).IsAssignableFrom).ToDictionary(type => type.Name);

        public override int Identifier => 7001;                         // the journal stores it and the names, so never change them
        public override string Manifest(object o) => o.GetType().Name;
        public override byte[] ToBinary(object obj) => JsonSerializer.SerializeToUtf8Bytes(obj);
        public override object FromBinary(byte[] bytes, string manifest) => JsonSerializer.Deserialize(bytes, Types[manifest])!;
    }
    // sample end
}
