namespace Akka.Consensus.Locks.Session;

/// <summary>
/// Lets callers apply the core's refusal of acquires on their own threads. Tens of thousands of hopeless calls per second would otherwise
/// fill the mailbox of the client's actor, and the group's answers would wait behind them. Thread-safe.
/// </summary>
internal sealed class EarlyRefusals(TaskCreationOptions completion)
{
    // The core ends an overload in which it refuses nothing, so some calls must still reach it.
    private const int SampleInterval = 16;

    private readonly Lock _lock = new();
    private TaskCompletionSource? _nextTick;
    private long _shortestTicks;
    private int _calls;

    /// <summary>Publishes <see cref="Core.Client.LockClient.ShortestAdmittedWait"/>. Only the client's actor calls this.</summary>
    public void Update(TimeSpan shortest)
    {
        if (Interlocked.Exchange(ref _shortestTicks, shortest.Ticks) > 0 && shortest == TimeSpan.Zero)
            Tick(); // an idle client gets no further one
    }

    /// <summary>Ends the pauses of the refused calls.</summary>
    public void Tick()
    {
        TaskCompletionSource? ended;
        lock (_lock)
            (ended, _nextTick) = (_nextTick, null);
        ended?.SetResult();
    }

    /// <summary>Refuses a call that may wait only so long.</summary>
    /// <returns>A pause that keeps a loop of retries from spinning; null if the call goes to the client's actor.</returns>
    public Task? TryRefuse(TimeSpan wait)
    {
        if (!IsTooShort(wait))
            return null;
        lock (_lock)
        {
            _calls = (_calls + 1) % SampleInterval;
            return _calls == 0 || !IsTooShort(wait) ? null : (_nextTick ??= new TaskCompletionSource(completion)).Task;
        }
    }

    private bool IsTooShort(TimeSpan wait) => wait.Ticks < Volatile.Read(ref _shortestTicks);
}
