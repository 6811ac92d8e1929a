using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Serialization;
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
public abstract partial class ParticipantActor : UntypedPersistentActor, IWithTimers, IParticipant
{
    // Akka's default is files below the working directory, which nobody chose. Events must not be deleted in exchange for such snapshots.
    private const string DefaultSnapshotStore = "akka.persistence.snapshot-store.local";

    private readonly Effects _effects = new();
    private readonly Queue<IOutcome> _untold = new();
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ParticipantWiring _wiring;
    private readonly RefusalLog _refusals;
    private readonly ParticipantSnapshots _snapshots;
    private readonly WriteOrder<Action> _writes = new(static action => action());
    private readonly bool _isOneJournal;
    private bool _isExecuting;
    private TimeSpan _tickInterval;
    private long _recoveredEvents;

    /// <summary>Creates a participant.</summary>
    /// <param name="isOneJournal">Whether the data that transactions change is in this actor's own journal.</param>
    private protected ParticipantActor(bool isOneJournal)
    {
        _isOneJournal = isOneJournal;
        _wiring = new ParticipantWiring(Context);
        _refusals = new RefusalLog(_log, Consensus.Get(Context.System).Peers.Senders);
        Role = new ParticipantRole(_wiring.Name, _wiring.Settings.Commit, isOneJournal)
        {
            StableName = _wiring.StableName,
            WallClockOffset = RequestTags.WallClock - Clock.Now,
        };
        if (Role.StableName is not null && Context.System.Settings.Setup.Get<MovableJournalSetup>().Value?.PluginId is { } shared)
            JournalPluginId = shared;
        var store = Context.System.Settings.Config.GetString("akka.persistence.snapshot-store.plugin");
        int? interval = store is DefaultSnapshotStore or "" ? null : _wiring.Settings.ParticipantSnapshotInterval;
        _snapshots = new ParticipantSnapshots(interval, DeleteEvents, DeleteSnapshots);
        if (interval is null)
            SnapshotPluginId = "akka.persistence.no-snapshot-store"; // the default store fails if it cannot create its folder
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

    /// <summary>Whether what a read-only operation has read must stay unchanged until the decision.</summary>
    private protected virtual bool HoldsReads => false;

    /// <summary>Only the events of its successor keep a former instance of a movable participant from writing, so they stay.</summary>
    private protected virtual bool DeletesEvents => Role.StableName is null;

    /// <summary>Decisions whose events are not yet durable, in the order in which they will be applied.</summary>
    private protected IEnumerable<FinishBranch> Unfinished => _untold.OfType<FinishBranch>();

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
    /// for each transaction that was decided but not finished.
    /// </summary>
    /// <param name="known">The transactions that are prepared here, or decided but not finished.</param>
    protected virtual void Recovered(IReadOnlySet<TransactionId> known)
    {
    }

    /// <summary>Handles a message of the application.</summary>
    protected abstract void OnMessage(object message);

    /// <summary>Answers <see cref="Finish"/>. Call it only while this actor processes a message.</summary>
    protected void Finished(TransactionId id)
    {
        Role.Finish(id, _effects);
        Execute();
    }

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
    protected sealed override void OnCommand(object message)
    {
        switch (message)
        {
            case Turn turn:
                if (turn.Owner == this)
                    turn.Go();
                break;
            case Packet packet when !_wiring.Authorizes(packet, Sender):
                _refusals.Log(packet, Sender);
                break;
            case Packet packet:
                Take(packet);
                break;
            case Tick:
                Role.Tick(Clock.Now, _effects);
                _wiring.Active.Update(_wiring.Name, Role.Branches);
                break;
            case Due due:
                Role.Receive(Clock.Now, default, due.Message, _effects);
                break;
            case SaveSnapshotSuccess saved:
                _snapshots.Saved(saved.Metadata);
                break;
            case SaveSnapshotFailure failure:
                _log.Warning("{0} could not store a snapshot, and keeps its events: {1}", PersistenceId, failure.Cause.Message);
                _snapshots.Failed();
                break;
            case DeleteMessagesSuccess:
                _snapshots.Swept();
                break;
            case DeleteMessagesFailure failure:
                _log.Warning("{0} could not delete old events, and will retry after the next snapshot: {1}", PersistenceId,
                    failure.Cause.Message);
                _snapshots.NotSwept();
                break;
            case DeleteSnapshotsSuccess:
                break;
            case DeleteSnapshotsFailure failure:
                _log.Warning("{0} could not delete old snapshots, and will retry after the next snapshot: {1}", PersistenceId,
                    failure.Cause.Message);
                break;
            default:
                OnMessage(message);
                break;
        }

        Execute();
    }

    /// <inheritdoc/>
    protected sealed override void OnRecover(object message)
    {
        switch (message)
        {
            case SnapshotOffer offer:
                if (offer.Snapshot is ParticipantCheckpoint kept)
                    Restore(kept);
                else
                    RestoreForeign(offer.Snapshot);
                _snapshots.Recovered(offer.Metadata);
                _recoveredEvents = offer.Metadata.SequenceNr;
                break;
            case RecoveryCompleted when !CheckJournal(hasGaps: _recoveredEvents < LastSequenceNr) || !CheckState():
                Context.Stop(Self);
                break;
            case RecoveryCompleted:
                CheckShard();
                _snapshots.Start();

                // If the votes and the data are in different places, a vote of an earlier incarnation must not appear in the journal after
                // its data is gone. So no other work starts before this event is durable.
                if (_isOneJournal)
                {
                    Begin();
                    break;
                }

                _snapshots.Stored();
                Persist(new ParticipantStarted(), _ => Begin());
                break;
            default:
                if (message is IEvent stored)
                    Replay(stored);
                else
                    ReplayForeign(message);
                _recoveredEvents++;
                _snapshots.Replayed(LastSequenceNr);
                break;
        }
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        _wiring.Active.Forget(_wiring.Name);
        base.PostStop();
    }

    /// <inheritdoc/>
    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr)
    {
        // By default this is only logged, and the actor would continue although an event is missing.
        base.OnPersistRejected(cause, @event, sequenceNr);
        WarnOfEnd();
        Context.Stop(Self);
    }

    /// <inheritdoc/>
    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr)
    {
        base.OnPersistFailure(cause, @event, sequenceNr);
        WarnOfEnd();
    }

    /// <inheritdoc/>
    protected override void OnRecoveryFailure(Exception reason, object? message = null)
    {
        base.OnRecoveryFailure(reason, message);
        ReportFailure(reason);
        WarnOfEnd();
    }

    /// <summary>Passes an authorized message to the role.</summary>
    private protected virtual void Take(Packet packet)
    {
        if (!Ignores(packet.Message) && !IsTooEarly(packet.Message))
            Role.Receive(Clock.Now, packet.From, packet.Message, _effects);
    }

    /// <summary>Whether to drop a message, because the participant may have lost what it needs for a true answer.</summary>
    private protected virtual bool Ignores(IMessage message) => false;

    private protected virtual void Replay(IEvent stored) => Role.Recover(stored);

    /// <summary>The state that results from the events so far.</summary>
    private protected virtual ParticipantCheckpoint CreateCheckpoint() => Role.CreateCheckpoint();

    private protected virtual void Restore(ParticipantCheckpoint kept) => Role.Recover(kept);

    /// <summary>Replays an event that another kind of actor has stored.</summary>
    private protected virtual void ReplayForeign(object stored)
    {
    }

    private protected virtual void RestoreForeign(object snapshot) =>
        throw new EntityStateException($"The snapshot of {PersistenceId} is a {snapshot.GetType()}, which this actor did not write.");

    private protected virtual object ForJournal(IEvent stored) => stored;

    private protected void TakeSnapshotSoon() => _snapshots.Hasten();

    /// <summary>Runs an action when everything stored before is durable.</summary>
    private protected void WhenDurable(Action then) => _writes.Run(then);

    /// <summary>Writes an event to the journal.</summary>
    private protected void Store(IEvent stored, Action? done = null)
    {
        _snapshots.Stored();
        _writes.Begin();
        PersistAsync(ForJournal(stored), _ =>
        {
            done?.Invoke();
            _writes.Written();
        });
    }

    /// <summary>
    /// Has the application prepare. If it cannot read the operation, or throws, it votes no: other transactions are not affected.
    /// </summary>
    private protected void Do(PrepareBranch prepare)
    {
        CheckEnlistment(prepare.Transaction);
        try
        {
            Prepare(prepare.Transaction.Id, Read(prepare.Operation));
        }
        catch (Exception unfit) when (unfit is not (InvariantException or EntityStateException))
        {
            _log.Warning("{0} refuses transaction {1}: {2} ({3} in {4})", PersistenceId, prepare.Transaction.Id, unfit.Message,
                unfit.GetType().Name, $"{unfit.TargetSite?.DeclaringType?.Name}.{unfit.TargetSite?.Name}");
            Reject(prepare.Transaction.Id, AbortCause.Failed, unfit.Message);
        }
    }

    /// <summary>Called when a decision is being written to the journal. It is applied when it is durable.</summary>
    private protected virtual void Expect(FinishBranch finish)
    {
    }

    private protected virtual void Do(FinishBranch finish) => Finish(finish.Transaction.Id, Read(finish.Operation), finish.Decision);

    private protected object Read(Operation operation) => _wiring.Read(operation);

    private protected Operation Write(object operation) => _wiring.Write(operation);

    /// <summary>
    /// A new transaction may wake an entity that has missed an abort, and whose keys are still held. Its coordinator repeats the request,
    /// and by then the entity has learned of the abort.
    /// </summary>
    private bool IsTooEarly(IMessage message) => message is Prepare { Request: null } prepare && Role.StableName is not null
        && Role.IsNew(prepare.Transaction)
        && Role.Branches.Any(b => b.HasRecovered && b.IsInDoubt && Clock.Now - b.Since < 4 * _wiring.Settings.Commit.RetryInterval);

    private void Begin()
    {
        Recovered(Role.Branches.Where(b => b.IsInDoubt || b.State == BranchState.Finishing).Select(b => b.Transaction.Id).ToHashSet());
        Role.Start(Clock.Now, _effects);
        Execute();
    }

    private void DeleteEvents(long upTo)
    {
        if (DeletesEvents)
            DeleteMessages(upTo);
    }

    private void WarnOfEnd()
    {
        if (!ParticipantSupervision.IsSupervised(Self) && !Actors.Peering.MovableParticipants.StartsOnDemand(Self))
        {
            _log.Error("{0} is stopping, and its transactions are blocked until it is started again as {1}. "
                + "Start it with {2}.{3} to have it restarted automatically.",
                PersistenceId, _wiring.Name, nameof(ParticipantActor), nameof(Supervised));
        }
    }

    /// <summary>An action to run as a message of this actor, if that is still the same incarnation.</summary>
    private sealed record Turn(ParticipantActor Owner, Action Go) : INoSerializationVerificationNeeded;

    private sealed record Due(IMessage Message) : INotInfluenceReceiveTimeout;

    private sealed class Tick
    {
        public static Tick Instance { get; } = new();
    }
}
