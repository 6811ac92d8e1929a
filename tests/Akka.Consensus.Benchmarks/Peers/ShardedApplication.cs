using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Cli;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;

namespace Akka.Consensus.Benchmarks.Peers;

/// <summary>An application with a singleton and sharded entities: with Akka's defaults, or with <c>WithConsensusClustering</c>.</summary>
internal static class ShardedApplication
{
    public const string Plain = "sharded-akka";
    public const string Ours = "sharded-consensus";
    public const string Singleton = "singleton";
    public const int Members = 3;

    public static string UrlOf(int firstPort, int index) => $"http://{LocalCluster.Host}:{firstPort + Members + index}";

    /// <summary>Every actor answers with the index of its application.</summary>
    public static Task RunAsync(string kind, Applications.Place place)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Error);
        List<string> peers = [.. Enumerable.Range(place.FirstPort, Members).Select(port => $"{LocalCluster.Host}:{port}")];
        string[] seeds = kind == Plain ? [.. peers.Select(peer => $"akka.tcp://shop@{peer}")] : [];
        builder.Services.AddAkka("shop", akka =>
        {
            akka.ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
                .WithRemoting(LocalCluster.Host, place.FirstPort + place.Index)
                .WithClustering(new ClusterOptions { SeedNodes = seeds });
            if (kind == Ours)
            {
                akka.WithConsensus(new ConsensusOptions { Name = $"shop-{place.Index}", Peers = peers, DataDirectory = place.Folder })
                    .WithConsensusClustering();
            }

            var props = Props.Create(() => new Answering(place.Index));
            akka.WithSingleton<Answering>(Singleton, props).WithShardRegion<ShardRegion>("entities", _ => props,
                new ShardPerEntity(), new ShardOptions { StateStoreMode = StateStoreMode.DData });
        });
        var app = builder.Build();
        app.MapGet("/up", (ActorSystem system) =>
            Cluster.Cluster.Get(system).State.Members.Count(m => m.Status == Cluster.MemberStatus.Up));
        app.MapGet("/ask/{id}", (string id, ActorRegistry actors, CancellationToken aborted) =>
            (id == Singleton ? actors.Get<Answering>() : actors.Get<ShardRegion>()).Ask<int>(id, aborted));
        return app.RunAsync(UrlOf(place.FirstPort, place.Index));
    }

    private sealed class ShardPerEntity : IMessageExtractor
    {
        public string? EntityId(object message) => message as string;

        public object EntityMessage(object message) => message;

        public string? ShardId(object message) => message as string;

        public string ShardId(string entityId, object? messageHint = null) => entityId;
    }

    private sealed class Answering(int index) : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(index);
    }
}
