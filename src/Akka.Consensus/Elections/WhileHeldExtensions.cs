using Akka.Consensus.Elections;
using Akka.Consensus.Fencing;
using Akka.Consensus.Locks;

namespace Akka.Consensus;

/// <summary>Runs work while this process holds a lock or leads, and again after each loss.</summary>
public static class WhileHeldExtensions
{
    private static readonly TimeSpan FirstDelay = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LongestDelay = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Acquires the lock and runs the work. If the lock is lost, cancels the work, waits for it to stop, and queues again. Outages and
    /// overload are retried with a back-off. The lock is released only after the work has stopped.
    /// </summary>
    /// <remarks>
    /// An exception of the work ends the call, unless the lock was lost or the exception is a <see cref="StaleTokenException"/>. A lock
    /// with a <see cref="LockOptions.Owner"/> cannot queue again, because an owner that has lost a lock can acquire no more.
    /// </remarks>
    /// <param name="replicatedLock">The lock.</param>
    /// <param name="work">Called once for each grant. Its token is cancelled when the lock is lost or the caller stops.</param>
    /// <param name="cancellationToken">Stops the waiting and the work.</param>
    /// <returns>Completes when the work has returned without a loss of the lock.</returns>
    /// <exception cref="OperationCanceledException">The caller cancelled. The work has stopped, and the lock is released.</exception>
    /// <exception cref="ObjectDisposedException">The client was closed, or the ActorSystem has terminated.</exception>
    public static Task RunWhileHeldAsync(this IReplicatedLock replicatedLock, Func<LockHandle, CancellationToken, Task> work,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(replicatedLock);
        ArgumentNullException.ThrowIfNull(work);
        var standby = (replicatedLock as ReplicatedLock)?.AsStandby() ?? replicatedLock;
        return RunAsync(stop => standby.AcquireAsync(timeout: null, stop), held => held, work,
            (replicatedLock as ReplicatedLock)?.Runtime ?? ClientRuntime.Real, cancellationToken);
    }

    /// <summary>
    /// Campaigns and runs the work as the leader. If the leadership is lost, cancels the work, waits for it to stop, and campaigns again.
    /// The rules of <see cref="RunWhileHeldAsync"/> apply.
    /// </summary>
    /// <param name="election">The election.</param>
    /// <param name="value">Data for those who follow this leader, such as its address: at most 1024 characters.</param>
    /// <param name="work">Called once for each term. Its token is cancelled when the leadership is lost or the caller stops.</param>
    /// <param name="cancellationToken">Stops the campaign and the work.</param>
    /// <returns>Completes when the work has returned without a loss of the leadership.</returns>
    /// <exception cref="OperationCanceledException">The caller cancelled. The work has stopped, and the leader has resigned.</exception>
    /// <exception cref="ObjectDisposedException">The client was closed, or the ActorSystem has terminated.</exception>
    public static Task RunWhileLeaderAsync(this IElection election, string value, Func<Leadership, CancellationToken, Task> work,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(election);
        ArgumentNullException.ThrowIfNull(value);
        ArgumentNullException.ThrowIfNull(work);
        return RunAsync(stop => election.CampaignAsync(value, timeout: null, stop), term => term.Handle, work,
            (election as Election)?.Runtime ?? ClientRuntime.Real, cancellationToken);
    }

    private static async Task RunAsync<TGrant>(Func<CancellationToken, Task<TGrant>> acquire, Func<TGrant, LockHandle> handleOf,
        Func<TGrant, CancellationToken, Task> work, ClientRuntime runtime, CancellationToken stop)
        where TGrant : class
    {
        var delay = new RetryDelay(FirstDelay, LongestDelay, runtime.Random);
        var failures = new WorkFailures();
        while (true)
        {
            if (await TryAcquireAsync(acquire, stop).ConfigureAwait(false) is { } grant)
            {
                var held = handleOf(grant);
                var isDone = await WorkAsync(held, ended => work(grant, ended), failures, stop).ConfigureAwait(false);
                stop.ThrowIfCancellationRequested();
                if (isDone)
                    return;

                // A resource that refuses the token of a held lock may refuse the next ones too, so then the delay keeps growing.
                if (held.State == LockState.Lost)
                    delay.Reset();
            }

            await runtime.DelayAsync(delay.Next(), stop).ConfigureAwait(false);
        }
    }

    private static async Task<TGrant?> TryAcquireAsync<TGrant>(Func<CancellationToken, Task<TGrant>> acquire, CancellationToken stop)
        where TGrant : class
    {
        try
        {
            return await acquire(stop).ConfigureAwait(false);
        }
        catch (Exception passing) when (passing is TimeoutException or ConsensusOverloadedException or OutcomeUnknownException)
        {
            return null;
        }
    }

    /// <summary>Runs the work and releases the lock. False if the work must run again.</summary>
    private static async Task<bool> WorkAsync(LockHandle held, Func<CancellationToken, Task> work, WorkFailures failures,
        CancellationToken stop)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(held.Lost, stop);
        try
        {
            ended.Token.ThrowIfCancellationRequested();
            await held.Runtime.CallAsync(() => work(ended.Token)).ConfigureAwait(false);
            return held.State != LockState.Lost;
        }
        catch (OperationCanceledException) when (held.State == LockState.Lost || stop.IsCancellationRequested)
        {
            return false;
        }
        catch (Exception failure) when (held.State == LockState.Lost || failure is StaleTokenException)
        {
            // The resource can know of a newer holder before this process does.
            failures.Report(held, failure);
            return false;
        }
        finally
        {
            await held.DisposeAsync().ConfigureAwait(false);
        }
    }
}
