using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Actors;
using Akka.Consensus.Actors.Hooks;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Actors.Setups;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal;
using Akka.Event;
using static Akka.Consensus.SettingRanges;

namespace Akka.Consensus.Seats;

/// <summary>A node with <c>akka.consensus.in-database</c>. The node's actors use its seat only through this class.</summary>
/// <remarks>Its data directory may be read-only, and the seat's next holder does not have it. So nothing is marked there.</remarks>
internal sealed class SeatSetup(Config config) : NodeSetup(config)
{
    private const string ReuseKey = "akka.remote.dot-netty.tcp.tcp-reuse-addr";

    /// <summary>A simulation may read these settings, but chooses no seat. Its nodes keep their fixed ids.</summary>
    public override bool ManagesMembers => Settings.Name.Length > 0;

    public override string PeerSource => "the database";

    public override Remedies Remedies => new SeatRemedies();

    /// <summary>The table is shared with the application, whose live queries take a deleted new row for an uncommitted one.</summary>
    public override TimeSpan? DeleteDelay => Settings.Seats.DeleteDelay;

    public override bool StopsHost => true;

    public override bool IsReadyOnlyInCluster => true;

    /// <summary>The table of seats shows a process seconds before its node can greet the leader.</summary>
    public override bool ExpectsLearner => Keeper?.Read(holder => holder.ExpectsLearner) == true;

    public override bool MustStopLast => Keeper?.Read(holder => holder.MustStopLast) == true;

    /// <summary>Null until the journal is open, and so in a process that lacks the voters' role.</summary>
    public KeeperThread? Keeper => (Store as SeatStore)?.Keeper;

    /// <summary>
    /// With Akka's default, Linux lets a second process listen on the node's port, and the cluster then quarantines the first. No lock of
    /// a data directory stops that process. A restart gets its port in either case.
    /// </summary>
    /// <returns>Empty if the application has chosen a value.</returns>
    public static Config ExclusivePort(Config present) => present.HasPath(ReuseKey) ? Config.Empty : $"{ReuseKey} = off";

    public static ConsensusConfigurationException HasOwnName() =>
        new("akka.consensus.in-database gives each node its name and id. Remove akka.consensus.name and node-id.");

    public static ConsensusConfigurationException NotChosen() => new("akka.consensus.in-database is on, so the node's id comes from the "
        + "database. Create each ActorSystem with a new result of Consensus.Identify(config), or call WithConsensus after that setting "
        + "is added.");

    public override Config Identify(ActorSystemSetup setup)
    {
        RequireSharedDatabase(setup, DevelopmentEnvironments.OfProcess);
        return Identify(OpenSeat(setup)).WithFallback(ExclusivePort(Config));
    }

    /// <inheritdoc cref="SharedSqliteFile.Require" path="/exception"/>
    public void RequireSharedDatabase(ActorSystemSetup setup, string environment) =>
        SharedSqliteFile.Require(Config, setup, Settings.Journal, environment);

    /// <summary>Opens a seat, unless the configuration carries one already.</summary>
    /// <inheritdoc cref="SeatStart.Open" path="/exception"/>
    public OwnSeat OpenSeat(ActorSystemSetup setup, Func<bool>? waitsForDatabase = null)
    {
        DatabaseTrust.RefuseOtherCluster(Config);
        return OwnSeat.In(Config) ?? SeatStart.Open(Settings, Config, setup, waitsForDatabase);
    }

    /// <summary>The settings that pass a seat on to an ActorSystem.</summary>
    public Config Identify(OwnSeat seat) => seat.ToConfig().WithFallback(NodeRoles.Of(seat.ToConfig().WithFallback(Config), joins: true));

    public override GroupSettings Complete(GroupSettings limits) => limits with { HasSeats = true };

    public override void Check()
    {
        var conflict = !Settings.Members.IsEmpty ? "members" : Settings.Join ? "join" : !Settings.BootstrapNodes.IsEmpty ? "bootstrap-nodes"
            : !Settings.ContactPoints.IsEmpty ? "client.contact-points" : null;
        if (conflict is not null)
            throw new ConsensusConfigurationException($"{Section}in-database takes the place of {Section}{conflict}. Remove one of them.");
        if (Settings.Voters is var voters && int.IsEvenInteger(voters))
            throw new ConsensusConfigurationException($"With {Section}in-database, {Section}voters must be odd. Use {voters + 1}.");
        if (Settings.Seats.Times.TakeoverWait < 5 * Settings.Seats.Times.PollInterval)
            throw new ConsensusConfigurationException($"{Section}seats.takeover-wait must be at least 5s.");
        SettingChecks.CheckManagedMembers(Settings, "seats", "Use the strategy paxos.");
    }

    public override void CheckVoter()
    {
        if (OwnSeat.In(Config) is null)
            throw NotChosen();
        if (NodeName.Of(Settings.NodeId) != Settings.Name)
            throw HasOwnName();
    }

    /// <summary>Explains a missing seat, or lets the ActorSystem release the chosen one.</summary>
    public override void StartWithoutRole(ActorSystem system) => OpenStore(system);

    public override Task PrepareAsync(ExtendedActorSystem system, Consensus consensus, IReadOnlyList<string> roles)
    {
        var store = (SeatStore)Store!;
        consensus.Peers.Routes.Hold = store.Hold;
        return SeatOpening.RunAsync(system, consensus, store, roles);
    }

    public override Contacts NewContacts(Func<IEnumerable<Address>> trusted) => new(trusted);

    /// <summary>A process that has released its seat, or whose exit is proven, is gone. One that holds it may only be paused.</summary>
    public override TimeSpan PatienceWith(NodeId? node, Address address)
    {
        var ofSession = base.PatienceWith(node, address);
        if (node is null || Keeper is not { } keeper)
            return ofSession;
        var held = keeper.Read(holder => holder.View.Table.Seats
            .FirstOrDefault(seat => seat.Id == node && SeatContact.Parse(seat.Address)?.Address == address));
        return held is null ? TimeSpan.Zero : new[] { ofSession, held.Wait }.Max();
    }

    public override PeerFile? OpenPeerFile(ILoggingAdapter log) => null;

    public override void PublishAddress(ExtendedActorSystem system, Consensus consensus)
    {
        if (Keeper is { } keeper)
            new SeatNode(system, consensus, keeper).Attach();
    }

    public override void SearchPeers(ExtendedActorSystem system, Peers peers)
    {
    }

    public override Bootstrap NewBootstrap(NodeId self) =>
        new SeatBootstrap(self, Voters, Settings.Limits.ElectionTimeout, isFounder: Keeper?.Read(holder => holder.IsFounder) == true);

    public override void MarkStandBy()
    {
    }

    public override void MarkRestored(long group, bool isDrill)
    {
    }

    public override void StatusChanged() => Keeper?.WakeUp();

    public override string? FindCommitRisk(CommitProtocol protocol) => protocol != CommitProtocol.TwoPhase ? null
        : "With seats, two-phase commit can block an entity after a crash, until another process takes the coordinator's seat. Use "
        + "CommitProtocol.PaxosCommit, which is the default.";

    public override Exception MarkDamaged(Exception damage) => SeatDamage.Mark(Keeper!, damage, "Restart this process. ");

    public override void MarkRemoved() => Keeper!.Farewell = new Farewell(IsHandedOver: true, IsRemoved: true);

    /// <summary>When all replicas stop, the last voter may exit before this node does.</summary>
    public override bool ExpectsMissingQuorum(NodeView view) => view.IsStopping;

    /// <summary>The other replicas may be stopping too, and need a leader to release their leases.</summary>
    public override bool KeepsLeadership(Membership membership) => membership.Voters.Length == 1;

    /// <summary>The last voter of a scale-down has the others as its learners.</summary>
    public override bool IsLastToStop(QuorumView view) => view.Voters.Length == 1;

    /// <summary>A seat's journal is deleted after the group has removed its node, unless a transaction may still need it.</summary>
    public override async Task LeaveAsync(Func<Task<bool>> handOverAcceptor)
    {
        if (await handOverAcceptor().ConfigureAwait(false))
            Keeper!.Farewell = Keeper.Farewell with { IsHandedOver = true };
    }

    /// <summary>A restore calls this again, and gets the same store.</summary>
    protected override IJournalStore OpenStore(ActorSystem system) => JournalExtension.Open(system, _ =>
    {
        var seat = OwnSeat.In(Config) ?? throw NotChosen();
        foreach (var warning in seat.Warnings)
            system.ConsensusLog("seat").Warning("{0}", warning);
        return new SeatStore(seat.Claim()) { Claimed = seat };
    }).Store;
}
