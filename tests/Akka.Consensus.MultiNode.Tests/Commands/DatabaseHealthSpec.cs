using Akka.Actor;
using Akka.Consensus.Cli;
using Akka.Consensus.Client;
using Akka.Consensus.Hosting;
using Akka.Consensus.MultiNode.Tests.Docs;
using Akka.Consensus.Tests.Postgres;
using Microsoft.Extensions.DependencyInjection;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Consensus.MultiNode.Tests.Commands;

/// <summary>The verdict of <c>health</c> on a replica with a seat.</summary>
[Trait("Tier", "gate")]
public sealed class DatabaseHealthSpec(PostgresServer server, ITestOutputHelper output) : IClassFixture<PostgresServer>, IAsyncLifetime
{
    private readonly Replicas _replicas = new(output);

    [Fact]
    public async Task An_idle_replica_should_be_unhealthy_while_its_database_is_down()
    {
        var database = server.ConnectionTo(server.CreateDatabase());
        var app = _replicas.Build((services, section) => services.AddConsensus(ConsensusDatabase.PostgreSql, database, section),
            $"{Replicas.Section}:TakeoverWait=00:10:00");
        await app.StartAsync();
        var system = (ExtendedActorSystem)app.Services.GetRequiredService<ActorSystem>();
        var gateway = new NodeGateway(system, system.Provider.DefaultAddress);
        await UntilAsync(() => Cluster.Cluster.Get(system).SelfMember.Status == Cluster.MemberStatus.Up);
        await UntilAsync(async () => await LookAsync() is { IsHealthy: true });

        server.Stop();
        await UntilAsync(async () => await LookAsync() is { IsHealthy: false } found
            && found.Says.Contains("cannot use the database", StringComparison.Ordinal));

        server.Start();
        await UntilAsync(async () => await LookAsync() is { IsHealthy: true });

        Task<NodeHealth?> LookAsync() => NodeHealth.LookAsync(gateway, system.Provider.DefaultAddress, default);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _replicas.StopAsync();
}
