using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Migrations;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;
using SinglePaxos = Akka.Consensus.Core.SinglePaxos;

namespace Akka.Consensus.Actors;

/// <summary>Creates the parts that <see cref="VoterCores"/> connects. A mutant of the simulator overrides one of them.</summary>
internal class VoterParts
{
    public virtual Acceptor NewAcceptor(NodeId self, Quorum quorum, GroupSettings settings, long incarnation) =>
        new(self, settings, NewAcceptorState(self, quorum, incarnation)) { Migration = Format1Entry.Migrate };

    public virtual AcceptorState NewAcceptorState(NodeId self, Quorum quorum, long incarnation) => new(self, quorum, incarnation);

    public virtual Proposer NewProposer(NodeId self, Quorum quorum, GroupSettings settings) =>
        new(self, quorum, settings, NewPhaseOne(self, quorum, settings), NewProposerState());

    public virtual PhaseOne NewPhaseOne(NodeId self, Quorum quorum, GroupSettings settings) => new(self, quorum, settings);

    public virtual ProposerState NewProposerState() => new(new JournalRegistry());

    /// <summary>The proposer with the other parts of the leader role.</summary>
    public virtual LeaderRole NewLeaderRole(NodeId self, Quorum quorum, GroupSettings settings, Proposer proposer,
        IReadOnlyList<ILeaderWatch> machines) =>
        new(self, quorum, settings, NewElection(self, quorum, settings), proposer, NewRequests(proposer),
            [NewMonitor(), NewDelays(), .. machines], NewHandOver(settings), NewQuestions(settings))
        {
            Fallback = NewFallback(settings),
        };

    public virtual BallotLeaderElection NewElection(NodeId self, Quorum quorum, GroupSettings settings) =>
        new(self, quorum, settings.ElectionTimeout);

    public virtual ProposalDeduplicator NewRequests(Proposer proposer) => new(proposer);

    public virtual SessionMonitor NewMonitor() => new();

    public virtual DelayMonitor NewDelays() => new();

    public virtual HandOver NewHandOver(GroupSettings settings) => new(settings);

    public virtual ReadIndexQueue NewQuestions(GroupSettings settings) => new(settings);

    public virtual SessionFallback NewFallback(GroupSettings settings) => new(settings);

    public virtual MachineSupervisor NewSupervisor(NodeId self, GroupSettings settings) => new(self, settings, RecordedLocale.OfProcess);

    public virtual Reconfigurer NewReconfigurer(NodeId self, LeaderRole leader, GroupSettings settings) => new(self, leader, settings);

    public virtual Autopilot NewAutopilot(Roster roster, GroupSettings settings) => new(roster, settings);

    public virtual RunningClock NewClock(GroupSettings settings) => new(settings.ElectionTimeout);

    public virtual Learner NewLearner(NodeId self, Quorum quorum, GroupSettings settings, IStateMachine state) =>
        new(self, quorum, settings, state, new SnapshotTransfer()) { Migration = Format1Snapshot.Migrate };

    public virtual SessionTable NewTable(TableLimits limits, NodeMachines machines) => new(NewRequests(limits, machines));

    /// <summary>The state machines that handle session requests: the locks, and those of the application.</summary>
    public IRequestStateMachine NewRequests(TableLimits limits, NodeMachines machines) => NewMachines(NewLocks(limits), machines);

    public virtual LockTable NewLocks(TableLimits limits) => new(limits);

    public virtual StateMachineTable NewMachines(IRequestStateMachine locks, NodeMachines machines) =>
        new(locks, machines.Registered, machines.Failed, machines.Skipped) { Settings = machines.Settings, Maps = machines.Maps };

    public virtual MachineKeeper NewKeeper(NodeId self, GroupSettings settings, Learner learner, StateMachineTable table) =>
        new(self, settings, learner, table);

    public virtual SinglePaxos.RegisterAcceptor NewRegisterAcceptor(NodeId self, AcceptedSecret secret, int pageSize) =>
        new(self, new SinglePaxos.Acceptor(self), secret, pageSize);

    public virtual CoordinatorRole NewCoordinators(NodeId self, Quorum founders, CommitSettings settings, long serialFloor, ulong seed) =>
        new(self, founders.Members, settings, new CoordinatorState(self, settings) { SerialFloor = serialFloor }, seed);
}
