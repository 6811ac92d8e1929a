using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Replication;

/// <summary>Adds the maps to a generic host whose services include the ActorSystem.</summary>
public static class ReplicatedMapsServiceExtensions
{
    /// <summary>
    /// Registers <see cref="ReplicatedMaps"/>, and each <see cref="IReplicatedMap"/> as a keyed service under its name. Checks the
    /// maps' settings and starts a voter's copies with the host, whether or not anything injects them.
    /// </summary>
    public static IServiceCollection AddReplicatedMaps(this IServiceCollection services)
    {
        services.TryAddSingleton(provider => ReplicatedMaps.Get(provider.GetRequiredService<ActorSystem>()));
        services.TryAddKeyedSingleton(KeyedService.AnyKey,
            (provider, name) => provider.GetRequiredService<ReplicatedMaps>().Get($"{name}"));
        return services.AddHostedService(provider => new Starter(provider));
    }

    /// <summary>Starts the maps after the ordinary hosted services, one of which starts the ActorSystem.</summary>
    private sealed class Starter(IServiceProvider provider) : IHostedLifecycleService
    {
        public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StartedAsync(CancellationToken cancellationToken)
        {
            _ = provider.GetRequiredService<ReplicatedMaps>();
            return Task.CompletedTask;
        }

        public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
