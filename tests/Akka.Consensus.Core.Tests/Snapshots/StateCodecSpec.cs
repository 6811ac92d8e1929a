using System.Text;
using Akka.Consensus.Core.Support;
using CsCheck;
using Xunit;

namespace Akka.Consensus.Core.Tests.Snapshots;

public sealed class StateCodecSpec
{
    [Fact(DisplayName = "Numbers and strings should round-trip")]
    public void What_was_written_should_come_back()
    {
        Gen.Select(Gen.Long.Array[0, 20], Gen.String.Where(IsText).Array[0, 10]).SampleSeeded((numbers, texts) =>
        {
            var writer = new StateWriter();
            foreach (var number in numbers)
                writer.Write(number);
            foreach (var text in texts)
                writer.Write(text);

            var reader = new StateReader(writer.ToArray());
            return numbers.All(n => reader.ReadNumber() == n) && texts.All(t => reader.ReadText() == t) && reader.IsAtEnd;
        });
    }

    [Fact(DisplayName = "Parts of any length should round-trip, also in a large state")]
    public void Long_parts_should_come_back() => Gen.OneOf(Gen.Int[0, 300], Gen.Int[60_000, 140_000]).Array[0, 12].SampleSeeded(lengths =>
    {
        var writer = new StateWriter();
        var parts = lengths.Select((length, i) => new string((char)('a' + i), length)).ToList();
        foreach (var part in parts)
        {
            writer.Write(part);
            writer.Write(Encoding.UTF8.GetBytes(part));
        }

        var reader = new StateReader(writer.ToArray());
        return parts.All(part => reader.ReadText() == part && Encoding.UTF8.GetString(reader.ReadBytes().Span) == part) && reader.IsAtEnd;
    });

    [Fact(DisplayName = "A truncated snapshot should be refused, wherever it is truncated")]
    public void What_was_cut_should_be_refused()
    {
        var writer = new StateWriter();
        writer.Write(long.MaxValue);
        writer.Write("a name");
        var whole = writer.ToArray();

        for (var length = 0; length < whole.Length; length++)
        {
            var reader = new StateReader(whole.AsMemory(0, length));
            Assert.Throws<InvariantException>(() => (reader.ReadNumber(), reader.ReadText()));
        }
    }

    [Theory(DisplayName = "An overlong number encoding should be refused")]
    [InlineData(new byte[] { 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0x01 })]
    public void A_number_that_is_too_long_should_be_refused(byte[] bytes) =>
        Assert.Throws<InvariantException>(() => new StateReader(bytes).ReadNumber());

    // An unpaired surrogate is not valid text, so no name contains one.
    private static bool IsText(string text) => !text.Any(char.IsSurrogate);
}
