namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// What must come about, and how soon. A demand is looked at every few milliseconds; the time is part of what is demanded, and virtual, so
/// that no machine is too slow for it.
/// </summary>
internal sealed class Liveness(World world)
{
    private const long PollInterval = 20 * Schedule.Millisecond;

    private int _unmet;

    /// <summary>Whether everything demanded has come about.</summary>
    public bool IsMet => _unmet == 0;

    /// <summary>The rule that is broken when a demand is not met in time.</summary>
    public static string Rule(string demand) => $"after faults: {demand}";

    /// <summary>From now on something must come about within a time, in microseconds.</summary>
    /// <param name="what">What, and within what time: the name of the violation if it does not.</param>
    /// <param name="within">The time, in microseconds.</param>
    /// <param name="condition">Whether it has come about.</param>
    /// <param name="then">Called when it has: may demand more.</param>
    /// <param name="missing">Says what is missing if it has not.</param>
    public void Demand(string what, long within, Func<bool> condition, Action? then = null, Func<string>? missing = null)
    {
        _unmet++;
        Look(what, world.Schedule.Now + within, condition, then, missing);
    }

    /// <summary>Does something after a time, which demands more: until then not all is met.</summary>
    public void DemandLater(long delay, Action demand)
    {
        _unmet++;
        world.Schedule.Poll(delay, () =>
        {
            demand();
            _unmet--;
        });
    }

    private void Look(string what, long until, Func<bool> condition, Action? then, Func<string>? missing)
    {
        if (condition())
        {
            world.Trace.Note("recovery", $"met: {what}");
            then?.Invoke();
            _unmet--;
        }
        else if (world.Schedule.Now >= until)
        {
            throw new ViolationException(Rule(what), missing?.Invoke() ?? "not met");
        }
        else
        {
            world.Schedule.Poll(PollInterval, () => Look(what, until, condition, then, missing));
        }
    }
}
