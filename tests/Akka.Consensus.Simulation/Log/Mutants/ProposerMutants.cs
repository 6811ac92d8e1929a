using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;

namespace Akka.Consensus.Simulation.Log.Mutants;

/// <summary>Uses a ballot without reserving it, and reuses it after a restart.</summary>
internal sealed class BallotReused : LogCores
{
    public override ProposerState NewProposerState() => new Wrong();

    private sealed class Wrong() : ProposerState(new JournalRegistry())
    {
        public override void Reserve(Ballot ballot, Effects effects)
        {
            // deliberately omitted
        }
    }
}

/// <summary>Proposes with one promise less than a quorum.</summary>
internal sealed class PhaseOneQuorumTooSmall : LogCores
{
    public override PhaseOne NewPhaseOne(NodeId self, Quorum quorum, GroupSettings settings) => new Wrong(self, quorum, settings);

    private sealed class Wrong(NodeId self, Quorum quorum, GroupSettings settings) : PhaseOne(self, quorum, settings)
    {
        private readonly int _enough = quorum.Phase1 - 1;

        protected override bool HasPromises(IReadOnlySet<NodeId> promised) => promised.Count >= _enough;
    }
}

/// <summary>Leads only when every voter has promised, so the group tolerates no failure.</summary>
internal sealed class PhaseOneWaitsForAll : LogCores
{
    public override PhaseOne NewPhaseOne(NodeId self, Quorum quorum, GroupSettings settings) => new Wrong(self, quorum, settings);

    private sealed class Wrong(NodeId self, Quorum quorum, GroupSettings settings) : PhaseOne(self, quorum, settings)
    {
        private readonly int _enough = quorum.Members.Length;

        protected override bool HasPromises(IReadOnlySet<NodeId> promised) => promised.Count >= _enough;
    }
}

/// <summary>Treats an entry as chosen with one vote less than a quorum.</summary>
internal sealed class PhaseTwoQuorumTooSmall : LogCores
{
    public override Proposer NewProposer(NodeId self, Quorum quorum, GroupSettings settings) => new Wrong(self, quorum, settings);

    private sealed class Wrong(NodeId self, Quorum quorum, GroupSettings settings) : Proposer(self, quorum, settings)
    {
        private readonly Quorum _quorum = quorum;

        protected override LogIndex ChosenUpTo(Func<NodeId, LogIndex> matched) =>
            _quorum.Members.Select(matched).OrderDescending().ElementAt(Math.Max(0, _quorum.Phase2 - 2));
    }
}

/// <summary>Counts promise messages instead of distinct acceptors.</summary>
internal sealed class PromiseCountedTwice : LogCores
{
    public override PhaseOne NewPhaseOne(NodeId self, Quorum quorum, GroupSettings settings) => new Wrong(self, quorum, settings);

    private sealed class Wrong(NodeId self, Quorum quorum, GroupSettings settings) : PhaseOne(self, quorum, settings)
    {
        private readonly int _enough = quorum.Phase1;
        private Ballot _counted;
        private int _count;

        protected override bool HasPromises(IReadOnlySet<NodeId> promised)
        {
            _count = _counted == Ballot ? _count + 1 : 1;
            _counted = Ballot;
            return _count >= _enough;
        }
    }
}

/// <summary>Counts a promise of an earlier ballot.</summary>
internal sealed class StalePromiseCounted : LogCores
{
    public override Proposer NewProposer(NodeId self, Quorum quorum, GroupSettings settings) => new Wrong(self, quorum, settings);

    private sealed class Wrong(NodeId self, Quorum quorum, GroupSettings settings) : Proposer(self, quorum, settings)
    {
        protected override bool IsCurrent(Ballot promised) => true;
    }
}

/// <summary>Adopts any log of the quorum, not the newest.</summary>
internal sealed class NewestLogIgnored : LogCores
{
    public override PhaseOne NewPhaseOne(NodeId self, Quorum quorum, GroupSettings settings) => new Wrong(self, quorum, settings);

    private sealed class Wrong(NodeId self, Quorum quorum, GroupSettings settings) : PhaseOne(self, quorum, settings)
    {
        protected override Progress MostUpToDate(IReadOnlyList<Progress> promised) => promised[0];
    }
}

/// <summary>Answers reads and keep-alives without asking a quorum whether it still leads.</summary>
internal sealed class DeposedLeaderAnswers : LogCores
{
    public override Proposer NewProposer(NodeId self, Quorum quorum, GroupSettings settings) => new Wrong(self, quorum, settings);

    private sealed class Wrong(NodeId self, Quorum quorum, GroupSettings settings) : Proposer(self, quorum, settings)
    {
        public override bool IsConfirmed(long round) => true;
    }
}
