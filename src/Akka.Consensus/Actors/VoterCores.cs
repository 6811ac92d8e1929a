using System.Collections.Immutable;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using SinglePaxos = Akka.Consensus.Core.SinglePaxos;

namespace Akka.Consensus.Actors;

/// <summary>
/// The one place that builds a voter: a node, a borrowed seat, or one of the TestKit or the simulator. Whatever a shell must supply is a
/// parameter, so that it cannot be forgotten.
/// </summary>
/// <param name="self">The voter.</param>
/// <param name="quorum">The founders; none for a node that joins.</param>
/// <param name="limits">The settings of the log.</param>
/// <param name="commit">The settings of transactions.</param>
/// <param name="registered">Gives the application's state machines, at each start of a role.</param>
/// <param name="newRoster">Gives what a new proposer knows about the wanted members.</param>
/// <param name="newSeed">Gives random incarnations and seeds.</param>
/// <param name="newInstance">Gives a random <see cref="StateMachineTable.Instance"/>.</param>
/// <param name="wallClock">See <see cref="LeaderRole.WallClock"/>.</param>
internal sealed class VoterCores(NodeId self, Quorum quorum, GroupSettings limits, CommitSettings commit,
    Func<IReadOnlyList<RegisteredStateMachine>> registered, Func<Roster> newRoster, Func<long> newSeed, Func<long> newInstance,
    Func<TimeSpan>? wallClock)
{
    public static ImmutableArray<Role> Roles { get; } =
    [
        Role.Acceptor, Role.Proposer, Role.Learner, Role.RegisterAcceptor, Role.RegisterProposer, Role.RegisterLearner,
        Role.CommitAcceptor, Role.Coordinator,
    ];

    public VoterParts Parts { get; init; } = new();

    /// <summary>Lets the simulator see each entry that the learner applies.</summary>
    public Func<SessionTable, IStateMachine> Observe { get; init; } = table => table;

    public int RegisterPageSize { get; init; } = SinglePaxos.RegisterLimits.PageSize;

    /// <inheritdoc cref="Reconfigurer.IsSoleFounder"/>
    public bool IsSoleFounder { get; init; } = quorum.Members.Length == 1;

    /// <inheritdoc cref="StateMachineTable.Maps"/>
    public MapCatalog? MapCode { get; init; }

    private FounderMaps Maps { get; init; } = FounderMaps.None;

    private IReadOnlySet<LogIndex>? Skipped { get; init; }

    /// <inheritdoc cref="GroupSettings.HeapBytes"/>
    private long HeapBytes { get; set; } = limits.HeapBytes;

    /// <summary>See <see cref="LeaderRole.ResetFloor"/>. Only the first proposer gets it.</summary>
    private long? ResetFloor { get; set; }

    /// <inheritdoc cref="LeaderRole.TokenClock"/>
    private Func<TimeSpan>? TokenClock { get; set; }

    /// <inheritdoc cref="CoordinatorState.SerialFloor"/>
    private long SerialFloor { get; set; }

    /// <summary>A voter with an application's settings.</summary>
    public static VoterCores Of(NodeId self, Quorum quorum, ConsensusSettings settings, IReadOnlyList<RegisteredStateMachine> registered,
        Random random, Func<TimeSpan>? wallClock, VoterParts? parts = null)
    {
        return new(self, quorum, settings.Limits, settings.Commit, () => registered, NewRoster, random.NextInt64,
            () => random.NextInt64(1, Command.MaxNumber), wallClock)
        {
            Parts = parts ?? new(),
            Maps = settings.FounderMaps,
            MapCode = StateMachineSetup.MapCode with { Others = settings.FounderMaps.Names },
            Skipped = settings.SkippedCommands,
        };

        Roster NewRoster() => new(self, settings.Setup.NewBootstrap(self), settings.Limits.ElectionTimeout)
        {
            ExtraVoters = settings.Setup.ManagesMembers ? settings.MaxVoters - settings.Voters : 0,
            Zone = settings.Zone,
        };
    }

    /// <summary>The cores of a node of this process: its own, or that of a borrowed seat. Either may lead.</summary>
    public static VoterCores OfProcess(NodeId self, Quorum quorum, Consensus consensus)
    {
        // Development stays in epoch 0, so its tokens cannot lock a real group out of a fencing guard.
        var isForDevelopment = consensus.Settings.IsForDevelopment;
        var cores = Of(self, quorum, consensus.Settings, consensus.StateMachines, Random.Shared, isForDevelopment ? null : UnixTime);
        cores.HeapBytes = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
        if (isForDevelopment)
            (cores.ResetFloor, cores.SerialFloor) = (BeginEpoch.FloorAt(UnixTime()), (long)UnixTime().TotalMicroseconds);
        cores.TokenClock = isForDevelopment ? UnixTime : null;
        return cores;

        static TimeSpan UnixTime() => DateTimeOffset.UtcNow - DateTimeOffset.UnixEpoch;
    }

    /// <summary>A new core for one of the <see cref="Roles"/>. Its learner reports nothing about the state machines.</summary>
    public IRole New(Role role) => role switch
    {
        Role.Acceptor => NewAcceptor(),
        Role.Proposer => NewProposer(),
        Role.Learner => NewLearner((_, _) => { }, changed: null).Role,
        Role.RegisterAcceptor => Parts.NewRegisterAcceptor(self, limits.OperatorSecret, RegisterPageSize),
        Role.RegisterProposer => new SinglePaxos.Proposer(self, quorum, SinglePaxos.RegisterLimits.Standard, (ulong)newSeed()),
        Role.RegisterLearner => new SinglePaxos.Learner(self, SinglePaxos.RegisterLimits.Standard),
        Role.CommitAcceptor => new AcceptorRole(self, commit),
        Role.Coordinator => NewCoordinator(),
        _ => throw new ArgumentOutOfRangeException(nameof(role), role, "A voter has no such role."),
    };

    public Acceptor NewAcceptor() => Parts.NewAcceptor(self, quorum, limits, newSeed());

    public AdministeredLeader NewProposer()
    {
        var (machines, roster) = (Parts.NewSupervisor(self, limits with { HeapBytes = HeapBytes }), newRoster());
        (machines.Registered, machines.Maps) = (registered(), MapCode);
        var role = Parts.NewLeaderRole(self, quorum, limits, Parts.NewProposer(self, quorum, limits),
            [new StateMachineInstaller(machines.Registered), machines]);
        (role.WallClock, role.TokenClock) = (wallClock, TokenClock);
        (role.ResetFloor, ResetFloor) = (ResetFloor, null);
        var reconfigurer = Parts.NewReconfigurer(self, role, limits);
        reconfigurer.Autopilot = Parts.NewAutopilot(roster, limits);
        (reconfigurer.IsSoleFounder, reconfigurer.Maps) = (IsSoleFounder, Maps);
        return new AdministeredLeader(self, limits, role, reconfigurer) { Roster = roster, Clock = Parts.NewClock(limits) };
    }

    /// <param name="failed">Called with the name of a state machine and the exception that it threw.</param>
    /// <param name="changed">Called with a new condition of a state machine.</param>
    public (ReplicaRole Role, MachineKeeper Keeper, LockTable Locks) NewLearner(Action<string, Exception> failed,
        Action<MachineReport>? changed)
    {
        var sessions = Parts.NewTable(TableLimits.Standard,
            new NodeMachines(registered(), limits) { Failed = failed, Skipped = Skipped, Maps = MapCode });
        var machines = (StateMachineTable)sessions.Inner;
        var locks = (LockTable)machines.Inner;
        (locks.Queries, machines.Instance) = (limits, newInstance());
        var core = Parts.NewLearner(self, quorum, limits, Observe(sessions));
        var keeper = Parts.NewKeeper(self, limits, core, machines);
        keeper.Changed = changed;
        return (new ReplicaRole(self, limits, core, sessions, keeper), keeper, locks);
    }

    public CoordinatorRole NewCoordinator() => Parts.NewCoordinators(self, quorum, commit, SerialFloor, (ulong)newSeed());
}
