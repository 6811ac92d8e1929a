using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Configuration;
using Akka.Consensus.Actors;
using Akka.Consensus.Actors.Metrics;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Actors.Setups;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Journal;
using Akka.Consensus.Telemetry;
using Akka.Consensus.Transactions.Runtime;
using Akka.Remote.Transport.DotNetty;

namespace Akka.Consensus;

/// <summary>
/// Consensus for one ActorSystem. A node with the cluster role of <c>akka.consensus.role</c> runs the Paxos roles and votes. Any other node
/// only tracks where the voters are. Thread-safe.
/// </summary>
public sealed class Consensus : IExtension
{
    private readonly TaskCompletionSource<string> _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    internal Consensus(ExtendedActorSystem system)
    {
        system.Settings.InjectTopLevelFallback(DefaultConfig());
        system.Settings.InjectTopLevelFallback(SqlPluginDefaults.For(system.Settings.Config));
        Settings = ConsensusSettings.Create(system.Settings.Config);
        ConfigLog.Write(system);
        HostCheck.Run(system);
        var unexpanded = DataDirectoryPath.Warnings(system.Settings.Config, "data-dir", "witness-dir");
        foreach (var warning in UnknownKeys.Warnings(system.Settings.Config).Concat(unexpanded))
            system.ConsensusLog().Warning("{0}", warning);
        TransportCheck.Require(system);
        ListenerFailures.LogTo(system);
        Peers = new Peers(system, Settings);
        View = new NodeView(Settings)
        {
            CertificateExpiry = Remoting.TcpTransport.TlsOf(system) is { NotAfter: not null } tls ? () => tls.NotAfter.Value : null,
            Foreign = Peers.Identity.Foreign,
            Database = Peers.Database,
        };
        Maps.StrategyPackage.Require(Settings.FounderMaps.Names);
        StateMachines = StateMachineSetup.RegisteredAt(system, Settings.DataDirectory);
        if (!system.Settings.HasCluster)
            return;

        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate, "consensus-fall-silent", () =>
        {
            Peers.Routes.FallSilent();
            return Task.FromResult(Done.Instance);
        });
        var cluster = Cluster.Cluster.Get(system);
        var isVoter = IsVoter = cluster.SelfRoles.Contains(Settings.Role);
        if (!isVoter)
            Setup.StartWithoutRole(system);
        if (isVoter)
        {
            CheckVoter(cluster);
            Protections.Require(system.Settings.Config, system.Settings.Setup.Get<DotNettySslSetup>().Value);
            Remoting.BoundAddress.Log(system);
            if (!Association.IsAnswered(system))
                system.ConsensusLog().Warning(
                    "akka.remote.use-passive-connections is off, so this voter cannot respond to most CLI commands, or to "
                    + "clients outside the cluster whose ports it cannot reach. Turn the setting on.");
            OpenJournal(system);
            Show(system);
            if (Peers.Identity.IsDrill)
                BeginDrill(system, cluster);
        }
        else if (!Settings.IsOutside && NodeIdentity.ExistsIn(Settings.DataDirectory))
        {
            // Not an error: a client may share its settings and its host with a node.
            system.ConsensusLog().Warning("This process has no name, so it does not vote, but the data directory '{0}' belongs to a node. "
                + "If this process is that node, set its Name (akka.consensus.name).", Settings.DataDirectory);
        }

        var active = ActiveTransactions.Get(system);
        Transactions = system.SystemActorOf(Props.Create(() => new TransactionsActor(active, Peers, Settings)), TransactionsActor.Name);
        var guardian = system.SystemActorOf(Props.Create(() => new Guardian(this, isVoter)), "consensus");
        IActorRef[] watched = [guardian, Transactions];
        system.SystemActorOf(Props.Create(() => new Watchdog(this, isVoter, watched)), "consensus-watchdog");
        if (!isVoter)
            return;
        _failed.Task.ContinueWith(_ => guardian.Tell(Guardian.StopVoting.Instance), TaskScheduler.Default);
        ShutdownHandOver.BeforeShutdown(system, this, guardian);
        if (!Peers.Identity.IsDrill)
            Setup.SearchPeers(system, Peers);
    }

    /// <summary>The settings below <c>akka.consensus</c>.</summary>
    internal ConsensusSettings Settings { get; }

    /// <summary>
    /// Completes when this node has permanently stopped voting, because its state or its journal cannot be trusted. The result is the
    /// reason.
    /// </summary>
    public Task<string> Failed => _failed.Task;

    internal Peers Peers { get; }

    internal NodeSetup Setup => Settings.Setup;

    /// <summary>Completes when the roles may start. Only a seat may have to be waited for. Never fails.</summary>
    internal Task JournalOpened { get; private set; } = Task.CompletedTask;

    /// <summary>What this node's journal or seat waits for; null for nothing.</summary>
    internal string? JournalProblem => Setup.Store?.Problem;

    /// <summary>Whether this node runs the roles of a voter. In its group it may be a learner, or not a member.</summary>
    internal bool IsVoter { get; }

    /// <summary>The actor that lists the cluster's transactions in progress; <c>Nobody</c> outside a cluster.</summary>
    internal IActorRef Transactions { get; } = ActorRefs.Nobody;

    /// <summary>The application's state machines that this node can run.</summary>
    internal IReadOnlyList<RegisteredStateMachine> StateMachines { get; }

    /// <summary>The state of this node's voter roles, for telemetry and events. Empty if the node does not vote.</summary>
    internal NodeView View { get; }

    /// <summary>Returns the consensus of an ActorSystem, and starts it if necessary.</summary>
    /// <exception cref="ConsensusConfigurationException">A setting below <c>akka.consensus</c> is invalid.</exception>
    /// <exception cref="JournalException">The journal cannot be used.</exception>
    public static Consensus Get(ActorSystem system) => system.WithExtension<Consensus, ConsensusProvider>();

    /// <summary>The library's defaults.</summary>
    public static Config DefaultConfig() => ReferenceConfig.Read();

    /// <summary>
    /// Adds a node's id and cluster roles to the configuration that creates its ActorSystem. A node with <c>akka.consensus.name</c> needs
    /// this: its id is read from its data directory, or generated if the directory is empty. So does a node with
    /// <c>akka.consensus.in-database</c>: each call chooses a seat for one ActorSystem. <c>WithConsensus</c> and
    /// <c>akka-consensus node</c> call it. It also keeps secrets out of the log of <c>akka.log-config-on-start</c>.
    /// </summary>
    /// <exception cref="ConsensusConfigurationException">The name is invalid, or the data directory belongs to another node.</exception>
    /// <exception cref="JournalException">The data directory or the database cannot be used.</exception>
    public static Config Identify(Config config) => Identify(config, ActorSystemSetup.Empty);

    /// <inheritdoc cref="Identify(Config)"/>
    /// <param name="config">The configuration.</param>
    /// <param name="setup">With <c>akka.consensus.in-database</c>: has the <c>DataOptions</c> of Akka.Persistence.Sql, if any.</param>
    public static Config Identify(Config config, ActorSystemSetup setup)
    {
        ArgumentNullException.ThrowIfNull(config);
        ArgumentNullException.ThrowIfNull(setup);
        var own = NodeSetup.Of(config).Identify(setup).SafeWithFallback(ConfigLog.TakeOver(config));
        return own.IsEmpty ? config : own.WithFallback(config);
    }

    /// <summary>
    /// Gives Akka's scheduler, remoting and cluster membership their own threads, so that locks do not depend on the .NET thread pool.
    /// Without this configuration, a process loses its locks if its thread pool is exhausted for longer than the session's time to live.
    /// Add it as a fallback to the configuration that creates the ActorSystem; it cannot be added later. <c>WithConsensusThreads</c> and
    /// <c>akka-consensus node</c> add it.
    /// </summary>
    public static Config ThreadsConfig() => ConfigurationFactory.FromResource<Consensus>("Akka.Consensus.threads.conf");

    /// <summary>Permanently stops this node's votes. Called by a role that finds its own state invalid.</summary>
    internal void Fail(string reason) => _failed.TrySetResult(reason);

    private void OpenJournal(ExtendedActorSystem system)
    {
        var store = Setup.OpenJournal(system);
        store.Hold.Lost.ContinueWith(t => GiveUp(system, t.Result), TaskScheduler.Default);
        var meter = new RoleMeter(Settings, RolePaths.NameOf(Core.Role.Acceptor));
        store.ReportRetries(problem =>
        {
            meter.WriteFailed();
            if (LogLimit.Of(system).TryPass("failed write of the journal", out _))
                system.ConsensusLog().Error("{0}", problem);
        });
        var opened = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        JournalOpened = opened.Task;
        Setup.PrepareAsync(system, this, RoleActor.PersistenceIds(Settings.Group)).ContinueWith(opening =>
        {
            if (opening.Exception?.InnerException is { } failure)
                GiveUp(system, failure);
            else
                opened.SetResult();
        }, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
    }

    private void GiveUp(ActorSystem system, Exception reason)
    {
        system.ConsensusLog().Error("This voter has stopped permanently. {0}", reason.Message);
        Fail($"This voter has stopped permanently. {reason.Message}");
    }

    /// <summary>A member of a cluster ignores later joins, such as those of Cluster Bootstrap and of the application.</summary>
    private void BeginDrill(ActorSystem system, Cluster.Cluster cluster)
    {
        if (!cluster.Settings.SeedNodes.IsEmpty)
        {
            throw new ConsensusConfigurationException($"{Settings.DataDirectory} holds a restore drill, which must not join a cluster. "
                + "Remove akka.cluster.seed-nodes, or pass the configuration through Consensus.Identify.");
        }

        system.ConsensusLog().Warning("This node is a restore drill. It ignores all other nodes, and is an Akka cluster of its own. "
            + "To end the drill, stop it and empty {0}.", Settings.DataDirectory);
        cluster.Join(cluster.SelfAddress);
    }

    private void Show(ExtendedActorSystem system)
    {
        NodeInstruments.Started(View);
        system.RegisterOnTermination(() => NodeInstruments.Stopped(View));
        if (!Settings.PublishEvents)
            return;
        var mediator = DistributedPubSub.Get(system).Mediator;
        View.Publisher = new LockEventPublisher(View.Group, View.Node, () => View.Leads,
            events => mediator.Tell(new Publish(PublishedLockEvents.Topic, events)));
    }

    private void CheckVoter(Cluster.Cluster cluster)
    {
        Setup.CheckVoter();
        RequireRole(cluster, ConsensusSettings.RoleOf(Settings.NodeId));
        if (Settings.StartsOutside)
            RequireRole(cluster, ConsensusSettings.RoleOfGroup(Settings.Group));
    }

    private static void RequireRole(Cluster.Cluster cluster, string role)
    {
        if (!cluster.SelfRoles.Contains(role))
            throw new ConsensusConfigurationException(
                $"Add \"{role}\" to akka.cluster.roles. The other voters find this node by that role.");
    }
}

/// <summary>Creates the extension.</summary>
[System.ComponentModel.EditorBrowsable(System.ComponentModel.EditorBrowsableState.Never)]
internal sealed class ConsensusProvider : ExtensionIdProvider<Consensus>
{
    /// <inheritdoc/>
    public override Consensus CreateExtension(ExtendedActorSystem system) => ConsensusStart.Run(system);
}
