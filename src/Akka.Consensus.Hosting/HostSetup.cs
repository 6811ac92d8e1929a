using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Consensus.Actors.Setups;
using Akka.Consensus.Clustering;
using Akka.Consensus.Clustering.Joining;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats;
using Akka.Consensus.Seats.Database;
using Akka.Consensus.Transactions.Runtime;
using Akka.Hosting;
using Akka.Remote.Transport.DotNetty;

namespace Akka.Consensus.Hosting;

/// <summary>
/// Collects what our calls ask of a host, and applies it to the application's complete configuration when the ActorSystem is created. So
/// the order of the calls does not matter, and none of our defaults hides a setting that the application appends later.
/// </summary>
/// <remarks>
/// Akka.Hosting has no step between the configuration and the creation, and our calls come too late to replace its services. But a
/// <see cref="BootstrapSetup"/> among the builder's setups replaces its own, and Akka begins by adding its defaults to that one's
/// configuration. So that call runs <see cref="Open"/>.
/// </remarks>
internal sealed class HostSetup : Setup
{
    private const string ProviderKey = "akka.actor.provider";
    private const string DowningKey = "akka.cluster.downing-provider-class";

    private readonly AkkaConfigurationBuilder _builder;
    private readonly List<Config> _defaults = [];
    private readonly List<Func<Config, Config>> _overrides = [];
    private readonly Lock _gate = new();
    private volatile Config? _complete;
    private string? _downing;

    private HostSetup(AkkaConfigurationBuilder builder) => _builder = builder;

    /// <summary>The settings of development mode, which replace the application's.</summary>
    public Config? Development { get; set; }

    /// <summary>Whether even a process that does not vote must protect its port.</summary>
    public bool IsHardened { get; set; }

    /// <summary>The paths of the sections that were passed to <c>WithConsensus</c>.</summary>
    public List<string> Sections { get; } = [];

    public HostSeat Seat { get; } = new();

    public HostStart Start { get; } = new();

    public static HostSetup Of(AkkaConfigurationBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        if (builder.Setups.OfType<HostSetup>().FirstOrDefault() is { } known)
            return known;
        var setup = new HostSetup(builder);
        builder.Setups.Add(setup);
        builder.Setups.Add(BootstrapSetup.Create().WithConfig(new DeferredConfig(setup)));
        builder.Setups.Add(new HostCheck(system => HostChecks.Require(system, setup)));
        builder.Setups.Add(new JoinDelay(setup.Start.WaitAsync));
        builder.StartActors((_, _) => setup.RequireApplied()).StartActors((_, _) => setup.Start.ActorsBegin());
        return setup;
    }

    /// <summary>The step before the ActorSystem is created. The first call fixes its configuration, and may wait for a seat.</summary>
    public Config Open()
    {
        // A Lazy would keep a failure, but the application may ask for its ActorSystem again.
        lock (_gate)
            return _complete ??= SettingNames.Of(_builder.Configuration.GetOrElse(Config.Empty)).Run(Complete);
    }

    /// <summary>Adds settings that apply unless the application has its own.</summary>
    public void AddDefaults(Config settings) => _defaults.Add(settings);

    /// <summary>Adds settings that replace the application's. The function gets the application's configuration.</summary>
    public void Override(Func<Config, Config> settings) => _overrides.Add(settings);

    /// <summary>Replaces Akka's own downing by these settings. Any other choice of the application contradicts the call.</summary>
    public void SelectDowning(string call, Func<Config, Config> settings)
    {
        if ((_downing ??= call) != call)
            throw new ConsensusConfigurationException("WithConsensusClustering replaces WithConsensusDowning. Remove one of them.");
        Override(present =>
        {
            var name = present.GetString(DowningKey) ?? "";
            var type = Type.GetType(name);
            var isKnown = type == typeof(ConsensusDowningProvider) || type?.Assembly == typeof(Cluster.Cluster).Assembly;
            return name is "" || isKnown ? settings(present) : throw new ConsensusConfigurationException(
                $"{call} selects a downing provider, but {DowningKey} is '{name}'. Remove one of them.");
        });
    }

    private static string NameOf(ProviderSelection provider) => provider switch
    {
        ProviderSelection.Local => "local",
        ProviderSelection.Remote => "remote",
        ProviderSelection.Cluster => "cluster",
        _ => ClassOf(provider),
    };

    // Akka has no public way to read the class of a custom provider.
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Fqn")]
    private static extern string ClassOf(ProviderSelection provider);

    private Config Complete()
    {
        var own = _builder.Configuration.GetOrElse(Config.Empty);
        if (_builder.ActorRefProvider.HasValue)
            own = new Hocon("").Add(ProviderKey, NameOf(_builder.ActorRefProvider.Value)).ToConfig().WithFallback(own);
        own = Development.SafeWithFallback(own);
        var threads = TransportCheck.NeedsOurs(own) ? ConsensusHostingExtensions.Threads : Config.Empty;
        var defaults = _defaults.Append(threads).Aggregate(SqlPluginDefaults.For(own), (upper, lower) => upper.SafeWithFallback(lower));
        var present = OverAkkasDefaults(defaults, own).SafeWithFallback(own).SafeWithFallback(defaults)
            .SafeWithFallback(Consensus.DefaultConfig());
        var config = _overrides.Aggregate(present, (lower, settings) => settings(present).SafeWithFallback(lower));
        return Identify(config).SafeWithFallback(ConfigLog.TakeOver(config)).SafeWithFallback(config);
    }

    /// <summary>An application that has added all of Akka's reference configuration has not chosen the values in it.</summary>
    private static Config OverAkkasDefaults(Config defaults, Config own)
    {
        if (!own.HasPath("akka.version"))
            return Config.Empty;
        var akkas = ConfigurationFactory.Default();
        return defaults.Leaves().Select(leaf => leaf.Path)
            .Where(key => akkas.GetString(key) is { } value && value == own.GetString(key))
            .Aggregate(new Hocon(""), (hocon, key) => hocon.Add(key, defaults.GetString(key))).ToConfig();
    }

    /// <summary>Refuses an unsafe node before it opens its port, takes a seat, or writes to its data directory.</summary>
    private Config Identify(Config config)
    {
        var settings = ConsensusSettings.Create(config);
        var node = settings.Setup;
        var tls = _builder.Setups.OfType<DotNettySslSetup>().LastOrDefault();
        var listens = config.GetString(ProviderKey, "local") is var provider && provider != "local"
            && !provider.Contains(nameof(LocalActorRefProvider), StringComparison.Ordinal);

        // A seat gets only the setups that concern its database. Others may refer to the application's services.
        var plugins = ActorSystemSetup.Create([.. _builder.Setups.Where(setup => setup is StatementInterceptor or SeatDataSourceSetup
            || setup.GetType().Name.EndsWith("DataOptionsSetup", StringComparison.Ordinal))]);
        if (node is SeatSetup seated)
            return Seat.Choose(seated, plugins, RequireProtections).SafeWithFallback(SeatSetup.ExclusivePort(config));
        RequireProtections();
        if (node is NamedSetup)
            NodeIdentity.RefuseMove(settings.Name, from: DataDirectoryPath.Default, to: settings.DataDirectory);
        return node.Identify(plugins);

        void RequireProtections()
        {
            if (listens && node is not ClientSetup)
                Protections.Require(config, tls);
            else if (listens && IsHardened)
                PlaintextListening.Check(config, tls);
        }
    }

    private void RequireApplied()
    {
        if (_complete is null)
        {
            throw new ConsensusConfigurationException("The ActorSystem was created without the settings of Akka.Consensus, because this "
                + "version of Akka.Hosting ignores them. Upgrade Akka.Consensus.");
        }
    }

    private sealed class DeferredConfig(HostSetup setup) : Config
    {
        public override HoconValue Root => (setup._complete ?? setup._builder.Configuration.GetOrElse(Empty)).Root;

        public override Config WithFallback(Config fallback) => setup.Open().WithFallback(fallback);
    }
}
