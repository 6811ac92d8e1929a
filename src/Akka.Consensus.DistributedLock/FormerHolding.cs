using System.Diagnostics;
using Akka.Consensus.Client;
using Medallion.Threading;

namespace Akka.Consensus.DistributedLock;

/// <summary>The former provider's locks of one acquire. They are always taken before ours, so the two cannot deadlock.</summary>
/// <param name="timeout">Limits the waits for these locks and for ours together; null for no limit.</param>
internal sealed class FormerHolding(TimeSpan? timeout)
{
    private readonly long _begunAt = Stopwatch.GetTimestamp();
    private readonly Stack<IDistributedSynchronizationHandle> _held = new();
    private readonly Lock _gate = new();
    private CancellationTokenSource? _lost;

    /// <summary>What is left of the timeout. With zero, a lock is still tried once.</summary>
    public TimeSpan Remaining => timeout is not { } limit || limit == Timeout.InfiniteTimeSpan ? Timeout.InfiniteTimeSpan
        : TimeSpan.FromTicks(Math.Max(0, (limit - Stopwatch.GetElapsedTime(_begunAt)).Ticks));

    /// <returns>False if another owner has held one of the locks until the timeout. Release the others then, and after a failure.</returns>
    public async ValueTask<bool> TryAcquireAsync(FormerLock[] locks, CancellationToken cancellationToken)
    {
        foreach (var each in locks)
        {
            // A blocking call must not depend on the thread pool.
            var handle = BlockingCall.IsOn ? each.Try(Remaining, cancellationToken)
                : await each.TryAsync(Remaining, cancellationToken).ConfigureAwait(false);
            if (handle is null)
                return false;
            _held.Push(handle);
        }

        return true;
    }

    /// <summary>A token for the loss of our lock or of any of these. Most providers watch a lock only after this call.</summary>
    public CancellationToken LostWith(CancellationToken ours)
    {
        lock (_gate)
        {
            return ours.IsCancellationRequested ? ours
                : (_lost ??= CancellationTokenSource.CreateLinkedTokenSource([ours, .. _held.Select(held => held.HandleLostToken)])).Token;
        }
    }

    /// <summary>Releases each lock, even if another release fails. Like the former provider, it then throws.</summary>
    public async ValueTask ReleaseAsync()
    {
        if (TakeLatest() is not { } handle)
            return;
        try
        {
            if (BlockingCall.IsOn)
                handle.Dispose();
            else
                await handle.DisposeAsync().ConfigureAwait(false);
        }
        finally
        {
            await ReleaseAsync().ConfigureAwait(false);
        }
    }

    private IDistributedSynchronizationHandle? TakeLatest()
    {
        lock (_gate)
        {
            _lost?.Dispose();
            _lost = null;
            return _held.TryPop(out var handle) ? handle : null;
        }
    }
}
