using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Simulation.Checks;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Log;

/// <summary>Watches a run for the branches that <see cref="LogProbe"/> names.</summary>
internal sealed class LogProbes(Watch watch) : LogChecker(watch)
{
    private readonly HashSet<Ballot> _ballots = [];
    private readonly Dictionary<Ballot, string> _aheadAt = [];
    private Node? _leader;
    private readonly HashSet<(Node Node, Ballot Ballot)> _pieces = [];
    private readonly HashSet<RequestId> _acquired = [];
    private readonly HashSet<RequestId> _refused = [];
    private readonly HashSet<(NodeId Node, SessionId Session, long Sequence)> _revoked = [];
    private readonly Probes _probes = watch.Cluster.World.Probes;

    public override string Id => "probes";

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        switch (message)
        {
            case Accept accept when _ballots.Add(accept.Ballot):
                if (accept.Adopted > accept.Committed)
                    _probes.Hit(LogProbe.LeaderChangedWithEntriesInFlight);
                RecordLeader(from.Node);
                if (from.Core is LeaderRole { HandedOverBy: not null })
                    _probes.Hit(LogProbe.LeadershipWasHandedOver);
                break;
            case TakeOverRefused:
                _probes.Hit(LogProbe.TakeOverWasRefused);
                break;
            case Fetch fetch when from.Address.Role == Role.Proposer && !_aheadAt.TryAdd(fetch.Ballot, to.Name)
                && _aheadAt[fetch.Ballot] != to.Name:
                _aheadAt[fetch.Ballot] = to.Name;
                _probes.Hit(LogProbe.PhaseOneTurnedToAnotherLog);
                break;
            case Overloaded:
                _probes.Hit(LogProbe.LeaderWasOverloaded);
                break;
            case SessionAnswers answers:
                foreach (var answer in answers.Items.Where(a => a.Answer is Revoked
                    && !_revoked.Add((from.Node.Id, a.Session, a.Sequence))))
                    _probes.Hit(LogProbe.RevocationWasRepeated);
                break;
        }
    }

    public override void Received(RoleHost to, RoleAddress from, IMessage message)
    {
        switch (message)
        {
            case Reject reject:
                _probes.Hit(LogProbe.BallotWasRefused);
                if (to.Core is LeaderRole { Proposer: { Phase: Phase.Leading } proposer } && proposer.Ballot == reject.Ballot)
                    _probes.Hit(LogProbe.LeaderLearnedThatItWasDeposed);
                break;
            case Fetched when to.Address.Role == Role.Proposer && from.Name != to.Address.Name:
                _probes.Hit(LogProbe.PhaseOneAdoptedAnothersNewerLog);
                break;
            case Fetched when to.Address.Role == Role.Acceptor:
                _probes.Hit(LogProbe.CaughtUpFromAnotherAcceptor);
                break;
            case Accept accept when accept.Previous + accept.Entries.Count < accept.Adopted:
                _pieces.Add((to.Node, accept.Ballot));
                break;
            case JournalMismatch:
                _probes.Hit(LogProbe.NewJournalWasRejected);
                break;
            case SnapshotChunk { Offset: > 0 }:
                _probes.Hit(LogProbe.SnapshotTransferWentOn);
                break;
            case Core.MultiPaxos.Chosen when to.Address.Name != from.Name:
                _probes.Hit(LogProbe.LearnerAskedAnotherNode);
                break;
            case AnswerClient { Asked: KeepAlive { Waiting.Count: > 0 } }:
                _probes.Hit(LogProbe.GrantWasToldAgain);
                break;
            case AnswerClient { Asked: Query { IsLinearizable: false, IsForwarded: true } }:
                _probes.Hit(LogProbe.LeaderAnsweredForAFollowerThatWasBehind);
                break;
            case AnswerClient { Asked: Query { IsLinearizable: false, AtLeast.Value: > 0 } }
                when Cluster.Voter(to.Node.Id).ProposerCore is { Proposer.Phase: Phase.Idle }:
                _probes.Hit(LogProbe.FollowerAnsweredASequentialRead);
                break;
            case ClientMessage { IsForwarded: true }:
                _probes.Hit(LogProbe.MessageWasPassedOn);
                break;
        }
    }

    public override void Received(ClientProcess to, RoleAddress from, IMessage message)
    {
        switch (message)
        {
            case Overloaded:
                _refused.UnionWith(to.Unanswered);
                break;
            case SessionAnswers answers when answers.Items.Any(a => _refused.Remove(new RequestId(a.Session, a.Sequence))):
                _probes.Hit(LogProbe.RefusedRequestWasAnsweredLater);
                break;
            case SessionRefused:
                _probes.Hit(LogProbe.SessionWasRefused);
                break;
        }
    }

    public override void BecameDurable(RoleHost role, IEvent change)
    {
        if (change is Admitted)
            _probes.Hit(LogProbe.NewGroupWasFounded);
        if (change is AcceptorCheckpoint trimmed)
            _probes.Hit(trimmed.Start > Watch.Durable(role.Node).Last
                ? LogProbe.AcceptorWasRebasedOnASnapshot : LogProbe.JournalWasTrimmed);
        if (change is AcceptorCheckpoint { Start: var start } && start > Watch.SnapshotOf(role.Node))
            _probes.Hit(LogProbe.JournalWasTrimmedBeyondTheOwnSnapshot);
        if (change is not Appended appended)
            return;
        var durable = Watch.Durable(role.Node);
        if (appended.Previous < durable.Last)
            _probes.Hit(LogProbe.UncommittedEntriesWereReplaced);
        if (durable.Accepted != appended.Ballot && _pieces.Contains((role.Node, appended.Ballot)))
            _probes.Hit(LogProbe.StagedInPieces);
    }

    public override void Recovered(RoleHost role)
    {
        if (role.Snapshots.Durable is { } stored)
            _probes.Hit(stored.IsWhole ? LogProbe.LearnerStartedFromItsSnapshot : LogProbe.FlippedBitInASnapshotWasNoticed);
    }

    public override void OnOutcome(ClientProcess client, IOutcome outcome)
    {
        switch (outcome)
        {
            case Lost:
                _probes.Hit(client.Session is null
                    && client.WasPastDeadline ? LogProbe.ClientLostByItsOwnDeadline : LogProbe.ClientLostByTheGroupsWord);
                break;
            case NotAcquired { Reason: AcquireFailure.TooManyHere }:
                _probes.Hit(LogProbe.ClientRefusedAnAcquire);
                break;
            case NotAsked:
                _probes.Hit(LogProbe.ClientRefusedAQuery);
                break;
            case Acquired { Note: not null }:
                _probes.Hit(LogProbe.NoteReachedTheNextHolder);
                break;
            case Answered { Answer: not StatusAnswer } answered:
                _probes.Hit(client.IsLinearizable(answered.Query) ? LogProbe.LinearizableQueryAnswered : LogProbe.EventualQueryAnswered);
                break;
        }
    }

    public override void Chosen(LockStep step)
    {
        if (step.Ended is not null)
            _probes.Hit(step.Command is ExpireSession
                ? LogProbe.SessionExpired : step.Command is CloseSession ? LogProbe.SessionClosed : LogProbe.SessionWasEndedByAnOperator);
        if (step.Ended is not null && step.Command is CloseSession { IsLost: true })
            _probes.Hit(LogProbe.SessionWasEndedByTheClientThatLostIt);
        if (step.After.Values.Any(s => s.Holders[0].Value is not null && s.Waiting.Count > 0))
            _probes.Hit(LogProbe.CandidateWaitedForALeader);
        if (step.Command is SessionRequest { Body: Acquire } acquire)
            _acquired.Add(new RequestId(acquire.Session, acquire.Sequence));
        if (step.Command is ExpireSession && step.Ended is { } ended && !Cluster.IsAttacker(ended.Client)
            && Cluster.Client(ended.Client) is { IsUp: true, Incarnation: > 0 } again && again.Session != ended.Session)
            _probes.Hit(LogProbe.SessionOfAFormerIncarnationExpired);
        if (step.Command is SessionRequest request && step.Reference.IsOpen(request.Session))
            RecordWindow(request);
        foreach (var answer in step.Answers)
            Note(step, answer);
        foreach (var state in step.After.Values.Where(s => s.Holders.Count > 1))
            RecordShared(state);
    }

    private void RecordWindow(SessionRequest request)
    {
        var ahead = request.Sequence - request.Acknowledged - Cluster.Plan.Limits.Window;
        if (ahead >= 0)
            _probes.Hit(ahead == 0 ? LogProbe.WindowOfAnswersWasFull : LogProbe.RequestBeyondTheWindowWasDropped);
    }

    private void RecordShared(LockState state)
    {
        if (state.Holders.All(h => h.Mode == LockMode.Permits))
            _probes.Hit(LogProbe.SemaphoreWasShared);
        else if (state.Holders.DistinctBy(h => (h.Owner.Session, h.OwnerId)).Count() > 1)
            _probes.Hit(LogProbe.LockWasShared);
        else if (state.Holders.DistinctBy(h => h.Token).Count() == 1)
            _probes.Hit(LogProbe.OwnerGotALockAgain);
        else if (state.Holders[0].Mode != LockMode.Exclusive && state.Holders[^1].Mode == LockMode.Exclusive)
            _probes.Hit(LogProbe.LockWasUpgraded);
    }

    /// <summary>A ballot gets its leader: records the state of the previous leader.</summary>
    private void RecordLeader(Node leader)
    {
        if (_leader is not null && _leader != leader)
        {
            if (_leader.Roles.Any(r => r.Address.Role == Role.Acceptor && r.Disk.IsHung))
                _probes.Hit(LogProbe.LeaderWithAHungDiskWasReplaced);
            if (_leader.IsPaused)
                _probes.Hit(LogProbe.LeaderThatStoodStillWasReplaced);
        }

        _leader = leader;
        if (World.Nodes.Any(n => n.IsUp && World.Conditions.IsBlocked(leader.Number, n.Number)))
            _probes.Hit(LogProbe.LeaderWasElectedInAPartition);
        var timeout = Cluster.Plan.Group.ElectionTimeout;
        if (timeout != new GroupSettings().ElectionTimeout)
            _probes.Hit(timeout < new GroupSettings().ElectionTimeout
                ? LogProbe.LeaderWasElectedWithAShortTimeout : LogProbe.LeaderWasElectedWithALongTimeout);
    }

    private void Note(LockStep step, SessionAnswer answer)
    {
        var isOwn = step.Command is SessionRequest request && request.Session == answer.Session && request.Sequence == answer.Sequence;
        switch (answer.Answer)
        {
            case Granted when !isOwn:
                _probes.Hit(LogProbe.WaiterWasGranted);
                break;
            case Granted when step.Command is SessionRequest { Body: CancelAcquire }:
                _probes.Hit(LogProbe.CancelCameAfterTheGrant);
                break;
            case Cancelled when step.Command is SessionRequest { Body: CancelAcquire cancel }
                && !_acquired.Contains(new RequestId(answer.Session, cancel.Sequence)):
                _probes.Hit(LogProbe.CancelCameBeforeTheAcquire);
                break;
            case NotHeld when isOwn && step.Command is SessionRequest { Body: Release release } && step.Before.ContainsKey(release.Name):
                _probes.Hit(LogProbe.ForeignReleaseDidNothing);
                break;
            case Granted { Others.Count: > 0 }:
                _probes.Hit(LogProbe.SeveralWereGrantedInOneEntry);
                break;
            case Deadlock:
                _probes.Hit(LogProbe.DeadlockWasRefused);
                break;
            case Mismatch:
                _probes.Hit(LogProbe.MismatchWasRefused);
                break;
            case TooManyReentries:
                _probes.Hit(LogProbe.TooManyReentriesWereRefused);
                break;
            case Revoked:
                _probes.Hit(LogProbe.LockWasRevoked);
                break;
            case Denied:
                _probes.Hit(LogProbe.AcquireWasDenied);
                break;
            case TooManyRequests:
                _probes.Hit(LogProbe.TooManyRequestsWereRefused);
                break;
            case BadName:
                _probes.Hit(LogProbe.BadNameWasRefused);
                break;
        }
    }
}
