using Akka.Cluster.Hosting;
using Akka.Consensus.Seats;
using Akka.Consensus.Seats.Database;
using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Akka.Consensus.Hosting;

/// <summary>Makes the calls on Akka's builder for which <c>AddConsensus</c> stands. Used once.</summary>
internal sealed partial class ReplicaSetup(AkkaConfigurationBuilder akka, IServiceProvider provider, IConfigurationSection section)
{
    private readonly IHostEnvironment _environment = provider.GetRequiredService<IHostEnvironment>();
    private readonly List<Actors> _actors = [.. provider.GetServices<Actors>()];
    private readonly HostSetup _host = HostSetup.Of(akka);
    private readonly ConsensusOptions _options = new();
    private readonly ReplicaOptions _replica = new();
    private SeatTables? _tables;

    public void Apply(Func<IServiceProvider, SeatTables> database, Action<ConsensusOptions>? configure)
    {
        OptionsBinder.Fill(section, _options, _replica);
        configure?.Invoke(_options);

        // Also in development mode, which does not use it, so that a test notices what a deployment would lack.
        if (_actors.Count > 0 && !SqlPlugin.IsPresent)
        {
            throw new ConsensusConfigurationException($"AddConsensusActors needs the package {SqlPlugin.Name}, which stores the events of "
                + "your actors in the database. Reference it in your application.");
        }

        AddCommon();
        if (_replica.Development == true)
            AddForDevelopment();
        else
            AddWithDatabase(database);
        foreach (var actors in _actors)
            actors.Configure(akka, provider);
        if (_actors.Count > 0)
            _tables?.LendSource(akka);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Text}")]
    private static partial void Warn(ILogger log, string text);

    private string Key(string option) => ConfigurationPath.Combine(section.Path, option);

    private void AddCommon()
    {
        // Without actors of the application, a dead letter would only be noise.
        var settings = new Hocon("").Add(SettingNames.SectionKey, section.Path).Add("akka.log-dead-letters", _actors is [] ? false : null);
        akka.AddHocon(settings.ToConfig(), HoconAddMode.Prepend)
            .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLogger<CategoryLogger>())
            .WithConsensusThreads().WithConsensusReadinessCheck();
        if (_replica.Hardened != false)
            akka.WithHardenedSerialization();
    }

    private void AddForDevelopment()
    {
        // The refusal of WithConsensusForDevelopment recommends calls that this application cannot make.
        var key = Key(nameof(_replica.Development));
        DevelopmentEnvironments.Require(_environment.EnvironmentName, key, $"Remove {key} in a deployment.");

        // Akka's journal is in memory by default, but its snapshots would be files in the project.
        _host.AddDefaults("akka.persistence.snapshot-store.plugin = akka.persistence.snapshot-store.inmem");

        // The other options may be those of production, such as its certificates.
        akka.WithClustering().WithConsensusForDevelopment(own =>
        {
            (own.RequestTimeout, own.SessionTimeToLive) = (_options.RequestTimeout, _options.SessionTimeToLive);
            foreach (var (name, create) in _options.StateMachines)
                own.StateMachines.Add(name, create);
            foreach (var (name, value) in _options.OtherKeys.Where(other => other.Key.Split('.')[0] is not ("journal" or "seats" or "tls")))
                own.OtherKeys.Add(name, value);
        });
    }

    private void AddWithDatabase(Func<IServiceProvider, SeatTables> database)
    {
        if (_options.InDatabase == false)
            throw new ConsensusConfigurationException($"AddConsensus needs the database. Remove {Key(nameof(_options.InDatabase))}.");
        _options.InDatabase = true;
        var log = provider.GetRequiredService<ILoggerFactory>().CreateLogger($"{CategoryLogger.Own}.Seat");
        _host.Seat.Log = new SeatLog(line => Warn(log, Security.Printable.Text(new SettingNames(section.Path).In(line))));
        _host.AddDefaults(DevelopmentDefaults.For(_environment, _host.Seat.IsBuild));
        _host.AddDefaults(new Hocon("akka.consensus").Add("seats.application", _environment.ApplicationName).ToConfig());
        AddTables(database);
        _host.Sections.Add(section.Path);
        if (_options.ClientOnly == true && _tables is not null)
        {
            akka.WithConsensus(_options);
            return;
        }

        // A build without a database goes the way of a replica, whose seat it omits.
        _options.ClientOnly = null;
        _replica.Listen(akka, isDevelopment: _host.Seat.IsBuild || DevelopmentEnvironments.Include(_environment.EnvironmentName), Key);
        akka.WithClustering().WithConsensus(_options).WithConsensusClustering();
    }

    private void AddTables(Func<IServiceProvider, SeatTables> database)
    {
        try
        {
            var tables = database(provider);

            // The host checks this too, but would not know that Host is only a default. A client of another file finds no group.
            if (tables.Database == ConsensusDatabase.Sqlite && !_host.Seat.IsBuild && _options.ClientOnly != true)
            {
                SharedSqliteFile.RequireAbsolutePath(tables.ConnectionString, _environment.EnvironmentName);
                SharedSqliteFile.RequireLoopback(_replica.Host?.Trim() ?? "", Key(nameof(_replica.Host)), _environment.EnvironmentName);
            }

            tables.AddTo(akka, _replica, Key);
            _tables = tables;
        }
        catch (Exception failure) when (_host.Seat.IsBuild)
        {
            // A build usually lacks the connection string. The factory of a data source may then throw anything.
            _host.Seat.Omit(failure);
        }
    }

    /// <summary>One call of <c>AddConsensusActors</c>.</summary>
    public sealed record Actors(Action<AkkaConfigurationBuilder, IServiceProvider> Configure);
}
