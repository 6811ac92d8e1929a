using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.SinglePaxos;

namespace Akka.Consensus.Simulation.Registers;

/// <summary>Sends a promise without persisting it.</summary>
internal sealed class PromiseNotPersisted : RegisterCores
{
    public override Acceptor NewAcceptor(NodeId self) => new Wrong(self);

    private sealed class Wrong(NodeId self) : Acceptor(self)
    {
        protected override void Promise(Ballot ballot, IReadOnlyList<InstanceId> instances, Effects effects) =>
            base.Promise(ballot, instances, new Effects());
    }
}

/// <summary>Votes before the vote is durable.</summary>
internal sealed class AcceptedSentBeforeDurable : RegisterCores
{
    public override Acceptor NewAcceptor(NodeId self) => new Wrong(self);

    private sealed class Wrong(NodeId self) : Acceptor(self)
    {
        protected override void SendAccepted(RoleAddress to, Accepted vote, Effects effects) => effects.Send(to, vote);
    }
}

/// <summary>Follows a ballot that is one round below its promise.</summary>
internal sealed class AcceptsOneBallotTooLow : RegisterCores
{
    public override Acceptor NewAcceptor(NodeId self) => new Wrong(self);

    private sealed class Wrong(NodeId self) : Acceptor(self)
    {
        protected override bool IsAllowed(Ballot ballot, Ballot promised) => ballot >= promised || ballot.Round == promised.Round - 1;
    }
}

/// <summary>A proposer with a faulty implementation of attempts.</summary>
internal abstract class WrongAttempts : RegisterCores
{
    public sealed override Proposer NewProposer(NodeId self, Quorum quorum, RegisterLimits limits, ulong seed) =>
        new Wrong(self, quorum, limits, NewRounds(self), seed, this);

    protected abstract Attempt NewAttempt(Ballot ballot, Quorum quorum);

    private sealed class Wrong(NodeId self, Quorum quorum, RegisterLimits limits, BallotGenerator rounds, ulong seed,
        WrongAttempts attempts)
        : Proposer(self, quorum, limits, rounds, seed)
    {
        private readonly Quorum _quorum = quorum;

        protected override Attempt NewAttempt(Ballot ballot) => attempts.NewAttempt(ballot, _quorum);
    }
}

/// <summary>Adopts any value reported by the quorum, not the newest.</summary>
internal sealed class NewestValueIgnored : WrongAttempts
{
    protected override Attempt NewAttempt(Ballot ballot, Quorum quorum) => new Wrong(ballot, quorum);

    private sealed class Wrong(Ballot ballot, Quorum quorum) : Attempt(ballot, quorum)
    {
        protected override bool IsNewer(Ballot ballot, Ballot known) => false;
    }
}

/// <summary>Counts promise messages, not distinct acceptors.</summary>
internal sealed class PromiseCountedTwice : WrongAttempts
{
    protected override Attempt NewAttempt(Ballot ballot, Quorum quorum) => new Wrong(ballot, quorum);

    private sealed class Wrong(Ballot ballot, Quorum quorum) : Attempt(ballot, quorum)
    {
        private readonly Quorum _quorum = quorum;

        protected override void Count(HashSet<NodeId> promises, NodeId from)
        {
            if (!promises.Add(from))
                promises.Add(_quorum.Members.First(m => !promises.Contains(m)));
        }
    }
}

/// <summary>Proposes with one promise less than a quorum.</summary>
internal sealed class PhaseOneQuorumTooSmall : WrongAttempts
{
    protected override Attempt NewAttempt(Ballot ballot, Quorum quorum) => new Wrong(ballot, quorum);

    private sealed class Wrong(Ballot ballot, Quorum quorum) : Attempt(ballot, quorum)
    {
        private readonly int _enough = quorum.Phase1 - 1;

        protected override bool HasPromises(IReadOnlySet<NodeId> promises) => promises.Count >= _enough;
    }
}

/// <summary>Treats a value as chosen with one vote less than a quorum.</summary>
internal sealed class PhaseTwoQuorumTooSmall : WrongAttempts
{
    protected override Attempt NewAttempt(Ballot ballot, Quorum quorum) => new Wrong(ballot, quorum);

    private sealed class Wrong(Ballot ballot, Quorum quorum) : Attempt(ballot, quorum)
    {
        private readonly int _enough = quorum.Phase2 - 1;

        protected override bool HasVotes(IReadOnlySet<NodeId> votes) => votes.Count >= _enough;
    }
}

/// <summary>Counts a promise of an earlier ballot.</summary>
internal sealed class StalePromiseCounted : RegisterCores
{
    public override Proposer NewProposer(NodeId self, Quorum quorum, RegisterLimits limits, ulong seed) =>
        new WrongProposer(self, quorum, limits, NewRounds(self), seed);

    private sealed class WrongProposer(NodeId self, Quorum quorum, RegisterLimits limits, BallotGenerator rounds, ulong seed)
        : Proposer(self, quorum, limits, rounds, seed)
    {
        private readonly Quorum _quorum = quorum;

        protected override Attempt NewAttempt(Ballot ballot) => new WrongAttempt(ballot, _quorum);

        protected override Attempt? AttemptOf(Ballot ballot) => base.AttemptOf(ballot) ?? (Attempts.Count > 0 ? Attempts[^1] : null);
    }

    private sealed class WrongAttempt(Ballot ballot, Quorum quorum) : Attempt(ballot, quorum)
    {
        protected override bool IsCurrent(Ballot promised) => true;
    }
}

/// <summary>Uses a ballot without reserving it, and again after a restart.</summary>
internal sealed class BallotReused : RegisterCores
{
    public override BallotGenerator NewRounds(NodeId self) => new Wrong(self);

    private sealed class Wrong(NodeId self) : BallotGenerator(self)
    {
        protected override void Store(RoundsReserved reserved, Effects effects)
        {
            // deliberately not stored
        }
    }
}

/// <summary>Lets nodes vote and propose after they have lost their journals.</summary>
internal sealed class VoteAfterAmnesia : RegisterCores
{
    public override bool ExcludesNodesWithAmnesia => false;
}

/// <summary>Accepts any number of requests, even while none completes.</summary>
internal sealed class ProposalsWithoutABound : RegisterCores
{
    public override Proposer NewProposer(NodeId self, Quorum quorum, RegisterLimits limits, ulong seed) =>
        new Wrong(self, quorum, limits, NewRounds(self), seed);

    private sealed class Wrong(NodeId self, Quorum quorum, RegisterLimits limits, BallotGenerator rounds, ulong seed)
        : Proposer(self, quorum, limits, rounds, seed)
    {
        protected override bool HasRoom<T>(SortedDictionary<InstanceId, T> asked, InstanceId instance) => true;
    }
}

/// <summary>Proposes from a journal that was lost, though the node does not vote.</summary>
internal sealed class ProposesAfterAmnesia : RegisterCores
{
    public override Proposer NewProposer(NodeId self, Quorum quorum, RegisterLimits limits, ulong seed) =>
        new Wrong(self, quorum, limits, NewRounds(self), seed);

    private sealed class Wrong(NodeId self, Quorum quorum, RegisterLimits limits, BallotGenerator rounds, ulong seed)
        : Proposer(self, quorum, limits, rounds, seed)
    {
        protected override bool MayPropose => true;
    }
}

/// <summary>Also sends a vote in any requested ballot below its promise, without storing it.</summary>
internal sealed class VotesBelowThePromise : RegisterCores
{
    public override Acceptor NewAcceptor(NodeId self) => new Wrong(self);

    private sealed class Wrong(NodeId self) : Acceptor(self)
    {
        public override void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
        {
            base.Receive(now, from, message, effects);
            if (message is Accept accept && IsAdmitted)
                effects.SendWhenDurable(from, new Accepted(accept.Ballot, [.. accept.Proposals.Select(p => p.Instance)]));
        }
    }
}

/// <summary>A learner that mishandles requests.</summary>
internal abstract class WrongLearners : RegisterCores
{
    public sealed override Learner NewLearner(NodeId self, RegisterLimits limits) => new Wrong(self, limits, this);

    /// <summary>The message that the learner processes instead; null for none.</summary>
    protected virtual IMessage? Take(Learner learner, RegisterLimits limits, IMessage message, Effects effects) => message;

    /// <summary>Whether it has room for any number of registers.</summary>
    protected virtual bool IsBoundless => false;

    private sealed class Wrong(NodeId self, RegisterLimits limits, WrongLearners cores) : Learner(self, limits)
    {
        private readonly RegisterLimits _limits = limits;

        public override void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
        {
            if (cores.Take(this, _limits, message, effects) is { } taken)
                base.Receive(now, from, taken, effects);
        }

        protected override bool HasRoom(InstanceId instance, Value value) => cores.IsBoundless || base.HasRoom(instance, value);
    }
}

/// <summary>Proposes a value that differs from the client's.</summary>
internal sealed class ProposalAltered : WrongLearners
{
    protected override IMessage Take(Learner learner, RegisterLimits limits, IMessage message, Effects effects) =>
        message is Decide decide ? decide with { Value = Value.Of($"{decide.Value}!") } : message;
}

/// <summary>At the register limit, refuses a proposal without checking whether a value is already chosen.</summary>
internal sealed class RefusesWithoutAsking : WrongLearners
{
    protected override IMessage? Take(Learner learner, RegisterLimits limits, IMessage message, Effects effects)
    {
        if (message is not Decide decide || learner.Find(new InstanceId(decide.Name)) is not null
            || learner.Used.Registers < limits.Registers)
            return message;
        effects.Send(RoleAddress.Client(decide.Client), new NoMoreRegisters(decide.Number));
        return null;
    }
}

/// <summary>Does not answer reads of values that it learned some time ago.</summary>
internal sealed class OldValuesNotRead : RegisterCores
{
    private static readonly TimeSpan Old = TimeSpan.FromSeconds(2);

    public override Learner NewLearner(NodeId self, RegisterLimits limits) => new Wrong(self, limits);

    private sealed class Wrong(NodeId self, RegisterLimits limits) : Learner(self, limits)
    {
        private readonly Dictionary<string, TimeSpan> _learnedAt = [];

        public override void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
        {
            foreach (var (instance, _) in (message as Chosen)?.Values ?? [])
                _learnedAt.TryAdd(instance.Name, now);
            if (message is not Read read || Find(new InstanceId(read.Name)) is null || now - _learnedAt.GetValueOrDefault(read.Name) < Old)
                base.Receive(now, from, message, effects);
        }
    }
}

/// <summary>Does not limit the number of registers.</summary>
internal sealed class RegistersWithoutABound : WrongLearners
{
    protected override bool IsBoundless => true;
}

/// <summary>Accepts no requests.</summary>
internal sealed class NoRoomForProposals : RegisterCores
{
    public override Proposer NewProposer(NodeId self, Quorum quorum, RegisterLimits limits, ulong seed) =>
        new Wrong(self, quorum, limits, NewRounds(self), seed);

    private sealed class Wrong(NodeId self, Quorum quorum, RegisterLimits limits, BallotGenerator rounds, ulong seed)
        : Proposer(self, quorum, limits, rounds, seed)
    {
        protected override bool HasRoom<T>(SortedDictionary<InstanceId, T> asked, InstanceId instance) => false;
    }
}
