using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit.Entities;

/// <summary>
/// The rules of a participant whose state is in its own journal: strict two-phase locking, with changes deferred until the commit.
/// It takes all messages, runs the commit protocol in its <see cref="ParticipantRole"/>, and casts the votes. The shell only carries out
/// the effects, and reports each <see cref="FinishBranch"/> as <see cref="Written"/>. Not thread-safe.
/// </summary>
/// <remarks>
/// Votes see <see cref="Latest"/>, which a crash can undo. That is safe because a vote follows those changes in the journal, and is sent
/// only when it is durable. Everybody else sees <see cref="State"/>.
/// </remarks>
internal class EntityCore<TState>(ParticipantRole role, IEntityCode<TState> code, TState initial) : IRole
{
    // Each undecided write doubles the number of possible outcomes.
    private const int MaxCombined = 3;

    // The role's effects in the present step.
    private readonly Effects _steps = new();

    // The votes whose decisions are not in Latest. A read has no operation to apply.
    private readonly OrderedDictionary<TransactionId, Func<object>?> _undecided = [];

    // The numbers of the writing votes whose outcomes are not in State.
    private readonly OrderedDictionary<TransactionId, long> _unsettled = [];

    // One entry for each write, in the journal's order. A decision or a change has the state that it gives. A command's event has none,
    // because thousands of them may be pending.
    private readonly Queue<(TransactionId? Id, TState State, object? Event)> _pending = new();

    // The events that are durable, and that nobody has asked to see yet.
    private readonly List<object> _unapplied = [];

    // Continues from Latest while the last pending write is an event. Nothing else then refers to that state.
    private Func<IReadOnlyList<object>, TState>? _addEvents;

    public ParticipantRole Role => role;

    public VoteOwners? Owners { private get; init; }

    public Pace Pace => role.Pace;

    /// <summary>The state with all durable changes.</summary>
    public TState State
    {
        get
        {
            if (_unapplied.Count > 0)
                State = code.BeginEvents(field)(_unapplied);
            return field;
        }
        private set
        {
            field = value;
            _unapplied.Clear();
        }
    } = initial;

    /// <summary>The state that also has the changes being written. A checkpoint stores this one.</summary>
    public TState Latest { get; private set; } = initial;

    /// <summary>Why the entity begins nothing new with its state; null if it does.</summary>
    public string? Objection => role.Objection?.Reason;

    /// <summary>The first transaction that has a yes vote and no decision; null if there is none.</summary>
    public TransactionId? OldestUndecided => _undecided.Count == 0 ? null : _undecided.GetAt(0).Key;

    /// <summary>Whether <see cref="State"/> may be behind <see cref="Latest"/>.</summary>
    public bool IsWriting => _pending.Count > 0;

    /// <summary>The number of the latest yes vote for a write. Those that were recovered count too.</summary>
    public long LastWritingVote { get; private set; }

    /// <summary>Whether <see cref="State"/> has the outcomes of all writing votes up to this number.</summary>
    public bool HasStoredOutcomes(long lastVote) => _unsettled.Count == 0 || _unsettled.GetAt(0).Value > lastVote;

    public void Start(TimeSpan now, Effects effects)
    {
        foreach (var (id, write) in _undecided)
            AwaitOutcome(role.Find(id)!, isWrite: write is not null);
        role.Start(now, _steps);
        Drain(now, effects);
        Owners?.RefuseRivals(now, this, effects); // beside an external resource, only the rival can undo what it has prepared
    }

    public virtual void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        if (message is TurnEnded)
            role.ResumeVotes(now, _steps);
        else
            role.Receive(now, from, message, _steps);
        Drain(now, effects);
    }

    public void Tick(TimeSpan now, Effects effects)
    {
        role.Tick(now, _steps);
        Drain(now, effects);
    }

    /// <summary>Changes the state outside any transaction.</summary>
    /// <param name="operation">The operation.</param>
    /// <param name="change">The event to store, and then to report with <see cref="Written"/>; null if nothing changes.</param>
    /// <param name="reason">Why the change is refused.</param>
    public bool TryChange(object operation, out Changed? change, out string? reason)
    {
        change = null;
        reason = role.Keys.DescribeConflict(code.KeysOf(operation), mayShare: false);
        if (reason is not null)
            return false;
        var trial = BeginTrial();
        var vote = trial.Check(operation, out reason);
        if (vote == Vote.ReadOnly)
            return true;
        reason = Objection ?? reason;
        if (vote == Vote.No || Objection is not null)
            return false;
        (var written, reason) = code.Write(operation);
        if (reason is not null)
            return false;
        var stored = code.ReaderOf(written);
        var next = trial.Apply([stored]);
        reason = FindInterference(trial, stored, []);
        if (reason is not null)
            return false;
        Append(id: null, next);
        change = new Changed(written);
        return true;
    }

    /// <summary>Applies all events of a command, or none. Store them before the next vote, and report each as written.</summary>
    public void AddEvents(IReadOnlyList<object> events)
    {
        if (events.Count == 0)
            return;
        try
        {
            Latest = (_addEvents ??= code.BeginEvents(Latest))(events);
        }
        catch (Exception)
        {
            RebuildLatest();
            throw;
        }

        foreach (var each in events)
            _pending.Enqueue((Id: null, State: default!, each));
    }

    /// <summary>The decision of a transaction is durable, or without an id a change or a command's event.</summary>
    public void Written(TransactionId? id)
    {
        Invariant.Require(_pending.TryPeek(out var oldest) && oldest.Id == id, "Each pending write has one state, in the journal's order.");
        _pending.Dequeue();
        if (!IsWriting)
            (State, _addEvents) = (Latest, null);
        else if (oldest.Event is { } stored)
            _unapplied.Add(stored);
        else
            State = oldest.State;
        if (id is not { } decided)
            return;
        role.Keys.Release(decided);
        _unsettled.Remove(decided);
    }

    /// <summary>In recovery: continues with the state of a snapshot, or with that after another actor's event.</summary>
    public void Restore(TState state)
    {
        Invariant.Require(_pending.Count == 0, "Nothing is written during recovery.");
        State = Latest = state;
    }

    /// <summary>Replays an event, or the votes of the checkpoint with which recovery begins.</summary>
    public void Recover(IEvent stored)
    {
        Replay(stored);
        role.Recover(stored);
    }

    /// <summary>Ends the recovery. If the journal has lost the decision of a forgotten transaction, nothing else frees its keys.</summary>
    public void EndRecovery()
    {
        foreach (var id in _undecided.Keys.Where(id => role.Find(id) is null).ToList())
        {
            _undecided.Remove(id);
            role.Keys.Release(id);
        }
    }

    /// <summary>An acknowledgement would let the voters forget a commit whose vote a repair can bring back.</summary>
    public bool MustIgnore(IMessage message) =>
        Objection is not null && message is Decide { Decision: Decision.Commit } commit && role.IsNew(commit.Transaction);

    protected virtual void Replay(IEvent stored)
    {
        switch (stored)
        {
            case ParticipantCheckpoint kept:
                Invariant.Require(_undecided.Count == 0, "A checkpoint precedes all recovered votes.");
                foreach (var branch in kept.Branches.Where(b => b.Decision is null))
                    RecoverVote(branch.Transaction.Id, branch.Operation, branch.IsReadOnly);
                break;
            case Prepared prepared:
                RecoverVote(prepared.Transaction.Id, prepared.Operation, prepared.IsReadOnly);
                break;
            case BranchDecided decided when _undecided.Remove(decided.Id, out var write):
                role.Keys.Release(decided.Id);
                if (decided.Decision == Decision.Commit && write is not null)
                    Restore(code.Commit(State, write(), decided.Id));
                break;
            case Changed changed:
                Restore(code.Commit(State, code.ReaderOf(changed.Operation)(), id: null));
                break;
        }
    }

    protected virtual bool TryAcquire(TimeSpan now, TransactionId id, IReadOnlyList<string> keys, bool isWrite, Effects effects) =>
        role.TryAcquire(now, id, keys, isWrite, effects);

    protected virtual ITrial<TState> BeginTrial() => code.BeginTrial(Latest);

    /// <summary>Not required of recovered votes, because a later release may give their operations other keys.</summary>
    protected virtual bool AreFree(IReadOnlyList<string> keys, bool isWrite, Branch? top) => _undecided.Count == 0
        || keys.SelectMany(key => role.Keys.HoldersOf(key, mayShare: !isWrite)).Where(_undecided.ContainsKey).Select(role.Find)
            .All(holder => top is not null && (holder?.Chain?[^1] ?? holder) == top);

    /// <summary>The operations that a stacked vote must see, in the order of their commits.</summary>
    protected virtual List<Func<object>> WritesBelow(Branch? top) =>
        top is null ? [] : [.. ChainOf(top).Select(branch => _undecided[branch.Transaction.Id]).OfType<Func<object>>()];

    /// <summary>No refusal or failure may rest on a state that might never commit.</summary>
    protected virtual bool TryUnstack(TimeSpan now, KeyClaim? claim, Effects effects)
    {
        if (claim?.Base is null)
            return false;
        role.Unstack(now, claim, effects);
        return true;
    }

    protected virtual void Hold(TransactionId id, IReadOnlyList<string> keys, Func<object> operation, bool isWrite)
    {
        role.Keys.Hold(id, keys, isShared: !isWrite);
        _undecided[id] = isWrite ? operation : null;
    }

    protected virtual void AwaitOutcome(Branch vote, bool isWrite)
    {
        vote.HoldsReads = true;
        if (isWrite)
            _unsettled.Add(vote.Transaction.Id, ++LastWritingVote);
    }

    private static List<Branch> ChainOf(Branch? top) => top is null ? [] : top.Chain ?? [top];

    /// <summary>Casts the votes for which the role has asked, and passes its other effects on. A vote adds further ones.</summary>
    private void Drain(TimeSpan now, Effects effects)
    {
        try
        {
            for (var i = 0; i < _steps.Items.Count; i++)
            {
                var step = _steps.Items[i];
                if (step.Outcome is FinishBranch finish)
                    Expect(finish);
                if (step.Outcome is PrepareBranch prepare)
                    Prepare(now, prepare, _steps);
                else
                    effects.Add(step);
            }
        }
        finally
        {
            _steps.Clear();
        }
    }

    /// <summary>An operation that cannot be read, or for which the application throws, gets a no. Others are not affected.</summary>
    private void Prepare(TimeSpan now, PrepareBranch prepare, Effects effects)
    {
        var id = prepare.Transaction.Id;
        if (role.Objection is var (cause, reason))
        {
            role.Reject(now, id, cause, reason, effects);
            return;
        }

        using var scope = code.Enter(prepare);
        try
        {
            var operation = code.Read(prepare, out var obstacle);
            if (obstacle is null)
                CastVote(now, id, operation, effects);
            else
                role.Reject(now, id, AbortCause.Conflict, obstacle, effects);
        }
        catch (Exception unfit) when (unfit is not InvariantException && !code.IsFatal(unfit))
        {
            if (TryUnstack(now, role.Find(id)?.Claim, effects))
                return;
            code.Failed(id, unfit);
            role.Reject(now, id, AbortCause.Failed, unfit.Message, effects);
        }
    }

    /// <summary>Votes on an operation, or lets it wait. If the application throws, nothing is held and no vote was cast.</summary>
    private void CastVote(TimeSpan now, TransactionId id, object operation, Effects effects)
    {
        // Only the check tells whether the operation writes, and the check must not read what an undecided write may change.
        var keys = code.KeysOf(operation);
        if (!TryAcquire(now, id, keys, isWrite: false, effects))
            return;
        var branch = role.Find(id)!;
        var below = WritesBelow(branch.Claim?.Base);
        var trial = below.Count == 0 ? BeginTrial() : code.BeginTrial(BeginTrial().Apply(below));
        var vote = trial.Check(operation, out var reason);
        if (vote is not (Vote.Yes or Vote.ReadOnly))
        {
            if (TryUnstack(now, branch.Claim, effects))
                return;
            var (isFinal, value) = trial.DescribeRefusal(branch.Transaction);
            role.Reject(now, id, isFinal ? AbortCause.Refused : AbortCause.Precondition, reason, effects, value);
            return;
        }

        var isWrite = vote == Vote.Yes;
        if (isWrite && !TryAcquire(now, id, keys, isWrite: true, effects))
            return;
        var stored = code.ReaderOf(branch.Operation, operation);
        var result = trial.Run(branch, stored, isWrite); // if it fails, it would also fail in each replay after a commit
        if (isWrite && FindInterference(trial, stored, below) is { } failure)
        {
            role.AwaitOthers(now, id, failure, effects);
            return;
        }

        Invariant.Require(!_undecided.ContainsKey(id), "An entity votes once in a transaction.");
        Invariant.Require(AreFree(keys, isWrite, branch.Claim?.Base), "A key has one undecided writer, only readers, or one chain.");
        Hold(id, keys, stored, isWrite);
        AwaitOutcome(branch, isWrite);

        // Reads are held too. Otherwise two transactions could each change what the other has read, and both commit (write skew).
        role.Answer(now, id, vote, reason: null, effects, holdsReads: true, result);
    }

    /// <summary>A decision is being written. This precedes the next vote, because the role already treats the keys as free.</summary>
    private void Expect(FinishBranch finish)
    {
        var (id, isCommit) = (finish.Transaction.Id, finish.Decision == Decision.Commit);
        var hasVoted = _undecided.Remove(id, out var write);
        Invariant.Require(hasVoted || !isCommit, "A commit follows its vote, once.");
        Append(id, isCommit && write is not null ? code.Commit(Latest, write(), id) : Latest);
    }

    private void RecoverVote(TransactionId id, Operation operation, bool isReadOnly)
    {
        var stored = code.ReaderOf(operation);
        Hold(id, code.KeysOf(stored()), stored, isWrite: !isReadOnly);
    }

    private void Append(TransactionId? id, TState next)
    {
        (Latest, _addEvents) = (next, null);
        _pending.Enqueue((id, next, Event: null));
    }

    /// <summary>An event that has failed may have left half of its effect in the state of the events before it.</summary>
    private void RebuildLatest()
    {
        var writes = _pending.ToList();
        var last = writes.FindLastIndex(write => write.Event is null);
        _addEvents = null;
        if (last < writes.Count - 1)
            Latest = code.BeginEvents(last < 0 ? State : writes[last].State)([.. writes.Skip(last + 1).Select(write => write.Event!)]);
    }

    /// <summary>Each undecided write may be committed before this operation, after it, or never.</summary>
    private string? FindInterference(ITrial<TState> trial, Func<object> operation, List<Func<object>> applied)
    {
        if (_undecided.Count == applied.Count || !code.MayInterfere
            || _undecided.Values.OfType<Func<object>>().Except(applied).ToList() is not [_, ..] writes)
            return null;
        var subsets = writes.Count > MaxCombined
            ? [writes]
            : Enumerable.Range(1, (1 << writes.Count) - 1).Select(bits => writes.Where((_, i) => (bits & (1 << i)) != 0))
                .Where(MayCommitAlone);
        return trial.FindFailure([.. subsets.SelectMany(others => new[] { others.Append(operation), others.Prepend(operation) })]);
    }

    /// <summary>A stacked write commits only with those below it.</summary>
    private bool MayCommitAlone(IEnumerable<Func<object>> writes) => _undecided.Keys.All(id =>
        role.Find(id) is not { Chain: not null } vote || !WritesBelow(vote).SkipWhile(writes.Contains).Any(writes.Contains));
}
