namespace Akka.Consensus.Client;

/// <summary>Runs a limited number of calls at a time, in the order of their arrival. It works in virtual time too. Thread-safe.</summary>
internal sealed class ConcurrencyLimit(ClientRuntime runtime, int limit)
{
    private readonly Lock _gate = new();
    private readonly LinkedList<TaskCompletionSource> _waiting = [];
    private int _running;

    public async Task<T> RunAsync<T>(Func<Task<T>> call, CancellationToken cancellationToken)
    {
        LinkedListNode<TaskCompletionSource>? place = null;
        lock (_gate)
        {
            if (_running < limit)
                _running++;
            else
                place = _waiting.AddLast(new TaskCompletionSource(runtime.Completion));
        }

        try
        {
            if (place is not null)
                await runtime.WaitAsync(place.Value.Task, cancellationToken).ConfigureAwait(false);
            return await call().ConfigureAwait(false);
        }
        finally
        {
            lock (_gate)
                Leave(place);
        }
    }

    private void Leave(LinkedListNode<TaskCompletionSource>? place)
    {
        if (place?.List is not null)
        {
            _waiting.Remove(place);
        }
        else if (_waiting.First is { } next)
        {
            _waiting.Remove(next);
            runtime.Complete(next.Value);
        }
        else
        {
            _running--;
        }
    }
}
