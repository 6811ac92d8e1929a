using System.Security.Cryptography.X509Certificates;
using Akka.Consensus.Tls;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Tls;

/// <summary>Certificates follow their files.</summary>
public sealed class RenewalSpec : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-test-").FullName;
    private readonly TestAuthority _authority = new("first");
    private readonly List<string> _warnings = [];
    private readonly Certificates _certificates;

    public RenewalSpec()
    {
        Write("authority.pem", _authority.Certificate.ExportCertificatePem());
        Install(_authority.Issue("old"));
        var settings = new TlsSettings(In("own.pem"), In("key.pem"), "", In("authority.pem"), ChecksName: false, [])
        {
            NameOf = key => key,
        };
        _certificates = new Certificates(settings, _warnings.Add, inform: _ => { });
    }

    [Fact]
    public void A_certificate_and_a_key_that_are_replaced_one_by_one_should_cause_no_warning()
    {
        using var renewed = _authority.Issue("new");
        Write("own.pem", renewed.ExportCertificatePem());
        _certificates.Look();
        Install(renewed);

        Assert.Equal("CN=new", InForce());
        Assert.Empty(_warnings);
    }

    [Fact]
    public void A_further_authority_should_be_trusted()
    {
        using var next = new TestAuthority("next");
        using var peer = next.Issue("peer");
        Write("authority.pem", $"{_authority.Certificate.ExportCertificatePem()}\n{next.Certificate.ExportCertificatePem()}");

        Assert.Equal("CN=old", InForce());
        Assert.Null(_certificates.Current.Check.WhyRefused(peer, [], host: null));
    }

    [Theory]
    [InlineData("cut off")]
    [InlineData("deleted")]
    [InlineData("expired")]
    [InlineData("foreign")]
    public void Files_that_cannot_be_used_should_leave_the_old_ones_in_force_with_one_warning(string flaw)
    {
        using var foreign = new TestAuthority("foreign");
        if (flaw == "cut off")
            Write("own.pem", "-----BEGIN CERT");
        else if (flaw == "deleted")
            File.Delete(In("key.pem"));
        else
            Install(flaw == "foreign" ? foreign.Issue("new") : _authority.Issue("new", TestAuthority.Yesterday));

        Assert.Equal("CN=old", InForce());
        Assert.Single(_warnings);
        Install(_authority.Issue("mended"));
        Assert.Equal("CN=mended", InForce());
    }

    [Fact]
    public async Task A_certificate_that_arrives_early_should_be_used_when_it_is_valid()
    {
        Install(_authority.IssueFrom("early", DateTimeOffset.UtcNow.AddSeconds(2)));

        await UntilAsync(() => InForce() == "CN=early");

        Assert.Null(_certificates.Current.Flaw);
    }

    [Fact]
    public void An_intermediate_certificate_in_the_own_file_should_be_sent_and_its_expiry_should_count()
    {
        using var issuer = _authority.Below("issuer", until: DateTimeOffset.UtcNow.AddDays(3));
        using var own = issuer.Issue("new");
        Install(own);
        Write("own.pem", $"{own.ExportCertificatePem()}\n{issuer.Certificate.ExportCertificatePem()}");

        Assert.Equal("CN=new", InForce());
        Assert.Equal("CN=issuer", Assert.Single(_certificates.Current.Context.IntermediateCertificates).Subject);
        Assert.Equal("CN=issuer", _certificates.Current.FirstToExpire.Subject);
    }

    public void Dispose()
    {
        _authority.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private string InForce()
    {
        for (var look = 0; look < 4; look++)
            _certificates.Look();
        return _certificates.Current.Own.Subject;
    }

    private void Install(X509Certificate2 certificate)
    {
        Write("own.pem", certificate.ExportCertificatePem());
        Write("key.pem", certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
    }

    private string In(string name) => Path.Combine(_folder, name);

    private void Write(string name, string text) => File.WriteAllText(In(name), text);
}
