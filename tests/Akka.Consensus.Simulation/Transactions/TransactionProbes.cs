using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using Akka.Consensus.Core.AtomicCommit.ThreePhase;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions;

/// <summary>Branches that runs should reach.</summary>
internal enum TransactionProbe
{
    CommittedInTwoPhases,
    CommittedInThreePhases,
    CommittedByPaxos,
    Aborted,
    RefusedByALedger,
    LeftReadOnly,
    NotAllVotedInTime,
    AbortWasPresumed,
    CoordinatorRecoveredACommit,
    CoordinatorRecoveredUndecided,
    ParticipantRecoveredInDoubt,
    PeerKnewTheDecision,
    PeerInDoubtKnewNothing,
    PeerHadNotVoted,
    ParticipantsDecidedToCommit,
    ParticipantsDecidedToAbort,
    RecoveredPeerWasAsked,
    AnotherNodeTookOver,
    LeadersMet,
    VoteWasFoundAtALowerBallot,
    LeaderCameTooLate,
    DecisionWasToldAgain,
    IdWasInUse,
    QuestionWasAnswered,
    FinishedOnceMore,
    NobodyRemembered,
    ParticipantHadForgotten,
    CoordinatorHadForgotten,
    AcceptorHadForgotten,
    VotesWereLeftOver,
    ParticipantWasLost,
    OtherVoterAnswered,
    InventedTransactionWasRejected,
    FormerInstanceResumed,
}

/// <summary>Watches a run for the branches that <see cref="TransactionProbe"/> names.</summary>
internal sealed class TransactionProbes(World world) : Observer
{
    private static readonly Dictionary<TransactionProbe, CommitProtocol[]> Limited = new()
    {
        [TransactionProbe.CommittedInTwoPhases] = [CommitProtocol.TwoPhase],
        [TransactionProbe.LeftReadOnly] = [CommitProtocol.TwoPhase],
        [TransactionProbe.AbortWasPresumed] = [CommitProtocol.TwoPhase],
        [TransactionProbe.PeerKnewTheDecision] = [CommitProtocol.TwoPhase],
        [TransactionProbe.PeerInDoubtKnewNothing] = [CommitProtocol.TwoPhase],
        [TransactionProbe.CommittedInThreePhases] = [CommitProtocol.ThreePhase],
        [TransactionProbe.CoordinatorRecoveredUndecided] = [CommitProtocol.ThreePhase],
        [TransactionProbe.RecoveredPeerWasAsked] = [CommitProtocol.ThreePhase],
        [TransactionProbe.ParticipantsDecidedToCommit] = [CommitProtocol.ThreePhase],
        [TransactionProbe.ParticipantsDecidedToAbort] = [CommitProtocol.ThreePhase],
        [TransactionProbe.CommittedByPaxos] = [CommitProtocol.PaxosCommit],
        [TransactionProbe.AnotherNodeTookOver] = [CommitProtocol.PaxosCommit],
        [TransactionProbe.LeadersMet] = [CommitProtocol.PaxosCommit],
        [TransactionProbe.VoteWasFoundAtALowerBallot] = [CommitProtocol.PaxosCommit],
        [TransactionProbe.LeaderCameTooLate] = [CommitProtocol.PaxosCommit],
        [TransactionProbe.AcceptorHadForgotten] = [CommitProtocol.PaxosCommit],
        [TransactionProbe.VotesWereLeftOver] = [CommitProtocol.PaxosCommit],
        [TransactionProbe.CoordinatorHadForgotten] = [CommitProtocol.TwoPhase, CommitProtocol.ThreePhase],
        [TransactionProbe.NotAllVotedInTime] = [CommitProtocol.TwoPhase, CommitProtocol.ThreePhase],
        [TransactionProbe.CoordinatorRecoveredACommit] = [CommitProtocol.TwoPhase, CommitProtocol.ThreePhase],
        [TransactionProbe.ParticipantWasLost] = [CommitProtocol.TwoPhase, CommitProtocol.PaxosCommit],
        [TransactionProbe.FormerInstanceResumed] = [CommitProtocol.TwoPhase, CommitProtocol.PaxosCommit],
        [TransactionProbe.PeerHadNotVoted] = [CommitProtocol.TwoPhase, CommitProtocol.ThreePhase],
    };

    /// <summary>The probes of a protocol, in order; those of all protocols if none is given.</summary>
    public static IReadOnlyList<Enum> Of(CommitProtocol? protocol) =>
        [Probe.JournalWasReadBetweenTwoStepsOfADeletion, .. Enum.GetValues<TransactionProbe>()
        .Where(p => protocol is not { } one || !Limited.TryGetValue(p, out var able) || able.Contains(one))
        .Cast<Enum>()];

    private readonly HashSet<(string, TransactionId)> _finished = [];
    private readonly Dictionary<(ClientId Client, long Number), NodeId> _runs = [];

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        switch (message)
        {
            case Core.AtomicCommit.Decide { Decision: var decision, Transaction.Protocol: var protocol }
                when from.Address.Role == Role.Participant
                && to.Role == Role.Participant:
                world.Probes.Hit(protocol == CommitProtocol.TwoPhase ? TransactionProbe.PeerKnewTheDecision
                    : decision == Decision.Commit ? TransactionProbe.ParticipantsDecidedToCommit
                        : TransactionProbe.ParticipantsDecidedToAbort);
                break;
            case Waiting when from.Address.Role == Role.Participant && to.Role == Role.Participant:
                world.Probes.Hit(TransactionProbe.PeerInDoubtKnewNothing);
                break;
            case StateReport { HasRecovered: true }:
                world.Probes.Hit(TransactionProbe.RecoveredPeerWasAsked);
                break;
            case PrepareVotes:
                world.Probes.Hit(TransactionProbe.AnotherNodeTookOver);
                break;
            case Reject when to.Role == Role.Coordinator:
                world.Probes.Hit(TransactionProbe.LeadersMet);
                break;
            case Promise promise when promise.Instances.Any(i => i.Accepted is { } vote && vote.Ballot < promise.Ballot):
                world.Probes.Hit(TransactionProbe.VoteWasFoundAtALowerBallot);
                break;
            case Unknown when from.Address.Role == Role.Participant:
                world.Probes.Hit(TransactionProbe.ParticipantHadForgotten);
                break;
            case Unknown when from.Address.Role == Role.Coordinator:
                world.Probes.Hit(TransactionProbe.CoordinatorHadForgotten);
                break;
            case Unknown:
                world.Probes.Hit(TransactionProbe.AcceptorHadForgotten);
                break;
            case Core.AtomicCommit.NeedDecision when from.Address.Role == Role.CommitAcceptor:
                world.Probes.Hit(TransactionProbe.VotesWereLeftOver);
                break;
            case Concluded:
                world.Probes.Hit(TransactionProbe.LeaderCameTooLate);
                break;
            case Forget when from.Address.Role == Role.Coordinator:
                world.Probes.Hit(TransactionProbe.DecisionWasToldAgain);
                break;
            case IdInUse:
                world.Probes.Hit(TransactionProbe.IdWasInUse);
                break;
            case NeverBegun:
                world.Probes.Hit(TransactionProbe.InventedTransactionWasRejected);
                break;
            case Run run:
                _runs[(run.Client, run.Number)] = run.Transaction.Coordinator;
                break;
            case Outcome outcome when _runs.TryGetValue((new ClientId(to.Name), outcome.Number), out var coordinator)
                && coordinator != from.Address.Node:
                world.Probes.Hit(TransactionProbe.OtherVoterAnswered);
                break;
        }
    }

    public override void BecameDurable(RoleHost role, IEvent change)
    {
        switch (change)
        {
            case LeftReadOnly:
                world.Probes.Hit(TransactionProbe.LeftReadOnly);
                break;
            case Refused { Reason: "the ledger says no" }:
                world.Probes.Hit(TransactionProbe.RefusedByALedger);
                break;
            case Refused { Reason: "another participant was in doubt before this one had voted" }:
                world.Probes.Hit(TransactionProbe.PeerHadNotVoted);
                break;
            case AbortDecided aborted when aborted.Reason.StartsWith("no vote in time", StringComparison.Ordinal):
                world.Probes.Hit(TransactionProbe.NotAllVotedInTime);
                break;
            case AbortDecided { Reason: "its coordinator had crashed before it had decided" }:
                world.Probes.Hit(TransactionProbe.AbortWasPresumed);
                break;
        }
    }

    public override void Recovered(RoleHost role)
    {
        foreach (var branch in role.Participant?.Branches ?? [])
        {
            if (branch.IsInDoubt)
                world.Probes.Hit(TransactionProbe.ParticipantRecoveredInDoubt);
        }

        if (role.Address.Role != Role.Coordinator)
            return;
        var stored = role.Disk.Durable;
        if (stored.OfType<CommitDecided>().Any(d => !stored.OfType<CommitEnded>().Any(e => e.Id == d.Transaction.Id)))
            world.Probes.Hit(TransactionProbe.CoordinatorRecoveredACommit);
        if (stored.OfType<TransactionBegun>().Any(b => !stored.Any(e => e is CommitDecided d && d.Transaction.Id == b.Transaction.Id
            || e is AbortDecided a && a.Id == b.Transaction.Id)))
            world.Probes.Hit(TransactionProbe.CoordinatorRecoveredUndecided);
    }

    public override void OnOutcome(RoleHost role, IOutcome outcome)
    {
        switch (outcome)
        {
            case TransactionAnswer { Decision: Decision.Commit, Request: Run run }:
                world.Probes.Hit(run.Transaction.Protocol switch
                {
                    CommitProtocol.TwoPhase => TransactionProbe.CommittedInTwoPhases,
                    CommitProtocol.ThreePhase => TransactionProbe.CommittedInThreePhases,
                    _ => TransactionProbe.CommittedByPaxos,
                });
                break;
            case TransactionAnswer { Decision: Decision.Abort, Request: Run }:
                world.Probes.Hit(TransactionProbe.Aborted);
                break;
            case TransactionAnswer { IsForgotten: true }:
                world.Probes.Hit(TransactionProbe.NobodyRemembered);
                break;
            case TransactionAnswer { Request: Ask }:
                world.Probes.Hit(TransactionProbe.QuestionWasAnswered);
                break;
            case FinishBranch finish when !_finished.Add((role.Name, finish.Transaction.Id)):
                world.Probes.Hit(TransactionProbe.FinishedOnceMore);
                break;
        }
    }
}
