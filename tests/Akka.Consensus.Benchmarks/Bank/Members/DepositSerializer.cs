using Akka.Actor;
using Akka.Serialization;

namespace Akka.Consensus.Benchmarks.Bank.Members;

internal sealed class DepositSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    public override int Identifier => 7001;

    public override string Manifest(object o) => o is Fee ? "f" : "d";

    public override byte[] ToBinary(object obj) =>
        obj is Fee fee ? BitConverter.GetBytes(fee.Order) : BitConverter.GetBytes(((Deposit)obj).Amount);

    public override object FromBinary(byte[] bytes, string manifest) =>
        manifest == "f" ? new Fee(BitConverter.ToUInt32(bytes)) : new Deposit(BitConverter.ToInt64(bytes));
}
