using System.Net;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Cli;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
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
        await using var services = new ServiceCollection().AddLogging().AddHealthChecks().Services
            .AddAkka("consensus", Configure).BuildServiceProvider();
        var node = services.GetRequiredService<ActorSystem>();
        Cluster.Cluster.Get(node).Join(Cluster.Cluster.Get(node).SelfAddress);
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
            await UntilAsync(async () =>
                (await CheckAsync(services)).Description!.Contains("'CN=node-1' expired", StringComparison.Ordinal));

            Assert.Equal(HealthStatus.Unhealthy, (await CheckAsync(services)).Status);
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

    private static async Task<HealthReportEntry> CheckAsync(IServiceProvider services)
    {
        var report = await services.GetRequiredService<HealthCheckService>().CheckHealthAsync(c => c.Name == "akka.consensus.quorum");
        return report.Entries.Values.Single();
    }

    private void Configure(AkkaConfigurationBuilder akka)
    {
        File.WriteAllText(Path.Combine(_folder, "ca.pem"), _authority.Certificate.ExportCertificatePem());
        akka.WithConsensusHealthChecks(Patience).AddHocon(ConfigurationFactory.ParseString($$"""
            akka { loglevel = ERROR, actor.provider = cluster, cluster.roles = [consensus, "consensus-node.node-1"] }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            akka.consensus { node-id = node-1, members = [node-1], data-dir = {{Quoted(_folder)}} }
            akka.consensus.tls { certificate = {{Quoted($"{_folder}/own.pfx")}}, authority = {{Quoted($"{_folder}/ca.pem")}} }
            """).WithFallback(Consensus.ThreadsConfig()).WithFallback(Consensus.DefaultConfig()), HoconAddMode.Prepend);
    }

    private void Install(TimeSpan validity)
    {
        using var certificate = _authority.Issue("node-1", DateTimeOffset.UtcNow + validity);
        File.WriteAllBytes(Path.Combine(_folder, "own.pfx"), certificate.Export(X509ContentType.Pkcs12));
    }
}
