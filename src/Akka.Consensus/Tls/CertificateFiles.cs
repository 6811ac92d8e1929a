using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Akka.Consensus.Tls;

/// <summary>Reads certificates from PEM and PKCS#12 files.</summary>
internal static class CertificateFiles
{
    private const string PemBegin = "-----BEGIN";

    /// <summary>Reads this process's own certificate and its private key.</summary>
    /// <exception cref="ConsensusConfigurationException">
    /// The certificate cannot be used. The message names the file and the reason.
    /// </exception>
    public static X509Certificate2 ReadOwn(TlsSettings settings)
    {
        var certificate = Read(settings.Certificate, settings.NameOf("certificate"), () => IsPem(settings.Certificate)
            ? ReadPem(settings)
            : X509CertificateLoader.LoadPkcs12FromFile(settings.Certificate, settings.Password));
        var problem = !certificate.HasPrivateKey ? $"has no private key. Set {settings.NameOf("key")}"
            : certificate.NotAfter < DateTime.Now ? $"expired on {certificate.NotAfter.ToUniversalTime():u}. Renew it"
            : null;
        return problem is null ? certificate : throw Unusable(settings.Certificate, settings.NameOf("certificate"), problem);
    }

    /// <summary>Reads all certificates in the file of this process's own. Issuers put their intermediate certificates there.</summary>
    /// <exception cref="ConsensusConfigurationException">The file cannot be read.</exception>
    public static X509Certificate2Collection ReadChain(TlsSettings settings) => Read(settings.Certificate, settings.NameOf("certificate"),
        () => IsPem(settings.Certificate)
            ? ReadAllPem(settings.Certificate)
            : X509CertificateLoader.LoadPkcs12CollectionFromFile(settings.Certificate, settings.Password));

    /// <summary>Reads the authority's certificates: its roots and any intermediate ones.</summary>
    /// <exception cref="ConsensusConfigurationException">There is no self-signed certificate, or the file cannot be read.</exception>
    public static X509Certificate2Collection ReadAuthority(TlsSettings settings)
    {
        var all = Read(settings.Authority, settings.NameOf("authority"), () => IsPem(settings.Authority)
            ? ReadAllPem(settings.Authority)
            : [X509CertificateLoader.LoadCertificateFromFile(settings.Authority)]);
        return all.Any(IsRoot)
            ? all
            : throw Unusable(settings.Authority, settings.NameOf("authority"),
                "has no self-signed certificate. It must contain the root certificate of the certificate authority (CA)");
    }

    /// <summary>Whether a certificate is self-signed: its issuer is its subject.</summary>
    public static bool IsRoot(X509Certificate2 certificate) =>
        certificate.SubjectName.RawData.AsSpan().SequenceEqual(certificate.IssuerName.RawData);

    private static X509Certificate2 ReadPem(TlsSettings settings)
    {
        if (settings.Key.Length > 0 && !Read(settings.Key, settings.NameOf("key"), () => HasKey(settings.Key)))
            throw Unusable(settings.Key, settings.NameOf("key"), "has no private key in PEM format");
        var key = settings.Key.Length > 0 ? settings.Key : settings.Certificate;
        if (settings.Key.Length == 0 && !HasKey(key))
            return X509CertificateLoader.LoadCertificateFromFile(settings.Certificate);
        var certificate = settings.Password.Length > 0
            ? X509Certificate2.CreateFromEncryptedPemFile(settings.Certificate, settings.Password, key)
            : X509Certificate2.CreateFromPemFile(settings.Certificate, key);
        if (!OperatingSystem.IsWindows())
            return certificate;

        // On Windows, TLS needs a key from a system key store.
        using (certificate)
            return X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), password: null);
    }

    private static X509Certificate2Collection ReadAllPem(string path)
    {
        var found = new X509Certificate2Collection();
        found.ImportFromPemFile(path);
        return found;
    }

    private static bool IsPem(string path) => File.ReadAllText(path).Contains(PemBegin, StringComparison.Ordinal);

    private static bool HasKey(string path) => File.ReadAllText(path).Contains("PRIVATE KEY", StringComparison.Ordinal);

    private static T Read<T>(string path, string name, Func<T> read)
    {
        try
        {
            return string.IsNullOrWhiteSpace(File.ReadAllText(path))
                ? throw Unusable(path, name, "is empty. Check the secret or the command that provides it")
                : read();
        }
        catch (Exception failure)
            when (failure is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw Unusable(path, name, $"cannot be read: {failure.Message.TrimEnd('.')}");
        }
    }

    private static ConsensusConfigurationException Unusable(string path, string name, string why) =>
        new($"The file '{path}' ({name}) {why.ReplaceLineEndings(" ")}.");
}
