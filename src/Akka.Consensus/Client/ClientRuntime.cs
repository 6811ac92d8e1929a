using Akka.Consensus.Core;
using Akka.Consensus.Threads;

namespace Akka.Consensus;

/// <summary>
/// The clock, timers, threads and randomness of a client. The client takes them from nowhere else, so that the TestKit can run it in
/// virtual time. Thread-safe.
/// </summary>
internal class ClientRuntime
{
    /// <summary>Those of this process.</summary>
    public static ClientRuntime Real { get; } = new();

    /// <summary>The monotonic clock.</summary>
    public virtual TimeSpan Now => TimerThread.Now;

    /// <summary>For timeouts.</summary>
    public virtual TimeProvider Time => TimeProvider.System;

    /// <summary>How the tasks of calls complete. The application's code must not run on the client's thread.</summary>
    public virtual TaskCreationOptions Completion => TaskCreationOptions.RunContinuationsAsynchronously;

    public virtual Random Random => Random.Shared;

    /// <inheritdoc cref="ClientName.New"/>
    public virtual (ClientId Name, ClientSecret Secret) NewName() => ClientName.New();

    /// <summary>Calls an action after a delay, without the thread pool.</summary>
    public virtual void SetDeadline(TimeSpan delay, Action action, Func<bool> isCancelled) =>
        OwnThreads.Deadlines.Set(delay, action, isCancelled: isCancelled);

    /// <summary>Runs the application's callbacks, without the thread pool. The action must not throw.</summary>
    public virtual void RunCallbacks(Action action) => OwnThreads.Callbacks.Add(action);

    /// <summary>Runs an action after the callers whose tasks have completed so far.</summary>
    public virtual void RunAfterCallers(Action action) =>
        ThreadPool.UnsafeQueueUserWorkItem(static action => action(), action, preferLocal: false);

    /// <summary>Completes a task from within a call of the application.</summary>
    public virtual void Complete(TaskCompletionSource source) => source.TrySetResult();

    /// <summary>Calls an action when the application cancels.</summary>
    public virtual CancellationTokenRegistration OnCancel(Action action, CancellationToken token) => token.Register(action);

    public virtual Task WaitAsync(Task task, CancellationToken token) => task.WaitAsync(token);

    public virtual Task DelayAsync(TimeSpan delay, CancellationToken token) => Task.Delay(delay, token);

    /// <summary>Calls work of the application.</summary>
    public virtual Task CallAsync(Func<Task> work) => work();
}
