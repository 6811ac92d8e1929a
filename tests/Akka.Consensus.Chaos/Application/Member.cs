using System.Globalization;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Routing;
using Akka.Cluster.Sharding;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;
using Akka.Remote;
using Akka.Remote.Hosting;
using Akka.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Akka.Consensus.Chaos.Application;

/// <summary>One process of the application, set up as in the README. It reads the driver's commands from its standard input.</summary>
internal sealed class Member(Layout layout, int index)
{
    public const string Command = "member";

    private const string RouteePath = "/user/routee";
    private const string Journal = """
        akka.persistence.journal {
          plugin = "akka.persistence.journal.sql"
          sql { provider-name = "SQLite.MS", connection-string = "Data Source=events.db", auto-initialize = on }
          sql.replay-filter.mode = off
        }
        """;

    private const string ShortSessions = """
        akka.consensus.client.session-ttl = 4s
        akka.cluster.failure-detector.acceptable-heartbeat-pause = 2s
        """;

    public async Task RunAsync()
    {
        // The members have their own addresses, but share one SQLite file, which only a test may do.
        var builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = layout.UsesSqlite ? "Testing" : null });
        builder.Logging.AddSimpleConsole(o => (o.SingleLine, o.TimestampFormat) = (true, "HH:mm:ss.fff "))
            .AddFilter("Microsoft.Extensions.Diagnostics", LogLevel.None);
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka(Layout.SystemName, akka => AddActors(AddCluster(akka)));
        if (layout.HasLeases)
            builder.Services.AddReplicatedLocks().AddLockedWorker<RecordingWorker>(RecordingWorker.Name);
        if (layout.HasLeases && layout.Partitions > 0)
            builder.Services.AddSingleton(layout).AddPartitionedWorker<PartitionRecorder>(PartitionRecorder.Name, layout.Partitions);
        using var host = builder.Build();
        await host.StartAsync();

        var system = (ExtendedActorSystem)host.Services.GetRequiredService<ActorSystem>();
        var prober = system.ActorOf(Props.Create<Prober>(layout, Routes(system), host.Services.GetRequiredService<HealthCheckService>()));
        var bank = layout.HasBank ? new Bank(system) : null;
        bank?.Open(CommitProtocol.TwoPhase, CommitProtocol.PaxosCommit);
        new Thread(() => ExecuteCommands(system, prober, bank)) { IsBackground = true }.Start();
        if (layout.HasLeases)
            _ = RecordLostSessionAsync(system);
        if (layout.HasSeats)
            _ = new Ledger(system, layout).RunAsync(host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping);
        await host.WaitForShutdownAsync();
    }

    private static Task RecordLostSessionAsync(ActorSystem system) =>
        ReplicatedLocks.Get(system).Get($"process/{Guid.NewGuid()}").RunWhileHeldAsync(async (_, lost) =>
        {
            await Task.Delay(Timeout.Infinite, lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            new SessionLost().Write();
        });

    private static async Task LockAsync(IReplicatedLocks locks, string name)
    {
        var leader = (await locks.GetStatusAsync()).Leader;
        await locks.Get(name).AcquireAsync();
        new Locked(name, leader).Write();
    }

    private static void ExecuteCommands(ExtendedActorSystem system, IActorRef prober, Bank? bank)
    {
        while (Console.ReadLine() is { } line)
        {
            switch (line.Split(' '))
            {
                case ["request", .. var actors]:
                    prober.Tell(new Prober.RequestOnce(actors));
                    break;
                case ["starve", var until]:
                    var end = double.Parse(until, CultureInfo.InvariantCulture);
                    for (var i = 0; i < 500; i++)
                        ThreadPool.QueueUserWorkItem(_ => Thread.Sleep(TimeSpan.FromSeconds(Math.Max(0, end - Record.Now))));
                    break;
                case ["chase", .. var actors]:
                    prober.Tell(new Prober.RequestOnce(actors, IsUrgent: true));
                    break;
                case ["quiet", var isQuiet]:
                    prober.Tell(new Prober.Quiet(bool.Parse(isQuiet)));
                    break;
                case ["lock", var name]:
                    _ = LockAsync(ReplicatedLocks.Get(system), name);
                    break;
                case ["count", var seconds]:
                    var timeout = TimeSpan.FromSeconds(double.Parse(seconds, CultureInfo.InvariantCulture));
                    _ = Ledger.CountAsync(system, timeout, CancellationToken.None);
                    break;
                case ["open", var protocol]:
                    bank!.Open(Enum.Parse<CommitProtocol>(protocol));
                    break;
                case ["broken", var account, var until]:
                    bank!.TransferToBroken(account, double.Parse(until, CultureInfo.InvariantCulture));
                    break;
                case ["transfer", var first, var second, var until]:
                    bank!.TransferUntilCommitted(first, second, double.Parse(until, CultureInfo.InvariantCulture));
                    break;
                case ["audit", .. var scope]:
                    _ = bank!.AuditAsync(withDormant: scope is ["all"]);
                    break;
                case ["load", var protocol, .. var words]:
                    var numbers = Array.ConvertAll(words, word => double.Parse(word, CultureInfo.InvariantCulture));
                    _ = bank!.LoadAsync(Enum.Parse<CommitProtocol>(protocol), (int)numbers[0], (int)numbers[1], numbers[2]);
                    break;
                case ["bulk", var address]:
                    system.ActorSelection(address + RouteePath).Tell(new byte[50_000]);
                    break;
                case ["quarantine", var address]:
                    var other = Cluster.Cluster.Get(system).State.Members.Single(m => $"{m.Address}" == address);
                    ((IRemoteActorRefProvider)system.Provider).Quarantine(other.Address, other.UniqueAddress.Uid);
                    break;
            }
        }
    }

    private AkkaConfigurationBuilder AddCluster(AkkaConfigurationBuilder akka)
    {
        akka.ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
            .AddHocon("akka { log-dead-letters = off, cluster.sharding.distributed-data.durable.keys = [] }", HoconAddMode.Prepend)
            .AddHocon($"akka.cluster.sharding.handoff-timeout = {layout.HandOffTimeout}s", HoconAddMode.Prepend)
            .AddHocon($"akka.cluster.sharded-daemon-process.sharding.handoff-timeout = {layout.HandOffTimeout}s", HoconAddMode.Prepend)
            .AddHocon($"akka.cluster.split-brain-resolver.stable-after = {layout.StableAfter}s", HoconAddMode.Prepend)
            .WithRemoting(Layout.HostOf(index), layout.HasStandaloneVoters ? 0 : Layout.Port);
        if (layout.IsPersistent)
            akka.AddHocon(Journal, HoconAddMode.Prepend).AddHocon(Persistence.Sql.SqlPersistence.DefaultConfiguration, HoconAddMode.Append);
        var seeds = layout.Replicas.Where(_ => layout.IsPlain || layout.HasSeeds).Select(Layout.AddressOf);
        akka.WithClustering(new ClusterOptions { SeedNodes = [.. seeds] });
        if (layout.IsPlain)
            return akka;
        var (connection, provider) = layout.UsesSqlite
            ? ($"Data Source={Layout.SqliteName}", "SQLite.MS")
            : ($"Host={Layout.DatabaseHost};Username=postgres;Database={layout.DatabaseName}", "PostgreSQL");

        // In transaction mode, a reset would reach the session of another client.
        if (layout.HasStandby)
            connection += ";No Reset On Close=true";
        if (layout.HasSeats)
            akka.WithSqlPersistence(connection, provider).AddHocon(Ledger.Settings, HoconAddMode.Prepend);
        if (layout.HasShortSessions)
            akka.AddHocon(ShortSessions, HoconAddMode.Prepend);
        var options = Options();
        options.WitnessDirectory = layout.ProvesExits ? Layout.WitnessDirectoryOf(Environment.CurrentDirectory, index) : null;
        akka.WithConsensus(options).WithConsensusReadinessCheck();
        if (layout.HasLeases)
            akka.WithConsensusClustering();
        if (layout.HasBank)
            Bank.AddTo(akka, layout.HasSeats ? connection : null);
        return layout.HasOurTransport ? akka.WithConsensusThreads() : akka;
    }

    private ConsensusOptions Options()
    {
        if (layout.HasSeats)
        {
            return new ConsensusOptions
            {
                InDatabase = true,
                TakeoverWait = TimeSpan.FromSeconds(layout.TakeoverWait),
                DataDirectory = layout.SharesFolder ? "node" : $"node-{index}",
                AllowPlaintext = true,
            };
        }

        var voters = Enumerable.Range(0, Layout.Voters).ToList();
        if (layout.HasStandaloneVoters)
        {
            return new ConsensusOptions
            {
                ContactPoints = [.. voters.Select(i => $"akka.ssl.tcp://consensus@{Layout.HostOf(i)}:{Layout.Port}")],
                Environment = "test",
                Tls = new ConsensusTlsOptions { Certificate = StandaloneVoters.Certificate, Authority = StandaloneVoters.Authority },
            };
        }

        var nodes = Enumerable.Range(0, layout.HasSeeds ? 0 : Layout.Voters + layout.Learners);
        var options = new ConsensusOptions { Peers = [.. nodes.Select(i => $"{Layout.HostOf(i)}:{Layout.Port}")], AllowPlaintext = true };
        if (index < Layout.Voters + layout.Learners)
        {
            options.Name = options.DataDirectory = $"node-{index}";
            options.BootstrapNodes = [.. voters.Select(i => $"node-{i}")];
            (options.MaxVoters, options.Zone) = (Layout.MaxVoters, layout.HasZones ? Layout.ZoneOf(index) : null);
        }

        return options;
    }

    private void AddActors(AkkaConfigurationBuilder akka) => akka
        .WithActors((system, _) => system.ActorOf(Props.Create<Milestones>()))
        .WithSingleton<IdleKey>("idle", PropsOf(ActorNames.Singleton))
        .WithSingleton<BusyKey>("busy", PropsOf(ActorNames.BusySingleton))
        .WithShardRegion<EntityKey>("entity", PropsOf, new ShardPerEntity(), new ShardOptions
        {
            StateStoreMode = layout.HasInMemoryCoordinator ? StateStoreMode.Persistence : StateStoreMode.DData,
        })
        .WithShardRegion<RememberedKey>("remembered", PropsOf, new ShardPerEntity(), new ShardOptions
        {
            StateStoreMode = StateStoreMode.DData,
            RememberEntities = true,
            RememberEntitiesStore = RememberEntitiesStore.DData,
        })
        .WithShardedDaemonProcess<DaemonKey>("daemon", ActorNames.Daemons, (_, _, _) => i => PropsOf($"daemon:{i}"));

    private Props PropsOf(string name) => layout.IsPersistent && name.StartsWith("entity", StringComparison.Ordinal)
        ? Props.Create<PersistentRecording>(name, layout)
        : Props.Create<Recording>(name, layout);

    private Func<string, IActorRef> Routes(ActorSystem system)
    {
        system.ActorOf(Props.Create<Routee>(index), "routee");
        var group = new ClusterRouterGroup(new RoundRobinGroup(RouteePath), new ClusterRouterGroupSettings(100, [RouteePath], true));
        var (router, registry) = (system.ActorOf(group.Props()), ActorRegistry.For(system));
        return name => name.Split(':')[0] switch
        {
            "singleton" => ActorNames.IsBusy(name) ? registry.Get<BusyKey>() : registry.Get<IdleKey>(),
            "entity" => registry.Get<EntityKey>(),
            "remembered" => registry.Get<RememberedKey>(),
            "daemon" => registry.Get<DaemonKey>(),
            _ => router,
        };
    }

    private sealed class IdleKey;

    private sealed class BusyKey;

    private sealed class EntityKey;

    private sealed class RememberedKey;

    private sealed class DaemonKey;
}
