using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Akka.Consensus.MultiNode.Tests.Tls;

/// <summary>A certificate authority for tests, with real certificates.</summary>
internal sealed class TestAuthority : IDisposable
{
    public const string ForServers = "1.3.6.1.5.5.7.3.1";

    private static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;

    private readonly X509Certificate2 _signer;

    public TestAuthority(string name)
        : this(SelfSigned(name, isAuthority: true))
    {
    }

    private TestAuthority(X509Certificate2 signer) => _signer = signer;

    /// <summary>The authority's own certificate.</summary>
    public X509Certificate2 Certificate => X509CertificateLoader.LoadCertificate(_signer.RawData);

    public static DateTimeOffset Yesterday => Now.AddDays(-1);

    /// <summary>A self-signed certificate.</summary>
    public static X509Certificate2 SelfSigned(string name, bool isAuthority = false)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return Request(name, key, isAuthority).CreateSelfSigned(Now.AddYears(-1), Now.AddYears(5));
    }

    /// <summary>An intermediate authority signed by this one.</summary>
    public TestAuthority Below(string name, DateTimeOffset? until = null) =>
        new(Sign(name, until ?? Now.AddYears(2), isAuthority: true, [], host: null));

    /// <summary>Issues a certificate with its private key.</summary>
    public X509Certificate2 Issue(string name, DateTimeOffset? until = null, string? host = null, params string[] purposes) =>
        Sign(name, until ?? Now.AddYears(1), isAuthority: false, purposes, host);

    /// <summary>Issues a certificate with a URL for its issuer's certificate.</summary>
    public X509Certificate2 IssueWithLink(string name, string url) => Sign(name, Now.AddYears(1), isAuthority: false, [], host: null, url);

    /// <summary>Issues a certificate that becomes valid at a given time.</summary>
    public X509Certificate2 IssueFrom(string name, DateTimeOffset from) =>
        Sign(name, Now.AddYears(1), isAuthority: false, [], host: null, from: from);

    public void Dispose() => _signer.Dispose();

    private X509Certificate2 Sign(string name, DateTimeOffset until, bool isAuthority, string[] purposes, string? host, string? url = null,
        DateTimeOffset? from = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = Request(name, key, isAuthority);
        if (purposes.Length > 0)
            request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([.. purposes.Select(p => new Oid(p))], critical: false));
        if (host is not null)
            request.CertificateExtensions.Add(Names(host));
        if (url is not null)
            request.CertificateExtensions.Add(new X509AuthorityInformationAccessExtension(ocspUris: null, caIssuersUris: [url]));
        using var signed = request.Create(_signer.SubjectName, X509SignatureGenerator.CreateForECDsa(_signer.GetECDsaPrivateKey()!),
            from ?? Now.AddDays(-30), until, RandomNumberGenerator.GetBytes(8));
        return signed.CopyWithPrivateKey(key);
    }

    private static CertificateRequest Request(string name, ECDsa key, bool isAuthority)
    {
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isAuthority, hasPathLengthConstraint: false, 0,
            critical: true));
        return request;
    }

    private static X509Extension Names(string host)
    {
        var names = new SubjectAlternativeNameBuilder();
        if (IPAddress.TryParse(host, out var address))
            names.AddIpAddress(address);
        else
            names.AddDnsName(host);
        return names.Build();
    }
}
