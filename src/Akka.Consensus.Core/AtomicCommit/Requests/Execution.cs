using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit.Requests;

/// <summary>
/// The client's side of one call. Begins a further attempt only when the last one is known to be aborted. Reports a repeatable request as
/// aborted only if a participant has confirmed that no earlier call has committed it. Not thread-safe.
/// </summary>
internal class Execution(RequestTag request, TimeSpan deadline, CommitSettings settings)
{
    private readonly SortedDictionary<int, Operation?> _results = [];
    private RequestTag _request = request;
    private Abort? _abort;
    private bool _mayRetry;
    private bool _isCommitted;
    private bool _isForgotten;
    private int _retries;
    private int _timeouts;

    /// <summary>For a caller that knows only the id.</summary>
    public bool IgnoresDigest { get; init; }

    // The application has seen the operation, so that participant had no receipt, and its no was stored.
    private bool IsRejected => _abort is { Cause: AbortCause.Refused or AbortCause.Failed };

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

    /// <summary>Handles the answer to an attempt; null if none arrived in time.</summary>
    public Step OnOutcome(TimeSpan now, Transaction attempt, IReply? reply)
    {
        _abort = null;
        switch (reply)
        {
            case Outcome { Decision: Decision.Commit } commit:
                _isCommitted = true;
                foreach (var detail in commit.Details)
                    _results[detail.Participant] = detail.Result;
                return _results.Count == attempt.Participants.Length ? new Step.Committed(_results) : Lookup(now);
            case Outcome { Decision: Decision.Abort } abort:
                return OnAbort(now, Abort.Of(attempt, abort));
            case OutcomeForgotten:
                _isForgotten = true;
                return Lookup(now);
            default:
                return new Step.InDoubt();
        }
    }

    /// <summary>Handles the participants' reports, in their order; null for one that has not responded.</summary>
    public Step OnReceipts(TimeSpan now, IReadOnlyList<ReceiptReport?> reports)
    {
        var wasCommitted = _isCommitted;
        var receipts = reports.Select((report, index) => (Index: index, Item: report?.Receipt!)).Where(r => r.Item is not null).ToList();
        foreach (var (index, receipt) in receipts.Where(r => r.Item.Refusal is null && IsOwn(r.Item)))
            (_results[index], _isCommitted) = (receipt.Result, true);
        int? silent = reports.Index().Where(r => r.Item is null && !_results.ContainsKey(r.Index)).Select(r => (int?)r.Index).Min();
        var mayWait = silent is not null && now < deadline;

        // A participant may have reported before a concurrent call reached it.
        var mayBeOutdated = !wasCommitted && silent is null && _results.Count < reports.Count;
        if (_isCommitted)
            return mayWait || mayBeOutdated ? Lookup(now) : new Step.Committed(_results);
        if (receipts.Exists(r => r.Item.Refusal is null) || (receipts.Count > 0 && !IsOwn(receipts.MinBy(r => r.Item.At).Item)))
            return new Step.Mismatch();
        if (receipts.Count > 0 && receipts.MinBy(r => r.Item.At) is var first)
            return new Step.Aborted(new Abort(AbortCause.Refused, first.Index, first.Item.Refusal!));
        if (IsRejected)
            return new Step.Aborted(_abort!);
        return mayWait && (_abort?.Cause != AbortCause.Overloaded || reports.All(r => r is null))
            ? Lookup(now)
            : WithoutReceipt(now, silent, isConfirmed: reports.Any(r => r is not null));
    }

    /// <summary>Whether a receipt with the request's id is for the same operations.</summary>
    protected virtual bool IsOwn(Receipt receipt) => IgnoresDigest || receipt.Digest == _request.Digest;

    /// <summary>An attempt was aborted, or could not begin.</summary>
    public Step OnAbort(TimeSpan now, Abort abort)
    {
        _abort = abort;
        if (abort.Cause == AbortCause.Conflict)
            _request = _request with { HadConflict = true };
        if (!IsTransient || !_mayRetry || now >= deadline)
            return _request.IsRepeatable ? Lookup(now) : GiveUp(silent: null);
        if (abort.Cause != AbortCause.Timeout)
            return Retry(now);

        // A lookup waits for the silent participant without holding keys at the others.
        _timeouts++;
        return Lookup(now);
    }

    private Step WithoutReceipt(TimeSpan now, int? silent, bool isConfirmed)
    {
        if (_isForgotten)
            return new Step.Forgotten();
        if (_abort is null)
            return silent is null ? new Step.NotFound() : new Step.InDoubt();
        if (_abort.Cause == AbortCause.Repeated)
            return silent is null ? new Step.Forgotten() : new Step.InDoubt();
        if (IsTransient && _mayRetry && now < deadline)
            return Retry(now);
        return isConfirmed || !_request.IsRepeatable ? GiveUp(silent) : new Step.InDoubt();
    }

    private Step.Aborted GiveUp(int? silent) =>
        new(IsTransient ? _abort! with { Cause = AbortCause.Timeout, Participant = silent ?? _abort.Participant } : _abort!);

    // The first retries wait in the queues. The pause is for a resource that refuses instead of waiting.
    private Step.Attempt Retry(TimeSpan now)
    {
        var pause = ++_retries < 3 ? TimeSpan.Zero : ExponentialBackoff.After(_retries - 3, settings.WoundDelay, settings.RetryInterval);
        return NextAttempt(pause < Remaining(now) ? pause : Remaining(now));
    }

    // A slow disk or network must not end every attempt.
    private Step.Attempt NextAttempt(TimeSpan delay) =>
        new(_request, ExponentialBackoff.After(_timeouts, 8 * settings.RetryInterval, 256 * settings.RetryInterval), delay);

    // A lookup that could only change the reason is short. Each lookup gets a little time, even after the deadline.
    private Step.Lookup Lookup(TimeSpan now)
    {
        var shortest = 4 * settings.RetryInterval.Ticks;
        var isBrief = !_isCommitted && (IsRejected || _abort?.Cause == AbortCause.Overloaded);
        var ticks = isBrief ? shortest : Math.Clamp(Remaining(now).Ticks, shortest, 16 * shortest);
        return new Step.Lookup(TimeSpan.FromTicks(ticks), IsFenced: _isCommitted || (_request.IsRepeatable && !IsRejected));
    }
}
