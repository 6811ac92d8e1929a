using Akka.Actor;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Core.Locks;
using Akka.Coordination;

namespace Akka.Consensus.Lease;

/// <summary>The acquires, grants and releases of one holder of a <see cref="ConsensusLease"/>. Thread-safe.</summary>
/// <param name="system">The ActorSystem whose locks are used.</param>
/// <param name="settings">The lease's settings.</param>
/// <param name="uniqueName">See <see cref="LeaseOwner.UniqueName"/>.</param>
internal sealed class LeaseHolder(ActorSystem system, LeaseSettings settings, string? uniqueName)
{
    private static readonly TimeSpan GrantDelivery = TimeSpan.FromMilliseconds(300);

    private readonly Lock _gate = new();
    private readonly LeaseLock _lock = new(system, settings.LeaseName, uniqueName, settings.TimeoutSettings.OperationTimeout);
    private LeaseGrant? _grant;
    private LeaseAttempt? _attempt;
    private Task _ending = Task.CompletedTask;
    private volatile LeaseOwner? _owner;

    /// <inheritdoc cref="ConsensusLease.Token"/>
    public FencingToken? Token => Volatile.Read(ref _grant) is { IsHeld: true } held ? held.Handle.Token : null;

    /// <param name="caller">The actor that asks; null if it is no actor.</param>
    /// <param name="onLost">The callback for a loss.</param>
    /// <param name="repeats">Whether only Akka's own singleton manager or shard sees the result.</param>
    public Task<bool> Acquire(LeaseOwner? caller, Action<Exception>? onLost, bool repeats)
    {
        lock (_gate)
        {
            _owner = caller ?? _owner;
            var isUnreleased = _grant is { HasReacted: false };
            if (_grant?.TryTell(onLost) == true)
            {
                _owner?.EndWaiting(_grant.Handle);
                return Task.FromResult(true);
            }

            // If its singleton has stopped before a loss, Akka's manager asks again first, and releases afterwards. A grant between those
            // calls would be released, but the manager would still start the singleton. After a refusal, it asks again.
            if (isUnreleased && caller is { IsSingletonManager: true })
                return Task.FromResult(false);

            _owner?.BeginWaiting();
            if (_attempt is not { IsWanted: true } attempt)
            {
                // An attempt whose actor has stopped may still be granted, and is then released.
                if (_attempt?.Abandoned.TrySetResult() == true)
                    _ending = _attempt.Ended;
                var before = _ending;
                _attempt = attempt = new LeaseAttempt { RepeatsFor = repeats ? caller : null };
                attempt.Ended = Task.Run(() => RunAsync(attempt, before));
            }

            attempt.OnLost = onLost ?? attempt.OnLost;
            return attempt.Result.Task;
        }
    }

    public Task<bool> Release(LeaseOwner? caller)
    {
        var users = _owner?.WhenStoppedAsync() ?? Task.CompletedTask;
        lock (_gate)
        {
            _owner?.EndWaiting(granted: null);
            if (_attempt?.Abandoned.TrySetResult() == true)
                _ending = _attempt.Ended;
            else if (_grant?.TryRelease() == true)
                _ending = users.IsCompleted ? _grant.Handle.ReleaseAsync() : ReleaseAfterAsync(users, _grant.Handle);

            // A shard blocks a pool thread in its PostStop until this completes. Hundreds of them would leave no thread for the answers.
            return caller is { IsShard: true } ? Task.FromResult(true) : ConfirmAsync(users, _ending);
        }
    }

    private static async Task ReleaseAfterAsync(Task users, LockHandle handle)
    {
        await users.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await handle.ReleaseAsync().ConfigureAwait(false);
    }

    private async Task RunAsync(LeaseAttempt attempt, Task before)
    {
        try
        {
            var asked = attempt.RepeatsFor is { } owner ? KeepAskingAsync(attempt, owner, before) : _lock.AcquireAsync(before, _owner);
            var handle = await asked.ConfigureAwait(false);
            var grant = End(attempt, handle);
            attempt.Result.SetResult(grant is not null);
            if (grant is not null)
                _ = WatchAsync(grant);
            else if (handle is not null)
                await handle.ReleaseAsync().ConfigureAwait(false);
        }
        catch (LeaseException failure)
        {
            End(attempt, null);
            attempt.Result.SetException(failure);
        }
    }

    /// <summary>
    /// Akka logs an error for each timeout, and a shard also for each refusal. Then it asks again. With a thousand shards, that buries
    /// the log. So this asks again in Akka's place, after the same pause. <see cref="RefusedLeases"/> reports refusals that last.
    /// </summary>
    private async Task<LockHandle?> KeepAskingAsync(LeaseAttempt attempt, LeaseOwner owner, Task before)
    {
        while (attempt.IsWanted)
        {
            try
            {
                var handle = await _lock.AcquireAsync(before, owner).ConfigureAwait(false);
                if (handle is not null || !owner.IsShard)
                    return handle;
            }
            catch (LeaseTimeoutException timeout)
            {
                if (attempt.IsWanted)
                    LogWait(owner, timeout);
            }

            await attempt.Abandoned.Task.WaitAsync(owner.Usage!.LeaseRetryInterval).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // The next attempt waits only for this one, which may have been abandoned before it has asked.
        await before.WaitAsync(settings.TimeoutSettings.OperationTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return null;
    }

    private void LogWait(LeaseOwner owner, LeaseTimeoutException timeout)
    {
        if (!LogLimit.Of(system).TryPass("lease without a response", subject: ""))
            return;
        var waiting = LeaseOwners.Of(system).All.Count(other => other is { Usage: not null, HasStopped: false, WaitingSince: not null });
        system.ConsensusLog().Error("{0} cannot start, and keeps asking for its lease. {1} Singletons and shards that wait in this "
            + "process: {2}. Check the quorum with `akka-consensus status`. If there is one, see this log for why the member is not "
            + "admitted to the cluster.",
            owner.Actor.Path.ToStringWithoutAddress(), timeout.Message, waiting);
    }

    /// <summary>
    /// A grant reaches the caller through the thread pool, and a loss does not. So the loss can arrive first. Akka's singleton manager
    /// then ignores it, and runs without the lease. Such a loss is reported again after the pool has had time for the grant.
    /// </summary>
    private async Task WatchAsync(LeaseGrant grant)
    {
        grant.Watch(new LeaseTimeoutException(Lost),
            failure => system.ConsensusLog().Error(failure, "The callback for the loss of {0} failed.", settings.LeaseName));

        // Each wait ends with a turn in the pool's queue. There are several because a pause of the process may use up one.
        for (var i = 0; i < 3; i++)
            await Task.Delay(GrantDelivery).ConfigureAwait(false);
        grant.RepeatUnansweredLoss();
    }

    /// <summary>Ends the attempt.</summary>
    /// <returns>The grant that begins; null if there is none, or if it is no longer wanted.</returns>
    private LeaseGrant? End(LeaseAttempt attempt, LockHandle? granted)
    {
        lock (_gate)
        {
            if (_attempt == attempt)
                _attempt = null;
            if (!attempt.IsWanted)
                return null;
            var grant = granted is null ? null : new LeaseGrant(granted, attempt.OnLost) { StopUsers = () => _owner?.StopUsers(granted) };
            if (granted is not null)
                _owner?.EndWaiting(granted);
            Volatile.Write(ref _grant, grant);
            return grant;
        }
    }

    private string Lost =>
        $"The lease '{settings.LeaseName}' was lost, and may be granted to another owner. "
        + "The client's session was closed, or was not renewed within its time to live.";

    private async Task<bool> ConfirmAsync(Task users, Task ending)
    {
        // A singleton that is slow to stop is no failure of the release.
        await users.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ending.WaitAsync(settings.TimeoutSettings.OperationTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return ending.IsCompletedSuccessfully;
    }
}
