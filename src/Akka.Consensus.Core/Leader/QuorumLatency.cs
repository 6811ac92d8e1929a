using Akka.Consensus.Core.MultiPaxos;

namespace Akka.Consensus.Core.Leader;

/// <summary>Measures how long a leader waits for its quorum rounds. Not thread-safe.</summary>
/// <param name="memory">How long a slow round counts.</param>
internal sealed class QuorumLatency(TimeSpan memory)
{
    private (QuorumRounds Rounds, long Round, TimeSpan Since)? _awaited;
    private TimeSpan _forgetAt = TimeSpan.MinValue;

    /// <summary>The duration of the slowest recent round.</summary>
    public TimeSpan Slowest { get; private set; }

    /// <summary>Call this after each step of an established leader that may begin or confirm a round.</summary>
    public void Observe(TimeSpan now, QuorumRounds rounds)
    {
        if (_awaited is { } awaited && awaited.Rounds == rounds)
        {
            if (rounds.Confirmed < awaited.Round)
                return;
            if (now - awaited.Since >= Slowest || now >= _forgetAt)
                (Slowest, _forgetAt) = (now - awaited.Since, now + memory);
        }

        _awaited = rounds.IsOpen ? (rounds, rounds.Begun, now) : null;
    }
}
