using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Locks;

/// <summary>A lock delay has started, started again, or ended.</summary>
/// <param name="Delay">The delay.</param>
/// <param name="IsOver">Whether it has ended.</param>
internal readonly record struct DelayChange(LockDelay Delay, bool IsOver) : IWatched;

/// <summary>The lock delays, oldest grant first.</summary>
internal sealed class DelayIndex(LockStore locks, SessionUsage usage)
{
    private readonly SortedDictionary<FencingToken, LockDelay> _delays = [];
    private readonly List<DelayChange> _changes = [];

    // On the clock of this replica. Only for display, and not part of a snapshot.
    private readonly Dictionary<FencingToken, TimeSpan> _begunAt = [];

    public IReadOnlyCollection<LockDelay> All => _delays.Values;

    /// <summary>What has changed since the last <see cref="ClearChanges"/>, in order.</summary>
    public IReadOnlyList<DelayChange> Changes => _changes;

    public void ClearChanges() => _changes.Clear();

    /// <summary>The delay after the loss of a grant; null for none.</summary>
    public LockDelay? Find(FencingToken token) => _delays.TryGetValue(token, out var delay) ? delay : null;

    /// <summary>The delays of one lock, oldest grant first.</summary>
    public IEnumerable<LockDelay> Of(NamedLock named) => named.Delays.Select(token => _delays[token]);

    /// <summary>When this replica applied the loss; null if it was catching up.</summary>
    public TimeSpan? BeginOf(FencingToken token) => _begunAt.TryGetValue(token, out var at) && at != History.NoTime ? at : null;

    /// <summary>Starts a delay, or starts it again.</summary>
    public void Begin(LockDelay delay, TimeSpan now)
    {
        _begunAt[delay.Token] = now;
        if (_delays.TryGetValue(delay.Token, out var earlier))
            usage.AddDelay(earlier.Client, -LockFootprint.OfDelay(earlier.Name));
        usage.AddDelay(delay.Client, LockFootprint.OfDelay(delay.Name));
        _delays[delay.Token] = delay;
        locks.Find(delay.Name)!.Delays.Add(delay.Token);
        _changes.Add(new DelayChange(delay, IsOver: false));
    }

    /// <returns>The lock. Delays of other lost grants may still apply to it.</returns>
    public NamedLock End(LockDelay delay)
    {
        _delays.Remove(delay.Token);
        _begunAt.Remove(delay.Token);
        usage.AddDelay(delay.Client, -LockFootprint.OfDelay(delay.Name));
        var named = locks.Find(delay.Name)!;
        named.Delays.Remove(delay.Token);
        _changes.Add(new DelayChange(delay, IsOver: true));
        return named;
    }

    public void Clear()
    {
        foreach (var delay in _delays.Values)
            usage.AddDelay(delay.Client, -LockFootprint.OfDelay(delay.Name));
        _delays.Clear();
        _begunAt.Clear();
        _changes.Clear();
    }
}
