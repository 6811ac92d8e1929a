using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Simulation.Kit;
using Branch = Akka.Consensus.Core.AtomicCommit.Branch;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>Known bugs in batches and stacked votes.</summary>
internal static class BatchMutants
{
    private enum Bug
    {
        ConditionIsIgnored,
        AbortMeetsTheCondition,
        OneAcceptorIsEnough,
        TakeOverIgnoresTheCondition,
        StackedVoteIsProposed,
        PredecessorIsNotStored,
        CheckpointLosesTheChain,
        AbortLeavesTheChain,
        CommitPassesItsPredecessor,
        WoundStopsAtTheTop,
        BaseMayBeYounger,
        AnyChainIsTheBase,
        ChainIsNotApplied,
        RefusalRestsOnTheChain,
    }

    public static IReadOnlyList<Mutant> All { get; } =
    [
        New("an acceptor ignores a vote's condition", Bug.ConditionIsIgnored, "AC1"),
        New("an acceptor takes an aborted predecessor for committed", Bug.AbortMeetsTheCondition, "AC1"),
        New("one acceptor's batch commits", Bug.OneAcceptorIsEnough, "AC1"),
        New("a takeover proposes a stacked yes", Bug.TakeOverIgnoresTheCondition, "AC1"),
        New("a participant proposes a stacked vote", Bug.StackedVoteIsProposed, "P3"),
        New("a vote is stored without its predecessor", Bug.PredecessorIsNotStored, "P3"),
        New("a checkpoint loses the chains", Bug.CheckpointLosesTheChain, "P3"),
        New("an abort spares the votes above", Bug.AbortLeavesTheChain, "P3"),
        New("a commit passes its predecessor", Bug.CommitPassesItsPredecessor, RequestOracles.Serializable),
        New("a wound is not passed down", Bug.WoundStopsAtTheTop, Liveness.Rule(RequestOracles.CallsEnd)),
        New("a vote is stacked on a younger one", Bug.BaseMayBeYounger, Liveness.Rule(RequestOracles.CallsEnd)),
        New("a vote is stacked on one of two chains", Bug.AnyChainIsTheBase, RequestOracles.Serializable),
        New("a stacked vote misses the writes below", Bug.ChainIsNotApplied, RequestOracles.Serializable),
        New("a refusal rests on an undecided state", Bug.RefusalRestsOnTheChain, RequestOracles.TrueOutcome),
    ];

    private static Mutant New(string name, Bug bug, string oracle)
    {
        var cores = new RequestCores
        {
            Others = new Voters(bug),
            NewParticipant = (id, settings, isEntity) =>
                new Participant(id, settings, isEntity, bug) { Chains = new Chains(settings, bug) },
            NewEntity = (role, code) => new Rules(role, code, bug),
        };
        return new(name, request => new RequestsRun(request, cores).Run(request.Seed), Seeds: 1000, oracle);
    }

    private sealed class Voters(Bug bug) : TransactionCores
    {
        public override VoteState NewVotes(CommitSettings settings) => new Votes(settings, bug);

        public override CoordinatorRole NewCoordinators(NodeId self, TransactionsPlan plan, ulong seed) =>
            new Coordinators(self, plan, NewState(self, plan.Settings), seed, bug);
    }

    private sealed class Votes(CommitSettings settings, Bug bug) : VoteState(settings)
    {
        protected override bool AreConditional(YesVotes votes) => bug != Bug.ConditionIsIgnored && base.AreConditional(votes);

        protected override VoteBatch? ConsequencesOf(string predecessor, Decision decision) =>
            base.ConsequencesOf(predecessor, bug == Bug.AbortMeetsTheCondition ? Decision.Commit : decision);
    }

    private sealed class Coordinators(NodeId self, TransactionsPlan plan, CoordinatorState state, ulong seed, Bug bug)
        : CoordinatorRole(self, plan.NodeIds, plan.Settings, state, seed)
    {
        protected override BatchingCoordinator NewBatching(Transaction transaction, VoteBatcher batches) =>
            new Leader(transaction, plan.Settings, State, Backoff, batches, bug);
    }

    private sealed class Leader(Transaction transaction, CommitSettings settings, CoordinatorState state, Func<int, TimeSpan> backoff,
        VoteBatcher batches, Bug bug) : BatchingCoordinator(transaction, settings, state, backoff, batches)
    {
        protected override bool IsChosen(Quorum quorum, IReadOnlySet<NodeId> voters) =>
            bug == Bug.OneAcceptorIsEnough || base.IsChosen(quorum, voters);

        protected override Value ValueWithoutVote(string participant) => bug == Bug.TakeOverIgnoresTheCondition && HasVoted(participant)
            ? VoteValue.Of(Vote.Yes, reason: null)
            : base.ValueWithoutVote(participant);
    }

    private sealed class Participant(string name, CommitSettings settings, bool isEntity, Bug bug)
        : ParticipantRole(name, settings, isEntity)
    {
        public override ParticipantCheckpoint CreateCheckpoint() =>
            base.CreateCheckpoint() is var kept && bug == Bug.CheckpointLosesTheChain
                ? kept with { Branches = [.. kept.Branches.Select(branch => branch with { After = null })] }
                : kept;

        protected override void Store(IEvent change, Effects effects) =>
            base.Store(bug == Bug.PredecessorIsNotStored && change is Prepared vote ? vote with { After = null } : change, effects);

        protected override Branch NewBranch(Transaction transaction, Operation operation) =>
            bug == Bug.StackedVoteIsProposed && transaction.Protocol == CommitProtocol.PaxosCommit
                ? new Proposing(NameIn(transaction), transaction, operation, Settings)
                : base.NewBranch(transaction, operation);
    }

    private sealed class Proposing(string name, Transaction transaction, Operation operation, CommitSettings settings)
        : Core.AtomicCommit.PaxosCommit.Branch(name, transaction, operation, settings)
    {
        protected override bool MayPropose => true;
    }

    private sealed class Chains(CommitSettings settings, Bug bug) : VoteChains(settings)
    {
        public override IReadOnlyList<Branch> Above(Branch aborted) => bug == Bug.AbortLeavesTheChain ? [] : base.Above(aborted);

        public override bool IsEarly(Branch committed) => bug != Bug.CommitPassesItsPredecessor && base.IsEarly(committed);

        public override bool TryPassWound(TimeSpan now, Branch below, long timestamp) =>
            bug != Bug.WoundStopsAtTheTop && base.TryPassWound(now, below, timestamp);

        protected override bool IsSameChain(Branch top, Branch other) => bug == Bug.AnyChainIsTheBase || base.IsSameChain(top, other);

        protected override bool IsOlder(Branch top, Branch attempt) => bug == Bug.BaseMayBeYounger || base.IsOlder(top, attempt);
    }

    private sealed class Rules(ParticipantRole role, IEntityCode<WriteHistory> code, Bug bug)
        : EntityCore<WriteHistory>(role, code, new([]))
    {
        protected override bool AreFree(IReadOnlyList<string> keys, bool isWrite, Branch? top) => true;

        protected override List<Func<object>> WritesBelow(Branch? top) => bug == Bug.ChainIsNotApplied ? [] : base.WritesBelow(top);

        protected override bool TryUnstack(TimeSpan now, KeyClaim? claim, Effects effects) =>
            bug != Bug.RefusalRestsOnTheChain && base.TryUnstack(now, claim, effects);
    }
}
