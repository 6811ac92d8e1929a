using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Simulation.Log.Hostile;

/// <summary>Any client can revoke locks and end sessions.</summary>
internal sealed class AnybodyRevokes : LogCores
{
    public override LeaderRole NewLeaderRole(NodeId self, Quorum quorum, GroupSettings settings, Proposer proposer,
        IReadOnlyList<ILeaderWatch> machines) =>
        base.NewLeaderRole(self, quorum, settings with { OperatorSecret = default }, proposer, machines);
}

/// <summary>A cancel that refers to itself, or to a later request, throws when it is executed.</summary>
internal sealed class CancelOfItself : LogCores
{
    public override LockTable NewLocks(TableLimits limits) => new Wrong(limits);

    private sealed class Wrong(TableLimits limits) : LockTable(limits)
    {
        protected override bool IsCancelAfterAcquire(long acquire, long cancel) =>
            base.IsCancelAfterAcquire(acquire, cancel) ? true : throw new ArgumentException($"{cancel} follows {acquire}");
    }
}

/// <summary>The number of locks is limited, but their bytes are not.</summary>
internal sealed class NoLimitInBytes : LogCores
{
    public override SessionTable NewTable(TableLimits limits, NodeMachines machines) => base.NewTable(limits with
    {
        BytesOfSession = long.MaxValue,
        AnswerBytesOfSession = long.MaxValue,
        BytesOfClient = long.MaxValue,
        Bytes = long.MaxValue,
    }, machines);
}
