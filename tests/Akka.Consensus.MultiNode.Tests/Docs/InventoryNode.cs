using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using static Manual.Inventory;

namespace Akka.Consensus.MultiNode.Tests.Docs;

/// <summary>The deployments of docs/guides/converting-an-actor.md.</summary>
internal enum InventoryRelease
{
    Former,
    First,
    Second,
}

/// <summary>A member of the guide's application. The one at the voter's port has only a proxy, and the others host the products.</summary>
internal sealed record InventoryNode(InventoryRelease Release, int Port, int VoterPort, string Connection)
{
    public const string Command = "inventory";
    public const string Ready = "The region is registered.";

    private bool IsVoter => Port == VoterPort;

    private string Hocon => $$"""
        akka {
          loglevel = {{(IsVoter ? "OFF" : "WARNING")}}
          stdout-loglevel = OFF
          coordinated-shutdown.run-by-clr-shutdown-hook = off
          cluster { gossip-interval = 100ms, leader-actions-interval = 100ms, periodic-tasks-initial-delay = 100ms }
          cluster.sharding.distributed-data.durable.keys = []
          cluster.sharding.retry-interval = 200ms
          persistence.query.journal.sql { refresh-interval = 10ms, max-buffer-size = 5000, journal-sequence-retrieval.query-delay = 100ms }

          # A snapshot of the library before its time would be the latest one at the rollback.
          consensus.transactions.snapshot-interval = 5

          # A shard moves only when its node leaves, so the test knows of each hand-off.
          cluster.sharding.rebalance-interval = 1h

          # Processes that create the tables at the same time can fail.
          persistence.journal.sql.auto-initialize = {{(IsVoter ? "on" : "off")}}
          persistence.snapshot-store.sql.auto-initialize = {{(IsVoter ? "on" : "off")}}

          # A busy machine must not look like a fault.
          cluster.failure-detector.acceptable-heartbeat-pause = 60s
          consensus.transactions.command-timeout = 60s
          coordinated-shutdown.phases { cluster-sharding-shutdown-region.timeout = 60s, cluster-exiting.timeout = 60s }
          coordinated-shutdown.default-phase-timeout = 60s
          persistence.journal.sql.circuit-breaker.call-timeout = 60s
          persistence.snapshot-store.sql.circuit-breaker.call-timeout = 60s
        }
        """;

    /// <summary>Hosts products until a line arrives on standard input, and then leaves gracefully.</summary>
    public async Task RunAsync()
    {
        using var host = Build(new ConsensusOptions());
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();
        await UntilAsync(() => Cluster.Cluster.Get(system).SelfMember.Status == Cluster.MemberStatus.Up);
        var region = await ActorRegistry.For(system).GetAsync<Stock>();
        await UntilAsync(async () =>
            (await region.Ask<CurrentRegions>(GetCurrentRegions.Instance, Patience)).Regions.Any(address => address.Port == Port));
        Console.WriteLine(Ready);
        await Task.Factory.StartNew(Console.ReadLine, TaskCreationOptions.LongRunning);
        await host.StopAsync();
    }

    public IHost Build(ConsensusOptions options)
    {
        options.Peers = [$"127.0.0.1:{VoterPort}"];
        options.GroupKey = "the key of this test group";
        options.SessionTimeToLive = Patience;
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = Patience);
        builder.Services.AddAkka(Command, akka =>
        {
            akka.WithRemoting("127.0.0.1", Port)
                .WithClustering(new ClusterOptions { Roles = [IsVoter ? "caller" : "stock"] })
                .WithConsensus(options)
                .WithConsensusClustering();
            AddProducts(akka, Connection, id => Release == InventoryRelease.Former
                ? Props.Create<Product>(id)
                : Props.Create<ConvertedProduct>(id, Release == InventoryRelease.First));
            akka.AddHocon(Hocon, HoconAddMode.Prepend);
        });
        return builder.Build();
    }
}
