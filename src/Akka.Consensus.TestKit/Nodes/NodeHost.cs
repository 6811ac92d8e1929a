using Akka.Actor;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.TestKit.Nodes;

/// <summary>Builds the generic host of one node around the application's own set-up.</summary>
internal static class NodeHost
{
    // Akka's throttle hides the end of a connection, so only these timeouts end one whose node has exited behind a blackhole.
    private const string Defaults = $$"""
        akka.stdout-loglevel = OFF
        akka.cluster { {{LocalGroup.Membership}} }
        akka.remote {
          handshake-timeout = 3s, dot-netty.tcp.connection-timeout = 3s
          transport-failure-detector { heartbeat-interval = 1s, acceptable-heartbeat-pause = 5s }
        }
        """;

    /// <param name="group">The ports and folders.</param>
    /// <param name="options">The application's set-up.</param>
    /// <param name="index">The node.</param>
    /// <param name="joins">Whether a cluster exists. The first seed node would form another one if it reached nobody.</param>
    /// <param name="prepare">Called before anything else is started in the ActorSystem.</param>
    public static IHost Build(LocalGroup group, TestClusterOptions options, int index, bool joins, Func<ActorSystem, Task> prepare)
    {
        var role = new RoleName(LocalGroup.IdOf(index));
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddSingleton<IHostLifetime, NoSignals>().AddReplicatedLocks().AddAkka(options.SystemName, akka =>
        {
            akka.StartActors((system, _) => prepare(system));
            group.Persistence.AddTo(akka);

            // Twice, because the application's calls may need these settings, and may replace them or the roles.
            Place(akka.WithActorRefProvider(ProviderSelection.Cluster.Instance), group, options, index);
            akka.AddHocon(Defaults, HoconAddMode.Prepend).ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory());
            options.ConfigureAkka?.Invoke(role, akka);
            Place(akka, group, options, index);
            akka.AddHocon($"akka.cluster.seed-nodes = [{(joins ? group.SeedsWithout(index) : group.Seeds)}]", HoconAddMode.Prepend);
        });
        options.ConfigureServices?.Invoke(role, builder.Services);
        return builder.Build();
    }

    private static void Place(AkkaConfigurationBuilder akka, LocalGroup group, TestClusterOptions options, int index) => akka
        .AddHocon($"akka.remote {group.RemoteOf(index)}\n{FailingDisk.Hocon}", HoconAddMode.Prepend)
        .WithConsensus(new ConsensusOptions
        {
            NodeId = index < options.Voters ? LocalGroup.IdOf(index) : "",
            Members = [.. Enumerable.Range(0, options.Voters).Select(LocalGroup.IdOf)],
            DataDirectory = group.DataOf(index),
        });

    /// <summary>The usual lifetime would take over the test runner's Ctrl+C.</summary>
    private sealed class NoSignals : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
