using Akka.Consensus.Core.Locks;

namespace Akka.Consensus.Locks.Session;

/// <summary>Holds one of the <see cref="Core.Downing.ClusterLocks"/>.</summary>
internal static class ReservedLock
{
    /// <summary>Completes when the lock is refused, dropped or lost. Never fails.</summary>
    public static async Task HoldAsync(SessionClient client, Acquire request, string? value, Action<LockHandle> granted,
        CancellationToken dropped)
    {
        var options = new LockOptions { Value = value, IsStandby = true };
        var acquire = client.AcquireAsync(request, options, timeout: null, queued: null, dropped);
        await ((Task)acquire).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!acquire.IsCompletedSuccessfully || (await acquire.ConfigureAwait(false)).Handle is not { } handle)
            return;
        granted(handle);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(dropped, handle.Lost);
        await Task.Delay(Timeout.Infinite, end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ = handle.ReleaseAsync(CancellationToken.None);
    }
}
