using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Simulation.Log.Mutants;

/// <summary>A causal read that ignores its token.</summary>
internal sealed class TokenNotLookedAt : LogCores
{
    public override Consistency Kept(Consistency consistency) =>
        consistency.Token == default ? consistency : Consistency.Sequential;
}

/// <summary>A client that remembers only the index that the last node reported.</summary>
internal sealed class SeenForgottenWithTheNode : LogCores
{
    public override LockClient NewClient(ClientId self, ClientSecret secret, ClientSettings settings, Backoff backoff, long firstAttempt) =>
        new Wrong(self, secret, settings, backoff, firstAttempt);

    private sealed class Wrong(ClientId self, ClientSecret secret, ClientSettings settings, Backoff backoff, long firstAttempt)
        : LockClient(self, secret, settings, backoff, firstAttempt)
    {
        private NodeId _last;

        protected override LogIndex See(NodeId node, LogIndex applied)
        {
            var isSame = node == _last;
            _last = node;
            return isSame ? base.See(node, applied) : applied;
        }
    }
}

/// <summary>A replica answers non-linearizable queries however far behind it is.</summary>
internal sealed class AnswersThoughBehind : LogCores
{
    public override LeaderRole NewLeaderRole(NodeId self, Quorum quorum, GroupSettings settings, Proposer proposer,
        IReadOnlyList<ILeaderWatch> machines) => new Wrong(this, self, quorum, settings, proposer, machines);

    private sealed class Wrong(LogCores cores, NodeId self, Quorum quorum, GroupSettings settings, Proposer proposer,
        IReadOnlyList<ILeaderWatch> machines)
        : LeaderRole(self, quorum, settings, cores.NewElection(self, quorum, settings), proposer, cores.NewRequests(proposer),
        [cores.NewMonitor(), cores.NewDelays(), .. machines], cores.NewHandOver(settings),
        cores.NewQuestions(settings))
    {
        protected override LogIndex FloorOf(Query query) => LogIndex.Zero;
    }
}
