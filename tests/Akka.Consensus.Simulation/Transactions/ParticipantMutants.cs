using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Paxos = Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using Three = Akka.Consensus.Core.AtomicCommit.ThreePhase;

namespace Akka.Consensus.Simulation.Transactions;

/// <summary>An acceptor that forgets the outcome with the votes.</summary>
internal sealed class OutcomeForgottenWithTheVotes : TransactionCores
{
    public override Paxos.AcceptorRole NewAcceptor(NodeId self, CommitSettings settings) => new Wrong(self, settings);

    private sealed class Wrong(NodeId self, CommitSettings settings) : Paxos.AcceptorRole(self, settings)
    {
        protected override Paxos.VotesEnded? Ended(string name) => null;
    }
}

/// <summary>An acceptor that reports votes as stored before they are.</summary>
internal sealed class VotesToldBeforeStored : TransactionCores
{
    public override Paxos.AcceptorRole NewAcceptor(NodeId self, CommitSettings settings) => new Wrong(self, settings);

    private sealed class Wrong(NodeId self, CommitSettings settings) : Paxos.AcceptorRole(self, settings)
    {
        protected override void Store(Transaction transaction, IReadOnlyList<Core.SinglePaxos.Proposal> votes, Effects effects)
        {
            var stored = new Effects();
            base.Store(transaction, votes, stored);
            foreach (var effect in stored.Items.OrderBy(e => e.Kind == EffectKind.Persist))
                effects.Add(effect);
        }
    }
}

/// <summary>A participant that loses some state in a crash.</summary>
internal abstract class ForgetfulCores : TransactionCores
{
    public sealed override ParticipantRole NewParticipant(string name, CommitSettings settings, bool isOneJournal) =>
        new Wrong(this, name, settings, isOneJournal);

    /// <summary>Whether an event is not stored.</summary>
    protected abstract bool Forgets(IEvent change);

    private sealed class Wrong(ForgetfulCores cores, string name, CommitSettings settings, bool isOneJournal)
        : ParticipantRole(name, settings, isOneJournal)
    {
        protected override void Store(IEvent change, Effects effects)
        {
            if (!cores.Forgets(change))
                base.Store(change, effects);
        }
    }
}

/// <summary>A yes vote is not stored.</summary>
internal sealed class ForgottenYes : ForgetfulCores
{
    protected override bool Forgets(IEvent change) => change is Prepared;
}

/// <summary>A no vote is not stored.</summary>
internal sealed class ForgottenNo : ForgetfulCores
{
    protected override bool Forgets(IEvent change) => change is Refused;
}

/// <summary>A participant does not store that it has left as read-only.</summary>
internal sealed class ForgottenReadOnly : ForgetfulCores
{
    protected override bool Forgets(IEvent change) => change is LeftReadOnly;
}

/// <summary>A decision is not stored.</summary>
internal sealed class ForgottenDecision : ForgetfulCores
{
    protected override bool Forgets(IEvent change) => change is BranchDecided;
}

/// <summary>
/// A decision is stored but not recovered: the participant's next incarnation is in doubt about a transaction that it has finished.
/// </summary>
internal sealed class DecisionNotRecovered : TransactionCores
{
    public override ParticipantRole NewParticipant(string name, CommitSettings settings, bool isOneJournal) =>
        new Wrong(name, settings, isOneJournal);

    private sealed class Wrong(string name, CommitSettings settings, bool isOneJournal)
        : ParticipantRole(name, settings, isOneJournal), IRole
    {
        void IRole.Recover(IEvent stored)
        {
            if (stored is not BranchDecided)
                Recover(stored);
        }
    }
}

/// <summary>One participant makes its ledger roll back committed transactions.</summary>
internal sealed class CommitsNotTold : TransactionCores
{
    public override ParticipantRole NewParticipant(string name, CommitSettings settings, bool isOneJournal) =>
        name == "p1" ? new Wrong(name, settings, isOneJournal) : base.NewParticipant(name, settings, isOneJournal);

    private sealed class Wrong(string name, CommitSettings settings, bool isOneJournal)
        : ParticipantRole(name, settings, isOneJournal), IRole
    {
        void IRole.Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
        {
            var wanted = new Effects();
            Receive(now, from, message, wanted);
            foreach (var effect in wanted.Items)
            {
                effects.Add(effect.Outcome is not FinishBranch finish ? effect
                    : effect with { Outcome = finish with { Decision = Decision.Abort } });
            }
        }
    }
}

/// <summary>A read-only participant locks no keys, although it waits for the decision.</summary>
internal sealed class ReadersHoldNothing : TransactionCores
{
    public override HeldKeys NewKeys() => new Wrong();

    private sealed class Wrong : HeldKeys
    {
        public override void Hold(TransactionId id, IEnumerable<string> keys, bool isShared)
        {
            if (!isShared)
                base.Hold(id, keys, isShared);
        }
    }
}

/// <summary>Records only the last of several holders of a key.</summary>
internal sealed class OneHolderOfAKey : TransactionCores
{
    public override HeldKeys NewKeys() => new Wrong();

    private sealed class Wrong : HeldKeys
    {
        public override void Hold(TransactionId id, IEnumerable<string> keys, bool isShared)
        {
            foreach (var key in keys)
            {
                while (HolderOf(key) is { } before)
                    Release(before);
                base.Hold(id, [key], isShared);
            }
        }
    }
}

/// <summary>A participant with faulty branches in three-phase commit.</summary>
internal abstract class WrongTermination : TransactionCores
{
    public sealed override ParticipantRole NewParticipant(string name, CommitSettings settings, bool isOneJournal) =>
        new Wrong(this, name, settings, isOneJournal);

    protected abstract Three.Branch NewBranch(string name, Transaction transaction, Operation operation, CommitSettings settings);

    private sealed class Wrong(WrongTermination cores, string name, CommitSettings settings, bool isOneJournal)
        : ParticipantRole(name, settings, isOneJournal)
    {
        private readonly string _name = name;
        private readonly CommitSettings _settings = settings;

        protected override Branch NewBranch(Transaction transaction, Operation operation) =>
            transaction.Protocol == CommitProtocol.ThreePhase
            ? cores.NewBranch(_name, transaction, operation, _settings)
            : base.NewBranch(transaction, operation);
    }
}

/// <summary>Aborts when the coordinator is silent, whatever the others know.</summary>
internal sealed class AbortsWithoutAsking : WrongTermination
{
    protected override Three.Branch NewBranch(string name, Transaction transaction, Operation operation, CommitSettings settings) =>
        new Wrong(name, transaction, operation, settings);

    private sealed class Wrong(string name, Transaction transaction, Operation operation, CommitSettings settings)
        : Three.Branch(name, transaction, operation, settings)
    {
        protected override Decision Conclude(bool isAnyPreCommitted) => Core.AtomicCommit.Decision.Abort;
    }
}

/// <summary>Terminates a transaction though it has crashed since it voted.</summary>
internal sealed class TakesPartAfterACrash : WrongTermination
{
    protected override Three.Branch NewBranch(string name, Transaction transaction, Operation operation, CommitSettings settings) =>
        new Wrong(name, transaction, operation, settings);

    private sealed class Wrong(string name, Transaction transaction, Operation operation, CommitSettings settings)
        : Three.Branch(name, transaction, operation, settings)
    {
        protected override bool MayTerminate => true;
    }
}
