using Akka.Configuration;
using Xunit;

namespace Akka.Consensus.Tests;

/// <summary>A voter does not start if HOCON has one of its protections where nothing reads it.</summary>
public sealed class MisplacedSettingsSpec : TestBed
{
    private const string Secret = "a-secret-of-sufficient-length";

    [Theory]
    [InlineData("consensus { operator-secret = X }", "operator-secret")]
    [InlineData("operator-secret = X", "operator-secret")]
    [InlineData("akka.operator-secret = X", "operator-secret")]
    [InlineData("akka.akka.consensus.group-key = X", "group-key")]
    [InlineData("akka.cluster.consensus.group-key = X", "group-key")]
    [InlineData("akka.remote.operator-secret = X", "operator-secret")]
    [InlineData("akka-consensus.group-key = X", "group-key")]
    [InlineData("Akka.Consensus.OperatorSecret = X", "operator-secret")]
    [InlineData("\"akka.consensus.operator-secret\" = X", "operator-secret")]
    [InlineData("akka.consensus { \"tls.certificate\" = X }", "tls.certificate")]
    [InlineData("akka.consensus.dispatcher { operator-secret = X }", "operator-secret")]
    [InlineData("akka.consensus.operator-secret = [X]", "operator-secret")]
    [InlineData("akka.consensus.tls.certificate = a.pem, akka.tls.allowed-names = [X]", "tls.allowed-names")]
    [InlineData("akka.consensus.tls { certificate = a.pem, allowed-names = X }", "tls.allowed-names to a list")]
    public void A_protection_that_would_be_ignored_should_be_refused(string hocon, string key)
    {
        var refusal = Assert.Throws<ConsensusConfigurationException>(() => Protections.Require(Parse(hocon)));

        Assert.Contains($"akka.consensus.{key}", refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(Secret, refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("consensus.operator-secret = X, akka.consensus.operator-secret = ${consensus.operator-secret}")]
    [InlineData("consensus.operator-secret = old, akka.consensus.operator-secret = X")]
    [InlineData("consensus.operator-secret = \"\"")]
    [InlineData("shop.akka.consensus.operator-secret = X")]
    [InlineData("name = shop, tls.certificate = web.pem, akka.kafka.group-key = orders")]
    [InlineData("shop { copy = ${shop} }")]
    public void The_settings_of_an_application_should_be_left_alone(string hocon) => Protections.Require(Parse(hocon));

    [Fact]
    public void A_number_of_voters_should_cause_a_warning_only_with_a_fixed_id()
    {
        Assert.Single(UnknownKeys.Warnings(Parse("akka.consensus { node-id = node-1, voters = 5 }")));
        Assert.Empty(UnknownKeys.Warnings(Parse("akka.consensus { name = a, voters = 5 }")));
    }

    [Fact]
    public void A_voter_should_not_start_with_a_misplaced_secret() => Assert.Throws<ConsensusConfigurationException>(() =>
        new Journal.SoleVoter(Folder, further: ConfigurationFactory.ParseString($"consensus.operator-secret = {Secret}")));

    private static Config Parse(string hocon) => ConfigurationFactory
        .ParseString("akka.remote.dot-netty.tcp.hostname = localhost\n" + hocon.Replace("= X", $"= {Secret}", StringComparison.Ordinal))
        .WithFallback(Consensus.DefaultConfig());
}
