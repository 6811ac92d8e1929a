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
    private readonly SslStreamCertificateContext _certificate;
    private readonly CertificateCheck _check;
    private readonly RefusalLog _refusals;

    private TlsHandshake(SslStreamCertificateContext certificate, CertificateCheck check, RefusalLog refusals) =>
        (_certificate, _check, _refusals) = (certificate, check, refusals);

    /// <summary>Creates an instance from the section <c>akka.consensus.tls</c>.</summary>
    /// <param name="config">The whole configuration.</param>
    /// <param name="warn">Logs a warning.</param>
    /// <param name="alarm">Runs the repeated check for certificate expiry.</param>
    /// <returns>Null if no certificate is configured.</returns>
    /// <exception cref="ConsensusConfigurationException">The certificates cannot be used.</exception>
    public static TlsHandshake? Create(Config config, Action<string> warn, TimerThread alarm)
    {
        if (TlsSettings.Create(config) is not { } settings)
            return null;
        var certificate = CertificateFiles.ReadOwn(settings);
        new ExpiryNotice(settings.Certificate, certificate.NotAfter, warn).Repeat(alarm, ExpiryNotice.Interval);
        var own = SslStreamCertificateContext.Create(certificate, additionalCertificates: null, offline: true);
        return new TlsHandshake(own, new CertificateCheck(settings), new RefusalLog(warn));
    }

    /// <summary>
    /// Performs the handshake with a peer that connected to this process. Blocks until it is complete or the socket is closed.
    /// </summary>
    /// <returns>The encrypted stream; null if the handshake failed.</returns>
    public SslStream? Accept(Socket socket, IPEndPoint peer) => Authenticate(socket, peer.ToString(), host: null, (stream, check) =>
        stream.AuthenticateAsServer(new SslServerAuthenticationOptions
        {
            ServerCertificateContext = _certificate,
            ClientCertificateRequired = true,
            CertificateChainPolicy = Offline(),
            RemoteCertificateValidationCallback = check,
        }));

    /// <summary>
    /// Performs the handshake with a peer that this process connected to. Blocks until it is complete or the socket is closed.
    /// </summary>
    /// <returns>The encrypted stream; null if the handshake failed, on either side.</returns>
    public SslStream? Connect(Socket socket, Address peer) => Authenticate(socket, peer.ToString(), peer.Host, (stream, check) =>
        stream.AuthenticateAsClient(new SslClientAuthenticationOptions
        {
            TargetHost = peer.Host,
            ClientCertificateContext = _certificate,
            CertificateChainPolicy = Offline(),
            RemoteCertificateValidationCallback = check,
        }));

    /// <summary>
    /// .NET builds a chain of its own before it calls the check. By default it would fetch any URL that the peer's certificate names. A
    /// policy collects the peer's certificates, so each handshake needs a new one.
    /// </summary>
    private static X509ChainPolicy Offline() => new() { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck };

    private SslStream? Authenticate(Socket socket, string peer, string? host,
        Action<SslStream, RemoteCertificateValidationCallback> authenticate)
    {
        var stream = new SslStream(new NetworkStream(socket, ownsSocket: false), leaveInnerStreamOpen: false);
        var refused = default(string);
        try
        {
            authenticate(stream, (_, certificate, chain, _) =>
            {
                refused = certificate is X509Certificate2 shown
                    ? _check.WhyRefused(shown, chain?.ChainPolicy.ExtraStore ?? [], host) : "it has no certificate";
                return refused is null;
            });
            return stream;
        }
        catch (Exception failure)
        {
            // Whatever a stranger sends, even a malformed certificate, must only end its own connection.
            _refusals.Refused(peer, refused ?? $"no TLS: {(failure.InnerException ?? failure).Message.ReplaceLineEndings(" ")}");
            stream.Dispose();
            return null;
        }
    }
}
