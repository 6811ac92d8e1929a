using System.Diagnostics.CodeAnalysis;
using Akka.Consensus.Actors;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Serialization;
using Akka.Event;

namespace Akka.Consensus.Locks.Session;

/// <summary>
/// Passes calls and answers to a <see cref="LockClient"/>, and carries out its effects. Requests that arrive while it is busy leave in one
/// message. Not thread-safe: its host passes it one message at a time.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "Stop ends the lease.")]
internal sealed class LockClientShell : IClientShell
{
    private readonly CommandBatching _batching;
    private readonly List<TaskCompletionSource<bool>> _closing = [];
    private readonly Effects _effects = new();
    private readonly ILockClientHost _host;
    private readonly ILoggingAdapter _log;
    private readonly LockClientSettings _settings;
    private readonly HandleActions _actions;
    private readonly PendingCalls _calls;
    private readonly LockClient _core;
    private readonly CurrentSession _current;
    private readonly EarlyRefusals _refusals;
    private readonly ClientSecret _secret;
    private SessionLease? _lease;
    private int _completed;
    private bool _isFlushDue;

    public LockClientShell(ILockClientHost host, LockClientSettings settings, HandleActions actions, PendingCalls calls,
        CurrentSession current, EarlyRefusals refusals)
    {
        _refusals = refusals;
        (_host, _log, _settings, _actions, _calls, _current) = (host, host.Log, settings, actions, calls, current);

        // A new name after each restart: an answer to a request from before the restart must not match a later request.
        (var id, _secret) = settings.Runtime.NewName();
        _core = new LockClient(id, _secret, settings.Core, new Backoff(settings.Core, (ulong)settings.Runtime.Random.NextInt64()),
            firstAttempt: settings.Runtime.Random.Next());
        (Address, _batching) = (RoleAddress.Client(id), new CommandBatching(settings.Runtime));
    }

    public RoleAddress Address { get; }

    public bool IsIdle => _core.IsIdle;

    /// <inheritdoc cref="LockClient.QuietFor"/>
    public TimeSpan QuietFor => _core.QuietFor(_settings.Runtime.Now);

    /// <summary>
    /// Handles a <see cref="Call"/>, a <see cref="Packet"/> of a voter, a <see cref="VoterDisconnected"/>, a <see cref="Tick"/>, or what it
    /// has posted itself.
    /// </summary>
    /// <returns>False for any other message.</returns>
    /// <exception cref="InvariantException">The core has found its state impossible. The host must stop this shell.</exception>
    public bool Receive(object message)
    {
        // The process has one session for all its locks: a request that fails must fail alone.
        try
        {
            if (!Handle(_settings.Runtime.Now, message))
                return false;
        }
        catch (Exception broken) when (broken is not InvariantException)
        {
            _log.Error(broken, "{0} failed: {1}", message.GetType().Name, broken.Message);
            if (message is Call call)
            {
                if (call is CloseCall close)
                    _closing.Remove(close.Result);
                _calls.Fail(call, broken);
            }
        }

        Execute();
        return true;
    }

    /// <summary>Loses all locks, and fails all calls.</summary>
    /// <param name="isRestarting">Whether another shell takes the later calls.</param>
    public void Stop(bool isRestarting)
    {
        if (!isRestarting)
            _lease?.Log = null;
        _lease?.Lose("was given up, because its client failed and is restarting");
        ForgetLease(isLost: false);
        _refusals.Update(TimeSpan.Zero);
        var end = isRestarting ? AcquireFailure.SessionLost : AcquireFailure.Closed;
        _closing.ForEach(c => c.TrySetResult(false));
        foreach (var call in _calls.FinishAll())
        {
            switch (call)
            {
                case AcquireCall acquire:
                    acquire.Result.TrySetResult(AcquireResult.Failed(end));
                    break;
                case ReleaseCall release:
                    release.Result.TrySetResult();
                    break;
                case ApplyCall apply:
                    apply.Result.TrySetResult(new NotAcquired(apply.Operation, end) { Unresolved = default(RequestId) });
                    break;
                default:
                    call.Fail(isRestarting ? SystemTermination.Restart : SystemTermination.Failure);
                    break;
            }
        }
    }

    private bool Handle(TimeSpan now, object message)
    {
        switch (message)
        {
            case Packet packet:
                _batching.OnAnswered();
                _core.Receive(now, packet.From, packet.Message, _effects);
                _core.Flush(now, _effects);
                break;
            case VoterDisconnected closed:
                _core.Suspect(now, closed.Voter);
                break;
            case Tick:
                _batching.OnTick();
                _refusals.Tick();
                _core.Tick(now, _effects);
                break;
            case Flush:
                _isFlushDue = false;
                _core.Flush(now, _effects);
                break;
            case CallersResumed:
                _batching.OnResumed();
                _core.Flush(now, _effects);
                break;
            case Call call:
                OnCall(now, call);
                if (!_batching.ShouldWait || call is not (AcquireCall or ReleaseCall or ApplyCall))
                    FlushSoon();
                break;
            default:
                return false;
        }

        return true;
    }

    private void OnCall(TimeSpan now, Call asked)
    {
        switch (asked)
        {
            case AcquireCall acquire:
                _calls.Add(acquire);
                _core.Acquire(now, acquire.Operation, acquire.Request, acquire.Terms, _effects);
                break;
            case CancelCall cancel:
                _core.Cancel(now, cancel.Operation, _effects);
                break;
            case ReleaseCall release:
                _calls.Add(release);
                _core.Release(now, release.Operation, release.Note, _effects);
                break;
            case ForceReleaseCall call:
                _calls.Add(call);
                _core.Revoke(now, call.Operation, call.Request, call.Timeout, _effects);
                break;
            case ApplyCall apply:
                _calls.Add(apply);
                _core.Apply(now, apply.Operation, apply.Request, apply.Timeout, _effects);
                break;
            case QueryCall query:
                _calls.Add(query);
                _core.Ask(now, query.Query, query.Timeout, _effects,
                    query.Only ?? (query.Query.IsLinearizable ? null : _host.LocalLearner));
                break;
            case StatusCall status:
                _calls.Add(status);
                _core.QueryStatus(now, status.Query, status.Timeout, _effects, status.Only);
                break;
            case UnfinishedCall unfinished:
                unfinished.Result.TrySetResult(_core.HasUnfinished(unfinished.Name));
                break;
            case CloseOtherCall other:
                _core.CloseOther(other.Session, other.Secret);
                other.Result.TrySetResult();
                break;
            case CloseCall close:
                // Before the cluster can grant the locks to others: its confirmation may be lost on the way here.
                _lease?.Abandon();
                _lease?.Log = null;
                _closing.Add(close.Result);
                _core.Close(now, _effects);
                break;
        }
    }

    /// <summary>Posts a message to this shell, behind all calls made so far, so that their requests leave together.</summary>
    private void FlushSoon()
    {
        if (_isFlushDue)
            return;
        _isFlushDue = true;
        _host.Post(Flush.Instance);
    }

    private void Execute()
    {
        RenewLease();
        _refusals.Update(_core.ShortestAdmittedWait(_settings.Runtime.Now));

        // by index, because releasing a lock that no caller wants adds effects
        for (var i = 0; i < _effects.Items.Count; i++)
        {
            try
            {
                Execute(_effects.Items[i]);
            }
            catch (Exception broken) when (broken is not InvariantException)
            {
                _log.Error(broken, "{0} could not be delivered: {1}", _effects.Items[i], broken.Message);
            }
        }

        _batching.OnCompleted(_completed, _host.Post);
        _completed = 0;
        _effects.Clear();
    }

    private void Execute(in Effect effect)
    {
        if (effect.Message is ClientCommands)
            _batching.OnSent();
        if (effect.Outcome is Acquired or ReleaseConfirmed or CommandAnswered)
            _completed++;
        if (effect.Kind == EffectKind.Tell)
            Complete(effect.Outcome!);
        else
            _host.Send(effect.To, new Packet(Address, effect.Message!));
    }

    private void RenewLease()
    {
        // The handles may have reported the loss while an answer that would have extended the session was on its way. The handles decide.
        if (_lease is { IsLost: true } && _core.Deadline is not null)
            _core.EndSession(_effects);
        if (_core.Deadline is not { } deadline || _core.SuspendedFrom is not { } suspendedFrom)
        {
            _lease?.Lose(byOperators: _effects.Items.Select(e => e.Outcome).OfType<Lost>().Where(l => l.By is not null));
            ForgetLease(isLost: _closing.Count == 0);
        }
        else if (_lease is null)
        {
            _lease = new SessionLease(_core.Session!.Value, deadline, suspendedFrom, _settings.Runtime);
            _lease.Log = _closing.Count == 0 ? _actions.Losses : null;
            ClientInstruments.Opened(_lease, _settings.Group);
            _current.OnOpened?.Invoke(_lease.Session, _secret);
        }
        else
        {
            _lease.Extend(deadline, suspendedFrom);
        }

        _current.Lease = _lease;
        _current.See(_core.Seen);
    }

    private void ForgetLease(bool isLost)
    {
        if (_lease is not { } lease)
            return;
        _lease = null;
        ClientInstruments.Ended(lease, isLost);
    }

    private void Complete(IOutcome outcome)
    {
        switch (outcome)
        {
            case Acquired acquired when _calls.Finish<AcquireCall>(acquired.Operation) is { } call:
                Grant(call, acquired);
                break;
            case Acquired unwanted:
                Release(unwanted.Operation);
                break;
            case AcquireQueued line when _calls.Find<AcquireCall>(line.Operation) is { } call:
                call.Queued?.Invoke(line.Position);
                break;
            case RefusalPostponed postponed when _calls.Find<AcquireCall>(postponed.Operation) is { } call:
                _calls.StopCounting(call);
                break;
            case NotAcquired refused when _calls.Finish<AcquireCall>(refused.Operation) is { } call:
                call.Result.TrySetResult(new AcquireResult(null, refused));
                break;
            case CommandAnswered answered:
                _calls.Finish<ApplyCall>(answered.Operation)?.Result.TrySetResult(answered);
                break;
            case NotAcquired refused when _calls.Finish<ApplyCall>(refused.Operation) is { } command:
                command.Result.TrySetResult(refused);
                break;
            case NotAcquired { Reason: AcquireFailure.NotPermitted } refused:
                _calls.Finish<ForceReleaseCall>(refused.Operation)?.Fail(new UnauthorizedAccessException(
                    "Force-releasing a lock or closing a session requires the operator secret. "
                    + AcceptedSecret.Remedy(_settings.Core.OperatorSecret)));
                break;
            case NotAcquired { Reason: AcquireFailure.Closed } refused:
                _calls.Finish<ForceReleaseCall>(refused.Operation)?.Fail(SystemTermination.Failure);
                break;
            case NotAcquired refused:
                _calls.Finish<ForceReleaseCall>(refused.Operation)?.Result.TrySetResult(null);
                break;
            case ForceReleaseEnded taken:
                _calls.Finish<ForceReleaseCall>(taken.Operation)?.Result.TrySetResult(taken.IsDone);
                break;
            case ReleaseConfirmed back when _calls.Finish<ReleaseCall>(back.Operation) is { } release:
                release.Result.TrySetResult();
                break;
            case Lost lost when _lease?.Find(lost.Operation) is { } handle:
                // The application may keep a lost handle for any length of time; the session need not.
                _lease.Remove(handle);
                handle.OnLost(lost.Reason, lost.By);
                break;
            case Answered answered:
                _calls.Finish<QuestionCall>(answered.Query)?.Result.TrySetResult(answered.Answer);
                break;
            case NotAsked refused:
                _calls.Finish<QuestionCall>(refused.Query)?.Fail(ConsensusOverloadedException.OfQuestions(_settings));
                break;
            case Unanswered unanswered:
                _calls.Finish<QuestionCall>(unanswered.Query)?.Result.TrySetResult(null);
                break;
            case Closed closed:
                _closing.ForEach(c => c.TrySetResult(closed.IsConfirmed));
                _closing.Clear();
                break;
        }
    }

    private void Grant(AcquireCall call, Acquired acquired)
    {
        // Without a lease, the session ended in the same turn in which the grant arrived. A lost lock is not handed out.
        if (_lease is null)
        {
            var lost = new NotAcquired(call.Operation,
                AcquireFailure.SessionLost)
            { Unresolved = new RequestId(acquired.Session, acquired.Sequence) };
            call.Result.TrySetResult(new AcquireResult(null, lost));
            return;
        }

        // A handle goes by the clock, and may have reported its loss before the core checked its own deadline.
        if (call.Owner.HasLost)
        {
            call.Result.TrySetResult(AcquireResult.Failed(AcquireFailure.OwnerLost));
            Release(call.Operation);
            return;
        }

        LockHandle handle;
        try
        {
            handle = new LockHandle(call, acquired, _lease, _actions);
        }
        catch (Exception broken)
        {
            call.Result.TrySetException(broken);
            Release(call.Operation);
            return;
        }

        call.Owner.Add(handle);
        _lease.Add(handle);
        if (call.Result.TrySetResult(new AcquireResult(handle, null)))
            return;
        _lease.Remove(handle);
        call.Owner.Remove(handle);
        Release(call.Operation);
    }

    /// <summary>Releases a lock that was granted but that no caller wants.</summary>
    private void Release(long operation)
    {
        _core.Cancel(_settings.Runtime.Now, operation, _effects);
        FlushSoon();
    }

    private sealed class Flush : Actor.INoSerializationVerificationNeeded
    {
        public static Flush Instance { get; } = new();
    }
}
