using Akka.Configuration;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Xunit;

namespace Akka.Consensus.Tests;

/// <summary>A setting of ours that has no effect is reported. A voter does not start if that leaves it unprotected.</summary>
public sealed class MisplacedSettingsSpec : TestBed
{
    private const string Secret = "a-secret-of-sufficient-length";

    [Theory]
    [InlineData("consensus { operator-secret = X }", "operator-secret")]
    [InlineData("operator-secret = X", "operator-secret")]
    [InlineData("akka.operator-secret = X", "operator-secret")]
    [InlineData("akka.akka.consensus.group-key = X", "group-key")]
    [InlineData("akka.cluster.consensus.group-key = X", "group-key")]
    [InlineData("akka.concensus.group-key = X", "group-key")]
    [InlineData("akka-consensus.group-key = X", "group-key")]
    [InlineData("Akka.Consensus.OperatorSecret = X", "operator-secret")]
    [InlineData("\"akka.consensus.operator-secret\" = X", "operator-secret")]
    [InlineData("akka.consensus { \"tls.certificate\" = X }", "tls.certificate")]
    [InlineData("akka.consensus.dispatcher { operator-secret = X }", "operator-secret")]
    [InlineData("akka.consensus.operator-secret = [X]", "operator-secret")]
    [InlineData("akka.consensus.tls.certificate = a.pem, akka.tls.allowed-names = [X]", "tls.allowed-names")]
    public void A_protection_that_would_be_ignored_should_be_refused(string hocon, string key)
    {
        var refusal = Assert.Throws<ConsensusConfigurationException>(() => MisplacedSettings.RefuseUnprotected(Parse(hocon)));

        Assert.Contains($"akka.consensus.{key}", refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(Secret, refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("consensus.data-dir = elsewhere", "data-dir")]
    [InlineData("akka.election-timeout = 5s", "election-timeout")]
    [InlineData("akka.consenus.client.session-ttl = 5s", "client.session-ttl")]
    [InlineData("consensus.peers = [a, b]", "peers")]
    [InlineData("consensus.maps.stock.strategy = paxos", "maps.stock.strategy")]
    [InlineData("shop.akka.consensus.operator-secret = X", "operator-secret")]
    [InlineData("consensus.operator-secret = old, akka.consensus.operator-secret = X", "operator-secret")]
    public void Another_misplaced_setting_should_only_cause_a_warning(string hocon, string key)
    {
        MisplacedSettings.RefuseUnprotected(Parse(hocon));

        Assert.Contains($"akka.consensus.{key},", Assert.Single(MisplacedSettings.Warnings(Parse(hocon))), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("consensus.operator-secret = X, akka.consensus.operator-secret = ${consensus.operator-secret}")]
    [InlineData("consensus.operator-secret = \"\"")]
    [InlineData("name = shop, data-dir = files, akka.name = shop, tls.certificate = web.pem, akka.kafka.group-key = orders")]
    [InlineData("consensus.quorum = 2, consumers.group = orders, akka.cluster.role.consensus.min-nr-of-members = 3")]
    [InlineData("akka.coordination.lease.consensus.heartbeat-interval = 3s")]
    public void The_settings_of_an_application_should_be_left_alone(string hocon)
    {
        MisplacedSettings.RefuseUnprotected(Parse(hocon));

        Assert.Empty(MisplacedSettings.Warnings(Parse(hocon)));
    }

    [Fact]
    public async Task A_voter_in_a_host_should_log_the_warnings()
    {
        var host = await StartMemberAsync(akka => akka.AddHocon("akka.election-timeout = 5s", HoconAddMode.Prepend)
            .WithConsensus(new ConsensusOptions { NodeId = "node-1", Members = ["node-1"], DataDirectory = Folder }));

        await UntilAsync(() => host.Problems().Any(warning => warning.Contains("akka.election-timeout has no", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_voter_should_not_start_with_a_misplaced_secret() => Assert.Throws<ConsensusConfigurationException>(() =>
        new Journal.SoleVoter(Folder, further: ConfigurationFactory.ParseString($"consensus.operator-secret = {Secret}")));

    private static Config Parse(string hocon) => ConfigurationFactory
        .ParseString($"akka.loglevel = INFO\n{hocon.Replace("= X", $"= {Secret}", StringComparison.Ordinal)}")
        .WithFallback(Consensus.DefaultConfig());
}
