
namespace Akka.Consensus.Simulation.Exploration.Cores;

/// <summary>The externally visible moves of one role, given the messages addressed to it.</summary>
/// <param name="Moves">The states in which it has just sent a new message or violated a rule.</param>
/// <param name="Full">The state that represents this one; the state itself if there are moves.</param>
internal sealed record Options(IReadOnlyList<RoleState> Moves, RoleState Full);

/// <summary>
/// The behaviour of one role. Other roles see only what it sends. Internal steps are therefore merged with the step that sends, and states
/// that make no difference to other roles are omitted. Messages are never removed, so a role that can reach another state by itself can do
/// everything that it could do in that state.
/// </summary>
internal sealed class Behaviour(RoleStates states)
{
    private readonly Dictionary<(int State, NumberSet Inbox), Options> _options = [];
    private readonly Dictionary<(int State, NumberSet Inbox), Reach> _reaches = [];

    /// <summary>The states that a role can reach without sending a new message.</summary>
    /// <param name="States">The reachable states, sorted.</param>
    /// <param name="Next">Their successors in which it has sent a new message or violated a rule.</param>
    private sealed record Reach(int[] States, int[] Next)
    {
        public bool Contains(int state) => Array.BinarySearch(States, state) >= 0;
    }

    /// <summary>The possible moves of the role.</summary>
    public Options Of(RoleState state, NumberSet inbox)
    {
        if (_options.TryGetValue((state.Number, inbox), out var known))
            return known;
        var full = Answered(state, inbox) ?? First(state, inbox);
        var options = full is null ? new Options(Moves(state, inbox), state) : new Options([], Of(full, inbox).Full);
        return _options[(state.Number, inbox)] = options;
    }

    /// <summary>A shortest path to one of the moves, in readable form.</summary>
    public IReadOnlyList<string> WayTo(RoleState from, NumberSet inbox, RoleState to)
    {
        var ways = new Dictionary<int, (RoleState Before, RoleStep Step)>();
        var queue = new Queue<RoleState>([from]);
        while (!ways.ContainsKey(to.Number))
        {
            var state = queue.Dequeue();
            foreach (var step in Steps(state, inbox))
            {
                if (ways.TryAdd(step.To.Number, (state, step)) && IsPrivate(state, step.To))
                    queue.Enqueue(step.To);
            }
        }

        var way = new List<string>();
        for (var at = to; at.Number != from.Number; at = ways[at.Number].Before)
            way.Insert(0, ways[at.Number].Step.ToString());
        return way;
    }

    /// <summary>
    /// The state that equals this one, except that an answer without effect was sent: the answer maps to no new message of the
    /// specification, and the role can return to its previous state. That state allows everything that this one does. Null if all such
    /// answers were sent.
    /// </summary>
    private RoleState? Answered(RoleState state, NumberSet inbox)
    {
        foreach (var next in ReachOf(state, inbox).Next.Select(n => states[n]))
        {
            if (next.Wrong is null && next.Tells == state.Tells)
            {
                foreach (var back in ReachOf(next, inbox).States)
                {
                    if (states[back].Memory == state.Memory)
                        return states[back];
                }
            }
        }

        return null;
    }

    /// <summary>The lowest-numbered state that the role can reach and return from; null if that is this state.</summary>
    private RoleState? First(RoleState state, NumberSet inbox)
    {
        foreach (var other in ReachOf(state, inbox).States)
        {
            if (other == state.Number)
                return null;
            if (ReachOf(states[other], inbox).Contains(state.Number))
                return states[other];
        }

        return null;
    }

    /// <summary>The successor states, except those that the role can reach from another successor.</summary>
    private List<RoleState> Moves(RoleState state, NumberSet inbox)
    {
        var next = ReachOf(state, inbox).Next;
        var moves = new List<RoleState>();
        foreach (var one in next)
        {
            var isCovered = states[one].Wrong is null && next.Any(other => states[other].Wrong is null && other != one
                && ReachOf(states[other], inbox).Contains(one) && (other < one || !ReachOf(states[one], inbox).Contains(other)));
            if (!isCovered)
                moves.Add(states[one]);
        }

        return moves;
    }

    private Reach ReachOf(RoleState from, NumberSet inbox)
    {
        if (_reaches.TryGetValue((from.Number, inbox), out var known))
            return known;
        var reached = new HashSet<int> { from.Number };
        var next = new HashSet<int>();
        var queue = new Queue<RoleState>([from]);
        while (queue.TryDequeue(out var state))
        {
            foreach (var step in Steps(state, inbox))
            {
                if (!IsPrivate(state, step.To))
                    next.Add(step.To.Number);
                else if (reached.Add(step.To.Number))
                    queue.Enqueue(step.To);
            }
        }

        return _reaches[(from.Number, inbox)] = new Reach([.. reached.Order()], [.. next.Order()]);
    }

    private IEnumerable<RoleStep> Steps(RoleState state, NumberSet inbox)
    {
        foreach (var step in states.Go(state))
            yield return step;
        foreach (var packet in inbox)
        {
            foreach (var step in states.Take(state, packet))
                yield return step;
        }
    }

    private static bool IsPrivate(RoleState before, RoleState after) =>
        after.Wrong is null && before.Sent.AsSpan().SequenceEqual(after.Sent.AsSpan());
}
