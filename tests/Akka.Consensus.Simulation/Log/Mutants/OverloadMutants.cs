using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Simulation.Log.Mutants;

/// <summary>A client that was refused does not retry.</summary>
internal sealed class RefusedNeverAskedAgain : LogCores
{
    public override Backoff NewBackoff(ClientSettings settings, ulong seed) => new Wrong(settings, seed);

    private sealed class Wrong(ClientSettings settings, ulong seed) : Backoff(settings, seed)
    {
        protected override TimeSpan Wait(int doublings) => TimeSpan.FromDays(1);
    }
}

/// <summary>A leader treats the proposals of its own earlier ballot as still in flight.</summary>
internal sealed class RepeatsOfALostBallotDropped : LogCores
{
    public override ProposalDeduplicator NewRequests(Proposer proposer) => new Wrong(proposer);

    private sealed class Wrong(Proposer proposer) : ProposalDeduplicator(proposer)
    {
        protected override void Begin()
        {
            // deliberately omitted
        }
    }
}

/// <summary>A leader proposes every retry of a command that is in flight.</summary>
internal sealed class RepeatsProposed : LogCores
{
    public override ProposalDeduplicator NewRequests(Proposer proposer) => new Wrong(proposer);

    private sealed class Wrong(Proposer proposer) : ProposalDeduplicator(proposer)
    {
        private readonly Proposer _proposer = proposer;

        public override bool Propose(Command command) => _proposer.Propose(command);
    }
}

/// <summary>A leader proposes a different command than the one requested.</summary>
internal sealed class RequestAltered : LogCores
{
    public override ProposalDeduplicator NewRequests(Proposer proposer) => new Wrong(proposer);

    private sealed class Wrong(Proposer proposer) : ProposalDeduplicator(proposer)
    {
        public override bool Propose(Command command) =>
            base.Propose(command is SessionRequest request ? request with { Acknowledged = request.Acknowledged + 1 } : command);
    }
}

/// <summary>A node passes every query that any node may answer to its learner, however busy the learner is.</summary>
internal sealed class LearnerAskedWithoutABound : LogCores
{
    public override ReadIndexQueue NewQuestions(GroupSettings settings) => new Wrong(settings);

    private sealed class Wrong(GroupSettings settings) : ReadIndexQueue(settings)
    {
        public override bool HasRoomAtLearner(bool isForLeader) => !isForLeader || base.HasRoomAtLearner(isForLeader);
    }
}

/// <summary>A leader queues commands without a limit.</summary>
internal sealed class QueueWithoutABound : LogCores
{
    public override Proposer NewProposer(NodeId self, Quorum quorum, GroupSettings settings) =>
        new(self, quorum, settings with { MaxPendingEntries = int.MaxValue, MaxPendingBytes = int.MaxValue });
}
