using Akka.Consensus.Client;
using Medallion.Threading;

namespace Akka.Consensus.DistributedLock;

/// <summary>
/// The handle of an acquired lock. Like the handles of other DistributedLock implementations, its finalizer releases a lock that was never
/// disposed of.
/// </summary>
internal class Handle(Holding holding, FormerHolding? former) : IDistributedSynchronizationHandle
{
    private bool _isDisposed;
    private bool _isShared;

    ~Handle()
    {
        if (!_isShared)
            _ = ReleaseAsync().AsTask();
    }

    /// <summary>The held lock, for reading only.</summary>
    public LockHandle Current => holding.Current;

    /// <summary>The held lock, for a caller that may keep it without this handle. The finalizer then no longer releases it.</summary>
    public LockHandle Share()
    {
        if (former is not null)
        {
            throw new InvalidOperationException("GetLockHandle cannot be used with a FormerProvider, because its result would not cover "
                + "that provider's lock. Use HandleLostToken and GetFencingToken.");
        }

        Volatile.Write(ref _isShared, true);
        return holding.Current;
    }

    public CancellationToken HandleLostToken
    {
        get
        {
            ObjectDisposedException.ThrowIf(Volatile.Read(ref _isDisposed), typeof(IDistributedSynchronizationHandle));
            return former?.LostWith(holding.Lost) ?? holding.Lost;
        }
    }

    /// <summary>
    /// Within an actor this sends the release without waiting for it. Later requests of the process are processed after it.
    /// </summary>
    public void Dispose()
    {
        if (Blocking.IsOnActor)
            _ = ReleaseAsync().AsTask();
        else
            BlockingCall.Run(ReleasedAsync);
        GC.SuppressFinalize(this);
    }

    public async ValueTask DisposeAsync()
    {
        await ReleaseAsync().ConfigureAwait(false);
        GC.SuppressFinalize(this);
    }

    private async ValueTask<bool> ReleasedAsync()
    {
        await ReleaseAsync().ConfigureAwait(false);
        return true;
    }

    private async ValueTask ReleaseAsync()
    {
        Volatile.Write(ref _isDisposed, true);
        await holding.ReleaseAsync().ConfigureAwait(false);
        if (former is not null)
            await former.ReleaseAsync().ConfigureAwait(false);
    }
}

/// <summary>The handle of an upgradeable read lock.</summary>
internal sealed class UpgradeableHandle(UpgradeableHolding holding, FormerHolding? former)
    : Handle(holding, former), IDistributedLockUpgradeableHandle
{
    private readonly UpgradeableHolding _holding = holding;

    public bool TryUpgradeToWriteLock(TimeSpan timeout = default, CancellationToken cancellationToken = default) =>
        Blocking.Run(() => TryUpgradeToWriteLockAsync(timeout, cancellationToken));

    public void UpgradeToWriteLock(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Blocking.Run(() => UpgradedAsync(timeout, cancellationToken));

    public ValueTask<bool> TryUpgradeToWriteLockAsync(TimeSpan timeout = default, CancellationToken cancellationToken = default)
    {
        Timeouts.Check(timeout);
        return _holding.TryUpgradeAsync(timeout, cancellationToken);
    }

    public ValueTask UpgradeToWriteLockAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        new(UpgradedAsync(timeout, cancellationToken).AsTask());

    private ValueTask<bool> UpgradedAsync(TimeSpan? timeout, CancellationToken cancellationToken)
    {
        Timeouts.Check(timeout);
        var upgrading = _holding.TryUpgradeAsync(timeout, cancellationToken);
        return OrThrowAsync();

        async ValueTask<bool> OrThrowAsync() => await upgrading.ConfigureAwait(false)
            ? true
            : throw new TimeoutException(
                $"'{Current.Name}' was still held by other readers after {Durations.Text(timeout ?? TimeSpan.Zero)}.");
    }
}
