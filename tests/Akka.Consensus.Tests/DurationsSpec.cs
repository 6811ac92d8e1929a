using Xunit;

namespace Akka.Consensus.Tests;

/// <summary>How timeouts are formatted in messages.</summary>
public sealed class DurationsSpec
{
    [Theory(DisplayName = "A timeout should be formatted exactly, and a short one should not look like zero")]
    [InlineData(90, "90 s")]
    [InlineData(2.5, "2.5 s")]
    [InlineData(0.02, "20 ms")]
    [InlineData(0.0000001, "0.0001 ms")]
    public void A_timeout_should_be_told_as_it_is(double seconds, string text) =>
        Assert.Equal(text, Durations.Text(TimeSpan.FromSeconds(seconds)));
}
