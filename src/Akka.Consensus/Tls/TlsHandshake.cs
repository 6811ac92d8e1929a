using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Threads;

namespace Akka.Consensus.Tls;

/// <summary>
/// Performs the mutual TLS handshake of a connection, using <see cref="CertificateCheck"/>. Logs each refused peer in one line.
/// Thread-safe.
/// </summary>
internal sealed class TlsHandshake
{
    private readonly Certificates _certificates;
    private readonly Action<string> _warn;

    // A refused peer tries again, from another port.
    private readonly LogLimit _refusals = new(maxSubjects: 256);

    private TlsHandshake(Certificates certificates, Action<string> warn) => (_certificates, _warn) = (certificates, warn);

    /// <summary>When this process's certificate or one of its issuers expires, in local time.</summary>
    public DateTime NotAfter => _certificates.Current.FirstToExpire.NotAfter;

    /// <summary>Sentences that say why this process accepts no connection, and what to do; null while its certificates are valid.</summary>
    public string? Expired => _certificates.Current.FirstToExpire is var first && first.NotAfter < DateTime.Now
        ? $"The TLS certificate '{first.Subject}' expired on {first.NotAfter.ToUniversalTime():u}, so new connections fail. Renew it."
        : null;

    /// <summary>Creates an instance from the section <c>akka.consensus.tls</c>.</summary>
    /// <param name="config">The whole configuration.</param>
    /// <param name="warn">Logs a warning.</param>
    /// <param name="alarm">Runs the repeated checks for renewed and expiring certificates.</param>
    /// <param name="inform">Logs that certificates were renewed.</param>
    /// <returns>Null if no certificate is configured.</returns>
    /// <exception cref="ConsensusConfigurationException">The certificates cannot be used.</exception>
    public static TlsHandshake? Create(Config config, Action<string> warn, TimerThread alarm, Action<string>? inform = null)
    {
        if (TlsSettings.Create(config) is not { } settings)
            return null;
        var certificates = new Certificates(settings, warn, inform ?? (_ => { }));
        var handshake = new TlsHandshake(certificates, warn);
        new ExpiryNotice(() => certificates.Current.Expiry(settings), warn).Repeat(alarm, ExpiryNotice.Interval);

        // The alarm also ends locks at their deadlines, and must not wait for a disk.
        alarm.Set(Certificates.Interval, () => OwnThreads.Callbacks.Add(certificates.Look), Certificates.Interval);
        return handshake;
    }

    /// <summary>
    /// Performs the handshake with a peer that connected to this process. Blocks until it is complete or the socket is closed.
    /// </summary>
    /// <returns>The encrypted stream; null if the handshake failed.</returns>
    public SslStream? Accept(Socket socket, IPEndPoint peer) => Authenticate(socket, peer.ToString(), host: null, (stream, own, check) =>
        stream.AuthenticateAsServer(new SslServerAuthenticationOptions
        {
            ServerCertificateContext = own,
            ClientCertificateRequired = true,
            CertificateChainPolicy = Offline(),
            RemoteCertificateValidationCallback = check,
        }));

    /// <summary>
    /// Performs the handshake with a peer that this process connected to. Blocks until it is complete or the socket is closed.
    /// </summary>
    /// <returns>The encrypted stream; null if the handshake failed, on either side.</returns>
    public SslStream? Connect(Socket socket, Address peer, bool checksName = true) =>
        Authenticate(socket, peer.ToString(), checksName ? peer.Host : "", (stream, own, check) => stream.AuthenticateAsClient(
            new SslClientAuthenticationOptions
            {
                TargetHost = peer.Host,
                ClientCertificateContext = own,
                CertificateChainPolicy = Offline(),
                RemoteCertificateValidationCallback = check,

                // A resumed session would keep a certificate that has been replaced.
                AllowTlsResume = false,
            }));

    /// <summary>
    /// .NET builds a chain of its own before it calls the check. By default it would fetch any URL that the peer's certificate names. A
    /// policy collects the peer's certificates, so each handshake needs a new one.
    /// </summary>
    private static X509ChainPolicy Offline() => new() { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck };

    private SslStream? Authenticate(Socket socket, string peer, string? host,
        Action<SslStream, SslStreamCertificateContext, RemoteCertificateValidationCallback> authenticate)
    {
        var stream = new SslStream(new NetworkStream(socket, ownsSocket: false), leaveInnerStreamOpen: false);
        var (credentials, refused) = (_certificates.Current, default(string));
        try
        {
            authenticate(stream, credentials.Context, (_, certificate, chain, _) =>
            {
                refused = certificate is X509Certificate2 shown
                    ? credentials.Check.WhyRefused(shown, chain?.ChainPolicy.ExtraStore ?? [], host) : "it has no certificate";
                return refused is null;
            });
            return stream;
        }
        catch (Exception failure)
        {
            // Whatever a stranger sends, even a malformed certificate, must only end its own connection.
            var reason = refused ?? "the TLS handshake failed "
                + $"({(failure.InnerException ?? failure).Message.ReplaceLineEndings(" ").TrimEnd('.')})";
            var withoutPort = peer.LastIndexOf(':') is > 0 and var colon ? peer[..colon] : peer;
            if (_refusals.TryPass("refused handshake", $"{withoutPort} {reason}"))
                _warn($"TLS: Refused {peer}: {reason.TrimEnd('.')}.");
            stream.Dispose();
            return null;
        }
    }
}
