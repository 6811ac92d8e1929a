using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Actors.Hooks;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Journal;
using Akka.Consensus.Migrations;
using Akka.Consensus.Seats;
using Akka.Event;

namespace Akka.Consensus.Actors.Setups;

/// <summary>
/// How a process takes part in its group: as a client, with a fixed id, with a name, or with a seat. All that differs between them is
/// here, in the order of a node's start and stop. The defaults are those of a node with a data directory and a fixed id. Thread-safe.
/// </summary>
/// <param name="config">The ActorSystem's configuration, with the library's defaults.</param>
internal abstract class NodeSetup(Config config)
{
    private ConsensusSettings? _settings;

    /// <summary>Whether the group adds, promotes and removes its nodes without an operator.</summary>
    public virtual bool ManagesMembers => false;

    /// <summary>How many voters the group shall have; 0 if an operator decides that.</summary>
    public int Voters => ManagesMembers ? Settings.Voters : 0;

    /// <summary>Where a starting process finds other nodes; null if it has only Akka's seed nodes.</summary>
    public virtual string? PeerSource => HostAndPort.ListOf(config, "akka.consensus.peers").IsEmpty ? null : "akka.consensus.peers";

    public virtual Remedies Remedies => new(ManagesMembers);

    /// <summary>How long the rows stay that a checkpoint has replaced; null to delete them immediately.</summary>
    public virtual TimeSpan? DeleteDelay => null;

    /// <summary>Whether a failed node stops its host, even without <c>WithConsensusClustering</c>.</summary>
    public virtual bool StopsHost => false;

    /// <summary>Whether the readiness check also waits until singletons and shards can respond.</summary>
    public virtual bool IsReadyOnlyInCluster => false;

    /// <summary>Whether a process that is about to start could take this node's vote.</summary>
    public virtual bool ExpectsLearner => false;

    /// <summary>Whether other processes that are stopping still need this node to close their sessions.</summary>
    public virtual bool MustStopLast => false;

    /// <summary>Null until <see cref="OpenJournal"/>, and in a simulation.</summary>
    public IJournalStore? Store { get; private set; }

    protected Config Config => config;

    /// <summary>Read on demand, because a host may complete its configuration after <see cref="Identify"/>.</summary>
    protected ConsensusSettings Settings => _settings ??= ConsensusSettings.Create(config);

    /// <summary>Chooses the set-up.</summary>
    /// <param name="system">The ActorSystem's configuration.</param>
    /// <param name="settings">The settings, if they are being read from it. It then has the library's defaults.</param>
    public static NodeSetup Of(Config system, ConsensusSettings? settings = null)
    {
        var complete = settings is null ? system.WithFallback(ReferenceConfig.Read()) : system;
        var own = complete.GetConfig("akka.consensus");
        NodeSetup chosen = own.GetSwitch("client-only", SettingRanges.Section) ? new ClientSetup(complete)
            : own.GetSwitch("in-database", SettingRanges.Section) ? new SeatSetup(complete)
            : own.GetString("name") is [_, ..] ? new NamedSetup(complete)
            : own.GetString("node-id") is [_, ..] ? new FixedIdSetup(complete)
            : new ClientSetup(complete);
        chosen._settings = settings;
        return chosen;
    }

    /// <summary>The node's id and cluster roles, which Akka needs before the ActorSystem exists; empty for a client.</summary>
    public abstract Config Identify(ActorSystemSetup setup);

    /// <summary>Adds what the cores must know about the set-up.</summary>
    public virtual GroupSettings Complete(GroupSettings limits) => limits;

    /// <summary>Refuses the settings that do not fit the set-up.</summary>
    public virtual void Check()
    {
    }

    /// <summary>Refuses an id with which the node cannot vote.</summary>
    public abstract void CheckVoter();

    /// <summary>Called instead of the following steps in a member of the cluster that lacks the voters' role.</summary>
    public virtual void StartWithoutRole(ActorSystem system)
    {
    }

    /// <exception cref="JournalException">The journal cannot be used.</exception>
    public IJournalStore OpenJournal(ActorSystem system) => Store = OpenStore(system);

    /// <summary>Completes when the roles may read their journals, which have these persistence ids.</summary>
    public virtual Task PrepareAsync(ExtendedActorSystem system, Consensus consensus, IReadOnlyList<string> roles) => Task.CompletedTask;

    /// <summary>Limits the addresses to which the node connects; null for no limit.</summary>
    public virtual Contacts? NewContacts(Func<IEnumerable<Address>> trusted) => null;

    /// <summary>For how long after the quorum's return a member of the Akka cluster that has lost its lock may take it again.</summary>
    /// <param name="node">The member's node; null if it has none.</param>
    /// <param name="address">The member's address.</param>
    public virtual TimeSpan PatienceWith(NodeId? node, Address address) => Settings.Client.SessionTimeToLive;

    /// <summary>The addresses of the members, for the next start; null if they are kept elsewhere.</summary>
    public virtual PeerFile? OpenPeerFile(ILoggingAdapter log) => new(Settings.DataDirectory, log);

    /// <summary>The node is ready for connections, so others may learn its address.</summary>
    public virtual void PublishAddress(ExtendedActorSystem system, Consensus consensus)
    {
    }

    public virtual void SearchPeers(ExtendedActorSystem system, Peers peers)
    {
        if (!Settings.PeerNames.IsEmpty)
            PeerSearch.Start(system, Settings.PeerNames, peers, isNeeded: () => true);
    }

    public virtual Bootstrap NewBootstrap(NodeId self)
    {
        var bootstrap = new Bootstrap(self, Voters, Settings.Limits.ElectionTimeout)
        {
            IsAllowed = !Settings.Join,
            HasFormerJournal = Store is EmbeddedStore && StoreImport.FoundGroup(Settings.Journal),
            Names = Settings.BootstrapNodes,
        };
        if (Store is not null && StandByMark.Exists(Settings.DataDirectory))
            bootstrap.MeetMember();
        return bootstrap;
    }

    /// <summary>The node has met a group that does not need it yet. It must not bootstrap another after a restart.</summary>
    public virtual void MarkStandBy() => StandByMark.Write(Settings.DataDirectory);

    /// <summary>The node's journal is about to begin a group from a backup, or from its own state.</summary>
    public virtual void MarkRestored(long group, bool isDrill)
    {
        RestoredMark.Write(Settings.DataDirectory, group);
        DrillMark.Set(Settings.DataDirectory, isDrill);
    }

    /// <summary>The node's membership has changed, or its shutdown has begun.</summary>
    public virtual void StatusChanged()
    {
    }

    /// <summary>A warning about settings with which these members could bootstrap a second group; null for none.</summary>
    public virtual string? FindBootstrapRisk(Membership membership) => null;

    /// <summary>A warning about a commit protocol; null for none.</summary>
    public virtual string? FindCommitRisk(CommitProtocol protocol) => null;

    /// <summary>The number of voters that the settings ask for, if the group has that many now.</summary>
    public virtual int WantedVoters(int present) => present;

    /// <summary>A role has found its journal damaged, or older than another node knows it.</summary>
    /// <returns>The failure to report, with the remedy.</returns>
    public virtual Exception MarkDamaged(Exception damage) => damage;

    /// <summary>The group has removed the node, and its transactions are handed over. The next start gets a new id.</summary>
    public virtual void MarkRemoved() => NodeIdentity.MarkRemoved(Settings.DataDirectory, Settings.NodeId);

    /// <summary>Whether a node may lose its quorum without a fault, between the announcement of its stop and the shutdown.</summary>
    public virtual bool ExpectsMissingQuorum(NodeView view) => false;

    /// <summary>Whether a stopping leader keeps the leadership until it exits.</summary>
    public virtual bool KeepsLeadership(Membership membership) => false;

    /// <summary>Whether no node is left to miss the quorum when this voter stops.</summary>
    public virtual bool IsLastToStop(QuorumView view) => view.Voters.Length == 1 && !view.HasLearners;

    /// <summary>The last step of a stop on a node that does not vote, after its coordinator has handed over its transactions.</summary>
    /// <param name="handOverAcceptor">Hands over those of its acceptor too, and returns whether that succeeded.</param>
    public virtual Task LeaveAsync(Func<Task<bool>> handOverAcceptor) => Task.CompletedTask;

    protected virtual IJournalStore OpenStore(ActorSystem system)
    {
        var (roles, learner) = (RoleActor.PersistenceIds(Settings.Group), RoleActor.PersistenceOf(Settings.Group, Role.Learner).Id);
        var import = new StoreImport((ExtendedActorSystem)system, Settings.Journal, roles, learner);
        return JournalExtension.OpenDirectory(system, import.Run).Store;
    }
}
