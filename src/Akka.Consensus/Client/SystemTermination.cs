namespace Akka.Consensus.Client;

/// <summary>
/// Ends waits for an actor's answer when its ActorSystem terminates, because a terminated actor never answers. Thread-safe.
/// </summary>
internal sealed class SystemTermination
{
    private readonly Task _ended;

    // Waits register here, not with the task: a task searches a list of all its continuations to remove one.
    private readonly CancellationToken _terminated;

    /// <param name="ended">Completes when the ActorSystem has terminated.</param>
    public SystemTermination(Task ended)
    {
        var terminated = new CancellationTokenSource();
        (_ended, _terminated) = (ended, terminated.Token);
        ended.ContinueWith(_ => terminated.Cancel(), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
    }

    /// <summary>Whether the ActorSystem has terminated.</summary>
    public bool IsTerminated => _ended.IsCompleted;

    /// <summary>Thrown to callers after the termination.</summary>
    public static ObjectDisposedException Failure =>
        new(nameof(IReplicatedLocks), "The client has been closed, or its ActorSystem has terminated.");

    /// <summary>Thrown to callers whose requests were lost when the client's actor failed and restarted.</summary>
    public static ConsensusUnavailableException Restart =>
        new("The client of this process failed and restarted. The request may have been executed. Try again.");

    /// <summary>For callers that would otherwise try again without end.</summary>
    /// <exception cref="ObjectDisposedException">The ActorSystem has terminated.</exception>
    public void ThrowIfTerminated()
    {
        if (IsTerminated)
            throw Failure;
    }

    /// <summary>Waits for an answer.</summary>
    /// <exception cref="ObjectDisposedException">The ActorSystem terminated before the answer arrived.</exception>
    public async Task<T> WaitUnlessTerminatedAsync<T>(Task<T> answer)
    {
        await WaitUnlessTerminatedAsync((Task)answer).ConfigureAwait(false);
        return answer.IsCompleted ? await answer.ConfigureAwait(false) : throw Failure;
    }

    /// <summary>Inside a <see cref="BlockingCall"/>, blocks until an answer arrives or the ActorSystem terminates.</summary>
    /// <returns>False if the limit expired first.</returns>
    public bool WaitFor(Task answer, TimeSpan? limit = null) => BlockingCall.WaitFor(answer, _ended, limit);

    /// <summary>Waits until the task has completed or the ActorSystem has terminated.</summary>
    public async Task WaitUnlessTerminatedAsync(Task done)
    {
        WaitFor(done);
        if (!IsTerminated)
            await done.WaitAsync(_terminated).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (done.IsCompleted)
            await done.ConfigureAwait(false);
    }
}
