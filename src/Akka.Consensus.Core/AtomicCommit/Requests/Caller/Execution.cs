using System.Collections.Immutable;
using Akka.Consensus.Core.AtomicCommit.Backpressure;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit.Requests;

/// <summary>
/// The client's side of one call, and the only source of its outcome. Begins a further attempt only when the last one is known to be
/// aborted. Reports an abort only if no earlier attempt with the same id has committed, or still can. Not thread-safe.
/// </summary>
internal class Execution(RequestTag request, TimeSpan deadline, CommitSettings settings)
{
    /// <summary>Ends each message that is true only of the present call.</summary>
    public const string OnlyThisCall = "This call had no effect, but an earlier call with the same id may have committed, or still can.";

    private readonly SortedDictionary<int, Operation?> _results = [];

    // The participants that are known to be unresponsive or broken, when the call gives up.
    private ImmutableHashSet<int> _skipped = [];
    private RequestTag _request = request.Barriers.Count > 0 ? request : request with { Barriers = [0] };
    private Abort? _abort;
    private string? _lastConflict;
    private bool _mayRetry;
    private bool _hasAttempted;
    private bool _isCommitted;
    private bool _isForgotten;
    private bool _canNobodyVote;
    private int _retries;
    private int _timeouts;
    private int _barrierLookups;

    /// <summary>For a caller that knows only the id.</summary>
    public bool IgnoresDigest { get; init; }

    // A generated id can be repeated too, as soon as its first call has returned it.
    private bool MayShareId => _request.IsRepeatable || !_mayRetry || _abort?.Cause == AbortCause.Repeated;

    // A refusal's receipt stops all other attempts, and an overload claims nothing about them.
    private bool IsAbortCertain => !_isCommitted
        && (_abort?.Cause == AbortCause.Overloaded || (_abort?.Cause == AbortCause.Refused && _request.IsRepeatable));

    private bool IsTransient => _abort is { Cause: AbortCause.None or AbortCause.Conflict or AbortCause.Timeout };

    /// <summary>Carries out the request. Without this, the execution only completes the outcome of an earlier attempt.</summary>
    public Step Start()
    {
        _mayRetry = true;
        return NextAttempt(TimeSpan.Zero);
    }

    /// <summary>Only asks for the request's outcome.</summary>
    public Step Find(TimeSpan now) => Lookup(now);

    /// <summary>The time that is left, for <see cref="Run.Timeout"/>.</summary>
    public TimeSpan Remaining(TimeSpan now) => deadline == TimeSpan.MaxValue ? deadline : now < deadline ? deadline - now : TimeSpan.Zero;

    /// <summary>What the call presents for admission.</summary>
    public Ticket NewTicket(ImmutableArray<string> participants) => new(participants, _request.Timestamp, deadline);

    /// <summary>How long to wait for the answer to an attempt that begins now.</summary>
    public TimeSpan AnswerTimeout(TimeSpan now) => Deadline.After(Remaining(now), 2 * settings.MaxAnswerDelay);

    /// <summary>Handles the answer to an attempt; null if none arrived in time.</summary>
    public Step OnOutcome(TimeSpan now, Transaction attempt, IReply? reply)
    {
        (_abort, _hasAttempted) = (null, true);
        switch (reply)
        {
            case Outcome { Decision: Decision.Commit } commit:
                _isCommitted = true;
                foreach (var detail in commit.Details)
                    _results[detail.Participant] = detail.Result;
                return _results.Count == attempt.Participants.Length ? new Step.Committed(_results) : Lookup(now);
            case Outcome { Decision: Decision.Abort } outcome:
                _abort = Abort.Of(attempt, outcome);
                if (outcome.Details is [{ Barrier: not 0 and var token }])
                    _request = _request with { Barriers = [.. _request.Barriers.Append(token).TakeLast(Transaction.MaxParticipants)] };
                else if (_abort.Cause == AbortCause.Conflict)
                    (_request, _lastConflict) = (_request with { HadConflict = true }, _abort.Reason);
                return _abort.Cause == AbortCause.Timeout ? new Step.Diagnose(attempt) : OnAbort(now, _abort);
            case OutcomeForgotten:
                _isForgotten = true;
                return Lookup(now);
            default:
                return new Step.InDoubt();
        }
    }

    /// <summary>Handles the enlisted actors that cannot vote. They end the retries, but say nothing about earlier calls.</summary>
    public Step OnDiagnosis(TimeSpan now, ImmutableArray<string> participants, IReadOnlyList<ParticipantFault> faults)
    {
        // A participant that is broken now may have voted before.
        _canNobodyVote = faults.Count(fault => fault.Cause is null) == participants.Length;
        _skipped = [.. faults.Select(fault => participants.IndexOf(fault.Name))];
        return OnAbort(now, faults is [var first, ..] ? first.ToAbort(participants) : _abort!);
    }

    /// <summary>An attempt was not admitted. An overload claims nothing about earlier calls, so it costs no message and no write.</summary>
    public Step OnRefusal(TimeSpan now, Verdict verdict)
    {
        if (verdict.Fault is { } fault)
            return OnDiagnosis(now, verdict.Ticket.Participants, [fault]);
        _abort = verdict.Refusal!;
        if (_abort.Cause == AbortCause.Overloaded)
            return GiveUp(silent: null);
        _skipped = [_abort.Participant!.Value];
        return OnAbort(now, _abort);
    }

    /// <summary>An attempt was aborted, or could not begin.</summary>
    public Step OnAbort(TimeSpan now, Abort abort)
    {
        _abort = abort;
        if (!WillRetry(now))
            return MayShareId ? Lookup(now) : GiveUp(silent: null);

        // Admission holds the retry until the silent participant responds.
        _timeouts += abort.Cause == AbortCause.Timeout ? 1 : 0;
        return Retry(now);
    }

    /// <summary>Handles the participants' reports, in their order; null for one that has not responded.</summary>
    /// <remarks>
    /// The first row that applies decides:
    /// <code>
    /// a commit of this request                    Committed, when all results are there or the time is up
    /// a commit or first refusal of another one    Mismatch
    /// a refusal of this request                   Aborted
    /// the attempt was refused, or overloaded      Aborted
    /// the lookup has asked for barriers           Aborted if one participant confirms; otherwise again, or InDoubt
    /// a participant is silent, with time left     another lookup, when it responds
    /// the attempt's outcome is forgotten          Forgotten
    /// the call only asks                          NotFound; InDoubt if a participant is silent
    /// the attempt has met a receipt               Forgotten; InDoubt if a participant is silent
    /// time is left                                another attempt
    /// no other call can have the id               Aborted
    /// a participant has responded                 a lookup that asks for barriers
    /// there was no attempt, or its cause is known Aborted as an overload, which speaks only of this call
    /// otherwise                                   InDoubt
    /// </code>
    /// </remarks>
    public Step OnReceipts(TimeSpan now, IReadOnlyList<ReceiptReport?> reports)
    {
        var wasCommitted = _isCommitted;
        var receipts = reports.Select((report, index) => (Index: index, Item: report?.Receipt!)).Where(r => r.Item is not null).ToList();
        foreach (var (index, receipt) in receipts.Where(r => r.Item.Refusal is null && IsOwn(r.Item)))
            (_results[index], _isCommitted) = (receipt.Result, true);
        var unheard = reports.Index().Where(r => r.Item is null && !_results.ContainsKey(r.Index)).Select(r => r.Index).ToList();
        if (!_isCommitted)
            return receipts.Count > 0 ? FirstOutcomeIn(receipts) : WithoutReceipt(now, unheard, reports.Any(r => r is not null));
        _skipped = [];
        if (unheard is [var silent, ..])
            return now < deadline ? new Step.Await(silent) : new Step.Committed(_results);

        // A participant may have reported before a concurrent call reached it.
        return !wasCommitted && _results.Count < reports.Count ? Lookup(now) : new Step.Committed(_results);
    }

    /// <summary>Whether a receipt with the request's id is for the same operations.</summary>
    protected virtual bool IsOwn(Receipt receipt) => IgnoresDigest || receipt.Digest == _request.Digest;

    /// <summary>Asks the participants. Each lookup gets a little time, even after the deadline.</summary>
    protected virtual Step.Lookup Lookup(TimeSpan now)
    {
        var (shortest, longest) = (settings.MinQuestionTime, settings.MaxLookupTime);
        if (IsAbortCertain)
            return new(shortest, _request.Key, IsFenced: false, BarrierSeed: null);
        var isGivingUp = !_isCommitted && _abort is { Cause: not AbortCause.Repeated } && !WillRetry(now);
        var timeout = TimeSpan.FromTicks(Math.Clamp(Remaining(now).Ticks, shortest.Ticks, longest.Ticks));
        return isGivingUp
            ? new(ExponentialBackoff.After(_barrierLookups++, shortest, timeout), _request.Key, IsFenced: true, _request.Timestamp)
            {
                Skipped = _skipped,
            }
            : new(timeout, _request.Key, IsFenced: _isCommitted || MayShareId, BarrierSeed: null);
    }

    private bool WillRetry(TimeSpan now) => IsTransient && _mayRetry && now < deadline;

    private Step FirstOutcomeIn(List<(int Index, Receipt Item)> receipts)
    {
        var (index, first) = receipts.MinBy(r => (r.Item.Refusal is not null, r.Item.At));
        var commits = receipts.Where(r => r.Item.Digest == first.Digest && r.Item.Refusal is null);
        Step outcome = first.Refusal is { } reason
            ? new Step.Aborted(new Abort(AbortCause.Refused, index, reason) { Value = first.Result })
            : new Step.Committed(commits.ToDictionary(r => r.Index, r => r.Item.Result));
        return IsOwn(first) ? outcome : new Step.Mismatch(outcome);
    }

    private Step WithoutReceipt(TimeSpan now, List<int> unheard, bool hasAnyResponded)
    {
        var silent = unheard.Cast<int?>().FirstOrDefault();
        if (IsAbortCertain)
            return GiveUp(silent);
        if (_barrierLookups > 0 && (hasAnyResponded || _canNobodyVote))
            return GiveUp(silent);
        if (now < deadline && unheard.Except(_skipped).ToList() is [var awaited, ..])
            return new Step.Await(awaited);
        if (_isForgotten)
            return new Step.Forgotten();
        if (_abort is null)
            return silent is null ? new Step.NotFound() : new Step.InDoubt();
        if (_abort.Cause == AbortCause.Repeated)
            return silent is null ? new Step.Forgotten() : new Step.InDoubt();
        if (WillRetry(now))
            return Retry(now);
        if (!MayShareId)
            return GiveUp(silent);
        if (hasAnyResponded)
            return Lookup(now);
        if (_skipped.IsEmpty || (_hasAttempted && _abort.Cause == AbortCause.Timeout))
            return new Step.InDoubt();
        _abort = _abort with { Cause = AbortCause.Overloaded };
        return GiveUp(silent);
    }

    private Step.Aborted GiveUp(int? silent)
    {
        Invariant.Require(_abort is not null && !_isCommitted, "only an aborted attempt ends a call as aborted");
        if (IsTransient)
        {
            // The deadline often cuts the last attempt short, whose reason then hides why the others have failed.
            var reason = _abort.Cause == AbortCause.Conflict || _lastConflict is null
                ? _abort.Reason
                : $"{_abort.Reason}; in an earlier attempt, {_lastConflict}";
            return new(new Abort(AbortCause.Timeout, _skipped.IsEmpty ? silent ?? _abort.Participant : _abort.Participant, reason));
        }

        var isPartial = _abort.Cause == AbortCause.Overloaded && MayShareId;
        return new(isPartial ? _abort with { Reason = $"{_abort.Reason.TrimEnd('.')}. {OnlyThisCall}" } : _abort);
    }

    // The first retries wait in the queues. The pause is for a resource that refuses instead of waiting.
    private Step.Attempt Retry(TimeSpan now)
    {
        Invariant.Require(_abort is not null && !_isCommitted, "an attempt follows only an aborted one");
        var pause = ++_retries < 3 ? TimeSpan.Zero : ExponentialBackoff.After(_retries - 3, settings.WoundDelay, settings.RetryInterval);
        return NextAttempt(pause < Remaining(now) ? pause : Remaining(now));
    }

    private Step.Attempt NextAttempt(TimeSpan delay) => new(_request, settings.MaxSilenceAfter(_timeouts), delay);
}
