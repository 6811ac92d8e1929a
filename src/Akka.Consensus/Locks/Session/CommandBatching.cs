using Akka.Event;

namespace Akka.Consensus.Locks.Session;

/// <summary>
/// Decides when a client's commands wait, so that they leave together: a message costs the voters far more than one more command in it.
/// A single caller never waits, and nobody waits beyond the client's next answer or tick. Not thread-safe: used by one shell.
/// </summary>
internal sealed class CommandBatching(ClientRuntime runtime)
{
    // With so many messages unanswered, further commands wait (Nagle, RFC 896).
    private const int MaxUnanswered = 2;

    private int _unanswered;
    private int _resuming;
    private bool _isPoolLate;

    /// <summary>Whether a new command should wait for others.</summary>
    public bool ShouldWait => _unanswered >= MaxUnanswered || (_resuming > 0 && !_isPoolLate);

    /// <summary>A message with commands was sent.</summary>
    public void OnSent() => _unanswered++;

    /// <summary>A voter has answered.</summary>
    public void OnAnswered() => _unanswered = 0;

    /// <summary>
    /// Callers were given their results. They resume in the thread pool, and many send their next command at once. If they are several,
    /// commands wait until the shell gets <see cref="CallersResumed"/>, which is queued in the pool behind them.
    /// </summary>
    public void OnCompleted(int callers, Action<object> post)
    {
        if (callers < 2 || _isPoolLate)
            return;
        _resuming++;
        PostAfterCallers(post);
    }

    /// <summary>The shell has got <see cref="CallersResumed"/>, possibly from before its restart.</summary>
    public void OnResumed()
    {
        _resuming = Math.Max(0, _resuming - 1);
        _isPoolLate &= _resuming > 0;
    }

    /// <summary>The application may have exhausted the pool. Then nothing waits for it until it has caught up.</summary>
    public void OnTick() => _isPoolLate = _resuming > 0;

    // A method of its own, so that a single caller allocates no closure.
    private void PostAfterCallers(Action<object> post) => runtime.RunAfterCallers(() => post(CallersResumed.Instance));
}

/// <summary>The callers that got their results together have had their turn in the thread pool.</summary>
internal sealed class CallersResumed : IDeadLetterSuppression
{
    public static CallersResumed Instance { get; } = new();
}
