namespace Akka.Consensus.Core.AtomicCommit.Entities;

/// <summary>An entity's reminder to ask about the votes for which the application's messages still wait.</summary>
internal sealed record ReadsDue : IMessage;

/// <summary>
/// Lets a caller have its answer before the entity has stored the commit. A message of the application may follow that answer, so it waits
/// for the votes that were cast before it arrived. The shell keeps the messages. Not thread-safe.
/// </summary>
/// <remarks>
/// A vote stops holding messages when its decision is stored, or when its coordinator says that there is none: that coordinator then waits
/// for the acknowledgements. If it does not respond, the wait ends after <see cref="CommitSettings.MaxAnswerDelay"/>, which is also how
/// long an answer waits for a participant.
/// </remarks>
internal class ReadBarrier(CommitSettings settings)
{
    private readonly OrderedDictionary<TransactionId, Entry> _votes = [];
    private long _last;
    private long _awaited;
    private bool _isScheduled;

    private sealed record Entry(Branch Branch, long Number)
    {
        public TimeSpan? AwaitedSince { get; set; }
    }

    public bool IsOpen => _votes.Count == 0;

    public void Add(Branch branch)
    {
        branch.HoldsReads = true;
        _votes[branch.Transaction.Id] = new Entry(branch, ++_last);
    }

    public virtual void Recover(Branch branch) => _votes[branch.Transaction.Id] = new Entry(branch, ++_last);

    public void Remove(TransactionId id) => _votes.Remove(id);

    /// <summary>A message has arrived.</summary>
    /// <returns>Its ticket.</returns>
    public long Enter(TimeSpan now, Effects effects)
    {
        for (var i = _votes.Count - 1; i >= 0 && _votes.GetAt(i).Value is { AwaitedSince: null } vote; i--)
            vote.AwaitedSince = now;
        _awaited = _last;
        Schedule(settings.StallTime, effects);
        return _last;
    }

    public virtual bool MayPass(long ticket) => IsOpen || _votes.GetAt(0).Value.Number > ticket;

    public virtual void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        if (message is Waiting { LetsReadsPass: true } waiting
            && _votes.GetValueOrDefault(waiting.Id) is { Branch.IsInDoubt: true } undecided && from == CoordinatorOf(undecided.Branch))
            Release(undecided.Branch);
        if (message is not ReadsDue)
            return;
        _isScheduled = false;
        foreach (var vote in _votes.Values.Where(vote => vote.AwaitedSince is not null && vote.Branch.IsInDoubt).ToList())
        {
            if (now - vote.AwaitedSince >= settings.MaxAnswerDelay)
                Release(vote.Branch);
            else
                effects.Send(CoordinatorOf(vote.Branch), new NeedDecision(vote.Branch.Transaction));
        }

        Schedule(settings.RetryInterval, effects);
    }

    private static RoleAddress CoordinatorOf(Branch branch) => new(Role.Coordinator, branch.Transaction.Coordinator.Value);

    private void Release(Branch branch)
    {
        branch.HoldsReads = false;
        Remove(branch.Transaction.Id);
    }

    private void Schedule(TimeSpan delay, Effects effects)
    {
        if (_isScheduled || MayPass(_awaited))
            return;
        _isScheduled = true;
        effects.Remind(delay, new ReadsDue());
    }
}
