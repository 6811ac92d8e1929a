using System.Reflection;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Actors.Seats;
using Akka.Consensus.Actors.Setups;
using Akka.Consensus.Journal.Plugin;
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
        services.AddHostedService<TlsTransport>().AddHostedService<SeatLifetime>();
        services.TryAddSingleton(provider => ReplicatedLocks.Get(SystemOf(provider)));
        services.TryAddSingleton(provider => ConsensusRegister.Get(SystemOf(provider)));
        services.TryAddSingleton(provider => ReplicatedStateMachines.Get(SystemOf(provider)));
        services.TryAddSingleton(provider => Transactions.AtomicCommit.Get(SystemOf(provider)));
        services.TryAddSingleton(provider => ConsensusMembers.Get(SystemOf(provider)));
        return services;
    }

    /// <summary>
    /// Starts this node's consensus with the ActorSystem, with the settings in HOCON. Call it after <c>WithClustering</c>.
    /// </summary>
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
    /// Starts this node's consensus with the ActorSystem: a member if it has a name or an id, otherwise a client. Call it after
    /// <c>WithClustering</c>, because it adds a voter's roles to those set there. The host fails to start if a voter's configuration or
    /// journal cannot be used. Akka's transport, scheduler, dispatchers and timeouts stay as they are, unless <c>akka.consensus.tls</c>
    /// is set: see <see cref="WithConsensusThreads"/>.
    /// </summary>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="options">Settings that take precedence over HOCON.</param>
    public static AkkaConfigurationBuilder WithConsensus(this AkkaConfigurationBuilder builder, ConsensusOptions options) =>
        builder.WithConsensus(options, program: Assembly.GetEntryAssembly()?.GetName().Name);

    internal static AkkaConfigurationBuilder WithConsensus(this AkkaConfigurationBuilder builder, ConsensusOptions options, string? program)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(options);
        _ = Task.Run(Serialization.ConsensusSerializer.CompileCodec);
        builder.AddHocon(options.ToHocon().ToConfig(), HoconAddMode.Prepend);
        builder.AddHocon(Consensus.DefaultConfig(), HoconAddMode.Append);
        builder.AddHocon(HostStopsAkka, HoconAddMode.Append);
        TlsTransport.SelectIfNeeded(builder);

        // A seat gets only the setups that concern its database. Others may refer to the application's services.
        var plugins = ActorSystemSetup.Create([.. builder.Setups.Where(setup => setup is StatementInterceptor
            || setup.GetType().Name.EndsWith("DataOptionsSetup", StringComparison.Ordinal))]);
        var node = NodeSetup.Of(builder.Configuration.GetOrElse(Config.Empty));
        var seat = node is SeatSetup seated ? DeferredSeat.AddTo(builder, seated, plugins, program) : null;
        if (seat is null && node.Identify(plugins) is { IsEmpty: false } roles)
            builder.AddHocon(roles, HoconAddMode.Prepend);
        if (options.StateMachines.Count > 0)
            builder.AddSetup(new StateMachineSetup(options.StateMachines.AsReadOnly()));
        return builder.StartActors((system, _) =>
        {
            Start(system);
            seat?.Report(system);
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
        ArgumentNullException.ThrowIfNull(builder);
        return builder.AddHocon(Consensus.ThreadsConfig(), HoconAddMode.Append).AddHocon(SilentConnections.Config, HoconAddMode.Append);
    }

    /// <summary>A constructor that takes the locks creates the ActorSystem, possibly before <see cref="TlsTransport"/> is made.</summary>
    private static ActorSystem SystemOf(IServiceProvider provider)
    {
        TlsTransport.SelectIfNeeded(provider.GetService<AkkaConfigurationBuilder>());
        return provider.GetRequiredService<ActorSystem>();
    }

    /// <summary>Throws if a node with an id lacks the roles of a voter. Otherwise it would silently run as a client.</summary>
    private static void Start(ActorSystem system)
    {
        _ = Locks.Witness.SessionRecorder.Of(system);
        var settings = Consensus.Get(system).Settings;
        StopOrder.Check(system);
        if (settings.NodeId.Value.Length == 0)
            return;
        UnreadSecrets.Check(system);

        // The ActorSystem may stop much later, after the application's requests and services.
        DependencyResolver.For(system).Resolver.GetService<IHostApplicationLifetime>()?.ApplicationStopping
            .Register(() => Consensus.Get(system).View.IsStopping = true);
        if (settings.Setup.StopsHost)
            HostStop.WhenNodeFails(system);
        if (!system.Settings.HasCluster)
            throw new ConsensusConfigurationException(
                $"'{settings.NodeId}' is configured as a voter, but this ActorSystem is not a member of a cluster. Call WithClustering.");
        if (!Cluster.Cluster.Get(system).SelfRoles.Contains(settings.Role))
        {
            throw new ConsensusConfigurationException(
                $"'{settings.NodeId}' is configured as a voter, but lacks the cluster role '{settings.Role}'. "
                + "Call WithConsensus after WithClustering, which sets the roles.");
        }
    }
}
