using Akka.Actor;
using Akka.Consensus.Hosting;
using Akka.Event;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Tests;

/// <summary>Builds generic hosts, without starting them, and looks into them.</summary>
internal static class TestHost
{
    /// <summary>Development mode refuses the default environment, Production.</summary>
    public static HostApplicationBuilderSettings Settings => new() { EnvironmentName = "Testing" };

    public static IHost Build(Action<HostApplicationBuilder> configure)
    {
        var builder = Host.CreateEmptyApplicationBuilder(Settings);
        configure(builder);
        return builder.Build();
    }

    /// <summary>A host with one ActorSystem that logs only errors and downs nobody.</summary>
    public static IHost Create(Action<AkkaConfigurationBuilder> configure, Action<IServiceCollection>? services = null) => Build(builder =>
    {
        builder.Services.AddShop(akka =>
        {
            configure(akka.AddHocon("akka.loglevel = ERROR", HoconAddMode.Prepend));
            akka.AddHocon("""
                akka.cluster { log-info = off, downing-provider-class = "" }
                akka.coordinated-shutdown.run-by-clr-shutdown-hook = off
                """, HoconAddMode.Prepend);
        });
        services?.Invoke(builder.Services);
    });

    /// <summary>Adds an ActorSystem whose log is recorded, its locks, and health checks.</summary>
    public static void AddShop(this IServiceCollection services, Action<AkkaConfigurationBuilder> configure, RecordedLog? log = null)
    {
        log ??= new RecordedLog();
        services.AddSingleton(log).AddReplicatedLocks()
            .AddAkka("shop", akka => configure(akka.WithActors((system, _) => log.Events.Listen(system)))).AddHealthChecks();
    }

    /// <summary>Returns the configuration that a host's ActorSystem would get.</summary>
    public static Akka.Configuration.Config ConfigurationOf(Action<AkkaConfigurationBuilder> configure)
    {
        using var host = Create(configure);
        return HostSetup.Of(host.Services.GetRequiredService<AkkaConfigurationBuilder>()).Open();
    }

    public static ActorSystem System(this IHost host) => host.Services.GetRequiredService<ActorSystem>();

    public static RecordedLog Log(this IHost host) => host.Services.GetRequiredService<RecordedLog>();

    /// <summary>Its warnings and errors, without those of Akka.Cluster, which warns of a late heartbeat on a busy machine.</summary>
    public static IEnumerable<string> Problems(this IHost host) =>
        host.Log().Lines(e => e is Warning or Error && e.LogClass.Assembly != typeof(Cluster.Cluster).Assembly);

    /// <summary>A quorum counts as lost only if a tick has seen it, and each tick sets the flag again.</summary>
    public static Task UntilQuorumIsSeenAsync(this IHost host)
    {
        var view = Consensus.Get(host.System()).View;
        view.LacksQuorum = true;
        return UntilAsync(() => !view.LacksQuorum);
    }
}
