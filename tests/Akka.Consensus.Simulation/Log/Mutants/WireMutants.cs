using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Simulation.Log.Mutants;

/// <summary>Accepts invalid UTF-16: text from a client in the leader's process becomes a different text on the other voters.</summary>
internal sealed class TextNotChecked : LogCores
{
    public override bool MayAsk(Request request) => true;

    public override LeaderRole NewLeaderRole(NodeId self, Quorum quorum, GroupSettings settings, Proposer proposer,
        IReadOnlyList<ILeaderWatch> machines) =>
        new Wrong(this, self, quorum, settings, proposer);

    private sealed class Wrong(LogCores cores, NodeId self, Quorum quorum, GroupSettings settings, Proposer proposer)
        : LeaderRole(self, quorum, settings, cores.NewElection(self, quorum, settings), proposer, cores.NewRequests(proposer),
        [cores.NewMonitor(), cores.NewDelays()], cores.NewHandOver(settings), cores.NewQuestions(settings))
    {
        protected override bool IsAcceptable(ClientMessage message) => true;
    }
}

/// <summary>A leader counts only an eighth of the bytes of a batch.</summary>
internal sealed class BatchBeyondItsBytes : LogCores
{
    public override Proposer NewProposer(NodeId self, Quorum quorum, GroupSettings settings) =>
        base.NewProposer(self, quorum, settings with { MaxBatchBytes = 8 * settings.MaxBatchBytes });
}

/// <summary>All answers to a client go in one message, however long they are.</summary>
internal sealed class AnswersOfAnyLength : LogCores
{
    public override SessionTable NewTable(TableLimits limits, NodeMachines machines) => new Wrong(NewRequests(limits, machines));

    private sealed class Wrong(IRequestStateMachine requests) : SessionTable(requests)
    {
        protected override int MaxAnswerBytes => int.MaxValue;
    }
}
