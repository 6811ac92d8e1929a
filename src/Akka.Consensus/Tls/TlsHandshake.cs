using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Consensus.Threads;

namespace Akka.Consensus.Tls;

/// <summary>Performs the mutual TLS handshake of a connection. Logs each refused peer in one line. Thread-safe.</summary>
internal abstract class TlsHandshake
{
    private const string CarrierKey = "akka.remote.dot-netty.tcp.consensus-handshake";

    // A refused peer tries again, from another port.
    private readonly LogLimit _refusals = new(maxSubjects: 256);

    /// <summary>Logs a warning.</summary>
    public Action<string> Warn { protected get; set; } = _ => { };

    /// <summary>When this process's certificate or one of its issuers expires, in local time; null for never.</summary>
    public virtual DateTime? NotAfter => null;

    /// <summary>Sentences that say why this process accepts no connection, and what to do; null while its certificates are valid.</summary>
    public virtual string? Expired => null;

    /// <summary>The handshake that a configuration carries, or else the one of its section <c>akka.consensus.tls</c>.</summary>
    /// <param name="config">The whole configuration.</param>
    /// <param name="warn">Logs a warning.</param>
    /// <param name="alarm">Runs the repeated checks for renewed and expiring certificates.</param>
    /// <param name="inform">Logs that certificates were renewed.</param>
    /// <returns>Null if there is neither.</returns>
    /// <exception cref="ConsensusConfigurationException">The certificates cannot be used.</exception>
    public static TlsHandshake? Create(Config config, Action<string> warn, TimerThread alarm, Action<string>? inform = null)
    {
        var handshake = config.GetValue(CarrierKey)?.Values is [Carrier carrier] ? carrier.Handshake
            : TlsSettings.Create(config) is { } settings ? new CertificateHandshake(settings, warn, alarm, inform ?? (_ => { }))
            : null;
        handshake?.Warn = warn;
        return handshake;
    }

    /// <summary>Passes this object to the transport of an ActorSystem that does not exist yet.</summary>
    public Config ToConfig()
    {
        Config config = $"{CarrierKey} = none";
        config.GetValue(CarrierKey).NewValue(new Carrier(this) { Value = "keys from the database" });
        return config;
    }

    /// <summary>Whether a connection to this address uses TLS.</summary>
    public virtual bool Covers(Address peer) => true;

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

    /// <summary>This process's certificate for a new connection.</summary>
    /// <exception cref="AuthenticationException">Peers could not accept it yet.</exception>
    protected abstract SslStreamCertificateContext GetOwn();

    /// <inheritdoc cref="CertificateCheck.WhyRefused"/>
    protected abstract string? WhyRefused(X509Certificate2 certificate, X509Certificate2Collection sent, string? host);

    /// <summary>The last check, before any message is read or written. The peer has proven that it has the certificate's key.</summary>
    /// <returns>Null if the connection may be used; otherwise the reason for the refusal.</returns>
    protected virtual string? WhyNotAdmitted(X509Certificate certificate, Socket socket) => null;

    /// <summary>
    /// .NET builds a chain of its own before it calls the check. By default it would fetch any URL that the peer's certificate names. A
    /// policy collects the peer's certificates, so each handshake needs a new one.
    /// </summary>
    private static X509ChainPolicy Offline() => new() { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck };

    private SslStream? Authenticate(Socket socket, string peer, string? host,
        Action<SslStream, SslStreamCertificateContext, RemoteCertificateValidationCallback> authenticate)
    {
        var stream = new SslStream(new NetworkStream(socket, ownsSocket: false), leaveInnerStreamOpen: false);
        var (refused, isUnanswered) = (default(string), false);
        try
        {
            authenticate(stream, GetOwn(), (_, certificate, chain, _) =>
            {
                refused = certificate is X509Certificate2 shown
                    ? WhyRefused(shown, chain?.ChainPolicy.ExtraStore ?? [], host) : "it has no certificate";
                return refused is null;
            });
            if ((refused = WhyNotAdmitted(stream.RemoteCertificate!, socket)) is null)
                return stream;
        }
        catch (Exception failure)
        {
            // This process ends a handshake that takes too long by closing its socket.
            isUnanswered = refused is null && socket.SafeHandle.IsClosed;

            // Whatever a stranger sends, even a malformed certificate, must only end its own connection.
            refused ??= $"the TLS handshake failed ({(failure.InnerException ?? failure).Message.ReplaceLineEndings(" ").TrimEnd('.')})";
        }

        var withoutPort = peer.LastIndexOf(':') is > 0 and var colon ? peer[..colon] : peer;
        if (_refusals.TryPass("refused handshake", $"{withoutPort} {refused}"))
        {
            Warn(isUnanswered
                ? $"TLS: No response came from {peer} in time. It may be paused or overloaded. No certificate was refused."
                : $"TLS: Refused {peer}: {refused.TrimEnd('.')}.");
        }

        stream.Dispose();
        return null;
    }

    /// <summary>Akka's merging of configurations keeps their values.</summary>
    private sealed class Carrier(TlsHandshake handshake) : HoconLiteral
    {
        internal TlsHandshake Handshake => handshake;
    }
}
