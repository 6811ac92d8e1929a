namespace Akka.Consensus.Cli;

/// <summary>Waits for a lock. Distinguishes a lock that others hold from a cluster that does not answer.</summary>
internal sealed class Acquisition(IReplicatedLocks locks, IReplicatedLock wanted, Duration wait, Func<string> explain)
{
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(5);

    /// <exception cref="CliException">The lock was not acquired in time, or the cluster did not answer.</exception>
    /// <exception cref="OperationCanceledException">The wait was stopped.</exception>
    public async Task<LockHandle> RunAsync(CancellationToken stop)
    {
        using var done = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var silence = wait.Length > Silence ? WatchForSilenceAsync(done.Token) : Task.CompletedTask;
        try
        {
            return await wanted.TryAcquireAsync(wait.Length, stop)
                ?? throw new CliException(
                    $"lock {wanted.Name}: The lock was not acquired within {wait}, because another owner holds it. See `akka-consensus "
                        + "locks`.",
                    ExitCodes.NotAcquired);
        }
        catch (Exception unanswered) when (unanswered is ConsensusUnavailableException or OutcomeUnknownException)
        {
            throw NoAnswer(unanswered.Message);
        }
        catch (ConsensusOverloadedException tooMuch)
        {
            throw new CliException($"lock {wanted.Name}: {tooMuch.Message.TrimEnd('.')}.", ExitCodes.NotAcquired);
        }
        catch (Exception refused) when (refused is TimeoutException or InvalidOperationException and not ObjectDisposedException)
        {
            // The name is in use for something else, or the lock was revoked before this process had it.
            throw new CliException($"lock {wanted.Name}: {refused.Message}", ExitCodes.NotAcquired);
        }
        finally
        {
            await done.CancelAsync();
            await silence.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // A cluster that restarts may need time, and a user who sets --wait 5m wants to outlast that, but should be told why it takes long. The
    // query costs a message, so it is sent only if the lock does not come soon.
    private async Task WatchForSilenceAsync(CancellationToken done)
    {
        await Task.Delay(Silence / 2, done);
        try
        {
            await locks.GetStatusAsync(Silence / 2, done);
        }
        catch (ConsensusUnavailableException)
        {
            Failures.Warn($"lock {wanted.Name}: The cluster does not respond. Waiting for up to {wait}. {explain()}");
        }
    }

    private CliException NoAnswer(string what) => new($"lock {wanted.Name}: {what.TrimEnd('.')}. {explain()}", ExitCodes.Unavailable);
}
