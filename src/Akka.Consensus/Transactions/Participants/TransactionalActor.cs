using Akka.Actor;
using Akka.Consensus.Clustering.Workarounds;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Internals;
using Akka.Consensus.Objects;
using Akka.Consensus.Serialization;
using Akka.Event;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace Akka.Consensus.Transactions;

/// <summary>
/// A persistent actor whose state is changed by transactions with other participants. The state changes only after a commit, so nothing is
/// ever undone. From its vote until the decision, the actor holds the keys that the operation touches.
/// Read-only operations can share a key.
/// </summary>
/// <typeparam name="TState">The type of the state. Prefer an immutable one: a mutable state is copied for each use.</typeparam>
/// <remarks>
/// Each operation is applied once, even if its messages arrive several times. <see cref="IAtomicTransaction.ExecuteAsync"/> waits for a
/// held key, and <see cref="IAtomicTransaction.CommitAsync"/> is aborted. Operations and results are stored in the journal, and the state
/// in snapshots: use serializers that stay compatible for years.
/// <para>A message of the application waits until the actor has stored the outcomes of the writes for which it had voted when the message
/// arrived. So a message that follows a commit sees it.</para>
/// <para>A receive timeout above 1 s is postponed for about 1 s after a commit, until the voters let the actor forget that commit. An
/// entity that stops earlier is started again for that message, and writes a further row.</para>
/// <para>The journal's event adapters are not applied to operations. If one would have converted a replayed operation, the actor refuses
/// transactions and commands.</para>
/// </remarks>
public abstract class TransactionalActor<TState> : ParticipantActor, IEntityActor<TState>, IEntityHistory
{
    private const string UseTurn = "Akka's Persist does not change State. Call turn.Persist or turn.PersistAll in RunCommand.";

    private static readonly string? MutablePart = Immutability.FindMutablePart(typeof(TState));

    private readonly EntityCore<TState> _core;
    private readonly EntityState<TState> _stored;
    private readonly EntityInbox<TState> _inbox;
    private readonly Erasure _erasure;
    private readonly StoreRequests _requests;
    private readonly bool _appliesFormerEvents;

    // Without an override, no operation is deserialized for the hook.
    private readonly bool _hasHook;

    // The argument of the running call of the application, whose code may use the property State instead.
    private (bool IsSet, TState State) _argument;
    private ParticipantRefusal? _refusal;
    private bool _hasDefaultSupport;

    /// <summary>Creates the actor.</summary>
    /// <param name="initial">The state before the first operation.</param>
    protected TransactionalActor(TState initial)
        : base(isOneJournal: true)
    {
        var adapters = new OperationAdapters(this, (ExtendedActorSystem)Context.System, Extension, Problems);
        var code = new EntityCode<TState>(this, this, OwnRecovery, Wiring, Reports, adapters, Checks, Traces);
        var verifier = new SnapshotVerifier<TState>(this, this, code, Wiring, new JournalScan(Context, this), Context.GetLogger());
        _core = new EntityCore<TState>(Role, code, initial) { Owners = Owners };
        OwnRecovery.State = _stored = new EntityState<TState>(this, _core, code, verifier, adapters);
        _erasure = new Erasure(this, OwnRecovery, Snapshots, OwnJournal);
        _requests = new StoreRequests(Self, this, OwnRecovery, Snapshots, OwnJournal, Reports);
        _inbox = new EntityInbox<TState>(Context, this, new(_core, Wiring.Settings.Commit.CommandTimeout), Role.StableName is not null,
            new CommandEvents<TState>(_core, OwnJournal, CheckEvent, _erasure, Execute), OwnJournal, Reports);
        _appliesFormerEvents =
            new Func<TState, object, TState>(ApplyFormerEvent).Method.DeclaringType != typeof(TransactionalActor<TState>);
        _hasHook = new Action<CommittedOperation>(OnCommitted).Method.DeclaringType != typeof(TransactionalActor<TState>);
        if (Workaround.OrderedPills.IsOn(Context.System))
            HiddenPill.HideFrom(Context);

        void CheckEvent(object newEvent)
        {
            ArgumentNullException.ThrowIfNull(newEvent);
            if (!_appliesFormerEvents)
                throw new InvalidOperationException($"{GetType().Name} must override ApplyFormerEvent, which applies its own events.");
            adapters.Rehearse(newEvent);
        }
    }

    /// <summary>The state with all durable changes. A crash cannot undo any of them.</summary>
    /// <remarks>In a hook and in the callback of a write, it is too late to refuse a mutable state. These get a copy of it.</remarks>
    /// <exception cref="InvalidOperationException">
    /// The type of the state is mutable: use <see cref="ReadState"/>. Or the state may be wrong, so that the actor refuses transactions.
    /// If a message's handler does not catch that, its sender gets a <see cref="Status.Failure"/>.
    /// </exception>
    protected TState State => MutablePart is null || _argument.IsSet ? CurrentState
        : OwnJournal.IsInCallback ? ReadState(copy => copy)
        : throw new InvalidOperationException(
            $"{GetType().Name} cannot use State, because {MutablePart} is mutable. Read the state with ReadState(s => ...), and change it "
            + "only in Apply and ApplyFormerEvent. Or use records and immutable collections.");

    /// <summary>
    /// Whether any code may change the state in place. Return false to save the copies of a large state whose type is mutable, also in
    /// <see cref="ReadState"/>. A change in place then corrupts the state. The default is
    /// <c>akka.consensus.transactions.copy-mutable-state</c>.
    /// </summary>
    /// <remarks>
    /// Delegates, actor references and the static instances of an enum-like class are not copied. If an operation changes the state through
    /// one of these, the actor fails. A state with a part that owns a resource, such as native memory or a channel, is refused.
    /// </remarks>
    protected virtual bool MayChangeStateInPlace => Wiring.Settings.CopiesMutableState;

    /// <summary>
    /// Decides whether a state that was read back from its snapshot equals the original. Only then is the snapshot stored. With null, the
    /// default, all fields without <see cref="NonSerializedAttribute"/> are compared.
    /// </summary>
    /// <remarks>
    /// By default, a collection may be read back as another class with the same items and comparer. Each <c>DateTime</c> must keep its
    /// <c>Kind</c>. Two references to one object must still lead to one object if that object has setters, if it is a mutable collection
    /// that one of them can change, or if the actor has seen its state changed in place. That last rule is off if
    /// <see cref="MayChangeStateInPlace"/> is false.
    /// </remarks>
    protected virtual IEqualityComparer<TState>? SnapshotComparer => null;

    /// <summary>The tags of the events that <see cref="CommittedOperations"/> needs, for queries by tag. None by default.</summary>
    /// <remarks>The tags that an event adapter gives the events of commands do not apply to transactions.</remarks>
    protected virtual IReadOnlyCollection<string> EventTags => [];

    /// <summary>
    /// Whether events stay in the journal after a snapshot, as projections need. By default they do if they have tags. Sharded entities
    /// and singletons also keep them unless <c>akka.consensus.transactions.prune-events-after</c> is set, and other actors if they override
    /// <see cref="ApplyFormerEvent"/>.
    /// </summary>
    protected virtual bool KeepsEvents => EventTags.Count > 0 || (_appliesFormerEvents && Role.StableName is null);

    /// <summary>
    /// Whether the class from which this actor was converted may still run. If so, which is the default, the actor takes no snapshot of its
    /// own before its first transaction or <see cref="TryChange"/>. Return false when you will not roll back, or if there is no such class.
    /// </summary>
    /// <remarks>
    /// Until that transaction or change, the actor stores nothing that the former class cannot read, and while an override returns true,
    /// it refuses the first one. Meanwhile, snapshots and deletions work as in that class, and each start searches the events before such
    /// a snapshot for votes.
    /// </remarks>
    protected virtual bool SupportsFormerClass => _hasDefaultSupport = true;

    /// <summary>Whether operations on different keys can make each other fail.</summary>
    private protected virtual bool MayOperationsInterfere => true;

    // A state that may be wrong must not reach an answer.
    private TState CurrentState => _argument.IsSet ? _argument.State
        : OwnRecovery.StateDoubt is not { } problem ? _core.State
        : throw new DoubtfulStateException($"{PersistenceId} cannot read its state. {problem}");

    bool IEntityHistory.AppliesFormerEvents => _appliesFormerEvents;

    bool IEntityHistory.KeepsEvents => KeepsEvents;

    bool IEntityHistory.SupportsFormerClass => SupportsFormerClass;

    bool IEntityHistory.ExpectsFormerClass => SupportsFormerClass && !_hasDefaultSupport;

    bool IEntityActor<TState>.MayChangeStateInPlace => MayChangeStateInPlace;

    bool IEntityActor<TState>.MayOperationsInterfere => MayOperationsInterfere;

    IEqualityComparer<TState>? IEntityActor<TState>.SnapshotComparer => SnapshotComparer;

    /// <summary>
    /// Returns the keys of the parts of the state that an operation reads or changes, such as an account number. They are held from the
    /// vote until the decision.
    /// </summary>
    protected abstract IEnumerable<string> KeysOf(object operation);

    /// <summary>Checks, without side effects, whether an operation is possible. It must stay possible while its keys are held.</summary>
    /// <param name="state">The state, including changes that are not yet durable.</param>
    /// <param name="operation">The operation.</param>
    /// <param name="reason">The reason for a no vote. To tell the caller more, return <see cref="Refuse"/>.</param>
    protected abstract Vote Check(TState state, object operation, out string? reason);

    /// <summary>
    /// Returns the state after an operation. It must have no side effects, because it is also called in recovery and to test an operation.
    /// Not called for an operation whose vote is <see cref="Vote.ReadOnly"/>.
    /// </summary>
    /// <remarks>
    /// An exception in the test before the vote aborts the transaction as <c>Failed</c>. The operation is also tested together with those
    /// of other undecided transactions. If only that combination throws, <c>ExecuteAsync</c> waits until those are decided, but
    /// <c>CommitAsync</c> and <c>TryChange</c> fail. Not every order is tested, so give operations that can overflow together a common key.
    /// </remarks>
    protected abstract TState Apply(TState state, object operation);

    /// <summary>
    /// Returns the result that the caller gets with <see cref="Committed"/>, such as the new balance; null by default. It runs before
    /// the vote, must have no side effects, and may read only the parts of the state that the operation's keys cover.
    /// </summary>
    /// <param name="state">The state after the operation.</param>
    /// <param name="operation">The operation.</param>
    protected virtual object? ResultOf(TState state, object operation) => null;

    /// <summary>
    /// Called when a committed operation or a <see cref="TryChange"/> is durable, and <see cref="State"/> has its effect. Notify
    /// subscribers or start a timer here. It is not called in recovery, for an abort, or for a read. An exception is only logged.
    /// </summary>
    /// <remarks>
    /// A crash or a lost lease can skip the call, and so can <c>Context.Stop</c> before a <see cref="TryChange"/> is done. So
    /// restart timers in <see cref="ParticipantActor.Recovered"/>, and use <see cref="CommittedOperations"/> for work that must not be
    /// lost.
    /// <para>It runs at most once for each operation, in the order of their effects. A transaction that was undecided during a recovery
    /// gets its call later. The actor's transactions wait while this method runs.</para>
    /// </remarks>
    /// <param name="committed">The operation, and its transaction.</param>
    protected virtual void OnCommitted(CommittedOperation committed)
    {
    }

    /// <summary>Returns a no vote for <see cref="Check"/>, which can carry a value, or leave the request's id unused.</summary>
    /// <param name="refusal">What the caller learns.</param>
    /// <param name="reason">The parameter of <see cref="Check"/>.</param>
    protected Vote Refuse(ParticipantRefusal refusal, out string reason)
    {
        ArgumentNullException.ThrowIfNull(refusal);
        (_refusal, reason) = (refusal, refusal.Reason);
        return Vote.No;
    }

    /// <summary>
    /// Returns the state after an event of the application: one of <see cref="RunCommand"/>, or one that another persistent actor has
    /// stored under this persistence id. It must have no side effects. Do not call the base method: the entity refuses all work
    /// once an event has reached it.
    /// </summary>
    protected virtual TState ApplyFormerEvent(TState state, object formerEvent)
    {
        ArgumentNullException.ThrowIfNull(formerEvent);
        if (!IsRecovering)
            throw new InvalidOperationException(EntityState<TState>.DescribeIgnored(formerEvent.GetType()));
        _stored.IgnoredEvent ??= formerEvent.GetType();
        return state;
    }

    /// <summary>
    /// Returns the state for a snapshot that another persistent actor has stored under this persistence id. Override it when you convert
    /// such an actor. Otherwise the entity refuses to start.
    /// </summary>
    protected virtual TState RestoreFormerSnapshot(object snapshot) => throw new EntityStateException(
        $"Its snapshot is a {snapshot?.GetType()}, which this actor did not write. Override {nameof(RestoreFormerSnapshot)}.");

    /// <summary>Handles a message of the application, outside transactions. By default it is unhandled.</summary>
    protected override void OnMessage(object message) => Unhandled(message);

    /// <summary>Reads the state with all durable changes, whatever its type.</summary>
    /// <typeparam name="T">The type of the result.</typeparam>
    /// <param name="read">
    /// Gets a copy if the state is mutable. A change of that copy has no effect on the actor, and the function may return any part of it.
    /// </param>
    /// <exception cref="InvalidOperationException">The state may be wrong: see <see cref="State"/>.</exception>
    protected T ReadState<T>(Func<TState, T> read)
    {
        ArgumentNullException.ThrowIfNull(read);
        return read(MutablePart is not null && MayChangeStateInPlace ? ObjectCopy.Of(CurrentState) : CurrentState);
    }

    /// <summary>The transaction that holds a key; null if there is none.</summary>
    protected TransactionId? HolderOf(string key) => Role.Keys.HolderOf(key);

    /// <summary>Changes the state outside any transaction.</summary>
    /// <param name="operation">The operation.</param>
    /// <param name="done">Called when the change is durable and visible in <see cref="State"/>.</param>
    /// <param name="reason">Why the change is not possible, or not now.</param>
    /// <returns>Whether the change is possible.</returns>
    protected bool TryChange(object operation, Action done, out string? reason)
    {
        reason = OwnRecovery.AwaitsRollback ? ParticipantRecovery.RollbackRemedy : null;
        if (reason is not null || !_core.TryChange(operation, out var change, out reason))
            return false;
        if (change is null)
        {
            WhenDurable(done); // nothing to apply, but the state that it read must become durable
            return true;
        }

        Store(change, () =>
        {
            _core.Written(id: null);
            if (_hasHook)
                Reports.RunHook(nameof(OnCommitted), () => OnCommitted(new CommittedOperation(ReadStored(change.Operation))));
            done();
        });
        return true;
    }

    /// <summary>
    /// Runs a command handler that decides from <see cref="State"/>, and stores the application's own events. It runs when no transaction
    /// of this actor is undecided, usually immediately. Until then, and until its events are stored, the actor's later messages wait.
    /// </summary>
    /// <remarks>
    /// The command is refused after <c>akka.consensus.transactions.command-timeout</c>, if the actor stops first, or if its state may be
    /// wrong. The handler has then not run. A command without a sender, such as that of a timer or a hook, outlasts the timeout.
    /// If a handler throws after a wait, its sender gets a <see cref="Status.Failure"/>, and the actor fails.
    /// <para>While a command waits, new attempts of <c>ExecuteAsync</c> wait too, and <c>CommitAsync</c> is aborted. Waiting commands and
    /// transactions then take turns. After a timeout, further commands are refused without waiting, until the blocking transaction is
    /// decided.</para>
    /// </remarks>
    /// <param name="handler">The whole decision. In it and in its callbacks, <c>Sender</c> is that of the present message.</param>
    /// <param name="refusal">
    /// Returns the sender's reply for the reason of a refusal. The default is a <see cref="Status.Failure"/> with an
    /// <see cref="InvalidOperationException"/>.
    /// </param>
    /// <exception cref="ArgumentException">The handler is async.</exception>
    protected void RunCommand(Action<ICommandTurn> handler, Func<string, object>? refusal = null)
    {
        CommandEvents<TState>.RequireSynchronous(handler);
        _inbox.Submit(handler, refusal);
    }

    /// <summary>Not available: use <see cref="RunCommand"/>.</summary>
    [Obsolete(UseTurn, error: true)]
    public new void Persist<TEvent>(TEvent @event, Action<TEvent> handler) => throw new NotSupportedException(UseTurn);

    /// <summary>Not available: use <see cref="RunCommand"/>.</summary>
    [Obsolete(UseTurn, error: true)]
    public new void PersistAsync<TEvent>(TEvent @event, Action<TEvent> handler) => throw new NotSupportedException(UseTurn);

    /// <summary>Not available: use <see cref="RunCommand"/>.</summary>
    [Obsolete(UseTurn, error: true)]
    public void PersistAll<TEvent>(IEnumerable<TEvent> events, Action<TEvent> handler, Delegate? onComplete = null) =>
        throw new NotSupportedException(UseTurn);

    /// <summary>Not available: use <see cref="RunCommand"/>.</summary>
    [Obsolete(UseTurn, error: true)]
    public void PersistAllAsync<TEvent>(IEnumerable<TEvent> events, Action<TEvent> handler, Delegate? onComplete = null) =>
        throw new NotSupportedException(UseTurn);

    /// <summary>Stores a snapshot, and replies as Akka's method does. It fails while the state lacks stored data.</summary>
    /// <remarks>
    /// The argument lacks the votes and ids. So it is stored only while the former class may run: see <see cref="SupportsFormerClass"/>.
    /// Afterwards the actor stores its own snapshot instead, with the state as the running handler or callback leaves it.
    /// </remarks>
    public new void SaveSnapshot(object snapshot) => Request(() => _requests.SaveSnapshot(snapshot));

    /// <summary>Deletes events once a snapshot replaces them, and replies as Akka's method does.</summary>
    /// <remarks>
    /// It fails while the state lacks stored data, or without a reliable snapshot store. It also fails in a sharded entity or a singleton,
    /// whose events fence its former instances, unless an override of <see cref="SupportsFormerClass"/> returns true. Use
    /// <see cref="ICommandTurn.EraseAsync"/> to erase data, and <c>akka.consensus.transactions.prune-events-after</c> to save space.
    /// </remarks>
    public new void DeleteMessages(long toSequenceNr) => Request(() => _requests.DeleteMessages(toSequenceNr));

    /// <summary>Akka's method. After its conversion, the actor spares its newest snapshot, and the reply's criteria show that.</summary>
    public new void DeleteSnapshots(SnapshotSelectionCriteria criteria) =>
        _requests.DeleteSnapshots(criteria ?? throw new ArgumentNullException(nameof(criteria)));

    /// <summary>Akka's method. After the actor's conversion, it fails for the newest snapshot.</summary>
    public new void DeleteSnapshot(long sequenceNr) => _requests.DeleteSnapshot(sequenceNr);

    /// <inheritdoc/>
    public override void AroundPreRestart(Exception cause, object message)
    {
        Abandon();
        base.AroundPreRestart(cause, message);
    }

    /// <inheritdoc/>
    public override void AroundPostStop()
    {
        Abandon();
        base.AroundPostStop();
    }

    /// <inheritdoc/>
    protected sealed override void Prepare(TransactionId id, object operation) =>
        throw new NotSupportedException($"{GetType().Name} votes in {nameof(Check)}.");

    /// <summary>Makes a durable decision visible in <see cref="State"/>, and releases its keys.</summary>
    protected sealed override void Finish(TransactionId id, object operation, Decision decision) => _core.Written(id);

    /// <inheritdoc/>
    protected override bool AroundReceive(Receive receive, object message)
    {
        // During a write, Akka would stash the Terminated in place of the message of WatchWith.
        if (message is not Terminated && Context.IsHandlingTermination())
        {
            Self.Tell(message, Sender);
            return true;
        }

        OwnJournal.IsInCallback = IsRecovering || message is WriteMessageSuccess or LoopMessageSuccess;
        if (message is WriteMessageSuccess { Persistent: var row } && !IsRecovering && row.SequenceNr > LastSequenceNr)
        {
            // The compiler lets a call through the base class pass. Only a recovery applies that event.
            if (!OwnJournal.Awaits(row.Payload))
                Reports.ReportState(OwnRecovery.Restrict(RecoveryResult.Doubtful($"It lacks an event until it restarts. {UseTurn}")));
            _inbox.MakeWayForStash();
        }

        message = EntityInbox<TState>.Unwrap(message);
        var isOwn = IsRecovering || message is Packet or ParticipantTimers.Due or IJournalResponse or RecoveryTick;
        try
        {
            return !isOwn && _inbox.Divert(message, AwaitsVotes(message)) is { } substitute
                ? RunInstead(message, substitute)
                : base.AroundReceive(delivered => Deliver(receive, delivered), message);
        }
        finally // a supervisor may resume the actor, and no further message may arrive
        {
            if (_inbox.IsHolding || OwnJournal.IsAwaited)
                DirectJournal.Hurry(this);
            _inbox.AnnounceRelease();
        }
    }

    /// <summary>False treats a message as if it had arrived before all open votes. Its handler must then check the keys itself.</summary>
    private protected virtual bool AwaitsVotes(object message) => true;

    // Even a no vote is a row that the former class cannot read.
    private protected override bool Ignores(IMessage message)
    {
        if (!OwnRecovery.AwaitsRollback)
            return _core.MustIgnore(message);
        Reports.ReportSilence($"refuses transactions. {ParticipantRecovery.RollbackRemedy}");
        return true;
    }

    private protected sealed override void Do(FinishBranch finish)
    {
        // The operation is not read: an aborted one may be unreadable.
        Finish(finish.Transaction.Id, finish.Operation, finish.Decision);
        if (_hasHook && finish is { Decision: Decision.Commit, IsReadOnly: false, Transaction: var transaction })
        {
            Reports.RunHook(nameof(OnCommitted),
                () => OnCommitted(CommittedOperation.Of(ReadStored(finish.Operation), transaction, finish.Request)));
        }
    }

    private protected sealed override void Store(IEvent stored, Action? done = null)
    {
        var tags = stored is Prepared or BranchDecided or Changed ? EventTags : [];

        // A held message does not wait for later votes, and may stop the actor. So it must not run while their commits are being written.
        var isExclusive = stored is BranchDecided && _inbox.IsHolding && (_hasHook || _inbox.IsStopping);
        OwnJournal.Store(tags is { Count: > 0 } ? new Tagged(stored, tags) : stored, done, isExclusive);
    }

    IEnumerable<string> IEntityActor<TState>.KeysOf(object operation) => KeysOf(operation);

    Vote IEntityActor<TState>.Check(TState state, object operation, out ParticipantRefusal? refusal)
    {
        _refusal = null;
        var (vote, reason) = WithState(state, () => (Check(state, operation, out var given), given));

        // An override may replace the refusal of its base class with another reason, to which the value does not belong.
        refusal = _refusal?.Reason == reason ? _refusal : reason is null ? null : new ParticipantRefusal(reason);
        return vote;
    }

    TState IEntityActor<TState>.Apply(TState state, object operation) => WithState(state, () => Apply(state, operation));

    TState IEntityActor<TState>.ApplyFormerEvent(TState state, object formerEvent) =>
        WithState(state, () => ApplyFormerEvent(state, formerEvent));

    object? IEntityActor<TState>.ResultOf(TState state, object operation) => WithState(state, () => ResultOf(state, operation));

    TState IEntityActor<TState>.RestoreFormerSnapshot(object snapshot) => RestoreFormerSnapshot(snapshot);

    // A restart would find the same doubt. Each read would then replay the journal, and its sender would time out.
    private bool Deliver(Receive receive, object message)
    {
        try
        {
            if (message is not TurnEnded ended)
                return receive(_inbox.CurrentMessage = message);
            Report(ended);
            return true;
        }
        catch (DoubtfulStateException doubt) when (!IsRecovering)
        {
            Reports.Warn("read of a doubtful state", $"has not handled a {message.GetType().Name}. {doubt.Message}");
            if (message is not Status.Failure && !Sender.IsNobody() && !Sender.Equals(Self))
                Sender.Tell(new Status.Failure(new InvalidOperationException(doubt.Message)));
            return true;
        }
    }

    private void Abandon()
    {
        _inbox.Abandon();
        _erasure.Abandon();
    }

    // No further message may arrive that would start the snapshot.
    private void Request(Action request)
    {
        request();
        if (!IsRecovering)
            Execute();
    }

    private T WithState<T>(TState state, Func<T> call)
    {
        (var outer, _argument) = (_argument, (true, state));
        try
        {
            return call();
        }
        finally
        {
            _argument = outer;
        }
    }

    /// <summary>
    /// Akka must see each message, to stash it during a write. It gets a substitute here, or it would treat a waiting timer as delivered,
    /// and the command before it could no longer cancel that timer.
    /// </summary>
    private bool RunInstead(object message, Action substitute) => base.AroundReceive(_ =>
    {
        if (!Handle(message))
            substitute();
        return true;
    }, NotUsed.Instance);
}
