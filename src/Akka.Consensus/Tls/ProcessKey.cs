using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Akka.Consensus.Tls;

/// <summary>A key pair that ends with its process. Peers know it by its fingerprint, so its certificate's dates mean nothing.</summary>
internal sealed class ProcessKey
{
    private const string Subject = "CN=akka-consensus process";

    public ProcessKey()
    {
        UserStores.Locate();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var certificate = CertificateFiles.ForTls(new CertificateRequest(Subject, key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, new DateTimeOffset(9999, 1, 1, 0, 0, 0, TimeSpan.Zero)));
        (Fingerprint, Context) = (FingerprintOf(certificate), SslStreamCertificateContext.Create(certificate, [], offline: true));
    }

    public string Fingerprint { get; }

    public SslStreamCertificateContext Context { get; }

    public static string FingerprintOf(X509Certificate certificate) => certificate.GetCertHashString(HashAlgorithmName.SHA256);

    /// <summary>Whether a certificate claims to be such a key. That only explains a refusal.</summary>
    public static bool IsClaimedBy(X509Certificate certificate) => certificate.Subject == Subject;
}
