namespace Akka.Consensus.TestKit.Nodes;

/// <summary>Lets the nodes that run one piece of a test wait for each other. Thread-safe.</summary>
internal sealed class Barriers(IReadOnlyCollection<RoleName> roles)
{
    private readonly Lock _gate = new();
    private readonly HashSet<RoleName> _arrived = [];
    private TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private string _name = "";
    private Exception? _broken;

    /// <summary>Those of the <c>RunOnAsync</c> that the caller runs in.</summary>
    public static AsyncLocal<Barriers?> Current { get; } = new();

    public async Task EnterAsync(RoleName role, string name)
    {
        Task opened;
        lock (_gate)
        {
            if (_arrived.Count > 0 && name != _name)
                Break($"{role} entered the barrier '{name}' while others wait at '{_name}'");
            if (_broken is not null)
                throw _broken;
            (_name, opened) = (name, _opened.Task);
            if (_arrived.Add(role) && _arrived.Count == roles.Count)
            {
                _opened.SetResult();
                _opened = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                _arrived.Clear();
            }
        }

        try
        {
            await opened.WaitAsync(Wait.Patience);
        }
        catch (TimeoutException)
        {
            lock (_gate)
                Break($"{string.Join(", ", roles.Except(_arrived))} did not reach the barrier '{name}'");
            await opened;
        }
    }

    /// <summary>Fails all who wait at a barrier, now or later.</summary>
    public void Break(string reason)
    {
        lock (_gate)
            _opened.TrySetException(_broken ??= new InvalidOperationException(reason));
    }
}
