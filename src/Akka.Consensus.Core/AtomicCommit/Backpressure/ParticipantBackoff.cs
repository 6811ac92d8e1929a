namespace Akka.Consensus.Core.AtomicCommit.Backpressure;

/// <summary>
/// One back-off for each participant, shared by all transactions of a node. While a participant does not respond, they take turns to
/// send one message, the probe. The others follow when it responds. Not thread-safe.
/// </summary>
/// <remarks>This is safe at any time, because a delayed repeat is the same as a lost message.</remarks>
internal class ParticipantBackoff(CommitSettings settings)
{
    // The participants that have not responded to a repeat.
    private readonly Dictionary<string, Silence> _silent = [];

    private sealed class Silence(TimeSpan since)
    {
        public TimeSpan Since { get; } = since;

        public OrderedDictionary<TransactionId, Coordinator> Deferred { get; } = [];

        public TimeSpan RepeatedAt { get; set; } = since;

        /// <summary>When a transaction has last wanted the participant's vote.</summary>
        public TimeSpan? VoteWantedAt { get; set; }

        public TimeSpan ProbeAt { get; set; }

        public int Probes { get; set; }

        /// <summary>When the last probe counts as unanswered; null if that was reported.</summary>
        public TimeSpan? SuspectAt { get; set; }
    }

    /// <summary>Repeats a transaction's message to a participant, now or when it is that transaction's turn.</summary>
    public virtual void Repeat(TimeSpan now, Coordinator coordinator, string participant, Effects effects)
    {
        if (!_silent.TryGetValue(participant, out var silence))
            _silent.Add(participant, silence = new Silence(now) { ProbeAt = now + settings.ResponseTimeout });
        silence.RepeatedAt = now;
        if (coordinator.Decision is null)
            silence.VoteWantedAt = now;
        if (now - silence.Since < settings.RetryInterval)
            coordinator.Repeat(participant, effects);
        else
            silence.Deferred[coordinator.Transaction.Id] = coordinator;
    }

    /// <summary>The one of these participants that has been silent longest; null unless it has missed several probes.</summary>
    public string? FindUnresponsive(TimeSpan now, IEnumerable<string> participants) => participants
        .Where(name => now - _silent.GetValueOrDefault(name)?.Since >= settings.MaxProbePause).MinBy(name => _silent[name].Since);

    /// <summary>A participant has sent any message, or a vote.</summary>
    public void Responded(string participant, Effects effects)
    {
        if (!_silent.Remove(participant, out var silence))
            return;
        foreach (var coordinator in silence.Deferred.Values)
            coordinator.Repeat(participant, effects);
    }

    /// <summary>A participant cannot start or write. Each probe may restart its shard, or count against the journal's breaker.</summary>
    public void Failed(TimeSpan now, string participant)
    {
        if (!_silent.TryGetValue(participant, out var silence))
            return;

        // An undecided transaction needs further probes: for its vote, or to have its abort abandoned.
        var isVoteWanted = now - silence.VoteWantedAt < settings.MaxProbePause;
        if (!isVoteWanted)
            silence.ProbeAt = now + settings.FaultProbeInterval;
    }

    public void Remove(Transaction transaction)
    {
        foreach (var participant in transaction.Participants)
            _silent.GetValueOrDefault(participant)?.Deferred.Remove(transaction.Id);
    }

    public void Tick(TimeSpan now, Effects effects)
    {
        foreach (var (participant, silence) in _silent)
        {
            if (now - silence.RepeatedAt >= settings.Patience)
                _silent.Remove(participant);
            else if (now >= silence.ProbeAt)
                Probe(now, participant, silence, effects);
        }
    }

    /// <summary>The participants that have not responded to a probe since the last call. Their processes may know why.</summary>
    public IReadOnlyList<string> TakeSuspects(TimeSpan now, int limit)
    {
        var suspects = _silent.Where(s => now >= s.Value.SuspectAt).Take(limit).ToList();
        suspects.ForEach(suspect => suspect.Value.SuspectAt = null);
        return [.. suspects.Select(suspect => suspect.Key)];
    }

    private void Probe(TimeSpan now, string participant, Silence silence, Effects effects)
    {
        while (silence.Deferred.Count > 0)
        {
            var coordinator = silence.Deferred.GetAt(0).Value;
            silence.Deferred.RemoveAt(0);
            if (!coordinator.Repeat(participant, effects))
                continue;

            // A caller waits for a vote, but not for the delivery of a decision.
            var pause = settings.BackoffAfter(++silence.Probes);
            silence.ProbeAt = now + (coordinator.Decision is null && pause > settings.MaxProbePause ? settings.MaxProbePause : pause);
            silence.SuspectAt ??= now + settings.ResponseTimeout;
            return;
        }
    }
}
