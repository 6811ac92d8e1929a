using Medallion.Threading;

namespace Akka.Consensus.DistributedLock;

/// <summary>The two ways to try one lock of the former provider, in one mode.</summary>
internal sealed record FormerLock(
    Func<TimeSpan, CancellationToken, IDistributedSynchronizationHandle?> Try,
    Func<TimeSpan, CancellationToken, ValueTask<IDistributedSynchronizationHandle?>> TryAsync);

/// <summary>Finds the locks that the application's earlier release takes for the same call. It gets the names unchanged.</summary>
/// <param name="provider">Null if there is none. Each result is then empty.</param>
internal sealed class FormerProvider(IDistributedLockProvider? provider)
{
    public FormerLock[] Locks(params IEnumerable<string> names) =>
        Each(names, (IDistributedLockProvider locks, string name) => locks.CreateLock(name),
            each => new(each.TryAcquire, each.TryAcquireAsync));

    public FormerLock[] ReadLocks(params IEnumerable<string> names) =>
        ReaderWriterLocks(names.Distinct(StringComparer.Ordinal), each => new(each.TryAcquireReadLock, each.TryAcquireReadLockAsync));

    public FormerLock[] WriteLocks(params IEnumerable<string> names) =>
        ReaderWriterLocks(names, each => new(each.TryAcquireWriteLock, each.TryAcquireWriteLockAsync));

    public FormerLock[] Semaphores(int maxCount, params IEnumerable<string> names) =>
        Each(names, (IDistributedSemaphoreProvider semaphores, string name) => semaphores.CreateSemaphore(name, maxCount),
            each => new(each.TryAcquire, each.TryAcquireAsync));

    private FormerLock[] ReaderWriterLocks(IEnumerable<string> names, Func<IDistributedReaderWriterLock, FormerLock> inMode) =>
        Each(names, (IDistributedReaderWriterLockProvider locks, string name) => locks.CreateReaderWriterLock(name), inMode);

    // Without the former lock, the call would silently have two holders if the earlier release gets this kind from yet another provider.
    private FormerLock[] Each<TKind, TLock>(IEnumerable<string> names, Func<TKind, string, TLock> create, Func<TLock, FormerLock> adapt) =>
        provider switch
        {
            null => [],
            TKind kind => [.. names.Select(name => adapt(create(kind, name)))],
            _ => throw new NotSupportedException($"The FormerProvider, a {provider.GetType().Name}, is no {typeof(TKind).Name}. Use "
                + "another provider for this call: one whose FormerProvider has served it so far, or one without it if the call is new."),
        };
}
