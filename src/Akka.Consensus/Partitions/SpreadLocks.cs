using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Partitions;
using Akka.Consensus.Locks;
using Akka.Consensus.Names;

namespace Akka.Consensus.Partitions;

/// <summary>Runs work while this process holds a lock, and passes the lock on if another replica has too few. Thread-safe.</summary>
internal sealed class SpreadLocks : ISpreadWorker
{
    // The value of each request that takes part. A lock stays where it is while anybody else holds it or waits for it: a replica of 2.0
    // would not make way, and the application's own waiter may be unable to take it, as in GetAll.
    private const string Marker = "akka.consensus.worker";

    // A worker that throws right away should not join the feed for each attempt.
    private static readonly TimeSpan FollowAfter = TimeSpan.FromMilliseconds(500);

    private readonly ReplicatedLocks _locks;
    private readonly string _name;
    private readonly Lock _gate = new();

    // Ends the present request; null while the work runs, and once the request is being ended.
    private CancellationTokenSource? _waiting;

    // Asks the running work to return; null while none runs, and once it was asked.
    private CancellationTokenSource? _holding;

    private SpreadLocks(ReplicatedLocks locks, string name) => (_locks, _name) = (locks, name);

    /// <summary>Like <see cref="WhileHeldExtensions.RunWhileHeldAsync"/>, but the locks are spread evenly over the replicas.</summary>
    /// <param name="locks">The locks. With an application's substitute for them, nothing moves.</param>
    /// <param name="lockName">A valid name. It may be reserved. The locks of each reserved prefix are also spread among themselves.</param>
    /// <param name="work">Called once for each grant. Its first token is cancelled when the lock is lost or the caller stops. The second
    /// asks it to return when it can, so that the lock moves. This process then queues again.</param>
    /// <param name="stop">Stops the waiting and the work.</param>
    /// <returns>Completes when the work has returned unasked. An exception of the work releases the lock, and ends the call.</returns>
    public static Task RunAsync(IReplicatedLocks locks, string lockName, Func<LockHandle, CancellationToken, CancellationToken, Task> work,
        CancellationToken stop) => locks is ReplicatedLocks own
        ? new SpreadLocks(own, lockName).RunAsync(work, stop)
        : locks.Get(lockName).RunWhileHeldAsync((held, ended) => work(held, ended, CancellationToken.None), stop);

    public void StepBack(bool isHolder)
    {
        CancellationTokenSource? source;
        lock (_gate)
            source = isHolder ? Interlocked.Exchange(ref _holding, null) : Interlocked.Exchange(ref _waiting, null);
        if (source is not null)
            _ = CancelAsync(source);
    }

    private async Task RunAsync(Func<LockHandle, CancellationToken, CancellationToken, Task> work, CancellationToken stop)
    {
        using var unfollow = new CancellationTokenSource();
        var following = FollowAsync(unfollow.Token);
        try
        {
            while (await QueueAsync(work, stop).ConfigureAwait(false))
                stop.ThrowIfCancellationRequested();
        }
        finally
        {
            await unfollow.CancelAsync().ConfigureAwait(false);
            await following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <returns>Whether the process has stepped back, and must queue again.</returns>
    private async Task<bool> QueueAsync(Func<LockHandle, CancellationToken, CancellationToken, Task> work, CancellationToken stop)
    {
        var (waiting, hasSteppedBack) = (new CancellationTokenSource(), false);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(waiting.Token, stop);
        lock (_gate)
            _waiting = waiting;
        try
        {
            await new ReplicatedLock(new Acquire(_name, Waits: true), new LockOptions { Value = Marker }, _locks.Client).RunWhileHeldAsync(
                async (held, lost) => hasSteppedBack = await HoldAsync(moving => work(held, lost, moving)).ConfigureAwait(false),
                ended.Token).ConfigureAwait(false);
            return hasSteppedBack;
        }
        catch (OperationCanceledException) when (waiting.IsCancellationRequested && !stop.IsCancellationRequested)
        {
            return true;
        }
    }

    /// <returns>Whether the process has stepped back.</returns>
    private async Task<bool> HoldAsync(Func<CancellationToken, Task> work)
    {
        CancellationTokenSource? waiting;
        var holding = new CancellationTokenSource();
        lock (_gate)
        {
            // The grant has overtaken a step back, which is about to cancel the work.
            if (_waiting is null)
                return true;
            (waiting, _waiting, _holding) = (_waiting, null, holding);
        }

        try
        {
            await work(holding.Token).ConfigureAwait(false);
            return holding.IsCancellationRequested;
        }
        catch (Exception ending) when (holding.IsCancellationRequested)
        {
            // Some clients report a cancellation with an exception of their own. As a failure, it would reset the pause between moves.
            if (ending is not OperationCanceledException)
                _locks.Client.Log.Info("The work under '{0}' threw {1} when it was asked to move.", _name, ending.GetType().Name);
            return true;
        }
        finally
        {
            lock (_gate)
                (_waiting, _holding) = (waiting, null);
        }
    }

    private async Task CancelAsync(CancellationTokenSource source)
    {
        try
        {
            await source.CancelAsync().ConfigureAwait(false);
        }
        catch (AggregateException ofCallbacks)
        {
            _locks.Client.Log.Error(ofCallbacks, "A callback on the move of '{0}' failed: {1}", _name, ofCallbacks.Message);
        }
    }

    private async Task FollowAsync(CancellationToken stop)
    {
        var workers = ProcessWorkers.Of(_locks);
        var (balancer, reader) = (workers.Balancer, workers.Reader);
        try
        {
            balancer.Changed(this);
            await _locks.Client.Runtime.DelayAsync(FollowAfter, stop).ConfigureAwait(false);
            await reader.FollowAsync(_name, async () =>
            {
                balancer.Changed(this);
                var queue = await reader.AskAsync<QueueQueryAnswer>(id => new QueueQuery(default, id, _name, IsLinearizable: true), stop)
                    .ConfigureAwait(false);
                balancer.See(this, LineOf(queue));
                return queue.Applied;
            }, stop).ConfigureAwait(false);
        }
        finally
        {
            balancer.Remove(this);
        }
    }

    private Line? LineOf(QueueQueryAnswer queue)
    {
        List<ClaimView> claims = [.. queue.Holders.Concat(queue.Waiters).Select(one => one.Claim)];
        return queue.Waiters.Count == queue.Waiting && claims.TrueForAll(claim => claim.Value == Marker)
            ? new Line(_name, LockNames.ReservedPrefixOf(_name) ?? "", [.. claims.Select(claim => claim.Owner.Session)], queue.Holding)
            : null;
    }
}
