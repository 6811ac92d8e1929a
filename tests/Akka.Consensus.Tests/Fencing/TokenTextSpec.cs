using System.Globalization;
using Akka.Consensus.Core.Locks;
using Xunit;

namespace Akka.Consensus.Tests.Fencing;

/// <summary>A fencing token as text.</summary>
public sealed class TokenTextSpec
{
    [Fact]
    public void A_token_should_be_read_from_its_text() =>
        Assert.Equal(FencingToken.Of(3, 42), Parse<FencingToken>(FencingToken.Of(3, 42).ToString()));

    [Theory]
    [InlineData("")]
    [InlineData("-1")]
    [InlineData("1.5")]
    [InlineData("9223372036854775808")]
    public void Other_text_should_be_refused(string text)
    {
        Assert.False(FencingToken.TryParse(text, out _));
        Assert.Throws<FormatException>(() => Parse<FencingToken>(text));
    }

    private static T Parse<T>(string text)
        where T : IParsable<T> => T.Parse(text, CultureInfo.InvariantCulture);
}
