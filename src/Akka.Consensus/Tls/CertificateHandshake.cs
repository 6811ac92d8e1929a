using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Akka.Consensus.Threads;

namespace Akka.Consensus.Tls;

/// <summary>Admits the peers with a certificate of the configured certificate authority, by <see cref="CertificateCheck"/>.</summary>
internal sealed class CertificateHandshake : TlsHandshake
{
    private readonly Certificates _certificates;

    /// <inheritdoc cref="TlsHandshake.Create" path="/exception"/>
    public CertificateHandshake(TlsSettings settings, Action<string> warn, TimerThread alarm, Action<string> inform)
    {
        _certificates = new Certificates(settings, warn, inform);
        new ExpiryNotice(() => _certificates.Current.Expiry(settings), warn).Repeat(alarm, ExpiryNotice.Interval);

        // The alarm also ends locks at their deadlines, and must not wait for a disk.
        alarm.Set(Certificates.Interval, () => OwnThreads.Callbacks.Add(_certificates.Look), Certificates.Interval);
    }

    public override DateTime? NotAfter => _certificates.Current.FirstToExpire.NotAfter;

    public override string? Expired => _certificates.Current.FirstToExpire is var first && first.NotAfter < DateTime.Now
        ? $"The TLS certificate '{first.Subject}' expired on {first.NotAfter.ToUniversalTime():u}, so new connections fail. Renew it."
        : null;

    protected override SslStreamCertificateContext GetOwn() => _certificates.Current.Context;

    protected override string? WhyRefused(X509Certificate2 certificate, X509Certificate2Collection sent, string? host) =>
        _certificates.Current.Check.WhyRefused(certificate, sent, host);
}
