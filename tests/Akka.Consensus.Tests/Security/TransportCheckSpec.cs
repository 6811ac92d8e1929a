using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Xml.Linq;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Hosting;
using Akka.Consensus.Remoting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Remote.Transport.DotNetty;
using Xunit;

namespace Akka.Consensus.Tests.Security;

/// <summary>A security setting takes effect, or it stops the start.</summary>
public sealed class TransportCheckSpec
{
    private const string Tls = "akka.consensus.tls { certificate = a.pem, authority = b.pem }\n";
    private const string AkkasTls = "akka.remote.dot-netty.tcp.enable-ssl = on\n";

    [Theory]
    [InlineData(Tls, false, "Consensus.ThreadsConfig()")]
    [InlineData(Tls, true, "WithConsensusThreads()")]
    [InlineData("akka.consensus.tls.allowed-names = [shop]", false, "akka.consensus.tls.certificate")]
    [InlineData("akka.remote.artery.enabled = on", false, "akka.remote.artery.enabled")]
    public async Task A_transport_that_escapes_the_settings_should_stop_the_start(string text, bool addsThreadsLate, string said)
    {
        var system = ActorSystem.Create("plain", $$"""
            akka { loglevel = OFF, actor.provider = remote, remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 } }
            {{text}}
            """);
        if (addsThreadsLate)
            system.Settings.InjectTopLevelFallback(Consensus.ThreadsConfig());

        var ofLocks = Record.Exception(() => ReplicatedLocks.Get(system));
        var ofConsensus = Record.Exception(() => Consensus.Get(system));

        await system.Terminate();
        Assert.All([ofLocks, ofConsensus],
            failure => Assert.Contains(said, Assert.IsType<ConsensusConfigurationException>(failure).Message, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(Tls, true)]
    [InlineData(AkkasTls, false)]
    [InlineData(Tls + AkkasTls, false)]
    [InlineData("akka.loglevel = OFF", false)]
    public void Hardening_should_replace_the_transport_only_for_our_TLS(string text, bool isReplaced)
    {
        var config = TestHost.ConfigurationOf(akka => akka.AddHocon(text, HoconAddMode.Prepend).WithHardenedSerialization());

        Assert.Equal(isReplaced, config.GetString("akka.remote.dot-netty.tcp.transport-class", "") == TcpTransport.ClassName);
    }

    [Theory]
    [InlineData(false, true, true)]
    [InlineData(true, true, false)]
    [InlineData(false, false, false)]
    public void Akkas_TLS_from_code_should_count_only_if_it_validates_the_peer(bool suppresses, bool isMutual, bool counts)
    {
        using var certificate = Certificate();
        var config = ConfigurationFactory.ParseString(AkkasTls + "akka.remote.dot-netty.tcp.hostname = 10.0.0.1");

        var failure = Record.Exception(() => PlaintextListening.Check(config, new DotNettySslSetup(certificate, suppresses, isMutual)));

        Assert.Equal(counts ? null : typeof(ConsensusConfigurationException), failure?.GetType());
    }

    [Fact]
    public async Task A_hardened_host_with_Akkas_mutual_TLS_should_start()
    {
        using var certificate = Certificate();
        var ssl = new SslOptions { X509Certificate = certificate, SuppressValidation = false };
        using var host = TestHost.Create(akka => akka
            .WithRemoting(new RemoteOptions { HostName = "0.0.0.0", PublicHostName = "127.0.0.1", Port = 0, EnableSsl = true, Ssl = ssl })
            .WithHardenedSerialization());

        await host.StartAsync();

        Assert.Equal("akka.ssl.tcp", ((ExtendedActorSystem)host.System()).Provider.DefaultAddress.Protocol);
        await host.StopAsync();
    }

    [Fact]
    public void The_packages_should_admit_no_Akka_beyond_1_5() => Assert.All(
        XDocument.Load(Path.Combine(Repository.Root, "Directory.Packages.props")).Descendants("PackageVersion")
            .Where(package => package.Attribute("Include")!.Value.StartsWith("Akka", StringComparison.Ordinal)),
        package => Assert.EndsWith(",1.5.9999]", package.Attribute("Version")!.Value, StringComparison.Ordinal));

    private static X509Certificate2 Certificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new CertificateRequest("CN=shop", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
    }
}
