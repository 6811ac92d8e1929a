using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Locks;
using Akka.Consensus.Serialization;
using Akka.Consensus.Transactions.Runtime;
using Akka.Event;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>
/// The base class of participants in transactions that guard something outside their own journal. It stores its votes and the decisions in
/// the application's journal (<c>akka.persistence.journal</c>), which must be durable. If the application has configured a snapshot store,
/// it also stores snapshots there (<c>akka.consensus.transactions.snapshot-interval</c>).
/// </summary>
/// <remarks>
/// <para>
/// A sharded entity or a singleton may move: see <see cref="IAtomicTransaction.EnlistEntity"/>. Any other participant must restart under
/// the same name, at the same address. If transactions change the actor's state, use <see cref="TransactionalActor{TState}"/>.
/// </para>
/// <para>
/// When a persistent actor fails to write or read its journal, Akka stops it, whatever its parent's supervision strategy. Its transactions
/// then wait until it is started again, and keep blocking resources elsewhere. So start it with <see cref="Supervised"/>, or restart it in
/// another way.
/// </para>
/// </remarks>
public abstract class ParticipantActor : UntypedPersistentActor, IWithTimers, IParticipant
{
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ParticipantTimers _timers = new(Context.System.Scheduler, Context.Self);
    private readonly LockHandle? _grant = LeaseOwners.Of(Context.System).FindGrant(Context.Self);
    private readonly ParticipantHost _host;
    private readonly JournalLease? _lease;
    private readonly bool _isOneJournal;

    /// <summary>Creates a participant.</summary>
    /// <param name="isOneJournal">Whether the data that transactions change is in this actor's own journal.</param>
    private protected ParticipantActor(bool isOneJournal)
    {
        _isOneJournal = isOneJournal;
        Wiring = new ParticipantWiring(Context);
        Role = new ParticipantRole(Wiring.Name, Wiring.Settings.Commit, isOneJournal)
        {
            StableName = Wiring.StableName,
            ShareMemory = Wiring.ShareMemory,
            WallClockOffset = RequestTags.WallClock - Clock.Now,
        };
        Reports = new ParticipantReports(Context, this, Role, _log);
        Checks = new ParticipantChecks(Context, this, Role, Reports);
        Owners = new VoteOwners(Role);
        Traces = new BranchTraces(Role, WhenDurable);
        OwnRecovery = new ParticipantRecovery(Context, this, Role, Owners, Wiring.Settings) { Checks = Checks };
        if (Role.StableName is not null && Context.System.Settings.Setup.Get<TestKitSetup>().Value?.MovableJournal is { } shared)
            JournalPluginId = shared;
        int? interval = SnapshotStores.IsChosen(Context.System.Settings.Config) ? Wiring.Settings.ParticipantSnapshotInterval : null;
        if (Role.StableName is not null && interval is not null && Wiring.Settings.PruneEventsAfter is { } retention)
            _lease = new JournalLease(Context, this, retention);
        Snapshots = new CheckpointWriter(this, interval, OwnRecovery, _lease, Reports, _log);
        OwnJournal = new ParticipantJournal(this, OwnRecovery, Snapshots.Plan, _lease, Reports)
        {
            GetsCopies = Context.System.Settings.SerializeAllMessages,
        };
        _host = new ParticipantHost(Role, OwnRecovery, Owners, Wiring, _timers, Store, Tell);
        if (interval is null)
            SnapshotPluginId = SnapshotStores.None; // the default store fails if it cannot create its folder
    }

    /// <summary>Creates a participant that guards something outside its journal.</summary>
    protected ParticipantActor()
        : this(isOneJournal: false)
    {
    }

    /// <summary>
    /// Returns the Props of a participant that restarts whenever it has stopped, by itself or because its journal failed. The back-off
    /// grows from 0.2 s to 10 s. Meanwhile messages of the application are lost; those of transactions are sent again. The resulting actor
    /// forwards its messages to the participant: enlist and stop that actor.
    /// </summary>
    /// <param name="participant">The Props of a <see cref="ParticipantActor"/>.</param>
    public static Props Supervised(Props participant)
    {
        ArgumentNullException.ThrowIfNull(participant);
        return ParticipantSupervision.Of(participant);
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    private protected ParticipantRole Role { get; }

    private protected ParticipantWiring Wiring { get; }

    private protected ParticipantReports Reports { get; }

    private protected ParticipantProblems Problems => Reports.Problems;

    private protected VoteOwners Owners { get; }

    private protected ParticipantRecovery OwnRecovery { get; }

    private protected ParticipantJournal OwnJournal { get; }

    private protected CheckpointWriter Snapshots { get; }

    private protected ParticipantChecks Checks { get; }

    private protected BranchTraces Traces { get; }

    /// <summary>Whether <see cref="Finish"/> may use its operation.</summary>
    private protected virtual bool FinishesByOperation => true;

    /// <summary>Decisions that the application has yet to be told, because their events are not durable.</summary>
    private protected IEnumerable<FinishBranch> Unfinished => _host.Driver.Untold.OfType<FinishBranch>();

    /// <summary>
    /// Prepares an operation so that it can be either committed or undone, whatever happens, and answers with <see cref="CastVote"/>, now
    /// or later. After a crash it may be called again for the same transaction. An exception counts as a no vote.
    /// </summary>
    /// <param name="id">The transaction.</param>
    /// <param name="operation">The operation that was enlisted for this participant.</param>
    protected abstract void Prepare(TransactionId id, object operation);

    /// <summary>
    /// Commits or undoes an operation, then calls <see cref="Finished"/>. It may be called again after a crash, and for an operation that
    /// was never prepared. With some protocols it is also called for a read-only operation, which has nothing to commit. None of these
    /// calls may do harm. If it throws, a <see cref="Supervised"/> participant restarts after its back-off, and calls it again.
    /// </summary>
    /// <param name="id">The transaction.</param>
    /// <param name="operation">The operation.</param>
    /// <param name="decision">The decision.</param>
    protected abstract void Finish(TransactionId id, object operation, Decision decision);

    /// <summary>
    /// Called when the journal has been replayed, and no earlier incarnation can write to it any more. Then <see cref="Finish"/> is called
    /// for each transaction that was decided but not finished. In a <see cref="TransactionalActor{TState}"/>, restart your timers here;
    /// an exception is then only logged.
    /// </summary>
    /// <param name="known">The transactions that are prepared here, or decided but not finished.</param>
    protected virtual void Recovered(IReadOnlySet<TransactionId> known)
    {
    }

    /// <summary>Handles a message of the application.</summary>
    protected abstract void OnMessage(object message);

    /// <summary>Answers <see cref="Prepare"/>. Call it only while this actor processes a message.</summary>
    protected void CastVote(TransactionId id, Vote vote, string? reason = null) => Answer(id, vote, reason, result: null);

    /// <summary>Like <see cref="CastVote"/>, and returns a value to <see cref="IAtomicTransaction.ExecuteAsync"/> if it commits.</summary>
    /// <param name="id">The transaction.</param>
    /// <param name="vote">Yes or read-only.</param>
    /// <param name="result">The value, which is stored with the vote; null for none.</param>
    /// <exception cref="ArgumentException">The result is too large, or loses data in serialization. No vote was cast.</exception>
    protected void CastVoteWithResult(TransactionId id, Vote vote, object? result) =>
        Answer(id, vote, reason: null,
            Role.Find(id) is { Request: not null } branch ? Wiring.WriteResult(branch.Transaction, result) : null);

    /// <summary>Like <see cref="CastVote"/> with a no, which can carry a value, or leave the request's id unused.</summary>
    /// <param name="id">The transaction.</param>
    /// <param name="refusal">What the caller learns.</param>
    /// <exception cref="ArgumentException">The value is too large, or loses data in serialization. No vote was cast.</exception>
    protected void CastRefusal(TransactionId id, ParticipantRefusal refusal)
    {
        ArgumentNullException.ThrowIfNull(refusal);
        var value = Role.Find(id) is { } branch ? Wiring.WriteResult(branch.Transaction, refusal.Value) : null;
        Reject(id, refusal.IsFinal ? AbortCause.Refused : AbortCause.Precondition, refusal.Reason, value);
    }

    /// <summary>
    /// Answers <see cref="Prepare"/> with a no that is not final, for example because an undecided transaction has reserved the resource.
    /// <see cref="IAtomicTransaction.ExecuteAsync"/> tries again until its timeout, and <see cref="IAtomicTransaction.CommitAsync"/> is
    /// aborted. Leave nothing prepared, and call it only while this actor processes a message.
    /// </summary>
    /// <param name="id">The transaction.</param>
    /// <param name="reason">Why the operation is not possible now.</param>
    protected void VoteToRetry(TransactionId id, string reason) => Reject(id, AbortCause.Conflict, reason);

    /// <summary>Answers <see cref="Finish"/>. Call it only while this actor processes a message.</summary>
    protected void Finished(TransactionId id) => Report(new DecisionApplied(id));

    /// <summary>
    /// Runs slow work, such as a database query, on another thread, then passes its result to <paramref name="then"/>, which this actor
    /// runs like a message. If the work fails, the actor fails. If the actor restarts meanwhile, the result is discarded.
    /// </summary>
    protected void InBackground<T>(Func<Task<T>> work, Action<T> then)
    {
        ArgumentNullException.ThrowIfNull(work);
        ArgumentNullException.ThrowIfNull(then);
        Task.Run(work).PipeTo(Self, success: result => new Turn(this, () => then(result)),
            failure: reason => new Turn(this, () => throw new WorkFailedException(reason)));
    }

    /// <inheritdoc/>
    public override void AroundPreStart()
    {
        DirectJournal.Attach(Context.System, this);
        base.AroundPreStart();
        Reports.AwaitsJournal(isWrite: false);
    }

    /// <inheritdoc/>
    public override void AroundPostRestart(Exception reason, object message)
    {
        DirectJournal.Attach(Context.System, this); // Akka does not call AroundPreStart on the new instance
        base.AroundPostRestart(reason, message);
        Reports.AwaitsJournal(isWrite: false);
    }

    /// <inheritdoc/>
    public override void AroundPostStop()
    {
        Leave(); // an override of PostStop need not call its base
        base.AroundPostStop();
    }

    /// <inheritdoc/>
    protected override bool AroundReceive(Receive receive, object message)
    {
        // After a pause, a message can overtake the timer that reports the loss of the lease. A successor's first row normally makes our
        // writes fail, but an erasure frees its number again. So a write counts only if the lease is still held when it is confirmed.
        if (_grant?.State == LockState.Lost)
        {
            Context.Stop(Self);
            return true;
        }

        if (IsRecovering)
        {
            var passed = Checks.Resume(message) ?? Checks.AwaitDatabases(OwnRecovery.Intercept(message));
            return passed is null || base.AroundReceive(receive, passed);
        }

        if (message is WriteMessageRejected rejected && OwnJournal.Awaits(rejected.Persistent.Payload))
            Context.Stop(Self); // an override of OnPersistRejected need not call its base

        // Become replaces OnCommand, and transactions must continue in each behavior.
        return base.AroundReceive(command =>
        {
            try
            {
                var isHandled = Handle(command) || (command is Turn turn ? turn.RunIn(this) : receive(command));
                Execute();
                return isHandled;
            }
            catch (EntityStateException)
            {
                _host.TryExecute(); // a commit that cannot be applied is stored, so that no later instance serves a state without it
                throw;
            }
        }, message);
    }

    /// <inheritdoc/>
    protected sealed override void OnCommand(object message) => OnMessage(message);

    /// <inheritdoc/>
    protected sealed override void OnRecover(object message)
    {
        switch (message)
        {
            case SnapshotOffer offer:
                OwnRecovery.Restore(offer);
                Snapshots.Plan.Recovered(offer.Metadata, offer.Snapshot as ParticipantCheckpoint);
                break;
            case RecoveryCompleted when !CheckState():
                Context.Stop(Self);
                break;
            case RecoveryCompleted:
                EndRecovery();
                break;
            default:
                OwnRecovery.Replay(message);
                Snapshots.Plan.Replayed(LastSequenceNr);
                break;
        }
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        Leave();
        base.PostStop();
    }

    /// <inheritdoc/>
    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr)
    {
        // By default this is only logged, and the actor would continue although an event is missing.
        OnJournalFailure(isWrite: true, cause, () => base.OnPersistRejected(cause, @event, sequenceNr));
        Context.Stop(Self);
    }

    /// <inheritdoc/>
    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) =>
        OnJournalFailure(isWrite: true, cause, () => base.OnPersistFailure(cause, @event, sequenceNr));

    /// <inheritdoc/>
    protected override void OnRecoveryFailure(Exception reason, object? message = null) =>
        OnJournalFailure(isWrite: false, reason, () => base.OnRecoveryFailure(reason, message));

    /// <summary>Passes an authorized message to the role.</summary>
    private protected virtual void Take(Packet packet)
    {
        if (Ignores(packet.Message) || IsTooEarly(packet.Message))
            return;
        _host.Driver.Receive(Clock.Now, packet.From, packet.Message);
        if (packet.Message is Prepare { TraceParent: not null } prepare)
            Traces.Begin(prepare.Transaction.Id);
    }

    /// <summary>Whether to drop a message, because the participant may have lost what it needs for a true answer.</summary>
    private protected virtual bool Ignores(IMessage message) => false;

    private protected virtual void OnVoteLost(TransactionId id) => Reports.ReportLostVote(id);

    /// <summary>Runs an action when everything stored before is durable.</summary>
    private protected void WhenDurable(Action then) => OwnJournal.WhenDurable(then);

    /// <summary>Writes an event to the journal.</summary>
    private protected virtual void Store(IEvent stored, Action? done = null) => OwnJournal.Store(stored, done);

    private protected void Reject(TransactionId id, AbortCause cause, string? reason, Operation? value = null) =>
        Report(new VoteDenied(id, cause, reason, value));

    private protected void Answer(TransactionId id, Vote vote, string? reason, Operation? result) =>
        Report(new VoteCast(id, vote, reason, result));

    /// <summary>Passes a message of the shell to the core, and carries out its effects.</summary>
    private protected void Report(IMessage message)
    {
        _host.Driver.Receive(Clock.Now, default, message);
        Execute();
    }

    /// <summary>Carries out the effects of the role.</summary>
    private protected void Execute()
    {
        if (!_host.TryExecute())
            return;
        Traces.Update();
        Snapshots.TakeIfDue(Role, OwnJournal);
        if (Role.IsSettled)
            Wiring.Active.Forget(Wiring.Name);
        if (Role.Branches.Count > 0)
            _timers.TickWithin(Role.TickInterval);
    }

    /// <summary>
    /// Has the application prepare. If it cannot read the operation, or throws, it votes no: other transactions are not affected.
    /// </summary>
    private protected void Do(PrepareBranch prepare)
    {
        if (Role.Objection is var (cause, reason))
        {
            Reject(prepare.Transaction.Id, cause, reason);
            return;
        }

        using var scope = Traces.EnterPrepare(prepare.Transaction.Id);
        try
        {
            var operation = Checks.Read(prepare, Wiring, out var obstacle);
            if (obstacle is not null)
                VoteToRetry(prepare.Transaction.Id, obstacle);
            else
                Prepare(prepare.Transaction.Id, operation);
        }
        catch (Exception unfit) when (unfit is not InvariantException)
        {
            Reports.LogRefusal(prepare.Transaction.Id, unfit);
            Reject(prepare.Transaction.Id, AbortCause.Failed, unfit.Message);
        }
    }

    private protected virtual void Do(FinishBranch finish)
    {
        // The operation of a branch that was dropped before its vote was never stored.
        var id = finish.Transaction.Id;
        var isStored = Role.Find(id) is { State: BranchState.Finishing } branch && ReferenceEquals(branch.Operation, finish.Operation);
        var operation = isStored ? ReadStored(finish.Operation) : Wiring.Read(finish.Operation);

        // After a rollback, the vote may be that of a later release. Its decision stays unfinished until that release returns.
        var hasPrepared = FinishesByOperation && Role.Find(id) is { State: BranchState.Finishing, IsReadOnly: false };
        if (hasPrepared && Wiring.OperationChecks.FindUnknownMember(finish.Operation, operation) is { } problem)
            Reports.ReportState(OwnRecovery.Restrict(RecoveryResult.Doubtful(problem) with { EndsWithRollout = true }));
        else
            Finish(id, operation, finish.Decision);
    }

    /// <inheritdoc cref="Operations.ReadStored"/>
    private protected object ReadStored(Operation operation) => Wiring.ReadStored(operation);

    /// <returns>False if the message is for the application.</returns>
    private protected bool Handle(object message)
    {
        if (_lease?.Handle(message) == true)
            return true;
        switch (message)
        {
            case DatabasesChecked: // of an instance that has failed meanwhile
                return true;
            case Packet packet when !Wiring.Authorizes(packet, Sender):
                // After a rebalancing, another process may return a message of this node's coordinator, which repeats it.
                if (packet.From != new RoleAddress(Core.Role.Coordinator, Wiring.Settings.NodeId.Value))
                    Context.LogRefusal(packet, LogLimit.Of(Context.System), Consensus.Get(Context.System).Peers.Senders);
                return true;
            case Packet packet:
                var offset = RequestTags.WallClock - Clock.Now;
                if ((offset - Role.WallClockOffset).Duration() >= WallClockChanged.MinStep)
                    Report(new WallClockChanged(offset));
                Take(packet);
                return true;
            case ParticipantTimers.Due due when !_timers.TryEnd(due):
                return true;
            case ParticipantTimers.Due { Message: { } reminder }:
                _host.Driver.Receive(Clock.Now, default, reminder);
                return true;
            case ParticipantTimers.Due:
                _host.Driver.Tick(Clock.Now);
                Traces.Tick();
                Wiring.Active.Update(Wiring.Name, Role, _host.Driver.Unwritten);
                return true;
            default:
                return Sender is not Nobody && !Self.Equals(Sender) && Snapshots.Handle(message);
        }
    }

    /// <summary>
    /// A new transaction may wake an entity that has missed an abort, and whose keys are still held. Its coordinator repeats the request,
    /// and by then the entity has learned of the abort.
    /// </summary>
    private bool IsTooEarly(IMessage message) => message is Prepare { Request: null } prepare && Role.StableName is not null
        && Role.IsNew(prepare.Transaction)
        && Role.Branches.Any(b => b.HasRecovered && b.IsInDoubt && Clock.Now - b.Since < Wiring.Settings.Commit.DecisionWait);

    /// <returns>Whether the participant may start.</returns>
    private bool CheckState()
    {
        var ofJournal = Checks.JudgeJournal(Wiring.Settings.IsForDevelopment, OwnRecovery.HasTransactions);
        var result = OwnRecovery.Complete(ofJournal.And(Checks.JudgeShard()));
        if (result.Problem is not null)
        {
            Reports.ReportState(result);
            Snapshots.Plan.KeepRecovered();
        }
        else
        {
            Reports.RecoveredSoundly();
        }

        return result.MayServe;
    }

    private void EndRecovery()
    {
        _lease?.Start();
        Reports.Succeeded(isWrite: false);
        Snapshots.Plan.Start();
        if (OwnRecovery.WantsSnapshot)
            Snapshots.Plan.Hasten();
        if (_isOneJournal)
        {
            Begin();
            return;
        }

        // If the votes and the data are in different places, a vote of an earlier incarnation must not appear in the journal after
        // its data is gone. So no other work starts before this event is durable.
        Snapshots.Plan.Stored();
        Persist(new ParticipantStarted(), _ => Begin());
    }

    private void Begin()
    {
        var known = Role.Branches.Where(b => b.IsInDoubt || b.State == BranchState.Finishing).Select(b => b.Transaction.Id).ToHashSet();
        if (_isOneJournal)
            Reports.RunHook(nameof(Recovered), () => Recovered(known));
        else
            Recovered(known); // it restores the resource, without which no decision can be carried out
        _host.Driver.Start(Clock.Now);
        Execute();
    }

    private void Tell(IOutcome outcome)
    {
        if (outcome is PrepareBranch prepare)
            Do(prepare);
        else if (outcome is FinishBranch finish)
            Complete(finish);
        else if (outcome is VoteLost lost)
            OnVoteLost(lost.Id);
    }

    private void Complete(FinishBranch finish)
    {
        using var scope = Traces.EnterFinish(finish.Transaction.Id);
        try
        {
            Do(finish);
        }
        catch (Exception failure)
        {
            throw new WorkFailedException(failure);
        }
    }

    private void Leave()
    {
        _timers.CancelAll();
        _lease?.Stop();
        Traces.EndAll();
        Reports.Stopped();
        Wiring.Leave();
    }

    /// <summary>Each message starts a failed entity again, so Akka's log entry is limited in rate too.</summary>
    private void OnJournalFailure(bool isWrite, Exception cause, Action logInAkka)
    {
        if (isWrite)
            Reports.ReportFailedWrite(cause);
        else
            Reports.ReportFailure(cause);
        if (!Reports.MayLogFailure(isWrite))
            return;
        logInAkka();
        if (!ParticipantSupervision.IsSupervised(Self) && !MovableParticipants.StartsOnDemand(Self))
        {
            _log.Error("{0} is stopping, and its transactions are blocked until it is started again as {1}. "
                + "Start it with {2}.{3} to have it restarted automatically.",
                PersistenceId, Wiring.Name, nameof(ParticipantActor), nameof(Supervised));
        }
    }

    /// <summary>An action to run as a message of this actor, if that is still the same incarnation.</summary>
    private sealed record Turn(ParticipantActor Owner, Action Go) : INoSerializationVerificationNeeded
    {
        public bool RunIn(ParticipantActor instance)
        {
            if (instance == Owner)
                Go();
            return true;
        }
    }
}
