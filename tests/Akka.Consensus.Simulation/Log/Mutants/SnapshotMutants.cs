using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Simulation.Log.Mutants;

/// <summary>Leaves the sessions, and the answers in their windows, out of a snapshot.</summary>
internal sealed class SnapshotWithoutSessions : LogCores
{
    public override SessionTable NewTable(TableLimits limits, NodeMachines machines) => new Wrong(NewRequests(limits, machines));

    private sealed class Wrong(IRequestStateMachine requests) : SessionTable(requests)
    {
        private readonly SessionTable _none = new(requests);

        public override void Write(StateWriter writer) => _none.Write(writer);
    }
}

/// <summary>Leaves the tokens out of a snapshot.</summary>
internal sealed class SnapshotWithoutTokens : LogCores
{
    public override LockTable NewLocks(TableLimits limits) => new Wrong(limits);

    private sealed class Wrong(TableLimits limits) : LockTable(limits)
    {
        protected override void WriteToken(StateWriter writer, long token) => writer.Write(0);
    }
}

/// <summary>Drops entries that only this node has a snapshot of.</summary>
internal sealed class TrimmedTooEarly : LogCores
{
    public override Acceptor NewAcceptor(NodeId self, Quorum quorum, GroupSettings settings, long incarnation) =>
        new Wrong(self, quorum, settings, incarnation);

    private sealed class Wrong(NodeId self, Quorum quorum, GroupSettings settings, long incarnation)
        : Acceptor(self, quorum, settings, incarnation)
    {
        protected override LogIndex TrimPoint(LogIndex ofQuorum, LogIndex own) => LogIndex.Max(ofQuorum, own);
    }
}

/// <summary>Keeps the whole log for as long as this node has no snapshot of it.</summary>
internal sealed class LogKeptForWantOfASnapshot : LogCores
{
    public override Acceptor NewAcceptor(NodeId self, Quorum quorum, GroupSettings settings, long incarnation) =>
        new Wrong(self, quorum, settings, incarnation);

    private sealed class Wrong(NodeId self, Quorum quorum, GroupSettings settings, long incarnation)
        : Acceptor(self, quorum, settings, incarnation)
    {
        protected override LogIndex TrimPoint(LogIndex ofQuorum, LogIndex own) => LogIndex.Min(ofQuorum, own);
    }
}

/// <summary>Installs a snapshot before all of it has arrived.</summary>
internal sealed class HalfASnapshotInstalled : LogCores
{
    public override Learner NewLearner(NodeId self, Quorum quorum, GroupSettings settings, IStateMachine state) =>
        new(self, quorum, settings, state, new Wrong());

    private sealed class Wrong : SnapshotTransfer
    {
        protected override bool IsComplete(int received, int length) => received * 2 >= length;

        protected override bool IsSound(Snapshot snapshot) => true;
    }
}

/// <summary>Rejects every snapshot from another node.</summary>
internal sealed class NoSnapshotAccepted : LogCores
{
    public override Learner NewLearner(NodeId self, Quorum quorum, GroupSettings settings, IStateMachine state) =>
        new(self, quorum, settings, state, new Wrong());

    private sealed class Wrong : SnapshotTransfer
    {
        protected override bool IsSound(Snapshot snapshot) => false;
    }
}

/// <summary>Starts from a snapshot regardless of its checksum.</summary>
internal sealed class DamagedSnapshotAccepted : LogCores
{
    public override Learner NewLearner(NodeId self, Quorum quorum, GroupSettings settings, IStateMachine state) =>
        new Wrong(self, quorum, settings, state, new SnapshotTransfer());

    private sealed class Wrong(NodeId self, Quorum quorum, GroupSettings settings, IStateMachine state, SnapshotTransfer transfer)
        : Learner(self, quorum, settings, state, transfer)
    {
        protected override bool IsSound(Snapshot snapshot) => true;
    }
}

/// <summary>Applies entries whose predecessors have not arrived.</summary>
internal sealed class GapApplied : LogCores
{
    public override Learner NewLearner(NodeId self, Quorum quorum, GroupSettings settings, IStateMachine state) =>
        new Wrong(self, quorum, settings, state, new SnapshotTransfer());

    private sealed class Wrong(NodeId self, Quorum quorum, GroupSettings settings, IStateMachine state, SnapshotTransfer transfer)
        : Learner(self, quorum, settings, state, transfer)
    {
        protected override bool IsContiguous(LogIndex previous) => true;
    }
}
