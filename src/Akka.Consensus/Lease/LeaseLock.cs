using Akka.Actor;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;
using Akka.Consensus.Locks.Session;
using Akka.Coordination;

namespace Akka.Consensus.Lease;

/// <summary>Asks for the lock of one lease until it is granted or refused, or the time is up. One call at a time.</summary>
/// <param name="system">The ActorSystem whose locks are used.</param>
/// <param name="name">The name of the lock.</param>
/// <param name="limit">How long to retry.</param>
internal sealed class LeaseLock(ActorSystem system, string name, TimeSpan limit)
{
    private AcquireFailure? _lastFailure;

    // An earlier request got no answer. It may still be granted, and is then released; until then it is in the way of the next one.
    private bool _isUnanswered;

    /// <summary>Acquires the lock.</summary>
    /// <param name="before">A release that must complete first. Otherwise this process would still hold the lock and be refused.</param>
    /// <returns>Null if another owner holds the lock.</returns>
    /// <exception cref="LeaseException">It is unknown whether another owner holds the lock. Nothing is held, or it is being
    /// released.</exception>
    public async Task<LockHandle?> AcquireAsync(Task before)
    {
        using var timeout = new CancellationTokenSource(limit);
        _lastFailure = null;
        try
        {
            await before.WaitAsync(timeout.Token).ConfigureAwait(false);
            var client = await ClientAsync(timeout.Token).ConfigureAwait(false);
            return await AskAsync(client, timeout.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            var why = _lastFailure is { } failure ? $" (last: {failure})" : "";
            throw new LeaseTimeoutException($"The cluster did not confirm within {Durations.Text(limit)} whether '{name}' is free{why}.");
        }
        catch (Exception failure) when (failure is not LeaseException)
        {
            throw new LeaseException($"'{name}' cannot be requested: {failure.Message}", failure);
        }
    }

    /// <summary>Gets the client on another thread: the first use starts it, and on a voter this opens the journal, which blocks.</summary>
    private Task<SessionClient> ClientAsync(CancellationToken timeout) =>
        Task.Run(() => system.WithExtension<ReplicatedLocks, ReplicatedLocksProvider>().Client, CancellationToken.None).WaitAsync(timeout);

    private async Task<LockHandle?> AskAsync(SessionClient client, CancellationToken timeout)
    {
        while (true)
        {
            await Admission.Of(system).WaitAsync(timeout).ConfigureAwait(false);
            var mayBlockItself = _isUnanswered && await client.HasUnfinishedAsync(name).WaitAsync(timeout).ConfigureAwait(false);
            _isUnanswered = true;
            var answer = await client.AcquireAsync(new Acquire(name, Waits: false), LockOptions.Default, timeout: null, queued: null,
                timeout).ConfigureAwait(false);
            switch (answer)
            {
                case { Handle: { State: not LockState.Lost } granted }:
                    _isUnanswered = mayBlockItself;
                    return granted;
                case { Failure.Reason: AcquireFailure.Denied } when !mayBlockItself:
                    _isUnanswered = false;
                    return null;
                case { Failure.Reason: AcquireFailure.Closed }:
                    throw new LeaseException(
                        $"'{name}' cannot be acquired, because the client has been closed or its ActorSystem has terminated.");
            }

            _lastFailure = answer.Failure?.Reason ?? AcquireFailure.SessionLost;
            await Task.Delay(client.Settings.Core.MinBackoff, timeout).ConfigureAwait(false);
        }
    }
}
