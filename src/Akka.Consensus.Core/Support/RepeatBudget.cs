namespace Akka.Consensus.Core.Support;

/// <summary>
/// A token bucket for repeated messages that are not urgent. However many transactions wait, their repeats together have a fixed rate.
/// Not thread-safe.
/// </summary>
/// <param name="burst">How many repeats may be sent at the same time.</param>
/// <param name="interval">The time in which one more is earned.</param>
internal sealed class RepeatBudget(int burst, TimeSpan interval)
{
    // The time up to which all earned repeats are spent.
    private TimeSpan _spentUntil = TimeSpan.MinValue / 2;

    public bool TryTake(TimeSpan now)
    {
        var earliest = now - (burst * interval);
        var spentUntil = (_spentUntil > earliest ? _spentUntil : earliest) + interval;
        if (spentUntil > now)
            return false;
        _spentUntil = spentUntil;
        return true;
    }

    /// <summary>A repeat was useful. It earns two more, so that a backlog clears quickly once its cause has gone.</summary>
    public void Reward() => _spentUntil -= 2 * interval;
}
