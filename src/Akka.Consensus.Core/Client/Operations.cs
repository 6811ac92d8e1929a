using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Client;

/// <summary>
/// The acquires of a client, each from the call to the release, and their requests in the current session. Not thread-safe.
/// </summary>
internal sealed class Operations(ClientSecret secret, ClientSettings settings, Backoff backoff)
{
    private const int RetriesToGiveUp = 5;

    private readonly Dictionary<long, ClientOperation> _all = [];

    // All but the locks that are held without a limit, so that a tick does not cost more for each of those.
    private readonly SortedDictionary<long, ClientOperation> _active = [];
    private readonly Dictionary<long, ClientOperation> _bySequence = [];
    private readonly CommandQueues _commands = new(settings);

    // The acquires that wait for room among the requests in flight; empty without a session. They have no number yet, so releases pass
    // them, and one that times out here costs the group nothing.
    private readonly SortedDictionary<long, ClientOperation> _heldBack = [];
    private readonly AcquireAdmission _admission = new();
    private long _reminded;
    private SessionId _session;

    /// <summary>The requests of the current session.</summary>
    public RequestWindow Requests { get; private set; } = new(default, secret, settings);

    public int Count => _all.Count;

    /// <summary>The acquires that were refused, and whose callers do not know it yet. <see cref="Count"/> does not include them.</summary>
    public RefusedAcquires Refused { get; } = new(settings);

    /// <summary>Whether <see cref="ClientSettings.MaxOperations"/> is reached.</summary>
    public bool IsFull => _all.Count + Refused.Early >= settings.MaxOperations;

    /// <summary>Whether any operation needs an operator's permission.</summary>
    public bool AreForOperators => _active.Values.Any(o => o.Body.IsForOperators);

    private bool HasRoomInFlight => Requests.Count < backoff.InFlightLimit;

    private IEnumerable<ClientOperation> AllInOrder => _all.Values.OrderBy(o => o.Id);

    public ClientOperation? Find(long operation) => _all.GetValueOrDefault(operation);

    /// <summary>The operations whose callers' timeout has expired.</summary>
    public List<ClientOperation> TimedOut(TimeSpan now) => [.. _active.Values.Where(o => o.IsTimedOut(now))];

    /// <summary>Whether each operation holds its lock or waits in its queue, without a time limit or a request in flight.</summary>
    public bool AreQuiet => Requests.Count == 0 && Refused.IsEmpty
        && _active.Values.All(o => o is { State: OperationState.Waiting, Deadline: null });

    /// <summary>The locks that have reached their maximum hold time.</summary>
    public List<ClientOperation> PastMaxHold(TimeSpan now) => [.. _active.Values.Where(o => o.IsPastMaxHold(now))];

    /// <summary>The locks that are held, and stay unavailable for a time if they are lost.</summary>
    public List<ClientOperation> HeldWithDelay() =>
        [.. AllInOrder.Where(o => o is { State: OperationState.Held, Body: Acquire { Delay.Ticks: > 0 } })];

    /// <summary>Whether this client has given up a lock as lost, and the group has not confirmed the loss.</summary>
    public bool HasUnconfirmedLosses => _active.Values.Any(o => o is { State: OperationState.Releasing, IsLost: true });

    /// <inheritdoc cref="LockClient.HasUnfinished"/>
    public bool HasUnfinished(string name) => _active.Values.Any(o => o.State != OperationState.Held && o.Name == name);

    /// <summary>Adds an operation while a session is open, and requests it. Refuses an acquire that would time out.</summary>
    public void AddToSession(TimeSpan now, ClientOperation operation, Effects effects)
    {
        if (operation.Body is Acquire && _admission.Admit(now, operation, _heldBack.Count) is { } refusal)
        {
            Refused.Add(operation, refusal, effects);
            return;
        }

        Add(operation);
        Ask(operation);
    }

    /// <inheritdoc cref="LockClient.ShortestAdmittedWait"/>
    public TimeSpan ShortestAdmittedWait(TimeSpan now) => _admission.ShortestWait(now, _heldBack.Count);

    /// <summary>Adds an operation, and does not request it yet.</summary>
    public void Add(ClientOperation operation)
    {
        _all.Add(operation.Id, operation);
        _active.Add(operation.Id, operation);
        if (operation.Body is ApplyCommand)
            _commands.Add(operation);
    }

    /// <summary>A session was opened: sends the requests of all operations.</summary>
    public void Begin(SessionId session)
    {
        Invariant.Require(_all.Values.All(o => o.State == OperationState.New), "No lock is held or requested without a session.");
        _session = session;
        Requests = new RequestWindow(session, secret, settings);
        foreach (var operation in _active.Values)
            Ask(operation);
    }

    /// <summary>Requests the acquires that were held back, as far as there is room.</summary>
    public void AskAcquires()
    {
        while (_heldBack.Count > 0 && HasRoomInFlight)
            NumberNextAcquire();
    }

    /// <summary>
    /// Requests the commands for state machines that may leave. Gives up one that has long kept other requests out of the window: its state
    /// machine may never answer.
    /// </summary>
    public void AskCommands(TimeSpan now, Effects effects)
    {
        while (Requests.Blocker is { } oldest && _bySequence.GetValueOrDefault(oldest) is { Body: ApplyCommand } blocking
            && now - blocking.AskedAt >= RetriesToGiveUp * settings.RetryInterval)
            Abandon(blocking, AcquireFailure.Unavailable, effects);
        while (Requests.HasRoom && _commands.TakeNext(now) is { } command)
        {
            // Commands have a limit of their own, and could use up all room for acquires.
            if (_heldBack.Count > 0)
                NumberNextAcquire();
            command.AskedAt = now;
            Number(command);
        }
    }

    /// <summary>Releases the lock.</summary>
    /// <param name="operation">The acquire.</param>
    /// <param name="note">A message to the next holder; null for none.</param>
    /// <param name="isLost">Whether the owner had already lost the lock.</param>
    public void Release(ClientOperation operation, string? note, bool isLost = false)
    {
        Invariant.Require(operation.State != OperationState.New, "Only a request that was sent is released.");
        (operation.State, operation.IsLost) = (OperationState.Releasing, isLost);
        _active[operation.Id] = operation;
        _admission.Leave(operation);
        Request(operation, new Release(operation.Name, operation.Sequence, operation.Token) { Note = note, IsLost = isLost });
    }

    /// <summary>Reports held locks as lost, to the application and to the group.</summary>
    public void Lose(IReadOnlyList<ClientOperation> lost, LossReason reason, Effects effects)
    {
        foreach (var held in lost)
        {
            Invariant.Require(held.State == OperationState.Held, "Only a held lock is lost.");
            effects.Tell(new Lost(held.Id, reason));
        }

        // Cancel the owners' pending acquires first: a release could grant one of them the same lock.
        CancelPendingAcquiresOf(lost, effects);
        foreach (var held in lost)
            Release(held, note: null, isLost: true);
    }

    /// <summary>Abandons an operation whose timeout has expired.</summary>
    public void TimeOut(TimeSpan now, ClientOperation operation, AcquireFailure reason, Effects effects)
    {
        _admission.TimedOut(now, operation);
        Abandon(operation, reason, effects);
    }

    /// <summary>
    /// Reports the failure to the caller at once. If the group still grants the lock, it is released when the answer arrives.
    /// </summary>
    public void Abandon(ClientOperation operation, AcquireFailure reason, Effects effects, TableLimit? limit = null)
    {
        Invariant.Require(!operation.IsAbandoned, "A caller gets one failure for an operation.");
        Invariant.Require(operation.State is not (OperationState.Held or OperationState.Releasing), "A granted acquire does not fail.");
        _admission.Leave(operation);
        var isAsked = operation.State != OperationState.New;
        effects.Tell(new NotAcquired(operation.Id, reason)
        {
            Unresolved = isAsked ? new RequestId(_session, operation.Sequence) : null,
            Limit = limit,
        });
        if (isAsked && operation.Body is ApplyCommand)
            Requests.Withdraw(operation.Sequence);
        if (!isAsked || operation.Body is ApplyCommand)
        {
            Forget(operation);
            return;
        }

        // Keep the operation until it is answered: its request is still resent, and counts against the limit.
        operation.IsAbandoned = true;
        if (operation.Body is Acquire)
            Request(operation, new CancelAcquire(operation.Name, operation.Sequence));
    }

    /// <summary>Fails all operations that have not been sent.</summary>
    public void AbandonUnsent(AcquireFailure reason, Effects effects)
    {
        foreach (var unasked in _active.Values.Where(o => o.State == OperationState.New).ToList())
            Abandon(unasked, reason, effects);
        Refused.EndAll(reason, effects);
    }

    /// <summary>Handles the group's answer to a request of the current session.</summary>
    /// <param name="now">The time on the client's monotonic clock.</param>
    /// <param name="answer">The answer.</param>
    /// <param name="isClosing">Whether the session is being closed: the application is then told of no more grants.</param>
    /// <param name="effects">Receives the effects.</param>
    /// <returns>Whether this is the first answer to the request: several nodes may answer it.</returns>
    public bool Answer(TimeSpan now, SessionAnswer answer, bool isClosing, Effects effects)
    {
        var isFirst = Requests.Answer(answer.Sequence);
        if (_bySequence.TryGetValue(answer.Sequence, out var operation))
        {
            _admission.Answered(now, operation);
            ApplyAnswer(now, operation, answer.Answer, isClosing, effects);
        }

        return isFirst;
    }

    /// <summary>The group refused a request because the client is not an operator's.</summary>
    public void Refuse(long sequence, Effects effects)
    {
        Requests.Answer(sequence);
        if (!_bySequence.TryGetValue(sequence, out var operation))
            return;
        effects.Tell(new NotAcquired(operation.Id, AcquireFailure.NotPermitted));
        Forget(operation);
    }

    /// <summary>The session has ended. Held locks are lost, and its acquires fail. Unsent commands wait for the next session.</summary>
    public void End(Effects effects, string? by)
    {
        // An acquire that was held back must not move to the next session, because its owner may lose a lock with this one.
        while (_heldBack.Count > 0)
            NumberNextAcquire();
        Requests = new RequestWindow(default, secret, settings);
        foreach (var operation in AllInOrder.Where(o => o.State != OperationState.New).ToList())
        {
            Forget(operation);
            if (operation.State == OperationState.Held)
                effects.Tell(new Lost(operation.Id, LossReason.SessionEnded) { By = by });
            else if (operation.State == OperationState.Releasing)
                effects.Tell(new ReleaseConfirmed(operation.Id));
            else if (!operation.IsAbandoned)
            {
                effects.Tell(new NotAcquired(operation.Id, AcquireFailure.SessionLost)
                {
                    Detail = by,
                    Unresolved = new RequestId(_session, operation.Sequence),
                });
            }
        }
    }

    /// <summary>
    /// The request numbers of the waiting acquires, up to a keep-alive's maximum. If there are more, the next call continues with the
    /// others.
    /// </summary>
    public IReadOnlyList<long> Waiting()
    {
        var waiting = _active.Values.Where(o => o.State == OperationState.Waiting).Select(o => o.Sequence).ToList();
        if (waiting.Count <= KeepAlive.MaxWaiting)
            return waiting;
        waiting = [.. waiting.Where(s => s > _reminded).Concat(waiting.Where(s => s <= _reminded)).Take(KeepAlive.MaxWaiting)];
        _reminded = waiting[^1];
        return waiting;
    }

    private void ApplyAnswer(TimeSpan now, ClientOperation operation, Answer answer, bool isClosing, Effects effects)
    {
        switch (answer)
        {
            case Granted when isClosing:
                break;
            case Granted granted when operation.IsUndecided:
                operation.Hold(now, granted.Token);
                _admission.Granted(now, operation);
                if (!operation.HasHoldLimit)
                    _active.Remove(operation.Id);
                if (operation.IsAbandoned)
                    Release(operation, note: null);
                else
                    effects.Tell(ToAcquired(operation, granted));
                break;
            case Queued queued when operation.State == OperationState.Asked:
                operation.State = OperationState.Waiting;
                if (operation.IsAbandoned)
                    break;
                _admission.Queued(now, operation);
                effects.Tell(new AcquireQueued(operation.Id, queued.Position));
                break;
            case EndSessionAnswer end:
                if (!operation.IsAbandoned)
                    effects.Tell(new ForceReleaseEnded(operation.Id, end.WasOpen));
                Forget(operation);
                break;
            case NoSuchStateMachine { Reason: Refusal.Busy } when operation.Body is ApplyCommand && !isClosing:
                _bySequence.Remove(operation.Sequence);
                operation.Requests.Clear();
                operation.State = OperationState.New;
                _commands.Refuse(now, operation);
                break;
            case CommandResult or CommandFailed or NoSuchStateMachine:
                effects.Tell(new CommandAnswered(operation.Id, answer));
                Forget(operation);
                break;
            case Released or NotHeld when operation.Body is ForceRelease:
                if (!operation.IsAbandoned)
                    effects.Tell(new ForceReleaseEnded(operation.Id, answer is Released));
                Forget(operation);
                break;
            case Released or NotHeld:
                effects.Tell(new ReleaseConfirmed(operation.Id));
                Forget(operation);
                break;
            case Cancelled when operation.IsUndecided:
                Forget(operation);
                break;
            case Revoked revoked when operation.State is not OperationState.Releasing:
                Revoke(operation, revoked.By, effects);
                break;
            case Denied or BadName or TooManyRequests or Deadlock or Mismatch or TooManyReentries when operation.IsUndecided:
                if (!operation.IsAbandoned)
                    effects.Tell(ToNotAcquired(operation, answer));
                Forget(operation);
                break;
        }
    }

    private Acquired ToAcquired(ClientOperation operation, Granted granted) => new(operation.Id, granted.Token, _session)
    {
        Sequence = operation.Sequence,
        Others = granted.Others,
        Note = granted.Note,
    };

    /// <summary>The lock was revoked. The release confirms to the group that the client knows.</summary>
    private void Revoke(ClientOperation operation, string by, Effects effects)
    {
        if (operation.State == OperationState.Held)
        {
            effects.Tell(new Lost(operation.Id, LossReason.Revoked) { By = by });
            CancelPendingAcquiresOf([operation], effects);
        }
        else if (!operation.IsAbandoned)
        {
            effects.Tell(new NotAcquired(operation.Id, AcquireFailure.Revoked) { Detail = by });
        }

        Release(operation, note: null);
    }

    /// <summary>
    /// Cancels the pending acquires of owners that have lost a lock: what an owner did under the lost lock may not have taken effect as it
    /// assumes, so it gets no further locks.
    /// </summary>
    private void CancelPendingAcquiresOf(IReadOnlyList<ClientOperation> lost, Effects effects)
    {
        var losers = lost.Where(o => o.OwnerId > 0).Select(o => o.OwnerId).ToHashSet();
        if (losers.Count == 0)
            return;
        var pending = _active.Values.Where(o => (o.IsUndecided && !o.IsAbandoned) || _heldBack.ContainsKey(o.Id));
        foreach (var waiting in pending.Where(o => losers.Contains(o.OwnerId)).ToList())
            Abandon(waiting, AcquireFailure.OwnerLost, effects);
    }

    /// <summary>Requests an operation, unless it must wait for <see cref="AskAcquires"/> or <see cref="AskCommands"/>.</summary>
    private void Ask(ClientOperation operation)
    {
        if (operation.Body is Acquire && (_heldBack.Count > 0 || !HasRoomInFlight))
            _heldBack.Add(operation.Id, operation);
        else if (operation.Body is not ApplyCommand)
            Number(operation);
    }

    private void NumberNextAcquire()
    {
        var (id, acquire) = _heldBack.First();
        _heldBack.Remove(id);
        Number(acquire);
    }

    private void Number(ClientOperation operation)
    {
        Invariant.Require(operation.State == OperationState.New, "An operation is requested once, unless the group has refused it.");
        operation.State = OperationState.Asked;
        operation.Sequence = Request(operation, operation.Body);
    }

    private long Request(ClientOperation operation, Request body)
    {
        var sequence = Requests.Add(body);
        _bySequence.Add(sequence, operation);
        operation.Requests.Add(sequence);
        return sequence;
    }

    private void Forget(ClientOperation operation)
    {
        if (_all.Remove(operation.Id) && operation.Body is ApplyCommand)
            _commands.Remove(operation);
        _active.Remove(operation.Id);
        _heldBack.Remove(operation.Id);
        _admission.Leave(operation);
        foreach (var sequence in operation.Requests)
            _bySequence.Remove(sequence);
    }

    private static NotAcquired ToNotAcquired(ClientOperation operation, Answer refusal) => refusal switch
    {
        Denied denied => new NotAcquired(operation.Id, AcquireFailure.Denied) { Detail = denied.Holder },
        TooManyRequests refused => new NotAcquired(operation.Id, AcquireFailure.TooManyInGroup) { Limit = refused.Limit },
        Deadlock deadlock => new NotAcquired(operation.Id, AcquireFailure.Deadlock) { Detail = deadlock.Cycle },
        TooManyReentries reentries => new NotAcquired(operation.Id, AcquireFailure.TooManyReentries) { Detail = reentries.Name },
        Mismatch mismatch => new NotAcquired(operation.Id, AcquireFailure.Mismatch)
        {
            Detail = mismatch.Permits == 0
                ? $"'{mismatch.Name}' is a lock" : $"'{mismatch.Name}' is a semaphore of {mismatch.Permits} permits",
        },
        _ => new NotAcquired(operation.Id, AcquireFailure.BadName),
    };
}
