using Akka.Consensus.Simulation.Exploration.Engine;
using Akka.Consensus.Simulation.Exploration.Specs;

namespace Akka.Consensus.Simulation.Exploration.Cores;

/// <summary>Checks the messages that the cores have sent against the specification.</summary>
internal sealed class Refinement(PaxosSpec spec)
{
    /// <summary>
    /// The maximum number of specification steps for one step of a core: a promise may also report a vote that was not reported before.
    /// </summary>
    private const int MostSteps = 2;

    private readonly Dictionary<NumberSet, string?> _violations = [];
    private readonly Dictionary<(NumberSet, NumberSet), bool> _steps = [];

    /// <summary>How many states of the specification were reached.</summary>
    public int Reached => _violations.Count;

    /// <summary>The invariant that this set of sent messages violates; null for none.</summary>
    public string? Violation(NumberSet told)
    {
        if (!_violations.TryGetValue(told, out var violation))
            _violations.Add(told, violation = spec.Violation(StateOf(told)));
        return violation;
    }

    /// <summary>Whether the specification has a path from one state to the other that sends no other messages.</summary>
    public bool IsWay(NumberSet before, NumberSet after)
    {
        if (before == after)
            return true;
        if (_steps.TryGetValue((before, after), out var known))
            return known;
        return _steps[(before, after)] = IsWay(StateOf(before), StateOf(after), after, MostSteps);
    }

    /// <summary>Whether a value is chosen.</summary>
    public bool IsChosen(NumberSet told, int value) => spec.IsChosen(StateOf(told), value);

    /// <summary>The state of the specification in which exactly these messages were sent. They determine its other variables.</summary>
    public ulong[] StateOf(NumberSet told)
    {
        var state = new ulong[spec.Words];
        for (var ballot = 0; ballot < spec.Ballots; ballot++)
        {
            for (var number = 0; number < spec.Messages.Count; number++)
            {
                if (spec.Messages[number].Ballot == ballot && told.Contains(number))
                    spec.Send(state, number);
            }
        }

        return state;
    }

    private bool IsWay(ReadOnlySpan<ulong> before, ReadOnlySpan<ulong> goal, NumberSet allowed, int most)
    {
        if (before.SequenceEqual(goal))
            return true;
        if (most == 0)
            return false;
        var steps = new Steps(spec.Words);
        spec.Next(before, steps);
        for (var i = 0; i < steps.Count; i++)
        {
            if (allowed.Contains(steps.StepAt(i)) && !steps[i].SequenceEqual(before) && IsWay(steps[i], goal, allowed, most - 1))
                return true;
        }

        return false;
    }
}
