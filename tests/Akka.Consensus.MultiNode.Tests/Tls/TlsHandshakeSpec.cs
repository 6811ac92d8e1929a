using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Akka.Consensus.Threads;
using Akka.Consensus.Tls;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Tls;

/// <summary>What an unauthenticated peer can make a process do before it is refused.</summary>
public sealed class TlsHandshakeSpec : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-test-").FullName;
    private readonly TimerThread _timers = new("test", _ => { });

    [Fact]
    public async Task A_link_in_a_certificate_should_not_be_fetched()
    {
        using var linked = Listen();
        using var node = Listen();
        using var ours = new TestAuthority("ours");
        using var foreign = new TestAuthority("foreign");
        using var own = ours.Issue("node");
        using var issued = foreign.IssueWithLink("stranger", $"http://{linked.LocalEndpoint}/issuer.cer");

        // On Windows, TLS cannot use a key that exists only in memory.
        using var shown = X509CertificateLoader.LoadPkcs12(issued.Export(X509ContentType.Pkcs12), password: null);
        var handshake = TlsHandshake.Create(Settings(ours, own), warn: _ => { }, _timers)!;
        using var stranger = new TcpClient();
        await stranger.ConnectAsync((IPEndPoint)node.LocalEndpoint);
        using var socket = await node.AcceptSocketAsync();

        var accepted = Task.Run(() => handshake.Accept(socket, (IPEndPoint)socket.RemoteEndPoint!));
        await using var stream = new SslStream(new DiscardsOwnFetches(stranger.Client, linked));
        await Record.ExceptionAsync(() => stream.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            ClientCertificateContext = SslStreamCertificateContext.Create(shown, additionalCertificates: null, offline: true),
            RemoteCertificateValidationCallback = (_, certificate, _, _) => own.Equals(certificate),
        }));

        Assert.Null(await accepted.WaitAsync(Patience));
        Assert.True(stream.IsAuthenticated, "the stranger has not shown his certificate");
        Assert.False(linked.Pending());
    }

    [Fact]
    public async Task A_peer_that_does_not_respond_should_not_be_called_refused()
    {
        using var paused = Listen();
        using var ours = new TestAuthority("ours");
        using var own = ours.Issue("node");
        var warning = new TaskCompletionSource<string>();
        var handshake = TlsHandshake.Create(Settings(ours, own), text => warning.TrySetResult(text), _timers)!;
        var peer = (IPEndPoint)paused.LocalEndpoint;
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(peer);
        using var accepted = await paused.AcceptSocketAsync();
        var connecting = Task.Run(() => handshake.Connect(socket, new Actor.Address("akka.ssl.tcp", "app", "127.0.0.1", peer.Port)));
        await UntilAsync(() => accepted.Available > 0);

        // That is how a timeout ends a handshake.
        socket.Dispose();

        Assert.Null(await connecting.WaitAsync(Patience));
        Assert.Matches($"^TLS: No response came from .*:{peer.Port}", await warning.Task.WaitAsync(Patience));
    }

    public void Dispose()
    {
        _timers.Stop();
        Directory.Delete(_folder, recursive: true);
    }

    private static TcpListener Listen()
    {
        var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return listener;
    }

    private Config Settings(TestAuthority authority, X509Certificate2 own)
    {
        var (root, certificate) = (Path.Combine(_folder, "authority.pem"), Path.Combine(_folder, "own.pem"));
        File.WriteAllText(root, authority.Certificate.ExportCertificatePem());
        File.WriteAllText(certificate, $"{own.ExportCertificatePem()}\n{own.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()}");
        return ConfigurationFactory.ParseString($$"""
            akka { loglevel = OFF, coordinated-shutdown.run-by-clr-shutdown-hook = off }
            akka.consensus.tls { certificate = {{Quoted(certificate)}}, authority = {{Quoted(root)}} }
            """);
    }

    /// <summary>
    /// Windows builds the chain of a client's own certificate, and may fetch the link for that. It does so before it sends the certificate,
    /// and the node can fetch only afterwards. So whatever has connected to the link before a write of the stranger is not the node.
    /// </summary>
    private sealed class DiscardsOwnFetches(Socket socket, TcpListener linked) : NetworkStream(socket)
    {
        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            while (linked.Pending())
                linked.AcceptSocket().Dispose();
            return base.WriteAsync(buffer, cancellationToken);
        }
    }
}
