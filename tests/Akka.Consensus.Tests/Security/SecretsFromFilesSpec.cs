using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Consensus.Core;
using Akka.Consensus.Serialization;
using Akka.Consensus.Tls;
using Google.Protobuf.WellKnownTypes;
using Xunit;

namespace Akka.Consensus.Tests.Security;

/// <summary>A secret that was read from a file may have kept its final line break.</summary>
public sealed class SecretsFromFilesSpec
{
    [Theory]
    [InlineData("secret\n", "secret", true)]
    [InlineData("secret", "secret\n", true)]
    [InlineData("secret\n", "secret\r\n", true)]
    [InlineData("secret\n\n", "secret\n\n", true)]
    [InlineData("secret\n", "secre", false)]
    [InlineData("\n", "", false)]
    public void A_voter_should_ignore_only_a_final_line_break(string own, string shown, bool isAccepted)
    {
        Assert.Equal(isAccepted, new AcceptedSecret(own).Permits(ClientSecret.Of(shown)));
        Assert.Equal(isAccepted, new GroupKey(own).Open(new GroupKey(shown).Seal(new Empty()), Empty.Parser.ParseFrom) is not null);
    }

    [Fact]
    public void A_client_should_show_the_exact_text_which_released_voters_expect() =>
        Assert.Equal(ClientSecret.Of("secret\n"), LockClientSettings.OperatorSecretOf("secret\n"));

    [Fact]
    public void The_password_of_a_certificate_may_end_with_a_line_break()
    {
        using var key = ECDsa.Create();
        using var made = new CertificateRequest("CN=node", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.Now.AddDays(-1), DateTimeOffset.Now.AddDays(1));
        var file = Path.GetTempFileName();
        File.WriteAllBytes(file, made.Export(X509ContentType.Pkcs12, "secret"));
        var settings = $"akka.consensus.tls {{ certificate = {Quoted(file)}, authority = unread, password = {Quoted("secret\n")} }}";

        using var read = CertificateFiles.ReadOwn(TlsSettings.Create(settings)!);

        File.Delete(file);
        Assert.Equal(made.Thumbprint, read.Thumbprint);
    }
}
