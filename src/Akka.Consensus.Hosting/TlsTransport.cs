using Akka.Configuration;
using Akka.Hosting;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>Selects our transport if <c>akka.consensus.tls</c> is set, because Akka's does not read that section.</summary>
/// <remarks>
/// The section may be added after <c>WithConsensus</c>, and Akka.Hosting has no step between the end of the configuration and the creation
/// of the ActorSystem. So this is also a hosted service: all of them are constructed before Akka's is started.
/// </remarks>
internal sealed class TlsTransport : IHostedService
{
    public TlsTransport(AkkaConfigurationBuilder? builder = null) => SelectIfNeeded(builder);

    public static void SelectIfNeeded(AkkaConfigurationBuilder? builder)
    {
        if (builder?.Configuration.GetOrElse(Config.Empty).GetString("akka.consensus.tls.certificate", "") is { Length: > 0 })
            builder.WithConsensusThreads();
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
