using Medallion.Threading;

namespace Akka.Consensus.DistributedLock;

/// <summary>The four acquire methods that each DistributedLock interface has, for one lock in one mode. Thread-safe.</summary>
/// <param name="inner">The lock to acquire.</param>
/// <param name="handle">Creates the handle of an acquired lock.</param>
/// <param name="former">The locks of the former provider that must be held too; usually none.</param>
internal class Acquisition<THandle>(IReplicatedLock inner, Func<LockHandle, FormerHolding?, THandle> handle, FormerLock[] former)
    where THandle : class, IDistributedSynchronizationHandle
{
    public string Name => inner.Name;

    public THandle Acquire(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Blocking.Run(() => AcquireAsync(timeout, cancellationToken));

    public THandle? TryAcquire(TimeSpan timeout = default, CancellationToken cancellationToken = default) =>
        Blocking.Run(() => TryAcquireAsync(timeout, cancellationToken));

    public ValueTask<THandle> AcquireAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        Timeouts.Check(timeout);
        return HandleAsync();

        async ValueTask<THandle> HandleAsync() => await TakeAsync(inner.AcquireAsync!, timeout, cancellationToken).ConfigureAwait(false)
            ?? throw new TimeoutException($"'{Name}' was still held in the former provider after {Durations.Text(timeout!.Value)}.");
    }

    public ValueTask<THandle?> TryAcquireAsync(TimeSpan timeout = default, CancellationToken cancellationToken = default)
    {
        Timeouts.Check(timeout);
        return TakeAsync((limit, cancellation) => inner.TryAcquireAsync(limit!.Value, cancellation), timeout, cancellationToken);
    }

    private async ValueTask<THandle?> TakeAsync(Func<TimeSpan?, CancellationToken, Task<LockHandle?>> take, TimeSpan? timeout,
        CancellationToken cancellationToken)
    {
        var first = former.Length == 0 ? null : new FormerHolding(timeout);
        LockHandle? held = null;
        try
        {
            if (first is null || await first.TryAcquireAsync(former, cancellationToken).ConfigureAwait(false))
                held = await Deadlocks.TranslateAsync(take(first?.Remaining ?? timeout, cancellationToken)).ConfigureAwait(false);
            return held is null ? null : handle(held, first);
        }
        finally
        {
            if (held is null && first is not null)
                await first.ReleaseAsync().ConfigureAwait(false);
        }
    }
}
