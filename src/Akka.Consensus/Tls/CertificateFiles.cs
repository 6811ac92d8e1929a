using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Akka.Consensus.Tls;

/// <summary>Reads certificates from PEM and PKCS#12.</summary>
internal static class CertificateFiles
{
    /// <summary>Reads this process's own certificate and its private key.</summary>
    /// <exception cref="ConsensusConfigurationException">
    /// The certificate cannot be used. The message names the setting and the reason.
    /// </exception>
    public static X509Certificate2 ReadOwn(TlsSettings settings)
    {
        var certificate = Read(settings.CertificateSource, pem => ReadPem(pem, settings),
            bytes => X509CertificateLoader.LoadPkcs12(bytes, settings.Password));
        var problem = !certificate.HasPrivateKey ? $"has no private key. Set {settings.NameOf("key")}"
            : certificate.NotAfter < DateTime.Now ? $"expired on {certificate.NotAfter.ToUniversalTime():u}. Renew it"
            : null;
        return problem is null ? certificate : throw settings.CertificateSource.Unusable(problem);
    }

    /// <summary>On Windows, TLS needs a key from a system key store. There, the given certificate is disposed.</summary>
    public static X509Certificate2 ForTls(X509Certificate2 certificate)
    {
        if (!OperatingSystem.IsWindows())
            return certificate;
        using (certificate)
            return X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), password: null);
    }

    /// <summary>Reads all certificates in the file of this process's own. Issuers put their intermediate certificates there.</summary>
    /// <exception cref="ConsensusConfigurationException">The file cannot be read.</exception>
    public static X509Certificate2Collection ReadChain(TlsSettings settings) =>
        Read(settings.CertificateSource, ReadAllPem, bytes => X509CertificateLoader.LoadPkcs12Collection(bytes, settings.Password));

    /// <summary>Reads the authority's certificates: its roots and any intermediate ones.</summary>
    /// <exception cref="ConsensusConfigurationException">There is no self-signed certificate, or the file cannot be read.</exception>
    public static X509Certificate2Collection ReadAuthority(TlsSettings settings)
    {
        var all = Read(settings.AuthoritySource, ReadAllPem, bytes => [X509CertificateLoader.LoadCertificate(bytes)]);
        return all.Any(IsRoot)
            ? all
            : throw settings.AuthoritySource.Unusable(
                "has no self-signed certificate. It must contain the root certificate of the certificate authority (CA)");
    }

    /// <summary>Whether a certificate is self-signed: its issuer is its subject.</summary>
    public static bool IsRoot(X509Certificate2 certificate) =>
        certificate.SubjectName.RawData.AsSpan().SequenceEqual(certificate.IssuerName.RawData);

    private static X509Certificate2 ReadPem(string pem, TlsSettings settings)
    {
        if (HasKey(pem) && !pem.Contains("CERTIFICATE-----", StringComparison.Ordinal))
            throw settings.CertificateSource.Unusable($"has a private key, but no certificate. Put the key in {settings.NameOf("key")}");
        var key = settings.Key.Length > 0 ? Read(settings.KeySource, text => text, _ => "") : pem;
        if (!HasKey(key))
        {
            return settings.Key.Length == 0 ? X509Certificate2.CreateFromPem(pem)
                : throw settings.KeySource.Unusable("has no private key in PEM format");
        }

        return ForTls(settings.Password.Length > 0
            ? X509Certificate2.CreateFromEncryptedPem(pem, key, settings.Password)
            : X509Certificate2.CreateFromPem(pem, key));
    }

    private static X509Certificate2Collection ReadAllPem(string pem)
    {
        var found = new X509Certificate2Collection();
        found.ImportFromPem(pem);
        return found;
    }

    private static bool HasKey(string pem) => pem.Contains("PRIVATE KEY", StringComparison.Ordinal);

    private static T Read<T>(CertificateSource source, Func<string, T> fromPem, Func<byte[], T> fromBinary)
    {
        var content = source.ReadBytes();
        try
        {
            return source.PemOf(content) is { } pem ? fromPem(pem) : fromBinary(content);
        }
        catch (Exception failure) when (failure is CryptographicException or ArgumentException)
        {
            throw source.Unusable($"cannot be read: {failure.Message.TrimEnd('.')}");
        }
    }
}
