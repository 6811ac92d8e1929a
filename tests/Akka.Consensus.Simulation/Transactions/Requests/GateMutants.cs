using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>Known bugs in the waits of messages, and in the turns of commands.</summary>
internal static class GateMutants
{
    private enum Bug
    {
        CommandPassesAVote,
        CommandPassesAWrite,
        VotesContinue,
        TurnNeverEnds,
        MessagesAreNotHeld,
        MessageOvertakes,
        RecoveredVoteHoldsNothing,
        DatabaseClaimsToHold,
    }

    public static IReadOnlyList<(string Bug, string Oracle, RequestCores Cores)> All { get; } =
    [
        ("a command passes an undecided transaction", RequestOracles.Serializable, With(Bug.CommandPassesAVote)),
        ("a command misses the commits being written", RequestOracles.Serializable, With(Bug.CommandPassesAWrite)),
        ("transactions pass a waiting command", RequestOracles.OldestFirst, With(Bug.VotesContinue)),
        ("the turn of commands never ends", Liveness.Rule(RequestOracles.CallsEnd), With(Bug.TurnNeverEnds)),
        ("messages are not held", EarlyReads.Oracle, With(Bug.MessagesAreNotHeld)),
        ("a message overtakes a held one", EarlyReads.Oracle, With(Bug.MessageOvertakes)),
        ("a recovered vote holds no messages", EarlyReads.Oracle, With(Bug.RecoveredVoteHoldsNothing)),
        ("a database claims to hold reads", EarlyReads.Oracle, With(Bug.DatabaseClaimsToHold)),
    ];

    private static RequestCores With(Bug bug) => new()
    {
        NewGate = (entity, timeout) => new Gate(entity, timeout, bug),
        NewEntity = (role, code) => new Rules(role, code, bug),
        NewParticipant = (name, settings, isEntity) => new Participant(name, settings, isEntity, bug),
    };

    private sealed class Gate(EntityCore<WriteHistory> entity, TimeSpan timeout, Bug bug) : MessageGate<WriteHistory>(entity, timeout)
    {
        private readonly EntityCore<WriteHistory> _entity = entity;

        protected override bool IsFree => bug switch
        {
            Bug.CommandPassesAVote => !_entity.IsWriting,
            Bug.CommandPassesAWrite => _entity.OldestUndecided is null,
            _ => base.IsFree,
        };

        public override bool MayPass(Arrival arrival) =>
            base.MayPass(arrival) || (bug == Bug.MessageOvertakes && !HasCommands && IsReady(arrival));

        protected override bool IsReady(Arrival arrival) => bug == Bug.MessagesAreNotHeld || base.IsReady(arrival);

        protected override void PauseVotes()
        {
            if (bug != Bug.VotesContinue)
                base.PauseVotes();
        }
    }

    private sealed class Rules(ParticipantRole role, IEntityCode<WriteHistory> code, Bug bug)
        : EntityCore<WriteHistory>(role, code, new([]))
    {
        public override void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
        {
            if (bug != Bug.TurnNeverEnds || message is not TurnEnded)
                base.Receive(now, from, message, effects);
        }

        protected override void AwaitOutcome(Branch vote, bool isWrite) =>
            base.AwaitOutcome(vote, isWrite && (bug != Bug.RecoveredVoteHoldsNothing || vote.State == BranchState.Voting));
    }

    private sealed class Participant(string name, CommitSettings settings, bool isEntity, Bug bug)
        : ParticipantRole(name, settings, isEntity)
    {
        protected override Branch NewBranch(Transaction transaction, Operation operation)
        {
            var branch = base.NewBranch(transaction, operation);
            branch.HoldsReads = bug == Bug.DatabaseClaimsToHold;
            return branch;
        }
    }
}
