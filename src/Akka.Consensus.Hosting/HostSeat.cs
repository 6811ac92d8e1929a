using System.Reflection;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats;
using Akka.DependencyInjection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>
/// Chooses a host's seat when its ActorSystem is created. By then the host has validated its options, and has started the services that
/// precede Akka's, one of which may create the database.
/// </summary>
internal sealed class HostSeat
{
    // Microsoft.Extensions.ApiDescription.Server starts the host in this program during a build, to write its OpenAPI document.
    private const string OpenApiGenerator = "GetDocument.Insider";

    // The application may be running while it is built.
    private const string FreePort = "akka.remote.dot-netty.tcp { port = 0, public-port = 0 }";

    // Without a seat it has no key either, so it must not listen beyond its host.
    private const string NoSeat = $$"""
        akka.remote.dot-netty.tcp { hostname = 127.0.0.1, public-hostname = 127.0.0.1 }
        akka.consensus { in-database = off, journal { journal-plugin-id = "", snapshot-plugin-id = "" } }
        {{FreePort}}
        """;

    private volatile OwnSeat? _opened;
    private string? _omission;

    /// <summary>The name of the entry assembly.</summary>
    public string? Program { get; set; } = Assembly.GetEntryAssembly()?.GetName().Name;

    /// <summary>Null until the choice. The host owns it until its ActorSystem claims it.</summary>
    public OwnSeat? Opened => _opened;

    public IHostApplicationLifetime? Host { get; set; }

    /// <summary>Null for the standard output.</summary>
    public SeatLog? Log { get; set; }

    /// <summary>Whether the host runs only for a build, in whatever environment that has.</summary>
    public bool IsBuild => Program == OpenApiGenerator;

    // The host may have handled a signal while an earlier service started, before the choice could notice it.
    private bool IsHostStopping => Host?.ApplicationStopping.IsCancellationRequested == true;

    /// <summary>A build takes a seat if it can, because a hosted service may need a lock to start. But it does not wait.</summary>
    /// <param name="setup">The set-up, with the complete configuration.</param>
    /// <param name="plugins">The setups that concern the database.</param>
    /// <param name="check">Throws if this process must not vote.</param>
    /// <returns>The settings that depend on the seat.</returns>
    public Config Choose(SeatSetup setup, ActorSystemSetup plugins, Action check)
    {
        if (_omission is not null)
            return NoSeat;
        try
        {
            check();
            plugins = Log is null ? plugins : plugins.And(Log);
            var chosen = setup.Identify(_opened = setup.OpenSeat(plugins, waitsForDatabase: () => !IsBuild && !IsHostStopping));
            return IsBuild ? chosen.WithFallback(FreePort) : chosen;
        }
        catch (Exception failure) when (IsBuild && failure is JournalException or ConsensusConfigurationException)
        {
            Omit(failure);
            return NoSeat;
        }
    }

    /// <summary>Lets a build go on without a seat.</summary>
    public void Omit(Exception reason) => _omission = Security.SecretText.Hide(reason.Message);

    /// <summary>Logs what the application should know about the choice.</summary>
    public void Report(ActorSystem system)
    {
        if (_omission is not null)
        {
            system.ConsensusLog().Info("This process generates an OpenAPI document, so it starts without a seat, and gets no lock. {0}",
                _omission);
        }
        else if (Consensus.Get(system).Setup is SeatSetup { Keeper.Database.Journal.WasEmpty: true } && UsesEntityFramework(system))
        {
            system.ConsensusLog().Warning("The database was empty, and now has the tables of Akka.Persistence. EF Core's EnsureCreated "
                + "creates nothing in a database that has a table. If you use it on this database, drop the database, and "
                + "call EnsureCreated before the host starts, between Build() and Run(). Migrations are not affected.");
        }
    }

    private static bool UsesEntityFramework(ActorSystem system) =>
        Type.GetType("Microsoft.EntityFrameworkCore.DbContextOptions, Microsoft.EntityFrameworkCore") is { } options
        && DependencyResolver.For(system).Resolver.GetService<IServiceProviderIsService>()?.IsService(options) == true;
}
