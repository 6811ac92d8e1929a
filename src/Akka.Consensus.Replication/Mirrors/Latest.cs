using System.Runtime.CompilerServices;

namespace Akka.Consensus.Replication.Mirrors;

/// <summary>Reads a sequence of states in the background, so that a slow consumer gets the latest one and not a backlog.</summary>
internal static class Latest
{
    public static async IAsyncEnumerable<T> OfAsync<T>(IAsyncEnumerable<T> states, ClientRuntime runtime,
        [EnumeratorCancellation] CancellationToken cancellationToken)
        where T : class
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var (gate, changed, unread, hasEnded) = (new Lock(), new TaskCompletionSource(runtime.Completion), (T?)null, false);
        var reading = ReadAsync();
        try
        {
            while (true)
            {
                await runtime.WaitAsync(changed.Task, cancellationToken).ConfigureAwait(false);
                cancellationToken.ThrowIfCancellationRequested();
                T? state;
                bool isLast;
                lock (gate)
                    (state, unread, isLast, changed) = (unread, null, hasEnded, new TaskCompletionSource(runtime.Completion));
                if (state is not null)
                    yield return state;
                if (isLast)
                    break;
            }

            await reading.ConfigureAwait(false);
        }
        finally
        {
            stop.Cancel();
            await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        async Task ReadAsync()
        {
            try
            {
                await foreach (var state in states.WithCancellation(stop.Token).ConfigureAwait(false))
                {
                    lock (gate)
                    {
                        if (unread is null)
                            runtime.Complete(changed);
                        unread = state;
                    }
                }
            }
            finally
            {
                lock (gate)
                {
                    hasEnded = true;
                    runtime.Complete(changed);
                }
            }
        }
    }
}
