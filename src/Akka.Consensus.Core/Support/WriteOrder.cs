namespace Akka.Consensus.Core.Support;

/// <summary>
/// Delays actions until all events persisted before them are durable. Runs an action at once if no write is pending. Not thread-safe; each
/// incarnation of a persistent actor needs its own instance.
/// </summary>
/// <remarks>
/// Akka's <c>DeferAsync</c> does the same through the journal. But an action deferred during a write becomes a batch of its own, and the
/// next event must wait until the plugin has answered it.
/// </remarks>
/// <param name="run">Runs one action.</param>
internal sealed class WriteOrder<T>(Action<T> run)
{
    private readonly Queue<(bool IsWrite, T? Item)> _waiting = new();

    public IEnumerable<T> Waiting => _waiting.Where(each => !each.IsWrite).Select(each => each.Item!);

    /// <summary>An event was handed to the journal.</summary>
    public void Begin() => _waiting.Enqueue((true, default));

    /// <summary>Runs an action when all pending events are durable.</summary>
    public void Run(T item)
    {
        if (_waiting.Count == 0)
            run(item);
        else
            _waiting.Enqueue((false, item));
    }

    /// <summary>The oldest pending event is durable.</summary>
    public void Written()
    {
        _waiting.Dequeue();
        while (_waiting.TryPeek(out var next) && !next.IsWrite)
        {
            _waiting.Dequeue();
            run(next.Item!);
        }
    }
}
