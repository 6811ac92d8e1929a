using Akka.Consensus.Core.AtomicCommit.Requests;

namespace Akka.Consensus.Core.AtomicCommit;

// A request takes effect once: its attempts pass a participant one at a time, and each votes no if an earlier one has left a receipt.
// One such no is enough, so participants need not agree on when a receipt expires.
internal partial class ParticipantRole
{
    private readonly Dictionary<UInt128, Participant> _attempts = [];
    private readonly List<TransactionId> _unstoredForgotten = [];
    private readonly List<(RoleAddress From, ReceiptQuery Query)> _queries = [];
    private TimeSpan _fenceAt = TimeSpan.MinValue;
    private TimeSpan _storeForgottenAt = TimeSpan.MinValue;
    private long _latestTimestamp;

    /// <summary>The outcomes of recent requests.</summary>
    public Receipts Receipts { get; init; }

    /// <summary>The wall clock at this process's time zero. Receipts outlive the process, and with it its monotonic clock.</summary>
    public TimeSpan WallClockOffset { get; init; }

    /// <summary>The undecided attempt that has reached the application; null if the request has none.</summary>
    protected virtual Participant? AttemptOf(UInt128 key) => _attempts.GetValueOrDefault(key);

    private void Run(TimeSpan now, Claim claim, Effects effects)
    {
        var (branch, request) = (claim.Branch, claim.Branch.Request!);
        if (Receipts.Find(request.Key) is not null)
        {
            VoteNo(now, branch, AbortCause.Repeated, "its request has an outcome already", effects);
        }
        else if (request.IsRepeatable && !Receipts.HasRoom(now + WallClockOffset))
        {
            VoteNo(now, branch, AbortCause.Overloaded, "The participant has no room to remember another id. Try again later, "
                + "raise akka.consensus.transactions.max-id-memory, or lower id-retention.", effects);
        }
        else
        {
            (_attempts[request.Key], claim.IsRunning) = (branch, true);
            effects.Tell(new PrepareBranch(branch.Transaction, branch.Operation));
        }
    }

    /// <summary>A transaction was refused or decided, so others need not wait for it.</summary>
    private void Unblock(Participant branch)
    {
        Queue.Remove(branch);
        if (branch.Request is { } request && _attempts.GetValueOrDefault(request.Key) == branch)
            _attempts.Remove(request.Key);
        _mayAdmit = true;
    }

    private static Receipt ReceiptOf(Participant branch, TimeSpan at, string? refusal) =>
        new(branch.Request!.Key, branch.Request.Digest, branch.Request.IsRepeatable, at, branch.Detail?.Result, refusal);

    private VoteDetail DetailOf(Participant branch, AbortCause cause, Operation? result) =>
        new(Math.Max(0, branch.Transaction.Participants.IndexOf(branch.Name)), cause, result, _latestTimestamp);

    private void RestoreRequest(Participant branch, RequestTag? request, Operation? result)
    {
        if (request is null)
            return;
        (branch.Request, branch.Detail) = (request, DetailOf(branch, AbortCause.None, result));
        if (branch.IsInDoubt)
            _attempts[request.Key] = branch;
    }

    /// <summary>Queries that follow a fencing write closely share the next one, so that a burst does not fill the journal.</summary>
    private void OnReceiptQuery(TimeSpan now, RoleAddress from, ReceiptQuery query, Effects effects)
    {
        if (_queries.Count < _settings.MaxActive)
            _queries.Add((from, query));
        if (now >= _fenceAt || (_queries.Count == 1 && !NeedsFence(query)))
            AnswerQueries(now, effects);
        else if (_queries.Count == 1)
            effects.Remind(_fenceAt - now, new QueriesDue());
    }

    private bool NeedsFence(ReceiptQuery query) => query.IsFenced && Receipts.Find(query.Key) is null;

    private void AnswerQueries(TimeSpan now, Effects effects)
    {
        _queries.RemoveAll(q => Receipts.Find(q.Query.Key) is null && AttemptOf(q.Query.Key) is { IsInDoubt: true }); // they are repeated
        if (_queries.Exists(q => NeedsFence(q.Query)))
        {
            Store(new ParticipantStarted(), effects);
            _fenceAt = now + (_settings.RetryInterval / 4);
        }

        foreach (var (from, query) in _queries.Distinct())
            effects.SendWhenDurable(from, new ReceiptReport(query.Client, query.Number, Receipts.Find(query.Key)));
        _queries.Clear();
    }

    /// <summary>Saves a row. After a crash meanwhile, the participant only acknowledges the commit once more.</summary>
    private void ForgetWithNextVote(TimeSpan now, TransactionId id, Effects effects)
    {
        _unstoredForgotten.Add(id);
        if (now < _storeForgottenAt)
            return;
        _storeForgottenAt = now + _settings.Patience;
        effects.Remind(_settings.Patience, new ForgettingDue());
    }

    private TransactionId[] TakeForgotten()
    {
        var forgotten = _unstoredForgotten.ToArray();
        _unstoredForgotten.Clear();
        return forgotten;
    }

    private void StoreForgotten(Effects effects)
    {
        _storeForgottenAt = TimeSpan.MinValue;
        foreach (var id in TakeForgotten())
            Store(new BranchForgotten(id), effects);
    }
}
