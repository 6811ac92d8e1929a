using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks.Session;

namespace Akka.Consensus.Locks;

/// <summary>A lock, a semaphore or several locks of an ActorSystem.</summary>
/// <param name="request">The request to the cluster. Each call sets whether it waits, and its owner.</param>
/// <param name="options">How to hold the lock.</param>
/// <param name="client">The session of the ActorSystem.</param>
internal sealed class ReplicatedLock(Acquire request, LockOptions options, SessionClient client) : IReplicatedLock
{
    public string Name => request.Name;

    public ClientRuntime Runtime => client.Runtime;

    public Task<LockHandle> AcquireAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        DecideAsync(timeout, mayBeNull: false, cancellationToken).Unwrap()!;

    public Task<LockHandle?> TryAcquireAsync(TimeSpan timeout = default, CancellationToken cancellationToken = default) =>
        DecideAsync(timeout, mayBeNull: true, cancellationToken).Unwrap();

    /// <summary>The same lock, for a caller that waits by design.</summary>
    public ReplicatedLock AsStandby() => new(request, options with { IsStandby = true }, client);

    /// <summary>Acquires the lock and returns the result.</summary>
    internal Task<AcquireResult> AskAsync(TimeSpan? timeout, Action<int>? queued, CancellationToken cancellationToken) =>
        client.AcquireAsync(request with { Waits = timeout != TimeSpan.Zero }, options, Durations.Wait(timeout, nameof(timeout)), queued,
            cancellationToken);

    /// <summary>Returns a failure as a faulted task. To throw it would make a refusal nearly as expensive as an acquire.</summary>
    private async Task<Task<LockHandle?>> DecideAsync(TimeSpan? timeout, bool mayBeNull, CancellationToken cancellationToken)
    {
        var result = await AskAsync(timeout, queued: null, cancellationToken).ConfigureAwait(false);
        if (result.Failure is not { } failure || (mayBeNull && AcquireFailures.IsHeldByAnother(failure)))
            return Task.FromResult(result.Handle);
        var reason = AcquireFailures.Of(failure, Name, timeout, client.Settings, cancellationToken);
        return reason is OperationCanceledException ? throw reason : Task.FromException<LockHandle?>(reason);
    }
}
