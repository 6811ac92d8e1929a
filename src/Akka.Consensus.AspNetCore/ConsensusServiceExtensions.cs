using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using Akka.Consensus.Replication;
using Akka.Hosting;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Consensus.Hosting;

/// <summary>Adds Akka.Consensus to an application that has no ActorSystem of its own.</summary>
[SuppressMessage("ApiDesign", "RS0026", Justification = "The overloads differ in the type of their first, required argument.")]
public static class ConsensusServiceExtensions
{
    private const string UsualSystemName = "consensus";

    private const string SecondSystem = "AddConsensus creates the application's only ActorSystem, so call it once, and do not call "
        + "AddAkka. Add your own actors with AddConsensusActors.";

    private const string NoSystem = "AddConsensusActors adds actors to the ActorSystem of AddConsensus. Call AddConsensus too.";

    /// <summary>
    /// Makes this process a replica of the group in a database. Registers <see cref="IReplicatedLocks"/>, the maps and the health checks,
    /// and serves the probes <c>/consensus/live</c> and <c>/consensus/ready</c>. Call it before you add a hosted service that holds locks.
    /// </summary>
    /// <remarks>
    /// The replicas admit only processes that write to the same database, over mutual TLS. The host fails to start if the section is
    /// invalid. Outside Development and Testing, SQLite needs an absolute path and a loopback <c>Host</c>.
    /// </remarks>
    /// <param name="services">The application's services.</param>
    /// <param name="database">The kind of database.</param>
    /// <param name="connectionString">The same database for all replicas. It must exist. The replicas create their tables.</param>
    /// <param name="section">The keys <c>Host</c>, <c>Port</c>, <c>Development</c>, <c>CreateTables</c>, <c>TablePrefix</c>,
    /// <c>Hardened</c> and <c>SystemName</c>, the properties of <see cref="ConsensusOptions"/>, and all keys of <c>akka.consensus</c>, such
    /// as <c>Client:MaxQueries</c>.</param>
    /// <param name="configure">Changes the options after they are read, for example to add state machines.</param>
    public static IServiceCollection AddConsensus(this IServiceCollection services, ConsensusDatabase database, string? connectionString,
        IConfigurationSection section, Action<ConsensusOptions>? configure = null)
    {
        if (!Enum.IsDefined(database))
            throw new ArgumentOutOfRangeException(nameof(database), database, "There is no such kind of database.");
        return Add(services, _ => new SeatTables(database, connectionString), section, configure);
    }

    /// <summary>
    /// Like the overload with a connection string, but takes all connections from a data source, as a login with tokens needs.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="dataSource">A data source of one of the drivers of <see cref="ConsensusDatabase"/>. Dispose of it after the host has
    /// stopped.</param>
    /// <param name="section">The settings.</param>
    /// <param name="configure">Changes the options after they are read, for example to add state machines.</param>
    public static IServiceCollection AddConsensus(this IServiceCollection services, DbDataSource dataSource, IConfigurationSection section,
        Action<ConsensusOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(dataSource);
        return services.AddConsensus(_ => dataSource, section, configure);
    }

    /// <summary>
    /// Like the overload with a connection string, but takes all connections from a data source among the services, such as Aspire's.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="dataSource">Returns a data source of one of the drivers of <see cref="ConsensusDatabase"/>. It is called once, and not
    /// in development mode.</param>
    /// <param name="section">The settings.</param>
    /// <param name="configure">Changes the options after they are read, for example to add state machines.</param>
    public static IServiceCollection AddConsensus(this IServiceCollection services, Func<IServiceProvider, DbDataSource> dataSource,
        IConfigurationSection section, Action<ConsensusOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(dataSource);
        return Add(services, provider => SeatTables.Of(dataSource(provider)), section, configure);
    }

    /// <summary>
    /// Hands out the builder of the ActorSystem that <c>AddConsensus</c> creates, for shard regions, singletons, serializers and
    /// participants. Call it any number of times, before or after <c>AddConsensus</c>. The callbacks run in order, after our own calls.
    /// </summary>
    /// <remarks>
    /// Persistent actors store their events in the database of <c>AddConsensus</c>, or in memory in development mode. The host fails to
    /// start unless the application references the package Akka.Persistence.Sql. Serialization is hardened, so give the messages between
    /// replicas a serializer, such as <see cref="JsonSerializerExtensions.WithJsonSerializer"/>.
    /// </remarks>
    /// <param name="services">The application's services.</param>
    /// <param name="configure">Gets the builder and the services. It must not resolve the ActorSystem, or a service that needs it.</param>
    public static IServiceCollection AddConsensusActors(this IServiceCollection services,
        Action<AkkaConfigurationBuilder, IServiceProvider> configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configure);
        services.AddOptions<ReplicaOptions>()
            .Validate(_ => services.Any(service => !service.IsKeyedService && service.ImplementationType == typeof(Probes)), NoSystem)
            .ValidateOnStart();
        return services.AddSingleton(new ReplicaSetup.Actors(configure));
    }

    private static IServiceCollection Add(IServiceCollection services, Func<IServiceProvider, SeatTables> database,
        IConfigurationSection section, Action<ConsensusOptions>? configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(section);

        // Of several registrations, Akka.Hosting silently uses the last.
        services.AddOptions<ReplicaOptions>()
            .Validate(_ => services.Count(service => service.ServiceType == typeof(AkkaConfigurationBuilder)) == 1, SecondSystem)
            .ValidateOnStart();
        services.AddHealthChecks();
        services.AddReplicatedLocks().AddReplicatedMaps();

        // Before the filter of AllowedHosts, which would refuse a probe that calls the replica's IP address.
        services.Insert(0, ServiceDescriptor.Singleton<IStartupFilter, Probes>());
        var name = section[nameof(ReplicaOptions.SystemName)] is [_, ..] given ? given : UsualSystemName;
        return services.AddAkka(name, (akka, provider) => new ReplicaSetup(akka, provider, section).Apply(database, configure));
    }
}
