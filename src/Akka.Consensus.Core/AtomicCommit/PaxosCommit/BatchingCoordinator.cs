namespace Akka.Consensus.Core.AtomicCommit.PaxosCommit;

/// <summary>The first leader of an attempt. It collects the votes itself, and takes them to the acceptors in a batch.</summary>
/// <remarks>
/// A durable yes is binding, so anybody may propose it. A durable no aborts at once, because no ballot can find a yes of that participant.
/// After the deadline, it takes over like any other leader.
/// </remarks>
internal class BatchingCoordinator(Transaction transaction, CommitSettings settings, CoordinatorState state, Func<int, TimeSpan> backoff,
    VoteBatcher batches) : Coordinator(transaction.Coordinator, transaction, settings, state.NextBallot, backoff)
{
    private readonly Voted?[] _votes = new Voted?[transaction.Participants.Length];
    private readonly HashSet<NodeId> _holders = [];
    private readonly TimeSpan _retryInterval = settings.RetryInterval;
    private ulong _informed;

    /// <summary>Whether a message was lost or late, so that the fastest acceptors are not enough.</summary>
    public bool NeedsAllAcceptors { get; private set; }

    /// <summary>Whether it still has a use for a batch.</summary>
    public bool IsAtBallotZero => Decision is null && !HasTakenOver && !IsForgotten;

    public bool NeedsRegistration => !IsRegistered;

    protected override IReadOnlyCollection<string> Missing => HasTakenOver || !IsRegistered ? base.Missing
        : Transaction.Participants.Where((_, i) => !IsPlainYes(i)).ToList() is [_, ..] unvoted ? unvoted
        : Acceptors;

    private bool HasAllVotes => Array.IndexOf(_votes, null) < 0;

    /// <summary>The votes to propose; null while one is missing. A predecessor that has committed is no longer named.</summary>
    public YesVotes? FindVotes(Predicate<Transaction> hasCommitted)
    {
        if (!HasAllVotes)
            return null;
        List<Predecessor>? after = null;
        for (var i = 0; i < _votes.Length; i++)
        {
            if (_votes[i] is not { After: { } predecessor } vote)
                continue;
            if (hasCommitted(predecessor))
                _votes[i] = vote with { After = null };
            else
                (after ??= []).Add(new Predecessor(i, VoteValue.NameOf(predecessor)));
        }

        return new YesVotes(Transaction, after ?? []);
    }

    /// <summary>A batch has gone to all acceptors but these.</summary>
    public void Sent(AcceptorSet reserves) => _informed |= ~reserves.Bits;

    public void OnRegistered(TimeSpan now, NodeId acceptor, Effects effects)
    {
        if (Decision is null)
            AddRegistration(now, acceptor, effects);
    }

    public void OnAccepted(TimeSpan now, NodeId acceptor, Predicate<Transaction> hasCommitted, Effects effects)
    {
        _holders.Add(acceptor);
        if (Decision is null && IsChosen(Quorum, _holders) && FindVotes(hasCommitted) is { After: [] })
            Decide(now, AtomicCommit.Decision.Commit, reason: null, effects);
    }

    public override void Tick(TimeSpan now, Effects effects)
    {
        NeedsAllAcceptors |= now - BegunAt >= _retryInterval;
        base.Tick(now, effects);
    }

    protected override void ReceiveUndecided(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        // A participant in doubt sends its vote to all acceptors.
        NeedsAllAcceptors |= message is Collected;
        if (message is not Voted vote)
        {
            base.ReceiveUndecided(now, from, message, effects);
            return;
        }

        var position = Transaction.Participants.IndexOf(from.Name);
        if (position < 0 || IsPlainYes(position))
            return;
        if (vote.Vote == Vote.No)
        {
            Decide(now, AtomicCommit.Decision.Abort, vote.Reason ?? "", effects, informed: from.Name);
            return;
        }

        _votes[position] = vote;
        if (HasAllVotes)
            batches.Add(this, effects);
    }

    protected override void Send(TimeSpan now, Effects effects)
    {
        if (HasTakenOver || !IsCollecting(now))
        {
            base.Send(now, effects);
            return;
        }

        if (IsRegistered)
            SendPrepare(now, Missing, effects);
        if (!IsRegistered || HasAllVotes)
            batches.Add(this, effects);
    }

    protected override Value ValueWithoutVote(string participant) => IsPlainYes(Transaction.Participants.IndexOf(participant))
        ? VoteValue.Of(Vote.Yes, reason: null)
        : base.ValueWithoutVote(participant);

    protected override bool HasVoted(string participant) =>
        _votes[Transaction.Participants.IndexOf(participant)] is not null || base.HasVoted(participant);

    protected override void Clear(Decision? decision, Effects effects)
    {
        if (decision is null)
        {
            base.Clear(decision, effects);
            return;
        }

        var ended = new VotesEnded(VoteValue.NameOf(Transaction), Transaction.SerialNumber, decision, Reason);
        foreach (var acceptor in new AcceptorSet(NeedsAllAcceptors || HasTakenOver ? 0 : ~_informed).Others(Transaction))
            batches.End(acceptor, ended);
    }

    private bool IsPlainYes(int position) => _votes[position] is { After: null };
}
