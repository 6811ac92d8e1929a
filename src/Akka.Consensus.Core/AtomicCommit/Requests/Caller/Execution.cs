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

    // The participants that a lookup leaves out, because they are unresponsive or broken, or because one answer is enough.
    private ImmutableHashSet<int> _skipped = [];
    private RequestTag _request = request.Barriers.Count > 0 ? request : request with { Barriers = [0] };
    private Abort? _abort;
    private string? _lastConflict;
    private Phase _phase = Phase.Asking;
    private TimeSpan _repeatUntil = TimeSpan.MinValue;
    private bool _mayRepeat;
    private int _retries;
    private int _timeouts;
    private int _barrierLookups;

    /// <summary>A call begins in one of the first two phases. In each of the others, it has stopped trying and reads receipts.</summary>
    private enum Phase
    {
        /// <summary>It only asks for the outcome of an earlier call.</summary>
        Asking,

        /// <summary>It makes attempts until one commits, one fails finally, or the time is up.</summary>
        Attempting,

        /// <summary>The request is committed, and results are missing.</summary>
        Committed,

        /// <summary>Only a receipt can have the outcome: the attempt has met one, or the voters have forgotten the attempt.</summary>
        Recalling,

        /// <summary>A participant has refused the request. Its receipt stops all other attempts, but may not be the first.</summary>
        Refused,

        /// <summary>It is refused for overload. It looks for an earlier outcome once, and must cause no write.</summary>
        Overloaded,

        /// <summary>It repeats that lookup for an earlier call, until a participant responds or the time is up.</summary>
        ResolvingOverload,

        /// <summary>It has failed otherwise. One participant must raise a barrier against the attempts of earlier calls.</summary>
        GivingUp,
    }

    /// <summary>For a caller that knows only the id.</summary>
    public bool IgnoresDigest { get; init; }

    private bool IsTransient => _abort is { Cause: AbortCause.None or AbortCause.Conflict or AbortCause.Timeout };

    /// <summary>The text for an abort that is true only of the present call.</summary>
    public static string ExplainOwn(Abort abort) => $"{abort.Reason.TrimEnd('.')}. {OnlyThisCall}";

    /// <summary>Carries out the request. Without this, the execution only completes the outcome of an earlier attempt.</summary>
    public Step Start(TimeSpan now)
    {
        // Half the retention allows for the participants' clocks.
        _repeatUntil = _request.IsRepeatable ? Deadline.After(now, settings.IdRetention / 2) : TimeSpan.MinValue;
        _phase = Phase.Attempting;
        return NextAttempt(TimeSpan.Zero);
    }

    /// <summary>Asks for the request's outcome, or continues after <see cref="Step.Await"/>.</summary>
    public Step Find(TimeSpan now) => Lookup(now);

    /// <summary>The time that is left, for <see cref="Run.Timeout"/>.</summary>
    public TimeSpan Remaining(TimeSpan now) => deadline == TimeSpan.MaxValue ? deadline : now < deadline ? deadline - now : TimeSpan.Zero;

    /// <summary>What the call presents for admission.</summary>
    public Ticket NewTicket(ImmutableArray<string> participants) => new(participants, _request.Timestamp, deadline)
    {
        IsRepeatable = _request.IsRepeatable,
        AwaitsRepair = _abort?.Cause == AbortCause.Failed,
    };

    /// <summary>How long to wait for the answer to an attempt that begins now.</summary>
    public TimeSpan AnswerTimeout(TimeSpan now) => Deadline.After(Remaining(now), 2 * settings.MaxAnswerDelay);

    /// <summary>Handles the answer to an attempt; null if none arrived in time.</summary>
    public Step OnOutcome(TimeSpan now, Transaction attempt, IReply? reply)
    {
        _abort = null;
        switch (reply)
        {
            case Outcome { Decision: Decision.Commit } commit:
                _phase = Phase.Committed;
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
                (_mayRepeat, _phase) = (_phase == Phase.Attempting, Phase.Recalling);
                return Lookup(now);
            default:
                return new Step.InDoubt();
        }
    }

    /// <summary>Handles the enlisted actors that cannot vote. They end the retries, but say nothing about earlier calls.</summary>
    public Step OnDiagnosis(TimeSpan now, ImmutableArray<string> participants, IReadOnlyList<ParticipantFault> faults)
    {
        _abort = faults is [var first, ..] ? first.ToAbort(participants) : _abort!;

        // A participant that is broken now may have voted before. An actor that is no participant has not.
        if (faults.Count(fault => fault.Cause is null) == participants.Length)
            return GiveUp(silent: null);

        // A call that only asks waits for a repair if nobody else can answer.
        if (_phase == Phase.Attempting || faults.Count < participants.Length)
            _skipped = [.. faults.Select(fault => participants.IndexOf(fault.Name))];
        return OnAbort(now, _abort);
    }

    /// <summary>An attempt was not admitted. Every participant remembers a commit, so under overload only one is asked.</summary>
    public Step OnRefusal(TimeSpan now, Verdict verdict)
    {
        var (refusal, participants) = (verdict.Refusal!, verdict.Ticket.Participants);
        if (verdict.Fault is { } fault)
            return OnDiagnosis(now, participants, [fault]);
        _skipped = refusal.Cause == AbortCause.Overloaded
            ? [.. Enumerable.Range(0, participants.Length).Where(index => index != verdict.ToAsk)]
            : [refusal.Participant!.Value];
        return OnAbort(now, refusal);
    }

    /// <summary>An attempt was aborted, or could not begin.</summary>
    public Step OnAbort(TimeSpan now, Abort abort)
    {
        _abort = abort;
        if (_phase == Phase.Attempting && IsTransient && now < deadline)
            return Retry(now);

        // A generated id can be repeated too, as soon as its first call has returned it.
        var mayShareId = _request.IsRepeatable || _phase == Phase.Asking || abort.Cause == AbortCause.Repeated;
        if (!mayShareId)
            return GiveUp(silent: null);
        _phase = abort.Cause switch
        {
            AbortCause.Repeated => Phase.Recalling,
            AbortCause.Refused when _request.IsRepeatable => Phase.Refused,
            AbortCause.Overloaded => _phase == Phase.Attempting ? Phase.Overloaded : Phase.ResolvingOverload,
            _ => Phase.GivingUp,
        };
        return Lookup(now);
    }

    /// <summary>Handles the participants' reports, in their order; null for one that has not responded.</summary>
    public Step OnReceipts(TimeSpan now, IReadOnlyList<ReceiptReport?> reports)
    {
        var before = _phase;
        var receipts = reports.Select((report, index) => (Index: index, Item: report?.Receipt!)).Where(r => r.Item is not null).ToList();
        foreach (var (index, receipt) in receipts.Where(r => r.Item.Refusal is null && IsOwn(r.Item)))
            (_results[index], _phase) = (_results.GetValueOrDefault(index) ?? receipt.Result, Phase.Committed);
        var silent = reports.Index().Where(r => r.Item is null && !_results.ContainsKey(r.Index)).Select(r => r.Index).ToList();

        // Every participant learns of a commit, so one that has forgotten no id speaks for all. Any other proves nothing, not even by a
        // refusal, which may be that of a repeat. If all have forgotten the id, it has expired.
        var isConclusive = silent.Count == 0 || reports.Any(report => report?.RemembersAll == true);
        if (_phase != Phase.Committed)
            return receipts.Count > 0 && isConclusive ? FirstOutcomeIn(receipts) : WithoutReceipt(now, silent, isConclusive);
        _skipped = [];
        if (silent is [var awaited, ..] && before != Phase.Overloaded)
            return now < deadline ? new Step.Await(awaited) : CommitOf(_results);

        // A participant was not asked, or may have reported before a concurrent call reached it.
        return before != Phase.Committed && _results.Count < reports.Count ? Lookup(now) : CommitOf(_results);
    }

    /// <summary>Whether a receipt with the request's id is for the same operations.</summary>
    protected virtual bool IsOwn(Receipt receipt) => IgnoresDigest || receipt.Digest == _request.Digest;

    /// <summary>Asks the participants. Each lookup gets a little time, even after the deadline.</summary>
    protected virtual Step.Lookup Lookup(TimeSpan now)
    {
        var (shortest, longest) = (settings.MinQuestionTime, settings.MaxLookupTime);
        var timeout = TimeSpan.FromTicks(Math.Clamp(Remaining(now).Ticks, shortest.Ticks, longest.Ticks));
        Step.Lookup lookup = _phase switch
        {
            Phase.Refused or Phase.Overloaded or Phase.ResolvingOverload => new(shortest, _request.Key, IsFenced: false, BarrierSeed: null),
            Phase.GivingUp =>
                new(ExponentialBackoff.After(_barrierLookups++, shortest, timeout), _request.Key, IsFenced: true, _request.Timestamp),
            _ => new(timeout, _request.Key, IsFenced: true, BarrierSeed: null),
        };
        return lookup with { Skipped = _skipped };
    }

    private static Step.Committed CommitOf(IReadOnlyDictionary<int, Operation?> results) =>
        new(results.Where(result => result.Value != Receipt.DroppedResult).ToDictionary());

    private Step FirstOutcomeIn(List<(int Index, Receipt Item)> receipts)
    {
        var (index, first) = receipts.MinBy(r => (r.Item.Refusal is not null, r.Item.At));
        var commits = receipts.Where(r => r.Item.Digest == first.Digest && r.Item.Refusal is null);
        Step outcome = first.Refusal is { } reason
            ? new Step.Aborted(new Abort(AbortCause.Refused, index, reason) { Value = first.Result })
            : CommitOf(commits.ToDictionary(r => r.Index, r => r.Item.Result));
        return IsOwn(first) ? outcome : new Step.Mismatch(outcome);
    }

    private Step WithoutReceipt(TimeSpan now, List<int> silent, bool isConclusive) => _phase switch
    {
        Phase.Refused when isConclusive => new Step.Aborted(_abort!),
        Phase.Overloaded or Phase.ResolvingOverload when isConclusive => new Step.Aborted(_abort! with { Reason = ExplainOwn(_abort) }),
        Phase.Overloaded => new Step.InDoubt(_abort),
        Phase.GivingUp when isConclusive => GiveUp(silent.Cast<int?>().FirstOrDefault()),
        _ when now < deadline && silent.Except(_skipped).ToList() is [var awaited, ..] => new Step.Await(awaited),
        Phase.GivingUp or Phase.Refused => new Step.InDoubt(_abort),
        _ when silent.Count > 0 => new Step.InDoubt(),
        Phase.Recalling when _mayRepeat && now < _repeatUntil => RepeatForgotten(now),
        Phase.Recalling => new Step.Forgotten(),
        _ => new Step.NotFound(),
    };

    /// <summary>
    /// At a high rate, voters forget an attempt within seconds. A commit would have left receipts, which are too young to have expired, and
    /// no participant has one. So the attempt counts as aborted.
    /// </summary>
    private Step RepeatForgotten(TimeSpan now)
    {
        (_mayRepeat, _phase) = (false, Phase.Attempting);
        return OnAbort(now, new Abort(AbortCause.None, Participant: null, "the voters have forgotten an attempt that had not committed"));
    }

    private Step.Aborted GiveUp(int? silent)
    {
        Invariant.Require(_abort is not null && _phase != Phase.Committed, "only an aborted attempt ends a call as aborted");
        if (!IsTransient)
            return new(_abort);

        // The deadline often cuts the last attempt short, whose reason then hides why the others have failed.
        var reason = _abort.Cause == AbortCause.Conflict || _lastConflict is null
            ? _abort.Reason
            : $"{_abort.Reason}; in an earlier attempt, {_lastConflict}";
        return new(new Abort(AbortCause.Timeout, _skipped.IsEmpty ? silent ?? _abort.Participant : _abort.Participant, reason));
    }

    // The first retries wait in the queues. The pause is for a resource that refuses instead of waiting.
    private Step.Attempt Retry(TimeSpan now)
    {
        _timeouts += _abort!.Cause == AbortCause.Timeout ? 1 : 0;
        var pause = ++_retries < 3 ? TimeSpan.Zero : ExponentialBackoff.After(_retries - 3, settings.WoundDelay, settings.RetryInterval);
        return NextAttempt(pause < Remaining(now) ? pause : Remaining(now));
    }

    private Step.Attempt NextAttempt(TimeSpan delay) => new(_request, settings.MaxSilenceAfter(_timeouts), delay);
}
