using Akka.Cluster.Hosting;
using Akka.Consensus.Replication;
using Akka.Consensus.Seats;
using Akka.Hosting;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>Adds Akka.Consensus to an application that has no ActorSystem of its own.</summary>
public static class ConsensusServiceExtensions
{
    private const string UsualSystemName = "consensus";

    private const string SecondSystem = "AddConsensus creates the application's only ActorSystem, so call it once, and do not call "
        + "AddAkka. An application with its own actors calls WithConsensus in AddAkka instead: see docs/start/database.md.";

    /// <summary>
    /// Makes this process a replica of the group in a database. Registers <see cref="IReplicatedLocks"/>, the maps and the health checks,
    /// and serves the probes <c>/consensus/live</c> and <c>/consensus/ready</c>. Call it before you add a hosted service that holds locks.
    /// </summary>
    /// <remarks>
    /// The host fails to start if the section is invalid, if <c>Host</c> is missing outside the environment Development, or if the replica
    /// would listen beyond loopback without TLS and both secrets. Outside Development and Testing, SQLite needs an absolute path and a
    /// loopback <c>Host</c>.
    /// </remarks>
    /// <param name="services">The application's services.</param>
    /// <param name="database">The kind of database.</param>
    /// <param name="connectionString">The same database for all replicas. It must exist. The replicas create their tables.</param>
    /// <param name="section">The keys <c>Host</c>, <c>Port</c>, <c>Maps</c>, <c>Development</c>, <c>CreateTables</c>, <c>TablePrefix</c>
    /// and <c>SystemName</c>, and the properties of <see cref="ConsensusOptions"/>.</param>
    /// <param name="configure">Changes the options after they are read, for example to add state machines.</param>
    public static IServiceCollection AddConsensus(this IServiceCollection services, ConsensusDatabase database, string? connectionString,
        IConfigurationSection section, Action<ConsensusOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(section);
        if (!Enum.IsDefined(database))
            throw new ArgumentOutOfRangeException(nameof(database), database, "There is no such kind of database.");

        // Of several registrations, Akka.Hosting silently uses the last.
        services.AddOptions<ReplicaOptions>()
            .Validate(_ => services.Count(service => service.ServiceType == typeof(AkkaConfigurationBuilder)) == 1, SecondSystem)
            .ValidateOnStart();
        services.AddHealthChecks();
        services.AddReplicatedLocks().AddReplicatedMaps();

        // Before the filter of AllowedHosts, which would refuse a probe that calls the replica's IP address.
        services.Insert(0, ServiceDescriptor.Singleton<IStartupFilter, Probes>());
        var name = section[nameof(ReplicaOptions.SystemName)] is [_, ..] given ? given : UsualSystemName;
        return services.AddAkka(name, (akka, provider) =>
        {
            var (options, replica) = (new ConsensusOptions(), new ReplicaOptions());
            OptionsBinder.Fill(section, options, replica);
            configure?.Invoke(options);
            AddCommon(akka, replica);
            var environment = provider.GetRequiredService<IHostEnvironment>();
            if (replica.Development == true)
            {
                // The refusal of WithConsensusForDevelopment recommends calls that this application cannot make.
                var key = Key(nameof(replica.Development));
                DevelopmentEnvironments.Require(environment.EnvironmentName, key, $"Remove {key} in a deployment.");
                akka.WithConsensusForDevelopment(own => CopyForDevelopment(options, own));
                return;
            }

            if (options.InDatabase == false)
                throw new ConsensusConfigurationException($"AddConsensus needs the database. Remove {Key(nameof(options.InDatabase))}.");
            options.InDatabase = true;

            // The host checks this too, but only after it has asked for the TLS and the secrets that SQLite cannot use.
            if (database == ConsensusDatabase.Sqlite && !HostSetup.Of(akka).Seat.IsBuild)
            {
                SharedSqliteFile.RequireAbsolutePath(connectionString, environment.EnvironmentName);
                SharedSqliteFile.RequireLoopback(replica.Host?.Trim() ?? "", Key(nameof(replica.Host)), environment.EnvironmentName);
            }

            replica.Listen(akka, environment.IsDevelopment(), Key);
            SeatTables.Add(akka, database, connectionString, replica, Key);
            HostSetup.Of(akka).Sections.Add(section.Path);
            akka.WithClustering().WithConsensus(options).WithConsensusClustering();
        });

        string Key(string option) => ConfigurationPath.Combine(section.Path, option);
    }

    private static void AddCommon(AkkaConfigurationBuilder akka, ReplicaOptions replica)
    {
        // The application has no actors, so a dead letter would only be noise.
        var settings = new Hocon("akka").Add("log-dead-letters", false);
        foreach (var map in replica.Maps ?? [])
            settings.Add($"consensus.maps.{SettingValues.Quoted(map)}.strategy", "paxos");
        akka.AddHocon(settings.ToConfig(), HoconAddMode.Prepend).ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
            .WithConsensusThreads().WithConsensusReadinessCheck();
    }

    /// <summary>The other options may be those of production, such as its certificates.</summary>
    private static void CopyForDevelopment(ConsensusOptions from, ConsensusOptions to)
    {
        (to.RequestTimeout, to.SessionTimeToLive) = (from.RequestTimeout, from.SessionTimeToLive);
        foreach (var (name, create) in from.StateMachines)
            to.StateMachines.Add(name, create);
    }
}
