using Akka.Actor;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.TestKit.Nodes;

/// <summary>Builds the generic host of one node around the application's own set-up.</summary>
internal static class NodeHost
{
    public static IHost Build(LocalGroup group, TestClusterOptions options, int index)
    {
        var role = new RoleName(LocalGroup.IdOf(index));
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddSingleton<IHostLifetime, NoSignals>().AddReplicatedLocks().AddAkka(options.SystemName, akka =>
        {
            // Twice, because the application's calls may need these settings, and may replace them or the roles.
            Place(akka.WithActorRefProvider(ProviderSelection.Cluster.Instance), group, options, index);
            akka.AddHocon($"akka.cluster {{ {LocalGroup.Membership} }}", HoconAddMode.Prepend)
                .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory());
            options.ConfigureAkka?.Invoke(role, akka);
            Place(akka, group, options, index);
        });
        options.ConfigureServices?.Invoke(role, builder.Services);
        return builder.Build();
    }

    private static void Place(AkkaConfigurationBuilder akka, LocalGroup group, TestClusterOptions options, int index) => akka
        .AddHocon($"akka.remote {group.RemoteOf(index)}\nakka.cluster.seed-nodes = [{group.Seeds}]\n{FailingDisk.Hocon}",
            HoconAddMode.Prepend)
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
