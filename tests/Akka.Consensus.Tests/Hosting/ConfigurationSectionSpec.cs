using Akka.Configuration;
using Akka.Consensus.Hosting;
using Akka.Consensus.Security;
using Microsoft.Extensions.Configuration;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>Options from the application's configuration.</summary>
public sealed class ConfigurationSectionSpec
{
    [Fact]
    public void Every_option_should_reach_its_key()
    {
        var config = Bind("nodeid=a", "Members=a, b,c", "Join=True", "OperatorSecret=s\"${x}", "AllowPlaintext=on", "PublishEvents=true",
            "AutoReplaceAfter=10m", "HeartbeatInterval=250ms", "RequestTimeout=00:00:07", "ElectionTimeout=1.5s", "Tls:Certificate=c.pem",
            "Tls:Key=k.pem", "Tls:Password=p", "Tls:Authority=a.pem", "Tls:CheckName=true", "Tls:AllowedNames:0=x", "Tls:AllowedNames:1=y");

        var (settings, ours) = (ConsensusSettings.Create(config), config.GetConfig("akka.consensus"));
        Assert.Equal(["a", "b", "c"], settings.Members.Select(m => m.Value));
        Assert.Equal(("a", "s\"${x}"), (settings.NodeId.Value, ours.GetString("operator-secret")));
        Assert.True(settings.Join && settings.PublishEvents && ours.GetBoolean("allow-plaintext") && ours.GetBoolean("tls.check-name"));
        Assert.Equal(TimeSpan.FromMinutes(10), settings.Limits.AutoReplaceAfter);
        Assert.Equal((0.25, 7, 1.5),
            (settings.HeartbeatInterval.TotalSeconds, settings.RequestTimeout.TotalSeconds, settings.Limits.ElectionTimeout.TotalSeconds));
        Assert.Equal(("c.pem", "k.pem", "p", "a.pem"),
            (ours.GetString("tls.certificate"), ours.GetString("tls.key"), ours.GetString("tls.password"),
                ours.GetString("tls.authority")));
        Assert.Equal(["x", "y"], ours.GetStringList("tls.allowed-names"));
    }

    [Fact]
    public void The_replacement_should_be_turned_off_by_name() =>
        Assert.Null(ConsensusSettings.Create(Bind("AutoReplaceAfter=off")).Limits.AutoReplaceAfter);

    [Theory]
    [InlineData("Consensus:ElectionTimeout is '1'", "ElectionTimeout=1")]
    [InlineData("Consensus:SessionTimeToLive is", "SessionTimeToLive=00:10")]
    [InlineData("Consensus:AutoReplaceAfter is", "AutoReplaceAfter=24:00:00")]
    [InlineData("Consensus:DataFolder is not an option", "DataFolder=/data")]
    [InlineData("Consensus:Tls:Cert is not an option", "Tls:Cert=c.pem")]
    [InlineData("Consensus:Tls must be a section", "Tls=true")]
    [InlineData("Consensus:Join is 'maybe'", "Join=maybe")]
    [InlineData("Consensus:NodeId must be a single value", "NodeId:0=a")]
    [InlineData("Consensus:Members is set both", "Members=a", "Members:0=b")]
    [InlineData("'Consensus' is missing")]
    public void What_could_be_misread_should_be_refused_by_its_key(string message, params string[] entries) =>
        Assert.Contains(message, Assert.Throws<ConsensusConfigurationException>(() => Bind(entries)).Message, StringComparison.Ordinal);

    [Fact]
    public void No_name_of_an_option_or_a_setting_should_be_hidden_as_a_secret()
    {
        var options = new[] { typeof(ConsensusOptions), typeof(ConsensusTlsOptions) }.SelectMany(type => type.GetProperties());
        var names = options.Select(option => option.Name).Concat(Consensus.DefaultConfig().Leaves().Select(leaf => leaf.Path)
            .Where(path => path.StartsWith("akka.consensus.", StringComparison.Ordinal)));

        Assert.All(names, name => Assert.Equal(name, SecretText.OfName(name)));
    }

    private static Config Bind(params string[] entries)
    {
        var values = entries.Select(e => e.Split('=', 2)).ToDictionary(e => "Consensus:" + e[0], string? (e) => e[1]);
        var section = new ConfigurationBuilder().AddInMemoryCollection(values).Build().GetSection("Consensus");
        return TestHost.ConfigurationOf(akka => akka.WithConsensus(section));
    }
}
