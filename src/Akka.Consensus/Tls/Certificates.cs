using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Akka.Consensus.Tls;

/// <summary>This process's certificate, and the check of its peers' certificates.</summary>
internal sealed record Credentials(X509Certificate2 Own, SslStreamCertificateContext Context, CertificateCheck Check)
{
    /// <summary>Why a peer with the same authority would refuse this process; null if it would not.</summary>
    public string? Flaw => Check.WhyRefused(Own, [], host: null);

    /// <exception cref="ConsensusConfigurationException">A file cannot be used.</exception>
    public static Credentials Read(TlsSettings settings)
    {
        var own = CertificateFiles.ReadOwn(settings);
        var context = SslStreamCertificateContext.Create(own, additionalCertificates: null, offline: true);
        return new Credentials(own, context, new CertificateCheck(settings));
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

    /// <exception cref="ConsensusConfigurationException">A file cannot be used.</exception>
    public Certificates(TlsSettings settings, Action<string> warn, Action<string> inform)
    {
        (_settings, _warn, _inform) = (settings, warn, inform);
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
        if (_seen != before || _seen == _judged)
            return;
        _judged = _seen;
        try
        {
            var renewed = Credentials.Read(_settings);
            if (renewed.Flaw is { } flaw && _current.Flaw is null)
                throw new ConsensusConfigurationException($"Peers would refuse this process, because {flaw.TrimEnd('.')}.");
            _current = renewed;
            _inform("TLS: The changed certificate files are now in use. "
                + $"The certificate expires on {renewed.Own.NotAfter.ToUniversalTime():u}.");
        }
        catch (Exception unusable) when (unusable is ConsensusConfigurationException or CryptographicException)
        {
            _warn($"TLS: The changed certificate files were rejected, and the previous certificates stay in use. {unusable.Message}");
        }
    }

    private string Digest() => string.Join(' ', new[] { _settings.Certificate, _settings.Key, _settings.Authority }.Select(DigestOf));

    private static string DigestOf(string path)
    {
        try
        {
            return path.Length == 0 ? "" : Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path)));
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return "unreadable";
        }
    }
}
