using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Akka.Consensus.Tls;

/// <summary>
/// Decides whether to accept a peer's certificate. It must be issued by the configured authority (other authorities that this machine
/// trusts do not count), be valid now, and allow the peer's side of the connection, client or server. Revocation is not checked.
/// </summary>
/// <remarks>Thread-safe. Makes no network requests.</remarks>
internal sealed class CertificateCheck
{
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";
    private const string ClientAuthentication = "1.3.6.1.5.5.7.3.2";

    private const X509ChainStatusFlags Foreign = X509ChainStatusFlags.UntrustedRoot | X509ChainStatusFlags.PartialChain
        | X509ChainStatusFlags.NotSignatureValid;

    private readonly TlsSettings _settings;
    private readonly X509Certificate2Collection _roots;
    private readonly X509Certificate2Collection _between;

    /// <exception cref="ConsensusConfigurationException">The authority's certificates cannot be read.</exception>
    public CertificateCheck(TlsSettings settings)
    {
        _settings = settings;
        var authority = CertificateFiles.ReadAuthority(settings);
        _roots = [.. authority.Where(CertificateFiles.IsRoot)];
        _between = [.. authority.Where(c => !CertificateFiles.IsRoot(c))];
    }

    /// <summary>Checks a certificate.</summary>
    /// <param name="certificate">The peer's certificate.</param>
    /// <param name="sent">The other certificates that the peer sent.</param>
    /// <param name="host">The host that this process connected to, or empty for any; null if the peer has connected.</param>
    /// <returns>Null if the certificate is accepted; otherwise the reason for the refusal.</returns>
    public string? WhyRefused(X509Certificate2 certificate, X509Certificate2Collection sent, string? host)
    {
        using var chain = new X509Chain();
        var policy = chain.ChainPolicy;
        policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        policy.CustomTrustStore.AddRange(_roots);
        policy.ExtraStore.AddRange(_between);
        policy.ExtraStore.AddRange(sent);
        policy.RevocationMode = X509RevocationMode.NoCheck;
        policy.DisableCertificateDownloads = true;
        policy.ApplicationPolicy.Add(new Oid(host is null ? ClientAuthentication : ServerAuthentication));
        return chain.Build(certificate) ? WhyNameRefused(certificate, host) : WhyOf(chain, certificate);
    }

    /// <summary>The certificate whose expiry ends the validity of this one: itself, an intermediate one, or the root.</summary>
    public X509Certificate2 FirstToExpire(X509Certificate2 certificate, X509Certificate2Collection sent)
    {
        var known = _roots.Concat(_between).Concat(sent).ToList();
        List<X509Certificate2> chain = [certificate];

        // A renewed authority keeps its name, and its file may have both certificates.
        while (known.Where(c => c.Subject == chain[^1].Issuer).MaxBy(c => c.NotAfter) is { } issuer && !chain.Contains(issuer))
            chain.Add(issuer);
        return chain.MinBy(c => c.NotAfter)!;
    }

    private string? WhyNameRefused(X509Certificate2 certificate, string? host)
    {
        if (_settings.ChecksName && host is { Length: > 0 } && !certificate.MatchesHostname(host))
            return $"{Of(certificate)} is not valid for the host name '{host}'";
        return _settings.AllowedNames.Count == 0 || _settings.AllowedNames.Any(name => certificate.MatchesHostname(name))
            ? null
            : $"{Of(certificate)} has none of the names in akka.consensus.tls.allowed-names";
    }

    private string WhyOf(X509Chain chain, X509Certificate2 certificate)
    {
        var status = chain.ChainStatus.Aggregate(X509ChainStatusFlags.NoError, (all, s) => all | s.Status);
        if ((status & Foreign) != 0)
        {
            if (ProcessKey.IsClaimedBy(certificate))
                return "it has no certificate of a CA, but a key that it publishes in its database. Set akka.consensus.tls on all or none";
            return CertificateFiles.IsRoot(certificate)
                ? $"{Of(certificate)} is self-signed, and not issued by the CA in {_settings.AuthoritySource.Place}"
                : $"{Of(certificate)} was issued by '{certificate.Issuer}', and not by the CA in {_settings.AuthoritySource.Place}";
        }

        if (certificate.NotAfter < DateTime.Now)
            return $"{Of(certificate)} expired on {certificate.NotAfter.ToUniversalTime():u}";
        if (certificate.NotBefore > DateTime.Now)
            return $"{Of(certificate)} is not valid before {certificate.NotBefore.ToUniversalTime():u}";
        return $"{Of(certificate)} is not valid: {string.Join(", ", chain.ChainStatus.Select(s => s.StatusInformation.Trim()))}";
    }

    private static string Of(X509Certificate2 certificate) => $"its certificate '{certificate.Subject}'";
}
