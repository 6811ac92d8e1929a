using Akka.Consensus.Tests.Postgres;
using Akka.Hosting;
using Manual;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Docs;

/// <summary>Runs the code of docs/start/database.md.</summary>
[Collection(PostgresSeats.Name)]
[Trait("Tier", "gate")]
public sealed class DatabaseSampleSpec(PostgresServer server) : TestBed
{
    private readonly string _database = server.CreateDatabase();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Three_replicas_should_become_ready_voters_of_one_Akka_cluster(bool hasCertificates)
    {
        if (hasCertificates)
            ManualCluster.WriteCertificates(Folder);
        var hosts = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => StartAsync(hasCertificates)));
        try
        {
            foreach (var host in hosts)
            {
                var checks = host.Services.GetRequiredService<HealthCheckService>();
                await UntilAsync(async () => Consensus.Get(host.System()).Peers.Identity.Membership.Voters.Length == 3
                    && Cluster.Cluster.Get(host.System()).State.Members.Count(m => m.Status == Cluster.MemberStatus.Up) == 3
                    && (await checks.CheckHealthAsync()).Status == HealthStatus.Healthy);
            }
        }
        finally
        {
            await Task.WhenAll(hosts.Select(host => host.StopAsync()));
            Array.ForEach(hosts, host => host.Dispose());
        }
    }

    private Task<IHost> StartAsync(bool hasCertificates) => Task.Factory.StartNew(async () =>
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Configuration.AddJsonStream(ManualCluster.SettingsOf("docs/start/database.md")).AddCommandLine(
        [
            "PublicHostName=127.0.0.1", $"ConnectionStrings:shop={server.ConnectionTo(_database)}",
            .. hasCertificates ? ManualCluster.Protections(Folder).Select(setting => $"Consensus:{setting}") : [],
        ]);
        Samples.InDatabase(builder.Services, builder.Configuration);
        var host = builder.Build();
        host.Services.GetRequiredService<AkkaConfigurationBuilder>().AddHocon("""
            akka { loglevel = OFF, stdout-loglevel = OFF, remote.dot-netty.tcp.port = 0 }
            """, HoconAddMode.Prepend);
        await host.StartAsync();
        return host;
    }, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default).Unwrap();
}
