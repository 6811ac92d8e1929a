using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Akka.Consensus.Tls;

/// <summary>This process's certificate, and the check of its peers' certificates.</summary>
internal sealed record Credentials(X509Certificate2 Own, X509Certificate2Collection Chain, SslStreamCertificateContext Context,
    CertificateCheck Check)
{
    /// <summary>Why a peer with the same authority would refuse this process now; null if it would not.</summary>
    public string? Flaw => Check.WhyRefused(Own, Chain, host: null);

    /// <inheritdoc cref="CertificateCheck.FirstToExpire"/>
    public X509Certificate2 FirstToExpire { get; } = Check.FirstToExpire(Own, Chain);

    /// <summary>That certificate in words, and when it expires.</summary>
    public (string Name, DateTime NotAfter) Expiry(TlsSettings settings) => (FirstToExpire.Equals(Own)
        ? settings.CertificateSource.Place
        : $"of the CA '{FirstToExpire.Subject}' in "
            + (Chain.Contains(FirstToExpire) ? settings.CertificateSource : settings.AuthoritySource).Place,
        FirstToExpire.NotAfter);

    /// <exception cref="ConsensusConfigurationException">A file cannot be used.</exception>
    public static Credentials Read(TlsSettings settings)
    {
        var (own, chain) = (CertificateFiles.ReadOwn(settings), CertificateFiles.ReadChain(settings));
        return new Credentials(own, chain, SslStreamCertificateContext.Create(own, chain, offline: true), new CertificateCheck(settings));
    }
}

/// <summary>
/// The credentials in force. They follow the files, unless those cannot be used. The files are polled, because Kubernetes swaps a link
/// above them, which no watch of a file reports. Thread-safe.
/// </summary>
internal sealed class Certificates
{
    private readonly TlsSettings _settings;
    private readonly Action<string> _warn;
    private readonly Action<string> _inform;
    private readonly Lock _looking = new();
    private string _judged;
    private string _seen;
    private volatile Credentials _current;

    // Files that peers would refuse may only be early: an issuer's clock can be ahead of this one.
    private Credentials? _waiting;

    /// <exception cref="ConsensusConfigurationException">A file cannot be used.</exception>
    public Certificates(TlsSettings settings, Action<string> warn, Action<string> inform)
    {
        (_settings, _warn, _inform) = (settings, warn, inform);
        UserStores.Locate();
        _judged = _seen = Digest();
        _current = Credentials.Read(settings);
    }

    /// <summary>The time between two looks.</summary>
    public static TimeSpan Interval { get; } = TimeSpan.FromSeconds(2);

    /// <summary>The credentials for a new connection.</summary>
    public Credentials Current => _current;

    /// <summary>Takes files that have changed and then stayed the same: a certificate and its key are replaced one by one.</summary>
    public void Look()
    {
        if (!_looking.TryEnter())
            return;
        try
        {
            TakeChange();
        }
        finally
        {
            _looking.Exit();
        }
    }

    private void TakeChange()
    {
        var before = _seen;
        _seen = Digest();
        if (_seen == _judged && _waiting is { Flaw: null } valid)
            Use(valid);
        if (_seen != before || _seen == _judged)
            return;
        (_judged, _waiting) = (_seen, null);
        try
        {
            var renewed = Credentials.Read(_settings);
            if (renewed.Flaw is { } flaw && _current.Flaw is null)
            {
                _waiting = renewed;
                _warn("TLS: The changed certificate files are not used until they are valid, and the previous certificates stay in use. "
                    + $"Peers would refuse this process, because {flaw.TrimEnd('.')}.");
            }
            else
            {
                Use(renewed);
            }
        }
        catch (Exception unusable) when (unusable is ConsensusConfigurationException or CryptographicException)
        {
            _warn($"TLS: The changed certificate files were rejected, and the previous certificates stay in use. {unusable.Message}");
        }
    }

    private void Use(Credentials renewed)
    {
        (_current, _waiting) = (renewed, null);
        _inform($"TLS: The changed certificate files are now in use. They expire on {renewed.FirstToExpire.NotAfter.ToUniversalTime():u}.");
    }

    private string Digest() =>
        $"{DigestOf(_settings.CertificateSource)} {(_settings.Key.Length > 0 ? DigestOf(_settings.KeySource) : "")} "
        + DigestOf(_settings.AuthoritySource);

    private static string DigestOf(CertificateSource source)
    {
        try
        {
            return Convert.ToHexString(SHA256.HashData(source.ReadBytes()));
        }
        catch (ConsensusConfigurationException)
        {
            return "unreadable";
        }
    }
}
