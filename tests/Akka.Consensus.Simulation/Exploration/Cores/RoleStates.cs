using System.Globalization;
using System.Text;

namespace Akka.Consensus.Simulation.Exploration.Cores;

/// <summary>The states of one role and the steps between them, computed on demand and cached. Not thread-safe.</summary>
internal abstract class RoleStates
{
    private readonly List<RoleState> _all = [];
    private readonly List<RoleStep[]?[]> _taken = [];
    private readonly List<RoleStep[]?> _gone = [];
    private readonly Dictionary<string, RoleState> _byContent = [];
    private readonly Dictionary<string, int> _memories = [];

    /// <summary>The state with a number. The initial state has the number 0.</summary>
    public RoleState this[int number] => _all[number];

    /// <summary>The steps in which the role receives a message.</summary>
    public IReadOnlyList<RoleStep> Take(RoleState state, int packet)
    {
        if (_taken[state.Number].Length <= packet)
        {
            var longer = _taken[state.Number];
            Array.Resize(ref longer, packet + 1);
            _taken[state.Number] = longer;
        }

        return _taken[state.Number][packet] ??= [.. FindTaking(state, packet)];
    }

    /// <summary>The steps that need no message, such as a completed write, a crash or a timeout.</summary>
    public IReadOnlyList<RoleStep> Go(RoleState state) => _gone[state.Number] ??= [.. FindGoing(state)];

    /// <summary>See <see cref="Take"/>.</summary>
    protected abstract IEnumerable<RoleStep> FindTaking(RoleState state, int packet);

    /// <summary>See <see cref="Go"/>.</summary>
    protected abstract IEnumerable<RoleStep> FindGoing(RoleState state);

    /// <summary>Returns the known state with this content, or adds this one.</summary>
    /// <param name="state">The contents.</param>
    /// <param name="memory">Its internal state, as text.</param>
    protected RoleState Find(RoleState state, string memory)
    {
        if (!_memories.TryGetValue(memory, out var number))
            _memories.Add(memory, number = _memories.Count);
        var content = new StringBuilder().Append(number);
        foreach (var sent in state.Sent)
            content.Append(CultureInfo.InvariantCulture, $",{sent.First:x},{sent.Second:x},{sent.Third:x},{sent.Fourth:x}");
        var key = content.Append(state.Wrong).ToString();
        if (_byContent.TryGetValue(key, out var known))
            return known;
        var found = state with { Number = _all.Count, Memory = number };
        _all.Add(found);
        _taken.Add([]);
        _gone.Add(null);
        return _byContent[key] = found;
    }
}
