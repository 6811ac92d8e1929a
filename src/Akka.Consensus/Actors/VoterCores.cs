using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Migrations;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using SinglePaxos = Akka.Consensus.Core.SinglePaxos;

namespace Akka.Consensus.Actors;

/// <summary>Creates the cores of a voter's roles, for its actors or for a simulation.</summary>
/// <param name="self">The voter.</param>
/// <param name="quorum">The founders; none for a node that joins.</param>
/// <param name="settings">The settings.</param>
/// <param name="registered">The application's state machines.</param>
/// <param name="random">Gives incarnations and seeds.</param>
/// <param name="wallClock">See <see cref="LeaderRole.WallClock"/>.</param>
internal sealed class VoterCores(NodeId self, Quorum quorum, ConsensusSettings settings, IReadOnlyList<RegisteredStateMachine> registered,
    Random random, Func<TimeSpan>? wallClock)
{
    private readonly GroupSettings _limits = settings.Limits;

    /// <inheritdoc cref="GroupSettings.HeapBytes"/>
    private long HeapBytes { get; init; } = long.MaxValue;

    /// <summary>See <see cref="LeaderRole.ResetFloor"/>. Only the first proposer gets it.</summary>
    private long? ResetFloor { get; set; }

    /// <inheritdoc cref="CoordinatorState.SerialFloor"/>
    private long SerialFloor { get; init; }

    /// <summary>The cores of a node of this process: its own, or that of a borrowed seat. Either may lead.</summary>
    public static VoterCores OfProcess(NodeId self, Quorum quorum, Consensus consensus)
    {
        // Development stays in epoch 0, so its tokens cannot lock a real group out of a fencing guard.
        var (settings, isForDevelopment) = (consensus.Settings, consensus.Settings.IsForDevelopment);
        return new VoterCores(self, quorum, settings, consensus.StateMachines, Random.Shared, isForDevelopment ? null : UnixTime)
        {
            HeapBytes = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes,
            ResetFloor = isForDevelopment ? BeginEpoch.FloorAt(UnixTime()) : null,
            SerialFloor = isForDevelopment ? (long)UnixTime().TotalMicroseconds : 0,
        };

        static TimeSpan UnixTime() => DateTimeOffset.UtcNow - DateTimeOffset.UnixEpoch;
    }

    public Acceptor NewAcceptor() => new(self, quorum, _limits, random.NextInt64()) { Migration = Format1Entry.Migrate };

    public AdministeredLeader NewProposer()
    {
        var proposer = new Proposer(self, quorum, _limits);
        var machines = new MachineSupervisor(self, _limits with { HeapBytes = HeapBytes }, RecordedLocale.OfProcess)
        {
            Registered = registered,
        };
        var role = new LeaderRole(self, quorum, _limits, new BallotLeaderElection(self, quorum, _limits.ElectionTimeout), proposer,
            new ProposalDeduplicator(proposer),
            [new SessionMonitor(), new DelayMonitor(), new StateMachineInstaller(registered), machines],
            new HandOver(_limits), new ReadIndexQueue(_limits))
        {
            WallClock = wallClock,
        };
        (role.ResetFloor, ResetFloor) = (ResetFloor, null);
        var roster = new Roster(self, settings.Setup.NewBootstrap(self), _limits.ElectionTimeout)
        {
            ExtraVoters = settings.Setup.ManagesMembers ? settings.MaxVoters - settings.Voters : 0,
            Zone = settings.Zone,
        };
        var reconfigurer = new Reconfigurer(self, role, _limits)
        {
            Autopilot = new Autopilot(roster, _limits),
            IsSoleFounder = quorum.Members.Length == 1,
            Maps = settings.FounderMaps,
        };
        return new AdministeredLeader(self, _limits, role, reconfigurer) { Roster = roster };
    }

    /// <param name="failed">Called with the name of a state machine and the exception that it threw.</param>
    /// <param name="changed">Called with a new condition of a state machine.</param>
    public (ReplicaRole Role, MachineKeeper Keeper, LockTable Locks) NewLearner(Action<string, Exception> failed,
        Action<MachineReport> changed)
    {
        var locks = new LockTable(TableLimits.Standard) { Queries = _limits };
        var machines = new StateMachineTable(locks, registered, failed, settings.SkippedCommands)
        {
            Settings = _limits,
            Instance = random.NextInt64(1, Command.MaxNumber),
        };
        var sessions = new SessionTable(machines);
        var core = new Learner(self, quorum, _limits, sessions, new SnapshotTransfer()) { Migration = Format1Snapshot.Migrate };
        var keeper = new MachineKeeper(self, _limits, core, machines) { Changed = changed };
        return (new ReplicaRole(self, _limits, core, sessions, keeper), keeper, locks);
    }

    public IRole NewRegisterAcceptor() => new SinglePaxos.RegisterAcceptor(self, new SinglePaxos.Acceptor(self), _limits.OperatorSecret,
        SinglePaxos.RegisterLimits.PageSize);

    public IRole NewRegisterProposer() =>
        new SinglePaxos.Proposer(self, quorum, SinglePaxos.RegisterLimits.Standard, (ulong)random.NextInt64());

    public IRole NewRegisterLearner() => new SinglePaxos.Learner(self, SinglePaxos.RegisterLimits.Standard);

    public AcceptorRole NewCommitAcceptor() => new(self, settings.Commit);

    public CoordinatorRole NewCoordinator() => new(self, quorum.Members, settings.Commit,
        new CoordinatorState(self, settings.Commit) { SerialFloor = SerialFloor }, (ulong)random.NextInt64());
}
