using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Locks;
using Akka.Consensus.Simulation.Machines;

namespace Akka.Consensus.Simulation.Log;

/// <summary>Creates the cores of a run: the product's own, or, in a mutant, one that is known to be wrong.</summary>
internal class LogCores
{
    public static LogCores Correct { get; } = new();

    public virtual Acceptor NewAcceptor(NodeId self, Quorum quorum, GroupSettings settings, long incarnation) =>
        new(self, settings, NewAcceptorState(self, quorum, incarnation));

    public virtual AcceptorState NewAcceptorState(NodeId self, Quorum quorum, long incarnation) => new(self, quorum, incarnation);

    public virtual Proposer NewProposer(NodeId self, Quorum quorum, GroupSettings settings) =>
        new(self, quorum, settings, NewPhaseOne(self, quorum, settings), NewProposerState());

    /// <summary>The proposer with the other parts of the leader role.</summary>
    public virtual LeaderRole NewLeaderRole(NodeId self, Quorum quorum, GroupSettings settings, Proposer proposer,
        IReadOnlyList<ILeaderWatch> machines) =>
        new(self, quorum, settings,
        NewElection(self, quorum, settings), proposer, NewRequests(proposer),
        [NewMonitor(), NewDelays(), .. machines], NewHandOver(settings), NewQuestions(settings))
        {
            Fallback = NewFallback(settings),
        };

    public virtual SessionFallback NewFallback(GroupSettings settings) => new(settings);

    /// <summary>Whether the API accepts this request from an application; otherwise the call throws.</summary>
    public virtual bool MayAsk(Request request) => request.IsBounded;

    public virtual PhaseOne NewPhaseOne(NodeId self, Quorum quorum, GroupSettings settings) => new(self, quorum, settings);

    public virtual ProposerState NewProposerState() => new(new JournalRegistry());

    public virtual BallotLeaderElection NewElection(NodeId self, Quorum quorum, GroupSettings settings) =>
        new(self, quorum, settings.ElectionTimeout);

    public virtual HandOver NewHandOver(GroupSettings settings) => new(settings);

    public virtual ReadIndexQueue NewQuestions(GroupSettings settings) => new(settings);

    public virtual SessionMonitor NewMonitor() => new();

    public virtual DelayMonitor NewDelays() => new();

    public virtual ProposalDeduplicator NewRequests(Proposer proposer) => new(proposer);

    public virtual LockTable NewLocks(TableLimits limits) => new(limits);

    /// <summary>The state machines that handle session requests: the locks, and an application's state machine.</summary>
    public IRequestStateMachine NewRequests(TableLimits limits, NodeMachines machines) => NewMachines(NewLocks(limits), machines);

    public virtual StateMachineTable NewMachines(IRequestStateMachine locks, NodeMachines machines) =>
        new(locks, machines.Registered, (_, _) => { }) { Settings = machines.Settings };

    public virtual MachineKeeper NewKeeper(NodeId self, GroupSettings settings, Learner learner, StateMachineTable table) =>
        new(self, settings, learner, table);

    public virtual SessionTable NewTable(TableLimits limits, NodeMachines machines) => new(NewRequests(limits, machines));

    public virtual Learner NewLearner(NodeId self, Quorum quorum, GroupSettings settings, IStateMachine state) =>
        new(self, quorum, settings, state, new SnapshotTransfer());

    public virtual Backoff NewBackoff(ClientSettings settings, ulong seed) => new(settings, seed);

    /// <summary>The terms that a client actually uses when it acquires a lock.</summary>
    public virtual AcquireTerms Kept(AcquireTerms terms) => terms;

    /// <summary>The level at which a client actually reads when this level is requested.</summary>
    public virtual Consistency Kept(Consistency consistency) => consistency;

    public virtual LockClient NewClient(ClientId self, ClientSecret secret, ClientSettings settings, Backoff backoff, long firstAttempt) =>
        new(self, secret, settings, backoff, firstAttempt);
}
