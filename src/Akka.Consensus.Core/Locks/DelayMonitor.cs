using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Locks;

/// <summary>A node's watch over lock delays. The leader ends a delay when its time has passed since this node learned of it.</summary>
/// <remarks>
/// A delay starts on each node when that node learns of it, and not when the node becomes the leader. Otherwise a quick succession of
/// leaders could prolong a delay for ever. It is never too short, because no node learns of a loss before it happens.
/// <see cref="Sessions.SessionMonitor"/> treats idle sessions in the same way. The cost depends on how many delays change or are due, not
/// on how many there are. Not thread-safe.
/// </remarks>
internal class DelayMonitor : ILeaderWatch
{
    private readonly Dictionary<FencingToken, Watch> _delays = [];
    private readonly SortedSet<(TimeSpan Deadline, FencingToken Token)> _due = [];
    private readonly HashSet<FencingToken> _ending = [];
    private LogIndex _upTo;
    private bool _hasFullState;

    private readonly record struct Watch(LockDelay Delay, TimeSpan Deadline);

    public virtual void Observe(TimeSpan now, Applied applied)
    {
        if (applied.IsWhole ? applied.UpTo < _upTo : !_hasFullState)
            return;
        if (applied.IsWhole)
        {
            _hasFullState = true;
            var kept = applied.Watched.OfType<DelayChange>().Select(d => d.Delay.Token).ToHashSet();
            foreach (var over in _delays.Keys.Where(d => !kept.Contains(d)).ToList())
                Forget(over);
        }

        foreach (var (delay, isOver) in applied.Watched.OfType<DelayChange>())
        {
            var isKnown = _delays.TryGetValue(delay.Token, out var watch);
            if (isOver && isKnown && watch.Delay.At <= delay.At)
                Forget(delay.Token);
            else if (!isOver && (isKnown ? watch.Delay.At <= delay.At && watch.Delay != delay : applied.IsWhole || delay.At > _upTo))
                Begin(now, delay);
        }

        _upTo = LogIndex.Max(_upTo, applied.UpTo);
    }

    /// <summary>
    /// This node has become the leader. It proposes again what it proposed in an earlier ballot, because that may be lost.
    /// </summary>
    public virtual void Elected(TimeSpan now)
    {
        foreach (var token in _ending)
            _due.Add((_delays[token].Deadline, token));
        _ending.Clear();
    }

    public void Propose(TimeSpan now, TimeSpan electionTimeout, Func<Command, bool> propose) =>
        End(now, delay => propose(new EndDelay(delay.Token, delay.At)));

    /// <summary>Calls <paramref name="end"/> for each delay whose time has passed, earliest first, until that returns false.</summary>
    public virtual void End(TimeSpan now, Func<LockDelay, bool> end)
    {
        while (_due.Count > 0 && _due.Min is var first && first.Deadline <= now && end(_delays[first.Token].Delay))
        {
            _due.Remove(first);
            _ending.Add(first.Token);
        }
    }

    private void Begin(TimeSpan now, LockDelay delay)
    {
        Forget(delay.Token);

        // Does not overflow: no duration in the log may crash a leader.
        var watch = new Watch(delay, Deadline.After(now, delay.Duration));
        _delays.Add(delay.Token, watch);
        _due.Add((watch.Deadline, delay.Token));
    }

    private void Forget(FencingToken token)
    {
        if (_delays.Remove(token, out var watch) && !_ending.Remove(token))
            _due.Remove((watch.Deadline, token));
    }
}
