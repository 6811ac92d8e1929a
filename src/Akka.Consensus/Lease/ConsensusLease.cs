using Akka.Actor;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Names;
using Akka.Coordination;

namespace Akka.Consensus.Lease;

/// <summary>
/// A lease of Akka.Coordination that is a replicated lock, for Cluster Singleton, Cluster Sharding and the downing strategy
/// <c>lease-majority</c>. Configured at <c>akka.coordination.lease.consensus</c>. Thread-safe.
/// </summary>
/// <remarks>
/// The holder is this object, through its client's session, not every process with the same owner name. A process that restarts at the same
/// address therefore waits until the old process's session has expired.
/// </remarks>
public sealed class ConsensusLease : Coordination.Lease
{
    /// <summary>
    /// The prefix of the name of a lease's lock. <see cref="IReplicatedLocks.Get"/> rejects such names, so no lock of an application is the
    /// lock of a lease.
    /// </summary>
    public const string LockNamePrefix = LeaseName.Prefix;

    private static readonly TimeSpan GrantDelivery = TimeSpan.FromMilliseconds(300);

    private readonly object _gate = new();
    private readonly ExtendedActorSystem _system;
    private readonly string _lockName;
    private readonly LeaseLock _lock;
    private LeaseGrant? _grant;
    private LeaseAttempt? _attempt;
    private Task _ending = Task.CompletedTask;
    private volatile LockHandle? _lastHandle;
    private volatile IActorRef? _owner;

    /// <summary>Called by Akka's <see cref="LeaseProvider"/>. Sends nothing and starts nothing: the first acquire does.</summary>
    /// <exception cref="ArgumentException">The lease's name is empty or too long.</exception>
    /// <exception cref="ConsensusConfigurationException"><c>heartbeat-timeout</c> is shorter than <c>akka.consensus.client.session-ttl</c>,
    /// for which the lease of a crashed node stays held; or <c>lease-operation-timeout</c> is not positive, or longer than a
    /// day.</exception>
    public ConsensusLease(LeaseSettings settings, ExtendedActorSystem system)
        : base(settings)
    {
        _system = system;
        _lockName = LeaseName.ToLock(settings.LeaseName);
        _lock = new LeaseLock(system, _lockName, settings.TimeoutSettings.OperationTimeout);
        var timeToLive = system.Settings.Config.WithFallback(Consensus.DefaultConfig()).GetDuration("akka.consensus.client.session-ttl");
        if (settings.TimeoutSettings.OperationTimeout <= TimeSpan.Zero || settings.TimeoutSettings.OperationTimeout > Durations.Day)
        {
            throw new ConsensusConfigurationException(
                $"The lease '{settings.LeaseName}' has a lease-operation-timeout of {settings.TimeoutSettings.OperationTimeout}. "
                + "It must be greater than zero and at most one day.");
        }

        if (settings.TimeoutSettings.HeartbeatTimeout < timeToLive)
        {
            throw new ConsensusConfigurationException(
                $"The lease '{settings.LeaseName}' has a heartbeat-timeout of {Durations.Text(settings.TimeoutSettings.HeartbeatTimeout)}, "
                + $"but the lease of a crashed node is held for {Durations.Text(timeToLive)}. "
                + "Lower akka.consensus.client.session-ttl, or raise heartbeat-timeout.");
        }
    }

    /// <summary>
    /// The fencing token of the present grant, with which a resource can reject a former holder. Null unless the lease is certainly held.
    /// </summary>
    public FencingToken? Token => Volatile.Read(ref _grant) is { IsHeld: true } held ? held.Handle.Token : null;

    /// <inheritdoc cref="Acquire(Action{Exception})"/>
    public override Task<bool> Acquire() => Acquire(null);

    /// <summary>Acquires the lease if it is free. If this object already holds it, returns true immediately.</summary>
    /// <param name="leaseLostCallback">Called when the lease is lost: at the client's own deadline, or when its session has expired or was
    /// closed. If that happens within about a second of the grant, it is called a second time, unless the caller has acquired or released
    /// since. Not called after a release. Null keeps the callback of an earlier acquire.</param>
    /// <returns>False if another holder has the lease, or if it was released meanwhile. Completes within
    /// <c>lease-operation-timeout</c>.</returns>
    /// <exception cref="LeaseTimeoutException">The cluster did not answer within the timeout, despite retries. If it grants the lease
    /// later, the lease is released.</exception>
    /// <exception cref="LeaseException">The locks cannot be used: they are misconfigured, or closed.</exception>
    public override Task<bool> Acquire(Action<Exception>? leaseLostCallback)
    {
        if (ActorCell.GetCurrentSelfOrNoSender() is { } caller)
            LeaseOwners.Of(_system).Add(_owner = caller, () => _lastHandle?.Token);
        lock (_gate)
        {
            if (_grant?.TryTell(leaseLostCallback) == true)
                return Task.FromResult(true);
            if (_attempt is not { IsWanted: true } attempt)
            {
                var before = _ending;
                _attempt = attempt = new LeaseAttempt();
                attempt.Ended = Task.Run(() => RunAsync(attempt, before));
            }

            attempt.OnLost = leaseLostCallback ?? attempt.OnLost;
            return attempt.Result.Task;
        }
    }

    /// <summary>Releases the lease. Further calls have no effect. Needs no thread of the caller's dispatcher.</summary>
    /// <returns>True if this object certainly does not hold the lease. False if the cluster did not confirm it within
    /// <c>lease-operation-timeout</c>; the client keeps sending the request, and <see cref="CheckLease"/> is false already. A stopping
    /// shard gets true without waiting for the confirmation.</returns>
    public override Task<bool> Release()
    {
        var users = LeaseOwners.Of(_system).WhenStoppedAsync(_owner);
        lock (_gate)
        {
            if (_attempt is { IsWanted: true } running)
            {
                running.IsWanted = false;
                _ending = running.Ended;
            }
            else if (_grant?.TryRelease() == true)
            {
                _ending = users.IsCompleted ? _grant.Handle.ReleaseAsync() : ReleaseAfterAsync(users, _grant.Handle);
            }

            // A shard blocks a pool thread in its PostStop until this completes. Hundreds of them would leave no thread for the answers.
            return LeaseOwners.IsShard(ActorCell.GetCurrentSelfOrNoSender()) ? Task.FromResult(true) : ConfirmAsync(_ending);
        }
    }

    /// <summary>Whether the lease is certainly held, by the client's own deadline. Sends no request.</summary>
    public override bool CheckLease() => Volatile.Read(ref _grant) is { IsHeld: true };

    private static async Task ReleaseAfterAsync(Task users, LockHandle handle)
    {
        await users.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await handle.ReleaseAsync().ConfigureAwait(false);
    }

    private async Task RunAsync(LeaseAttempt attempt, Task before)
    {
        try
        {
            var handle = await _lock.AcquireAsync(before).ConfigureAwait(false);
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
    /// A grant reaches the caller through the thread pool, and a loss does not. So the loss can arrive first. Akka's singleton manager
    /// then ignores it, and runs without the lease. Such a loss is reported again after the pool has had time for the grant.
    /// </summary>
    private async Task WatchAsync(LeaseGrant grant)
    {
        grant.Watch(new LeaseTimeoutException(Lost),
            failure => _system.ConsensusLog().Error(failure, "The callback for the loss of {0} failed.", _lockName));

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
            var grant = granted is null ? null : new LeaseGrant(granted, attempt.OnLost);
            _lastHandle = granted ?? _lastHandle;
            Volatile.Write(ref _grant, grant);
            return grant;
        }
    }

    private string Lost =>
        $"The lease '{Settings.LeaseName}' was lost, and may be granted to another owner. "
        + "The client's session was closed, or was not renewed within its time to live.";

    private async Task<bool> ConfirmAsync(Task ending)
    {
        await ending.WaitAsync(Settings.TimeoutSettings.OperationTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return ending.IsCompletedSuccessfully;
    }
}
