using Akka.Actor;
using Akka.Serialization;

namespace Akka.Consensus.Bank.Members;

internal sealed class DepositSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    public override int Identifier => 7001;

    public override string Manifest(object o) => "d";

    public override byte[] ToBinary(object obj) => BitConverter.GetBytes(((Deposit)obj).Amount);

    public override object FromBinary(byte[] bytes, string manifest) => new Deposit(BitConverter.ToInt64(bytes));
}
