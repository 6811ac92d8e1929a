using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>
/// Collects what the participants know of a transaction that an operator wants to end, and checks the operator's decision against it. An
/// operator knows only the id, so this also remembers the transactions about which participants have inquired. Not thread-safe.
/// </summary>
internal sealed class ManualResolution(NodeId self, CommitSettings settings, CoordinatorState state)
{
    private readonly Dictionary<TransactionId, Case> _cases = [];
    private readonly Queue<TransactionId> _order = new();

    private sealed record Case(Transaction Transaction)
    {
        public Dictionary<string, (Knowledge Knowledge, TimeSpan At)> Answers { get; } = [];
    }

    /// <summary>Takes a message of a participant.</summary>
    public void Observe(TimeSpan now, string participant, IMessage message)
    {
        if (message is NeedDecision { Transaction: { IsSound: true } inDoubt })
            Open(inDoubt);
        var (known, knowledge) = message switch
        {
            Waiting { HasVotesAbove: true } waiting => (_cases.GetValueOrDefault(waiting.Id), Knowledge.PreCommitted),
            Waiting waiting => (_cases.GetValueOrDefault(waiting.Id), Knowledge.InDoubt),
            Decide decide => (Find(decide), decide.Decision == Decision.Commit ? Knowledge.Committed : Knowledge.Aborted),
            ThreePhase.StateReport report => (Find(report), report.IsPreCommitted ? Knowledge.PreCommitted : Knowledge.InDoubt),
            Unknown unknown => (Find(unknown), Knowledge.NoRecord),
            _ => default,
        };

        // A late answer must not replace a decision.
        if (known?.Transaction.Participants.Contains(participant) == true
            && (knowledge is Knowledge.Committed or Knowledge.Aborted || DecisionOf(known, participant) is null))
            known.Answers[participant] = (knowledge, now);
    }

    /// <summary>Asks the participants, and replies to the operator. The report of an allowed commit or abort has that decision.</summary>
    /// <returns>The reply, and the transaction if it is known.</returns>
    public (Transaction? Transaction, IReply Reply) Examine(TimeSpan now, ResolveTransaction request, Coordinator? active,
        Membership membership, Effects effects)
    {
        if (!request.IsPermittedBy(settings.OperatorSecret))
            return (null, new Forbidden(request.Number));
        if ((active is null ? _cases.GetValueOrDefault(request.Id) : Open(active.Transaction)) is not { } known)
        {
            var ended = state.Find(request.Id);
            return (null, new TransactionReport(request.Number, ended?.Serial ?? new SerialNumber(self, 0), ended?.Decision, []));
        }

        var transaction = known.Transaction;
        var decision = active?.Decision ?? state.Find(transaction)?.Decision
            ?? transaction.Participants.Select(p => DecisionOf(known, p)).FirstOrDefault(d => d is not null);

        // The inquiry itself would abort a transaction that is waiting for a vote.
        if (decision is null && ReplyUnlessLost(request, transaction, membership) is { } reply)
            return (null, reply);

        foreach (var participant in transaction.Participants)
            effects.Send(new RoleAddress(Role.Participant, participant), new NeedDecision(transaction));
        var report = new TransactionReport(request.Number, transaction.SerialNumber, decision,
            [.. transaction.Participants.Select(p => new ParticipantReport(p, KnowledgeOf(now, known, p)))]);
        return (transaction, request.Action switch
        {
            _ when report.FindRefusal(request.Action, request.IsForced) is { } refusal => new RequestRefused(request.Number, refusal),
            Resolution.Commit => report with { Decision = Decision.Commit },
            Resolution.Abort => report with { Decision = Decision.Abort },
            _ => report,
        });
    }

    /// <returns>Null if the nodes that could decide are permanently lost.</returns>
    private IReply? ReplyUnlessLost(ResolveTransaction request, Transaction transaction, Membership membership)
    {
        var absent = transaction.Deciders.Where(node => node != self && membership.Find(node) is null).ToList();
        if (!transaction.NeedsAny(absent.Contains))
        {
            return new RequestRefused(request.Number,
                $"The transaction can still be decided by {string.Join(", ", transaction.Deciders.Take(7))}. Start any such node that is "
                + "down. If its journal is permanently lost, remove it with `akka-consensus members remove`, and try again.");
        }

        var unknown = absent.FindAll(node => !membership.HasRemoved(node));
        var lost = absent.Except(unknown.Except(request.LostNodes)).ToList();
        return transaction.NeedsAny(lost.Contains)
            ? null
            : new TransactionReport(request.Number, transaction.SerialNumber, Decision: null, []) { UnknownNodes = unknown };
    }

    private static Decision? DecisionOf(Case known, string participant) => known.Answers.GetValueOrDefault(participant).Knowledge switch
    {
        Knowledge.Committed => Decision.Commit,
        Knowledge.Aborted => Decision.Abort,
        _ => null,
    };

    private Knowledge KnowledgeOf(TimeSpan now, Case known, string participant) =>
        known.Answers.TryGetValue(participant, out var answer) && now - answer.At < settings.Patience
            ? answer.Knowledge
            : Knowledge.NoResponse;

    private Case? Find(ITransactionMessage message) =>
        _cases.TryGetValue(message.Transaction.Id, out var known) && known.Transaction.Equals(message.Transaction) ? known : null;

    private Case Open(Transaction transaction)
    {
        if (_cases.TryGetValue(transaction.Id, out var known))
            return known.Transaction.Equals(transaction) ? known : _cases[transaction.Id] = new Case(transaction);
        if (_order.Count == settings.MaxActive)
            _cases.Remove(_order.Dequeue());
        _order.Enqueue(transaction.Id);
        return _cases[transaction.Id] = new Case(transaction);
    }
}
