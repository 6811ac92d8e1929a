using Akka.Dispatch;

namespace Akka.Consensus.Threads;

/// <summary>
/// Lets a thread run the actors that it has sent messages to, when the scope ends, instead of waking up another thread for each. A message
/// passes five mailboxes of Akka.Remote, and waking up a thread costs more than any of them.
/// </summary>
/// <remarks>
/// Only dispatchers with <c>inline = on</c> take part. Code within a scope must not block, because no other thread can take its work.
/// A scope within another one leaves its work to the outer one.
/// </remarks>
internal readonly ref struct InlineScope
{
    // After this time the remaining work goes to its dispatchers: the thread has its own duties, and other cores may be idle.
    private static readonly TimeSpan TimeSlice = TimeSpan.FromMilliseconds(2);

    [ThreadStatic]
    private static Queue<(IInlineExecutor Executor, IRunnable Work)>? _ofThread;

    [ThreadStatic]
    private static bool _isOpen;

    private readonly Queue<(IInlineExecutor Executor, IRunnable Work)>? _waiting;
    private readonly TimeSpan _until;

    /// <summary>Opens a scope on this thread.</summary>
    public InlineScope()
        : this(TimeSlice)
    {
    }

    /// <summary>Opens a scope on this thread.</summary>
    /// <param name="timeSlice">How long from now this thread begins further work.</param>
    public InlineScope(TimeSpan timeSlice)
    {
        if (_isOpen)
            return;
        _waiting = _ofThread ??= new();
        _until = TimerThread.Now + timeSlice;
        _isOpen = true;
    }

    /// <summary>Leaves work to this thread.</summary>
    /// <returns>False if this thread has no open scope.</returns>
    public static bool TryAdd(IInlineExecutor executor, IRunnable work)
    {
        if (_isOpen)
            _ofThread!.Enqueue((executor, work));
        return _isOpen;
    }

    /// <summary>Runs the work in order, and the work that it causes.</summary>
    public void Dispose()
    {
        if (_waiting is null)
            return;
        while (TimerThread.Now < _until && _waiting.TryDequeue(out var next))
            next.Executor.Run(next.Work);
        _isOpen = false;
        while (_waiting.TryDequeue(out var left))
            left.Executor.HandOff(left.Work);
    }
}

/// <summary>An executor whose work may run in an <see cref="InlineScope"/>. Its methods do not throw.</summary>
internal interface IInlineExecutor
{
    /// <summary>Runs work on the calling thread.</summary>
    void Run(IRunnable work);

    /// <summary>Queues work for the executor's own threads.</summary>
    void HandOff(IRunnable work);
}
