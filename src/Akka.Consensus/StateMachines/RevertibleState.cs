using Akka.Consensus.Objects;

namespace Akka.Consensus;

/// <summary>Lets a state that commands may change in place return to what it was before a command that threw. Not thread-safe.</summary>
/// <remarks>
/// A copy for each command would make the time for filling a state quadratic. So this keeps one older copy, and the commands since then.
/// It takes a new copy when they have reached a fixed part of its size, so a command pays a constant amount on average.
/// </remarks>
internal sealed class RevertibleState<TState>
{
    private const int CommandOverhead = 128;
    private const int CopiedPerCommandByte = 8;

    private readonly List<Func<TState, TState>> _commands = [];
    private TState _base;
    private long _room;

    public RevertibleState(TState state) => _base = Copy(state);

    /// <summary>Notes a command that has succeeded.</summary>
    /// <param name="next">The state after it.</param>
    /// <param name="repeat">Applies the command again.</param>
    /// <param name="bytes">The size of the command.</param>
    public void Add(TState next, Func<TState, TState> repeat, int bytes)
    {
        _commands.Add(repeat);
        _room -= CopiedPerCommandByte * (CommandOverhead + bytes);
        if (_room < 0)
            _base = Copy(next);
    }

    /// <summary>Builds the state after the last command that has succeeded.</summary>
    public TState Revert()
    {
        var state = _commands.Aggregate(_base, (before, repeat) => repeat(before));
        _base = Copy(state);
        return state;
    }

    private TState Copy(TState state)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        var copy = ObjectCopy.Of(state);
        _room = GC.GetAllocatedBytesForCurrentThread() - before;
        _commands.Clear();
        return copy;
    }
}
