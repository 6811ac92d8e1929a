namespace Akka.Consensus.Core.Downing;

/// <summary>The locks that a member holds or has requested. It asks for the wanted ones, and drops the rest. Not thread-safe.</summary>
/// <param name="retryInterval">How long to wait before a lock is requested again after a failure.</param>
internal sealed class LockSet(TimeSpan retryInterval)
{
    private readonly SortedDictionary<string, (long Operation, bool IsHeld)> _locks = new(StringComparer.Ordinal);
    private readonly HashSet<string> _wanted = [];
    private long _lastOperation;
    private TimeSpan _retryAt = TimeSpan.MinValue;

    public bool Holds(string name) => _locks.GetValueOrDefault(name).IsHeld;

    /// <summary>Keeps a lock until the next <see cref="DropOthers"/>, and requests it if necessary.</summary>
    /// <returns>Whether it is held.</returns>
    public bool Want(TimeSpan now, string name, string? value, bool waits, Effects effects)
    {
        _wanted.Add(name);
        if (now >= _retryAt && _locks.TryAdd(name, (_lastOperation + 1, false)))
            effects.Tell(new TakeLock(++_lastOperation, name, value, waits));
        return Holds(name);
    }

    /// <summary>Drops the locks that were not wanted since the last call.</summary>
    public void DropOthers(Effects effects)
    {
        foreach (var (name, (operation, _)) in _locks.Where(l => !_wanted.Contains(l.Key)).ToList())
        {
            _locks.Remove(name);
            effects.Tell(new DropLock(operation));
        }

        _wanted.Clear();
    }

    /// <returns>The lock's name; null if it was dropped meanwhile.</returns>
    public string? Granted(long operation)
    {
        if (NameOf(operation) is not { } name)
            return null;
        _locks[name] = (operation, true);
        return name;
    }

    /// <returns>The lock's name; null if it was dropped meanwhile.</returns>
    public string? Ended(TimeSpan now, long operation)
    {
        if (NameOf(operation) is not { } name)
            return null;
        if (!Holds(name))
            _retryAt = now + retryInterval;
        _locks.Remove(name);
        return name;
    }

    private string? NameOf(long operation) => _locks.FirstOrDefault(l => l.Value.Operation == operation).Key;
}
