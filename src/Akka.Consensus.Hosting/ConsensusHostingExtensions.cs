using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>Adds Akka.Consensus to an application that uses Akka.Hosting.</summary>
public static class ConsensusHostingExtensions
{
    // On SIGTERM Akka's own hook would end the ActorSystem, and with it the locks, while requests and hosted services still run.
    private const string HostStopsAkka = "akka.coordinated-shutdown.run-by-clr-shutdown-hook = off";

    internal static Config Threads => Consensus.ThreadsConfig().WithFallback(SilentConnections.Config);

    /// <summary>
    /// Registers <see cref="IReplicatedLocks"/>, the registers, the state machines, transactions and the members for injection.
    /// <see cref="WithConsensus(AkkaConfigurationBuilder)"/> configures the ActorSystem.
    /// </summary>
    /// <remarks>
    /// Separate from <c>WithConsensus</c>, because Akka.Hosting configures the ActorSystem after the container is built, when no service
    /// can be added.
    /// </remarks>
    public static IServiceCollection AddReplicatedLocks(this IServiceCollection services)
    {
        SeatLifetime.AddTo(services);
        services.TryAddSingleton(provider => ReplicatedLocks.Get(SystemOf(provider)));
        services.TryAddSingleton(provider => ConsensusRegister.Get(SystemOf(provider)));
        services.TryAddSingleton(provider => ReplicatedStateMachines.Get(SystemOf(provider)));
        services.TryAddSingleton(provider => Transactions.AtomicCommit.Get(SystemOf(provider)));
        services.TryAddSingleton(provider => ConsensusMembers.Get(SystemOf(provider)));
        return services;
    }

    /// <summary>Starts this node's consensus with the ActorSystem, with the settings in HOCON.</summary>
    public static AkkaConfigurationBuilder WithConsensus(this AkkaConfigurationBuilder builder) =>
        builder.WithConsensus(new ConsensusOptions());

    /// <inheritdoc cref="WithConsensus(AkkaConfigurationBuilder, ConsensusOptions)"/>
    public static AkkaConfigurationBuilder WithConsensus(this AkkaConfigurationBuilder builder, Action<ConsensusOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        var options = new ConsensusOptions();
        configure(options);
        return builder.WithConsensus(options);
    }

    /// <summary>
    /// Starts this node's consensus with the ActorSystem: a member if it has a name or an id, otherwise a client. The host fails to
    /// start if a voter's configuration or journal cannot be used, or if it listens beyond its host without TLS and both secrets. Akka's
    /// transport, scheduler, dispatchers and timeouts stay as they are, unless <c>akka.consensus.tls</c> is set: see
    /// <see cref="WithConsensusThreads"/>.
    /// </summary>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="options">Settings that take precedence over HOCON.</param>
    public static AkkaConfigurationBuilder WithConsensus(this AkkaConfigurationBuilder builder, ConsensusOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        var setup = HostSetup.Of(builder);
        _ = Task.Run(Serialization.ConsensusSerializer.CompileCodec);
        builder.AddHocon(options.ToHocon().ToConfig(), HoconAddMode.Prepend);
        setup.AddDefaults(HostStopsAkka);
        if (options.StateMachines.Count > 0)
            builder.AddSetup(new StateMachineSetup(options.StateMachines.AsReadOnly()));
        return builder.StartActors((system, _) =>
        {
            Start(system);
            setup.Seat.Report(system);
        });
    }

    /// <summary>
    /// Replaces the TCP transport, the scheduler, and the internal and remote dispatchers of the whole ActorSystem by those of
    /// <see cref="Consensus.ThreadsConfig"/>, and shortens its connection timeouts by <see cref="SilentConnections.Config"/>. Locks then
    /// outlast an exhausted .NET thread pool. The application's own settings take precedence. It cannot be combined with Akka's own TLS;
    /// <c>akka.consensus.tls</c> selects it without this call.
    /// </summary>
    public static AkkaConfigurationBuilder WithConsensusThreads(this AkkaConfigurationBuilder builder)
    {
        HostSetup.Of(builder).AddDefaults(Threads);
        return builder;
    }

    private static ActorSystem SystemOf(IServiceProvider provider) => provider.GetRequiredService<ActorSystem>();

    private static void Start(ActorSystem system)
    {
        _ = Locks.Witness.SessionRecorder.Of(system);
        var settings = Consensus.Get(system).Settings;
        StopOrder.Register(system);
        if (settings.NodeId.Value.Length == 0)
            return;

        // The ActorSystem may stop much later, after the application's requests and services.
        DependencyResolver.For(system).Resolver.GetService<IHostApplicationLifetime>()?.ApplicationStopping
            .Register(() => Consensus.Get(system).View.IsStopping = true);
        if (settings.Setup.StopsHost)
            HostStop.WhenNodeFails(system);
        if (!system.Settings.HasCluster)
            throw new ConsensusConfigurationException(
                $"'{settings.NodeId}' is configured as a voter, but this ActorSystem is not a member of a cluster. Call WithClustering.");
    }
}
