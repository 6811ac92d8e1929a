using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Serialization;
using Google.Protobuf;
using Xunit;

namespace Akka.Consensus.Core.Tests.Wire;

/// <summary>The codec remembers transactions, and never confuses two.</summary>
public sealed class TransactionCodecSpec
{
    private static readonly Transaction Usual = new(new("t"), 1, CommitProtocol.TwoPhase, new NodeId("n1"), ["a", "b"], [], 1);

    [Fact]
    public void Transactions_that_differ_only_in_a_participant_should_stay_apart()
    {
        var variants = Enumerable.Range(0, 2000).Select(i => Usual with { Participants = ["a", $"{i}"] }).ToList();

        var encoded = variants.ConvertAll(TransactionCodec.Encode);

        Assert.Equal(variants, encoded.Select(TransactionCodec.Decode));
        Assert.All(variants, (each, i) => Assert.Same(encoded[i], TransactionCodec.Encode(each)));
    }

    [Fact]
    public void Unknown_fields_should_not_make_a_forwarded_transaction_exceed_its_size()
    {
        byte[] unknownField = [0x7a, 127, .. new byte[127]];

        var read = TransactionCodec.Decode(ByteString.CopyFrom([.. TransactionCodec.Encode(Usual), .. unknownField]));

        Assert.Equal(TransactionCodec.Encode(Usual), TransactionCodec.Encode(read));
    }
}
