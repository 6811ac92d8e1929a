using System.Collections.Concurrent;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Akka.Consensus.Cli;
using Akka.Consensus.Threads;
using Akka.Consensus.Tls;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Tls;

/// <summary>Which certificates are accepted, and which certificate files are usable.</summary>
public sealed class CertificateCheckSpec : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-test-").FullName;
    private readonly TestAuthority _authority = new("authority");

    public CertificateCheckSpec()
    {
        File.WriteAllText(PathOf("authority.pem"), _authority.Certificate.ExportCertificatePem());
        using var own = _authority.Issue("own");
        File.WriteAllText(PathOf("own.pem"), $"{own.ExportCertificatePem()}\n{own.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()}");
        File.WriteAllText(PathOf("own-without-key.pem"), own.ExportCertificatePem());
        File.WriteAllText(PathOf("rubbish.pem"), "-----BEGIN CERTIFICATE-----\nrubbish\n-----END CERTIFICATE-----\n");
        using var old = _authority.Issue("old", TestAuthority.Yesterday);
        File.WriteAllText(PathOf("old.pem"), $"{old.ExportCertificatePem()}\n{old.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()}");
    }

    [Theory(DisplayName = "With check-name on, the server's name should be checked, but not the client's")]
    [InlineData("on", "node-1.example", null)]
    [InlineData("on", "node-2.example", "host name 'node-2.example'")]
    [InlineData("off", "node-2.example", null)]
    [InlineData("on", null, null)]
    public void The_name_should_be_checked_if_told_so(string checks, string? host, string? reason)
    {
        using var certificate = _authority.Issue("node-1", host: "node-1.example");

        AssertRefused(reason, Check($"check-name = {checks}").WhyRefused(certificate, [], host));
    }

    [Fact(DisplayName = "With allowed-names set, a certificate should need one of the listed names")]
    public void A_certificate_should_have_one_of_the_names()
    {
        using var one = _authority.Issue("a", host: "a.consensus.example");
        using var other = _authority.Issue("b", host: "www.example");
        var check = Check("allowed-names = [\"a.consensus.example\", \"c.consensus.example\"]");

        Assert.Null(check.WhyRefused(one, [], host: null));
        AssertRefused("allowed-names", check.WhyRefused(other, [], host: null));
    }

    [Fact(DisplayName = "A server-only certificate should be refused for a client")]
    public void A_certificate_should_be_for_its_side()
    {
        using var certificate = _authority.Issue("web", purposes: TestAuthority.ForServers);

        Assert.Null(Check().WhyRefused(certificate, [], host: "127.0.0.1"));
        Assert.NotNull(Check().WhyRefused(certificate, [], host: null));
    }

    [Fact(DisplayName = "Intermediate certificates should be accepted from the peer or the authority file, but foreign roots never")]
    public void What_is_between_may_be_sent_or_stand_in_the_file()
    {
        using var between = _authority.Below("between");
        using var certificate = between.Issue("node-1");
        using var another = new TestAuthority("another");
        using var foreign = another.Issue("node-1");

        Assert.Null(Check().WhyRefused(certificate, new(between.Certificate), host: null));
        AssertRefused("issued by 'CN=between'", Check().WhyRefused(certificate, [], host: null));
        AssertRefused("issued by 'CN=another'", Check().WhyRefused(foreign, new(another.Certificate), host: null));
        File.AppendAllText(PathOf("authority.pem"), $"\n{between.Certificate.ExportCertificatePem()}");
        Assert.Null(Check().WhyRefused(certificate, [], host: null));
    }

    [Theory(DisplayName = "Unusable files should be refused by name before anything starts")]
    [InlineData("own.pem", "", "", "akka.consensus.tls.authority is not set")]
    [InlineData("", "", "authority.pem", "akka.consensus.tls.certificate is not set")]
    [InlineData("missing.pem", "", "authority.pem", "missing.pem")]
    [InlineData("rubbish.pem", "", "authority.pem", "rubbish.pem")]
    [InlineData("own-without-key.pem", "", "authority.pem", "has no private key")]
    [InlineData("own-without-key.pem", "old.pem", "authority.pem", "own-without-key.pem")]
    [InlineData("own-without-key.pem", "missing.pem", "authority.pem", "(akka.consensus.tls.key)")]
    [InlineData("old.pem", "", "authority.pem", "expired on")]
    [InlineData("own.pem", "", "own.pem", "has no self-signed certificate")]
    [InlineData("own.pem", "", "rubbish.pem", "rubbish.pem")]
    public void Files_that_cannot_be_used_should_be_refused(string certificate, string key, string authority, string word)
    {
        var config = Config($"""
            certificate = {Quoted(NameOf(certificate))}, key = {Quoted(NameOf(key))}, authority = {Quoted(NameOf(authority))}
            """);

        var refusal = Assert.Throws<ConsensusConfigurationException>(() => TlsSettings.RequireUsable(config));

        Assert.Contains(word, refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain('\n', refusal.Message);
    }

    [Fact]
    public void A_password_from_a_file_should_count_without_its_final_line_break()
    {
        using var own = _authority.Issue("own");
        File.WriteAllBytes(PathOf("own.pfx"), own.Export(X509ContentType.Pkcs12, "secret"));

        TlsSettings.RequireUsable(Config($"""
            certificate = {Quoted(PathOf("own.pfx"))}, password = {Quoted("secret\r\n")}, authority = {Quoted(PathOf("authority.pem"))}
            """));
    }

    [Fact(DisplayName = "A running process should warn repeatedly about a certificate that expires soon, and not about others")]
    public async Task That_a_certificate_expires_should_be_said_again()
    {
        var said = new ConcurrentQueue<string>();
        var alarm = new TimerThread("test", failure => said.Enqueue($"{failure}"));
        new ExpiryNotice(() => ("'late.pem'", DateTime.Now.AddDays(300)), said.Enqueue).Repeat(alarm, TimeSpan.FromMilliseconds(1));

        new ExpiryNotice(() => ("'soon.pem'", DateTime.Now.AddDays(10)), said.Enqueue).Repeat(alarm, TimeSpan.FromMilliseconds(1));
        await UntilAsync(() => said.Count >= 3);
        alarm.Stop();

        Assert.All(said, s => Assert.Contains("'soon.pem' expires on", s, StringComparison.Ordinal));
    }

    [Theory(DisplayName = "A node should recognize itself among its seeds as Akka does, and refuse seeds with another protocol")]
    [InlineData("LOCALHOST", "akka.tcp://consensus@localhost:4053", 0)]
    [InlineData("localhost", "akka.tcp://consensus@localhost:4054", 1)]
    [InlineData("::1", "akka.tcp://consensus@[::1]:4053", 0)]
    [InlineData("[::1]", "akka.tcp://consensus@[0:0:0:0:0:0:0:1]:4053", 0)]
    [InlineData("::1", "akka.tcp://consensus@[::2]:4053", 1)]
    [InlineData("localhost", "akka.ssl.tcp://consensus@localhost:4053", null)]
    [InlineData("localhost", "localhost:4053", null)]
    public void A_node_should_know_itself_among_its_seeds(string hostname, string seed, int? left)
    {
        var file = PathOf("seeds.conf");
        File.WriteAllText(file, $$"""
            akka.remote.dot-netty.tcp { hostname = "{{hostname}}", port = 4053 }
            akka.cluster.seed-nodes = ["{{seed}}"]
            akka.consensus.members = [a]
            """);

        var loaded = Record.Exception(() => Assert.Equal(left,
            NodeSettings.Load("a", [file], _folder, Configuration.Config.Empty).Config.GetStringList("akka.cluster.seed-nodes").Count));

        Assert.Equal(left is null, loaded is CliException { ExitCode: ExitCodes.Usage });
        Assert.True(left is null || loaded is null, loaded?.ToString());
    }

    public void Dispose()
    {
        _authority.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private static void AssertRefused(string? expected, string? reason)
    {
        if (expected is null)
            Assert.Null(reason);
        else
            Assert.Contains(expected, reason, StringComparison.Ordinal);
    }

    private CertificateCheck Check(string besides = "") => new(TlsSettings.Create(Config($"""
        certificate = {Quoted(PathOf("own.pem"))}, authority = {Quoted(PathOf("authority.pem"))}
        {besides}
        """))!);

    private static Config Config(string tls) => ConfigurationFactory.ParseString($"akka.consensus.tls {{ {tls} }}");

    private string NameOf(string file) => file.Length == 0 ? "" : PathOf(file);

    private string PathOf(string file) => Path.Combine(_folder, file);
}
