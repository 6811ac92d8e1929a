using System.Net;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Cli;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Tls;

/// <summary>A node that has a quorum, but accepts no new connection.</summary>
[Trait("Tier", "long")]
public sealed class ExpiredNodeSpec : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-test-").FullName;
    private readonly TestAuthority _authority = new("authority");

    [Fact]
    public async Task A_node_should_not_be_ready_from_the_expiry_of_its_certificate_until_the_renewal()
    {
        Install(TimeSpan.FromHours(1));
        var node = StartNode();
        try
        {
            var at = new IPEndPoint(IPAddress.Loopback, FreePorts.Take(1));
            await using var http = await NodeHttp.StartAsync(at);
            http.Node = node;
            using var probe = new HttpClient(new SocketsHttpHandler { UseProxy = false });
            var ready = new Uri($"http://{at}/readyz");
            await UntilAsync(async () => (await probe.GetAsync(ready)).IsSuccessStatusCode);

            // A node does not take a certificate that has already expired.
            Install(TimeSpan.FromSeconds(15));
            await UntilAsync(async () => (await CheckAsync(node)).Description!.Contains("'CN=node-1' expired", StringComparison.Ordinal));

            Assert.Equal(HealthStatus.Unhealthy, (await CheckAsync(node)).Status);
            Assert.Equal(HttpStatusCode.ServiceUnavailable, (await probe.GetAsync(ready)).StatusCode);
            Assert.Equal(HttpStatusCode.OK, (await probe.GetAsync(new Uri(ready, "healthz"))).StatusCode);
            Install(TimeSpan.FromHours(1));
            await UntilAsync(async () => (await probe.GetAsync(ready)).IsSuccessStatusCode);
        }
        finally
        {
            await node.Terminate();
        }
    }

    public void Dispose()
    {
        _authority.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private static Task<HealthCheckResult> CheckAsync(ActorSystem node) =>
        new QuorumHealthCheck(Patience).CheckHealthAsync(new AkkaHealthCheckContext(node)
        {
            Registration = new HealthCheckRegistration(QuorumHealthCheck.Name, _ => null!, HealthStatus.Unhealthy, tags: null),
        });

    private ActorSystem StartNode()
    {
        File.WriteAllText(Path.Combine(_folder, "ca.pem"), _authority.Certificate.ExportCertificatePem());
        var node = ActorSystem.Create("consensus", ConfigurationFactory.ParseString($$"""
            akka { loglevel = ERROR, actor.provider = cluster, cluster.roles = [consensus, "consensus-node.node-1"] }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            akka.consensus { node-id = node-1, members = [node-1], data-dir = {{Quoted(_folder)}} }
            akka.consensus.tls { certificate = {{Quoted($"{_folder}/own.pfx")}}, authority = {{Quoted($"{_folder}/ca.pem")}} }
            """).WithFallback(Consensus.ThreadsConfig()).WithFallback(Consensus.DefaultConfig()));
        Cluster.Cluster.Get(node).Join(Cluster.Cluster.Get(node).SelfAddress);
        return node;
    }

    private void Install(TimeSpan validity)
    {
        using var certificate = _authority.Issue("node-1", DateTimeOffset.UtcNow + validity);
        File.WriteAllBytes(Path.Combine(_folder, "own.pfx"), certificate.Export(X509ContentType.Pkcs12));
    }
}
