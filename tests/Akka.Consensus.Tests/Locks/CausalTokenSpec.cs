using Akka.Consensus.Core;
using Akka.Consensus.Locks;
using Xunit;

namespace Akka.Consensus.Tests.Locks;

/// <summary>The text form of a causal token, which is passed through other systems.</summary>
public sealed class CausalTokenSpec
{
    [Theory(DisplayName = "A token should round-trip through its text")]
    [InlineData(0)]
    [InlineData(42)]
    [InlineData(1L << 60)]
    public void A_token_should_be_read_back(long index)
    {
        var token = new CausalToken(new LogIndex(index));

        Assert.Equal(token, CausalToken.Parse(token.ToString()));
        Assert.InRange(token.ToString().Length, 1, 24);
    }

    [Theory(DisplayName = "Any other text should be rejected, including a fencing token and a malformed token")]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("42")]
    [InlineData("seen-")]
    [InlineData("seen-042")]
    [InlineData("seen-+42")]
    [InlineData("seen--42")]
    [InlineData("seen- 42")]
    [InlineData("seen-42 ")]
    [InlineData(" seen-42")]
    [InlineData("Seen-42")]
    [InlineData("seen-4２")]
    [InlineData("seen-42\0")]
    [InlineData("seen-1152921504606846977")]
    [InlineData("seen-99999999999999999999")]
    public void Anything_else_should_be_refused(string? text)
    {
        Assert.False(CausalToken.TryParse(text, out var token));
        Assert.Equal(default, token);
        if (text is not null)
            Assert.Throws<FormatException>(() => CausalToken.Parse(text));
    }

    [Fact(DisplayName = "Max should return the later of two tokens")]
    public void The_later_should_stand_for_both()
    {
        var (early, late) = (CausalToken.Parse("seen-7"), CausalToken.Parse("seen-10"));

        Assert.Equal(late, CausalToken.Max(early, late));
        Assert.Equal(late, CausalToken.Max(late, early));
    }

    [Fact(DisplayName = "A consistency level should report its name and the minimum log index of a read")]
    public void A_level_should_say_which_index_its_answer_must_include()
    {
        var seen = new LogIndex(8);

        Assert.Equal(Consistency.Linearizable, default);
        Assert.Equal(seen, Consistency.Sequential.AtLeast(seen));
        Assert.Equal(seen, Consistency.Causal(CausalToken.Parse("seen-7")).AtLeast(seen));
        Assert.Equal(new LogIndex(10), Consistency.Causal(CausalToken.Parse("seen-10")).AtLeast(seen));
        Assert.Equal(LogIndex.Zero, Consistency.Eventual.AtLeast(seen));
        Assert.Equal("Linearizable Sequential Causal(seen-10) Eventual", string.Join(' ', Consistency.Linearizable, Consistency.Sequential,
            Consistency.Causal(CausalToken.Parse("seen-10")), Consistency.Eventual));
    }
}
