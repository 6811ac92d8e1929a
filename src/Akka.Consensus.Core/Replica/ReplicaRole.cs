using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Replica;

/// <summary>
/// A replica of the state machine: applies the chosen entries and answers clients. The application's state machines run
/// behind it: see <see cref="MachineKeeper"/>.
/// </summary>
/// <remarks>Followers apply entries without a delay. Applying them only every 10 ms gains less than 10 %.</remarks>
internal sealed class ReplicaRole(NodeId self, GroupSettings settings, Learner learner, IStateMachine state, MachineKeeper? machines = null)
    : IRole
{
    private readonly List<AnswerClient> _early = [];
    private readonly Queue<AnswerClient> _due = new();
    private readonly BackupSource _backups = new(self, settings, learner, machines);
    private readonly HeldQueries _held = machines?.Held ?? new(settings);
    private readonly Effects _checked = new();
    private int _answerBudget = settings.MaxAnswersInTurn;
    private bool _isAnswerMoreSent;
    private bool _wasHalted;

    /// <summary>The index of the last applied entry.</summary>
    public LogIndex Applied => learner.Applied;

    /// <summary>The fingerprint of the log up to <see cref="Applied"/>.</summary>
    public Fingerprint Log => learner.Log;

    /// <summary>Why this process cannot apply the log any further; null if it can. Then it answers nobody.</summary>
    public string? HaltReason => learner.HaltReason;

    /// <summary>How many clients wait until this learner has applied enough entries, or has time for them.</summary>
    public int WaitingQueries => _early.Count + _due.Count;

    /// <summary>The state machine.</summary>
    public IStateMachine State => state;

    public void Recover(IEvent stored)
    {
        if (stored is Snapshot snapshot)
            learner.Recover(snapshot);
    }

    public void Start(TimeSpan now, Effects effects)
    {
        effects.Send(RoleAddress.Proposer(self), new LearnerStarted());
        if (HaltReason is not null)
            return;

        // The proposer may have asked for the full state just before this learner crashed.
        ReportFullState(effects);
        learner.Ask(effects);
    }

    public void Tick(TimeSpan now, Effects effects)
    {
        learner.Tick(now, effects);
        _backups.Tick(now);
        if (learner.CannotSave)
            effects.Send(RoleAddress.Proposer(self), new SnapshotFailed());
        if (HaltReason is not null)
        {
            _wasHalted = true;
            _held.Release(effects);
            effects.Send(RoleAddress.Proposer(self), new LearnerHalted());
            return;
        }

        CheckHeld(now, effects);
        AnswerNextBatch(now, effects);
        machines?.Tick(now, effects);
        _held.Tick(now, effects);

        // The end of a hold may have released results.
        state.FlushAnswers(effects);
    }

    public Pace Pace => learner.IsFetching || _held.IsBehind(Applied) ? Pace.Busy : Pace.Slow;

    public void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        switch (message)
        {
            case VotingStatus status:
                learner.Reconfigure(status.Membership);
                machines?.Witness.IsAdmitted = status.IsAdmitted;
                break;
            case SnapshotAssembled assembled:
                learner.Receive(assembled, effects);
                break;
            case not (Compacted or NeedSnapshot or FetchSnapshot or SnapshotChunk or SnapshotSaved) when HaltReason is not null:
                break;
            case Batch or SaveEnded or MachineVerdict:
                machines?.Receive(now, message, effects);
                state.FlushAnswers(effects);
                if (CheckHeld(now, effects))
                    machines?.Proceed(now, hasCaughtUp: false, effects);
                break;
            case ReleaseQueries:
                _held.Release(effects);
                break;
            case BackupAssembled assembled:
                _backups.Receive(assembled);
                break;
            case FetchBackup { IsSound: true } backup:
                _backups.Serve(now, backup, effects);
                break;
            case Chosen chosen:
                var known = learner.Membership;
                learner.Receive(now, from.Node, chosen, effects);
                if (HaltReason is not null)
                    break;
                state.FlushAnswers(effects);
                if (!ReferenceEquals(known, learner.Membership))
                    ReportMembership(effects);
                effects.Send(RoleAddress.Proposer(self), new Applied(Applied, IsWhole: false, state.TakeChanges()));

                // Before the jobs begin, so that one job applies a write and answers its watches.
                CheckHeld(now, effects);
                machines?.Proceed(now, hasCaughtUp: !chosen.HasMore, effects);
                AnswerNextBatch(now, effects);
                break;
            case Compacted gone:
                if (learner.Receive(from.Node, gone, effects))
                    OnReplaced(now, effects);
                break;
            case NeedSnapshot need:
                learner.Receive(need, effects);
                break;
            case FetchSnapshot fetch:
                learner.Receive(from, fetch, effects);
                break;
            case SnapshotChunk chunk:
                machines?.Receive(now, chunk, effects);
                if (learner.Receive(chunk, effects))
                    OnReplaced(now, effects);
                break;
            case SnapshotSaved saved:
                learner.Receive(saved, effects);
                break;
            case Subscribe:
                ReportFullState(effects);
                learner.Ask(effects);
                break;
            case AnswerMore:
                _isAnswerMoreSent = false;
                AnswerNextBatch(now, effects);
                break;
            case AnswerClient { Asked: Query query } asked when WaitingQueries >= 2 * settings.MaxQuestions:
                effects.Send(RoleAddress.Client(query.Client), new Overloaded(Taken: 0));
                effects.Send(RoleAddress.Proposer(self), new LearnerDone(asked.Number));
                break;
            case AnswerClient asked when asked.At > Applied:
                _early.Add(asked);
                break;
            case AnswerClient asked:
                _due.Enqueue(asked);
                AnswerDue(now, effects);
                break;
        }
    }

    private void OnReplaced(TimeSpan now, Effects effects)
    {
        if (_wasHalted)
            effects.Send(RoleAddress.Proposer(self), new LearnerStarted());
        _wasHalted = false;
        _held.Release(effects);
        ReportFullState(effects);
        AnswerNextBatch(now, effects);
    }

    private void ReportFullState(Effects effects)
    {
        ReportMembership(effects);
        effects.Send(RoleAddress.Proposer(self), new Applied(Applied, IsWhole: true, state.Watched()));
    }

    private void ReportMembership(Effects effects)
    {
        if (learner.Membership is { } membership)
            effects.Send(RoleAddress.Proposer(self), new MembershipApplied(membership));
    }

    /// <summary>
    /// Answers waiting clients, up to a limit. The mailbox may hold many requests of clients, and chosen entries take precedence over them.
    /// So only a few clients are answered between two parts of the log. The others follow when the messages that arrived meanwhile are
    /// processed.
    /// </summary>
    private void AnswerDue(TimeSpan now, Effects effects)
    {
        while (_answerBudget > 0 && _due.TryDequeue(out var next))
        {
            _answerBudget--;
            if (next.Asked is Query later)
                _held.Supersede(later, effects);
            if (next.Asked is not Query { MayWait: true } query)
                state.Answer(now, Applied, next.Asked, effects);
            else if (_held.Admit(now, query, effects) is { } admitted)
                Check(now, admitted, effects);
            effects.Send(RoleAddress.Proposer(self), new LearnerDone(next.Number));
        }

        machines?.Proceed(now, hasCaughtUp: false, effects);
        if (_due.Count == 0 || _isAnswerMoreSent)
            return;
        _isAnswerMoreSent = true;
        effects.Send(RoleAddress.Learner(self), new AnswerMore());
    }

    /// <returns>Whether any query was due.</returns>
    private bool CheckHeld(TimeSpan now, Effects effects)
    {
        if (!_held.IsBehind(Applied))
            return false;
        var due = _held.TakeDue(now, Applied, query => machines?.FindLastStep(query) ?? Applied);
        foreach (var query in due)
            Check(now, query, effects);
        return due.Count > 0;
    }

    /// <summary>Asks the state machine, and intercepts its answer. That of a lane comes later, through the keeper.</summary>
    private void Check(TimeSpan now, Query query, Effects effects)
    {
        state.Answer(now, Applied, query, _checked);
        if (_checked.Items is [{ Message: ReplicaAnswer answer }])
            _held.Answer(query, answer, effects);
        _checked.Clear();
    }

    private void AnswerNextBatch(TimeSpan now, Effects effects)
    {
        foreach (var asked in _early.Where(q => q.At <= Applied))
            _due.Enqueue(asked);
        _early.RemoveAll(q => q.At <= Applied);
        _answerBudget = settings.MaxAnswersInTurn;
        AnswerDue(now, effects);
    }
}
