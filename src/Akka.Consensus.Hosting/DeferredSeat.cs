using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Actors.Seats;
using Akka.Consensus.Core;
using Akka.Consensus.Journal;
using Akka.DependencyInjection;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>
/// Chooses a host's seat when its ActorSystem is created. By then the host has validated its options, and has started the services that
/// precede Akka's, one of which may create the database.
/// </summary>
/// <remarks>
/// Akka.Hosting has no step between the configuration and the creation, so the settings that depend on the seat are computed when they
/// are first read. An application that reads one of them earlier gets the right value, and its seat is chosen at that time.
/// </remarks>
internal sealed class DeferredSeat(AkkaConfigurationBuilder builder, bool isBuild) : Setup
{
    // Microsoft.Extensions.ApiDescription.Server starts the host in this program during a build, to write its OpenAPI document.
    private const string OpenApiGenerator = "GetDocument.Insider";

    private const string NodeIdKey = "akka.consensus.node-id";
    private const string InDatabaseKey = "akka.consensus.in-database";

    // Akka reads this first, so a failed choice leaves no port open and no thread running. The value stays as it is.
    private const string FirstRead = "akka.version";

    // The application may be running while it is built.
    private const string FreePort = "akka.remote.dot-netty.tcp { port = 0, public-port = 0 }";

    private static readonly string[] Texts = [FirstRead, NodeIdKey, "akka.consensus.name", "akka.consensus.data-dir"];

    private readonly Lock _gate = new();
    private Config? _values;
    private volatile Action? _withdraw;
    private IHostApplicationLifetime? _host;
    private string? _omission;

    // The host may have handled a signal while an earlier service started, before the choice could notice it.
    private bool IsHostStopping => _host?.ApplicationStopping.IsCancellationRequested == true;

    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="setup">The set-up, with the builder's present configuration.</param>
    /// <param name="plugins">The setups that concern the database.</param>
    /// <param name="program">The name of the entry assembly.</param>
    public static DeferredSeat AddTo(AkkaConfigurationBuilder builder, SeatSetup setup, ActorSystemSetup plugins, string? program)
    {
        var (present, isBuild) = (builder.Configuration.Value, program == OpenApiGenerator);
        var seat = new DeferredSeat(builder, isBuild);
        builder.AddHocon(DeferredConfig.Of(Values, isBuild ? [.. Texts, InDatabaseKey] : Texts, ["akka.cluster.roles"]),
            HoconAddMode.Prepend);
        builder.AddHocon(isBuild ? FreePort : SeatSetup.ExclusivePort(present), HoconAddMode.Prepend);
        builder.AddSetup(seat);
        return seat;

        // A Lazy would keep a failure, but the application may ask for its ActorSystem again.
        Config Values()
        {
            lock (seat._gate)
                return seat._values ??= seat.Choose(setup, plugins).WithFallback(present).WithFallback(ConfigurationFactory.Default());
        }
    }

    public static IEnumerable<DeferredSeat> Of(AkkaConfigurationBuilder? builder) => builder?.Setups.OfType<DeferredSeat>() ?? [];

    /// <summary>The configuration is complete, and the host is about to start its services.</summary>
    public void Attach(IHostApplicationLifetime? host)
    {
        _host = host;

        // WithRemoting may have followed WithConsensus.
        if (isBuild)
            builder.AddHocon(FreePort, HoconAddMode.Prepend);
    }

    /// <summary>Releases the seat, if it was chosen and no ActorSystem has claimed it.</summary>
    public void Withdraw() => _withdraw?.Invoke();

    /// <summary>Logs what the application should know about the choice.</summary>
    public void Report(ActorSystem system)
    {
        if (_omission is not null)
        {
            system.ConsensusLog().Info("This process generates an OpenAPI document, so it starts without a seat, and gets no lock. {0}",
                _omission);
        }
        else if (Consensus.Get(system).Setup is SeatSetup { Keeper.Plugins.FoundEmptyDatabase: true } && UsesEntityFramework(system))
        {
            system.ConsensusLog().Warning("The database was empty, and now has the tables of Akka.Persistence. EF Core's EnsureCreated "
                + "creates nothing in a database that has a table. If you use it on this database, drop the database, and "
                + "call EnsureCreated before the host starts, between Build() and Run(). Migrations are not affected.");
        }
    }

    private static bool UsesEntityFramework(ActorSystem system) =>
        Type.GetType("Microsoft.EntityFrameworkCore.DbContextOptions, Microsoft.EntityFrameworkCore") is { } options
        && DependencyResolver.For(system).Resolver.GetService<IServiceProviderIsService>()?.IsService(options) == true;

    /// <summary>A build takes a seat if it can, because a hosted service may need a lock to start. But it does not wait.</summary>
    private Config Choose(SeatSetup setup, ActorSystemSetup plugins)
    {
        try
        {
            var chosen = setup.Identify(plugins, waitsForDatabase: () => !isBuild && !IsHostStopping);
            _withdraw = ChosenSeat.WithdrawalOf(new NodeId(chosen.GetString(NodeIdKey)));
            return chosen;
        }
        catch (Exception failure) when (isBuild && failure is JournalException or ConsensusConfigurationException)
        {
            _omission = failure.Message;
            return $"{InDatabaseKey} = off";
        }
    }
}
