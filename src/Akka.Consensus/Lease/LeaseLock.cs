using Akka.Actor;
using Akka.Consensus.Clustering.Joining;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Names;
using Akka.Coordination;

namespace Akka.Consensus.Lease;

/// <summary>Asks for the lock of one lease until it is granted or refused, or the time is up. One call at a time.</summary>
/// <param name="system">The ActorSystem whose locks are used.</param>
/// <param name="lease">The name of the lease.</param>
/// <param name="uniqueName">See <see cref="LeaseOwner.UniqueName"/>.</param>
/// <param name="limit">How long to retry.</param>
internal sealed class LeaseLock(ActorSystem system, string lease, string? uniqueName, TimeSpan limit)
{
    private static readonly LockOptions Standby = new() { IsStandby = true };

    // A member with another downing provider has no unique name, and takes only the first lock, exclusively. Holding that lock in shared
    // mode excludes such a member, but no other role. Otherwise a singleton could run twice while a cluster changes to our provider.
    private readonly Acquire _request = uniqueName is null
        ? new(LockOf(system, lease), Waits: false)
        : new(LockOf(system, lease), Waits: false) { Mode = LockMode.Shared, Others = [new(LockOf(system, uniqueName))] };

    private AcquireFailure? _lastFailure;

    // An earlier request got no answer. It may still be granted, and is then released; until then it is in the way of the next one.
    private bool _isUnanswered;

    private string Name => _request.Name;

    /// <summary>Acquires the lock.</summary>
    /// <param name="before">A release that must complete first. Otherwise this process would still hold the lock and be refused.</param>
    /// <param name="owner">The actor that asks; null if it is no actor.</param>
    /// <returns>Null if another owner holds the lock.</returns>
    /// <exception cref="LeaseException">It is unknown whether another owner holds the lock. Nothing is held, or it is being
    /// released.</exception>
    public async Task<LockHandle?> AcquireAsync(Task before, LeaseOwner? owner)
    {
        using var timeout = new CancellationTokenSource(limit);
        _lastFailure = null;
        try
        {
            await before.WaitAsync(timeout.Token).ConfigureAwait(false);
            var client = await ClientAsync(timeout.Token).ConfigureAwait(false);
            var isOfCluster = owner is { IsShard: true } or { IsSingletonManager: true };
            if (isOfCluster)
                await JoinCheck.Of(system).Passed.WaitAsync(timeout.Token).ConfigureAwait(false);
            var granted = await AskAsync(client, queues: owner is { HasNoMargin: true }, timeout.Token).ConfigureAwait(false);
            if (granted is null && isOfCluster)
                _ = RefusedLeases.Of(system).AddAsync(owner!, _request, client.Settings.Core.SessionTimeToLive);
            return granted;
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            var why = _lastFailure is { } failure ? $" (last: {failure})" : "";
            throw new LeaseTimeoutException($"The cluster did not confirm within {Durations.Text(limit)} whether '{Name}' is free{why}.");
        }
        catch (Exception failure) when (failure is not LeaseException)
        {
            throw new LeaseException($"'{Name}' cannot be requested: {failure.Message}", failure);
        }
    }

    private static string LockOf(ActorSystem system, string lease) => LeaseName.ToLock(ClusterName.OfLease(system, lease));

    /// <summary>Gets the client on another thread: the first use starts it, and on a voter this opens the journal, which blocks.</summary>
    private Task<SessionClient> ClientAsync(CancellationToken timeout) =>
        Task.Run(() => system.WithExtension<ReplicatedLocks, ReplicatedLocksProvider>().Client, CancellationToken.None).WaitAsync(timeout);

    /// <summary>
    /// In a hand-over, the successor asks while the release is still on its way. It queues for the lock, because Akka would retry a refusal
    /// only after <c>lease-retry-interval</c>.
    /// </summary>
    private async Task<LockHandle?> AskAsync(SessionClient client, bool queues, CancellationToken timeout)
    {
        while (true)
        {
            if (queues || !LeaseGate.Of(system).IsOpen)
                await LeaseGate.Of(system).WaitForMemberLockAsync(timeout).ConfigureAwait(false);
            var mayBlockItself = _isUnanswered && await client.HasUnfinishedAsync(Name).WaitAsync(timeout).ConfigureAwait(false);
            _isUnanswered = true;
            var answer = await client.AcquireAsync(_request with { Waits = queues }, queues ? Standby : LockOptions.Default,
                queues ? limit / 4 : null, queued: null, timeout).ConfigureAwait(false);
            switch (answer)
            {
                // A waiter moves on to the next session, in which this member may not be admitted.
                case { Handle: { } early } when !LeaseGate.Of(system).IsOpen:
                    await early.ReleaseAsync(timeout).ConfigureAwait(false);
                    break;
                case { Handle: { State: not LockState.Lost } granted }:
                    _isUnanswered = mayBlockItself;
                    return granted;
                case { Failure.Reason: AcquireFailure.Denied or AcquireFailure.TimedOut } when !mayBlockItself:
                    _isUnanswered = false;
                    return null;
                case { Failure.Reason: AcquireFailure.Closed }:
                    throw new LeaseException(
                        $"'{Name}' cannot be acquired, because the client has been closed or its ActorSystem has terminated.");
            }

            _lastFailure = answer.Failure?.Reason ?? AcquireFailure.SessionLost;
            await Task.Delay(client.Settings.Core.MinBackoff, timeout).ConfigureAwait(false);
        }
    }
}
