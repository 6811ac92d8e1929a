using Akka.Configuration;
using Xunit;

namespace Akka.Consensus.Tests;

/// <summary>The grammar of durations and switches.</summary>
public sealed class SettingValuesSpec
{
    [Theory]
    [InlineData("10s", 10)]
    [InlineData("10 s", 10)]
    [InlineData("10sec", 10)]
    [InlineData("10 seconds", 10)]
    [InlineData("2min", 120)]
    [InlineData("1m30s", 90)]
    [InlineData("1h 1m", 3660)]
    [InlineData("1.5s", 1.5)]
    [InlineData("00:00:10", 10)]
    public void A_duration_should_mean_the_same_as_text_and_in_HOCON(string text, double seconds)
    {
        Assert.Equal(TimeSpan.FromSeconds(seconds), SettingValues.ParseDuration(text));
        Assert.Equal(TimeSpan.FromSeconds(seconds), Settings($"client.request-timeout = \"{text}\"").RequestTimeout);
    }

    [Theory]
    [InlineData("")]
    [InlineData("10")]
    [InlineData("s")]
    [InlineData("-1s")]
    [InlineData("1m30")]
    [InlineData("1..5s")]
    [InlineData("24:00:00")]
    [InlineData("10 parsecs")]
    [InlineData("99999999999999999999999999d")]
    public void Anything_else_should_be_no_duration(string text) => Assert.Null(SettingValues.ParseDuration(text));

    [Fact]
    public void Only_zero_and_HOCON_should_need_no_unit()
    {
        Assert.Equal(TimeSpan.Zero, SettingValues.ParseDuration("0"));
        Assert.Equal(TimeSpan.FromMilliseconds(250), Settings("client.request-timeout = 250").RequestTimeout);
    }

    [Fact]
    public void A_switch_should_be_read_in_any_case_and_a_wrong_one_name_its_key()
    {
        Assert.True(Settings("publish-events = True").PublishEvents);
        Assert.Contains("publish-events", Assert.Throws<ConsensusConfigurationException>(() => Settings("publish-events = sure")).Message,
            StringComparison.Ordinal);
    }

    private static ConsensusSettings Settings(string line) =>
        ConsensusSettings.Create(ConfigurationFactory.ParseString($"akka.consensus.{line}").WithFallback(Consensus.DefaultConfig()));
}
