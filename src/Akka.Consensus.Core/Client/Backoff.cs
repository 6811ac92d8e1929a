using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Client;

/// <summary>
/// The client's back-off from an overloaded leader. Not thread-safe.
/// The wait doubles, up to a maximum, each time the leader accepts nothing. Half of it is random, so that clients refused together do not
/// return together.
/// The number of requests in flight shrinks to what the leader accepted, or by half if it accepted nothing. It grows by one each time a
/// full window has been answered.
/// </summary>
/// <remarks>
/// Exponential back-off with equal jitter: Brooker, "Exponential Backoff and Jitter", AWS Architecture Blog, 2015. Additive increase:
/// Jacobson, "Congestion Avoidance and Control", SIGCOMM 1988. Each client needs its own seed.
/// </remarks>
internal class Backoff(ClientSettings settings, ulong seed)
{
    private const int MaxDoublings = 30;

    private readonly SeededRandom _random = new(seed);
    private int _doublings;
    private int _answers;

    /// <summary>The current maximum number of requests in flight.</summary>
    public int InFlightLimit { get; private set; } = settings.MaxUnanswered;

    /// <summary>Until when the client sends the leader neither new requests nor retries.</summary>
    public TimeSpan Until { get; private set; }

    /// <summary>Whether refusals have recently outnumbered answers.</summary>
    public bool IsRefused => _doublings > 0;

    /// <summary>Whether the client is backing off now.</summary>
    public bool IsBackingOff(TimeSpan now) => now < Until;

    /// <summary>The leader refused something. Further refusals during the same back-off count as one.</summary>
    /// <param name="now">The time on the client's monotonic clock.</param>
    /// <param name="taken">How many requests the leader accepted nevertheless.</param>
    /// <returns>Whether a new back-off began.</returns>
    public bool Refuse(TimeSpan now, int taken)
    {
        if (IsBackingOff(now))
            return false;
        if (taken > 0)
            _doublings = 0;
        InFlightLimit = Math.Clamp(taken > 0 ? taken : InFlightLimit / 2, 1, InFlightLimit);
        _answers = 0;
        Until = now + Wait(_doublings);
        _doublings = Math.Min(_doublings + 1, MaxDoublings);
        return true;
    }

    /// <summary>The leader answered: shortens the next back-off.</summary>
    /// <param name="count">The number of answered requests.</param>
    public void Answer(int count)
    {
        _doublings = Math.Max(0, _doublings - 1);
        if (InFlightLimit == settings.MaxUnanswered)
            return;
        for (_answers += count; _answers >= InFlightLimit && InFlightLimit < settings.MaxUnanswered; InFlightLimit++)
            _answers -= InFlightLimit;
    }

    /// <summary>The back-off after a refusal.</summary>
    protected virtual TimeSpan Wait(int doublings)
    {
        var half = ExponentialBackoff.After(doublings, settings.MinBackoff, settings.MaxBackoff) / 2;
        return half + half * _random.NextFraction();
    }
}
