namespace Akka.Consensus.Partitions;

/// <summary>Passes actions from any thread to one reader. Unlike a channel, it wakes the reader through the client's runtime.</summary>
internal sealed class Inbox(ClientRuntime runtime)
{
    private readonly Lock _gate = new();
    private List<Action> _actions = [];
    private TaskCompletionSource _filled = new(runtime.Completion);

    public void Post(Action action)
    {
        lock (_gate)
        {
            _actions.Add(action);
            if (_actions.Count == 1)
                runtime.Complete(_filled);
        }
    }

    /// <summary>Waits for an action, and takes all that were posted, in order.</summary>
    public async Task<List<Action>> TakeAsync()
    {
        await _filled.Task.ConfigureAwait(false);
        lock (_gate)
        {
            (var taken, _actions, _filled) = (_actions, [], new(runtime.Completion));
            return taken;
        }
    }
}
