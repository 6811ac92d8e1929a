using Akka.Consensus.Simulation;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>Turns what a step has queued into further steps: items of the thread pool, mailboxes, and Akka's timeouts.</summary>
internal sealed class QueuedWork(SimulationRun run)
{
    private readonly List<(Life Life, object? Name, Action Run)> _mailboxes = [];
    private Prng? _order;
    private long _orderAt = -1;

    /// <summary>A dispatcher has work.</summary>
    /// <param name="life">The process.</param>
    /// <param name="name">The actor's path; null for other work.</param>
    /// <param name="action">The work.</param>
    public void Add(Life life, object? name, Action action)
    {
        if (!run.Thread.Admits())
            return;
        run.Thread.Timeouts?.Disarm();
        _mailboxes.Add((life, name, action));
    }

    /// <summary>Call this after each step.</summary>
    public void Schedule()
    {
        run.Thread.Timeouts?.Disarm();
        while (run.Thread.Timeouts?.Disarmed.TryDequeue(out var timeout) == true)
            (run.Current ?? run.Test).SetTimer(timeout.Delay, timeout.Fire, isCancelled: () => false);
        while (run.Thread.Pool?.Take() is { } item)
            Schedule(run.Thread.Pool, item);
        if (_mailboxes.Count > 0)
            ScheduleMailboxes();
    }

    /// <summary>A continuation belongs to the process that awaits, which may not be the one that has completed the task.</summary>
    private void Schedule(PoolWork pool, object item)
    {
        // After AsTask, a channel's item only completes that task. A fault of the writer must not keep it from the reader.
        var owner = Life.Of(pool.Contexts.Of(item)) ?? (pool.Contexts.IsOfChannel(item) ? null : run.Current) ?? run.Test;
        owner.Enqueue(() => pool.Queue.Execute(item), NextDelay(), isApplication: true);
    }

    /// <summary>Akka visits children in the order of their hash codes, which differ between processes.</summary>
    private void ScheduleMailboxes()
    {
        // Without a SynchronizationContext, because ReceiveAsync must continue on its actor's task scheduler.
        foreach (var (life, _, action) in _mailboxes.OrderBy(mailbox => mailbox.Name?.ToString(), StringComparer.Ordinal))
            life.Enqueue(action, NextDelay());
        _mailboxes.Clear();
    }

    /// <summary>
    /// Decides the order of concurrent work. The numbers depend only on the seed and the moment, so work that a library queues once in a
    /// process does not change the rest of the run.
    /// </summary>
    private Prng Order()
    {
        if (_order is null || _orderAt != run.Now)
            (_order, _orderAt) = (new Prng(((ulong)run.Script.Seed << 40) ^ (ulong)run.Now), run.Now);
        return _order;
    }

    private long NextDelay() => Order().Between(1, Order().Percent(90) ? 20 : Simulation.Schedule.Millisecond);
}
