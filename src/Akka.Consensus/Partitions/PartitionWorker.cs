using Akka.Consensus.Locks;

namespace Akka.Consensus.Partitions;

/// <summary>Runs the application's work for one grant of one partition, and again after each exception.</summary>
/// <param name="partition">The partition.</param>
/// <param name="held">Its lock.</param>
internal sealed class PartitionWorker(WorkPartition partition, LockHandle held)
{
    /// <summary>How long cancelled work may take before it is reported as late.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    private readonly TaskCompletionSource _cancelled = new(held.Runtime.Completion);

    public LockHandle Held => held;

    private ClientRuntime Runtime => held.Runtime;

    public void Cancel() => Runtime.Complete(_cancelled);

    /// <summary>Completes when the work was cancelled and has ended. Never throws.</summary>
    /// <param name="work">The application's work.</param>
    /// <param name="failed">Reports an exception of the work, and the result of <see cref="Restarts.Failed"/>.</param>
    /// <param name="late">Reports that the work ignores its cancellation.</param>
    public async Task RunAsync(Func<WorkPartition, CancellationToken, Task> work, Action<Exception, TimeSpan?> failed, Action late)
    {
        // The link cancels the work after a loss even if the thread pool is exhausted.
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(held.Lost);
        var token = ended.Token;
        var running = Task.Run(() => RepeatAsync(work, failed, token), CancellationToken.None);
        await Runtime.WaitAsync(_cancelled.Task, CancellationToken.None).ConfigureAwait(false);
        running = Task.WhenAll(running, CancelAsync(ended, failed));
        await running.WaitAsync(Patience, Runtime.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (running.IsCompleted)
            return;
        late();

        // Once the lock is lost, any other replica may start a successor. If this one kept waiting, the partition could stay unowned.
        await Runtime.WaitAsync(running, held.Lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static async Task CancelAsync(CancellationTokenSource source, Action<Exception, TimeSpan?> failed)
    {
        try
        {
            await source.CancelAsync().ConfigureAwait(false);
        }
        catch (AggregateException ofCallbacks)
        {
            failed(ofCallbacks, null);
        }
    }

    private async Task RepeatAsync(Func<WorkPartition, CancellationToken, Task> work, Action<Exception, TimeSpan?> failed,
        CancellationToken ended)
    {
        var restarts = new Restarts(Runtime);

        // After a pause of the process, the handle knows of the loss before the token does.
        while (!ended.IsCancellationRequested && held.State != LockState.Lost)
        {
            try
            {
                await Runtime.CallAsync(() => work(partition, ended)).ConfigureAwait(false);
                return;
            }
            catch (OperationCanceledException) when (ended.IsCancellationRequested)
            {
                return;
            }
            catch (Exception failure)
            {
                failed(failure, restarts.Failed());
            }

            await restarts.BackOffAsync(ended).ConfigureAwait(false);
        }
    }
}
