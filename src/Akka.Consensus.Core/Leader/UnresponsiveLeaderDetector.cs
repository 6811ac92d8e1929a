using Akka.Consensus.Core.MultiPaxos;

namespace Akka.Consensus.Core.Leader;

/// <summary>
/// Detects that this node leads but cannot answer clients: it has led for an election timeout and its learner is still too far behind, or
/// its learner makes no progress. Another node should lead then, because sessions would expire although their clients are alive.
/// This lasts for an election timeout after the node is deposed, so that it does not outbid its successor. Not thread-safe.
/// </summary>
internal sealed class UnresponsiveLeaderDetector(TimeSpan timeout)
{
    // A learner stops applying entries while it writes a snapshot. With a million held locks, that takes about a second.
    private const int LearnerStallTimeouts = 3;

    private readonly StallDetector _behind = new(timeout);
    private readonly StallDetector _standstill = new(LearnerStallTimeouts * timeout);
    private (LogIndex Applied, long Finished) _learned;
    private TimeSpan _unresponsiveUntil = TimeSpan.MinValue;

    /// <summary>Reports the present state.</summary>
    /// <returns>Whether another node should lead.</returns>
    public bool Observe(TimeSpan now, Proposer proposer, ReadIndexQueue questions, LogIndex applied, bool canAnswer)
    {
        var learned = (applied, questions.Learner.Finished);
        _behind.Observe(now, isWaiting: proposer.IsEstablished && !canAnswer, hasMoved: false);
        _standstill.Observe(now, isWaiting: proposer.IsEstablished && questions.HasWorkForLearner(proposer.Committed, applied),
            hasMoved: learned != _learned);
        if (_behind.IsStalled(now) || _standstill.IsStalled(now))
            _unresponsiveUntil = now + timeout;
        else if (learned != _learned || proposer.IsEstablished)
            _unresponsiveUntil = TimeSpan.MinValue;
        _learned = learned;
        return now < _unresponsiveUntil;
    }
}
