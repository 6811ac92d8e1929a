namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// Liveness conditions with deadlines. Each condition is polled every few milliseconds. The deadline is part of the requirement, and is in
/// virtual time, so the speed of the machine does not matter.
/// </summary>
internal sealed class Liveness(World world)
{
    private const long PollInterval = 20 * Schedule.Millisecond;

    private int _unmet;

    /// <summary>Whether all required conditions have been met.</summary>
    public bool IsMet => _unmet == 0;

    /// <summary>The name of the rule that is violated when a condition is not met in time.</summary>
    public static string Rule(string demand) => $"after faults: {demand}";

    /// <summary>Requires a condition to become true within a given time from now.</summary>
    /// <param name="what">The condition and its time limit, used as the name of the violation.</param>
    /// <param name="within">The time, in microseconds.</param>
    /// <param name="condition">The condition.</param>
    /// <param name="then">Called when the condition is met. It may require further conditions.</param>
    /// <param name="missing">Describes what is missing if the condition is not met.</param>
    public void Demand(string what, long within, Func<bool> condition, Action? then = null, Func<string>? missing = null)
    {
        _unmet++;
        Look(what, world.Schedule.Now + within, condition, then, missing);
    }

    /// <summary>Runs an action that requires further conditions after a delay. Until then, liveness does not count as met.</summary>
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
