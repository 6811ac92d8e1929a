using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Cluster.Hosting;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests;

/// <summary>
/// The base of specs and fixtures that need a folder, ports, ActorSystems or hosts. Disposal aborts what still runs, because a graceful
/// shutdown takes seconds, and deletes the folder.
/// </summary>
public abstract class TestBed : IAsyncLifetime
{
    /// <summary>Lets sessions, calls and writes outlast a stall and an election. A test that expects a timeout sets its own.</summary>
    public const string LongTimeouts = """
        akka.consensus { client.request-timeout = 30s, client.session-ttl = 60s, journal.circuit-breaker.call-timeout = 5m }
        akka.coordination.lease.consensus.lease-operation-timeout = 30s

        """;

    /// <summary>Prints nothing, for tests that cause errors on purpose. A <see cref="RecordedLog"/> still gets them.</summary>
    public const string Silent = "akka { loggers = [], stdout-loglevel = OFF }\n";

    /// <summary>Without this, disposing of an aborted system waits for shutdown phases to time out.</summary>
    protected const string AbruptEnd = "akka.coordinated-shutdown.run-by-actor-system-terminate = off\n";

    private const string BaseHocon = LongTimeouts + $$"""
        akka {
          loglevel = WARNING
          actor.provider = cluster
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
          cluster { log-info = off, downing-provider-class = "", {{LocalGroup.Swift}} }
          coordinated-shutdown.run-by-clr-shutdown-hook = off
        }

        """;

    private readonly Lazy<string> _folder = new(() => Directory.CreateTempSubdirectory("akka-consensus-").FullName);
    private readonly Lazy<int> _firstPort = new(() => FreePorts.Take(5));
    private readonly ConcurrentQueue<ActorSystem> _systems = [];
    private readonly ConcurrentQueue<IHost> _hosts = [];
    private readonly ConcurrentDictionary<string, bool> _pools = [];

    public string Folder => _folder.Value;

    /// <summary>In the order of their creation, with those that have stopped.</summary>
    public IReadOnlyList<IHost> Hosts => [.. _hosts];

    /// <summary>The first of five consecutive ports.</summary>
    protected int FirstPort => _firstPort.Value;

    /// <summary>These settings, over those of a member on any port that has long timeouts, joins quickly and downs nobody.</summary>
    public static Config BaseConfig(string hocon) => ConfigurationFactory.ParseString(BaseHocon + hocon);

    public virtual Task InitializeAsync() => Task.CompletedTask;

    public virtual async Task DisposeAsync()
    {
        await Task.WhenAll(_systems.Concat(_hosts.Select(host => host.System())).Select(LocalGroup.AbortAsync));
        foreach (var host in _hosts)
            host.Dispose();
        if (!_folder.IsValueCreated)
            return;

        await UntilNoFileIsOpenAsync();

        // A statement that a plugin has already queued may still open its database. It does not find the former path.
        Directory.Move(Folder, $"{Folder}-ended");
        Directory.Delete($"{Folder}-ended", recursive: true);
    }

    /// <summary>The connection string of a SQLite database in the folder. It has a pool, as in an application.</summary>
    protected string SqliteDatabase(string name = "application")
    {
        var connection = $"Data Source={Folder}/{name}.db";
        _pools[connection] = true;
        return connection;
    }

    /// <summary>Empties the pools of <see cref="SqliteDatabase"/>, and fails if any other file in the folder stays open.</summary>
    /// <remarks>An ActorSystem's termination does not wait for the statements of its plugins, so this does.</remarks>
    protected Task UntilNoFileIsOpenAsync() => UntilAsync(() =>
    {
        foreach (var pool in _pools.Keys)
        {
            using var connection = new SqliteConnection(pool);
            SqliteConnection.ClearPool(connection);
        }

        return OpenFiles.Below(Folder).Count == 0;
    }, () => $"Windows cannot delete the open files {string.Join(", ", OpenFiles.Below(Folder))}");

    protected ActorSystem StartSystem(string name, Config config, Setup? setup = null)
    {
        var bootstrap = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config));
        var system = ActorSystem.Create(name, setup is null ? bootstrap : bootstrap.And(setup));
        _systems.Enqueue(system);
        return system;
    }

    /// <summary>Starts a host. The test may stop it, but must not dispose of it.</summary>
    protected async Task<IHost> StartHostAsync(IHost host)
    {
        host.Services.GetRequiredService<AkkaConfigurationBuilder>().AddHocon(AbruptEnd, HoconAddMode.Prepend);
        _hosts.Enqueue(host);
        await host.StartAsync();
        return host;
    }

    /// <summary>Starts a member with Akka's defaults, downing included.</summary>
    /// <param name="configure">Adds to those defaults.</param>
    /// <param name="place">Its port, counted from <see cref="FirstPort"/>.</param>
    /// <param name="seed">The place of its seed node.</param>
    /// <param name="before">Registers services before Akka's.</param>
    protected Task<IHost> StartMemberAsync(Action<AkkaConfigurationBuilder> configure, int place = 0, int seed = 0,
        Action<IServiceCollection>? before = null) => StartHostAsync(TestHost.Build(builder =>
    {
        before?.Invoke(builder.Services);
        builder.Services.AddShop(akka => configure(akka.AddHocon(Silent, HoconAddMode.Prepend).WithRemoting("127.0.0.1", FirstPort + place)
            .WithClustering(new ClusterOptions { SeedNodes = [ShopAt(seed)] })));
    }));

    /// <summary>The address of the host at a place.</summary>
    protected string ShopAt(int place) => $"akka.tcp://shop@127.0.0.1:{FirstPort + place}";
}
