namespace Akka.Consensus.TestKit.Virtual;

/// <summary>
/// A local queue of the thread pool from which no worker can steal. .NET puts tasks and continuations into the local queue of the calling
/// thread, so on a thread that has this queue they stay until the simulation takes them. It must be emptied after each item.
/// </summary>
internal sealed class PrivateQueue
{
    private static readonly object Marker = new();

    private readonly Func<object?> _pop;
    private readonly Action<object, Thread?> _execute;
    private readonly object?[] _slots;

    /// <summary>Becomes the local queue of the calling thread.</summary>
    public PrivateQueue()
    {
        var pool = typeof(ThreadPool).Field("s_workQueue").GetValue(null)!;
        _execute = pool.GetType().Method("DispatchWorkItem").CreateDelegate<Action<object, Thread?>>();
        var threadLocals = Internals.Threading("ThreadPoolWorkQueueThreadLocals").Field("threadLocals");
        var locals = Activator.CreateInstance(threadLocals.FieldType, pool)!;
        var queue = threadLocals.FieldType.Field("workStealingQueue").GetValue(locals)!;
        _pop = queue.GetType().Method("LocalPop").CreateDelegate<Func<object?>>(queue);
        _slots = (object?[])queue.GetType().Field("m_array").GetValue(queue)!;
        Internals.Threading("ThreadPoolWorkQueue+WorkStealingQueueList").Method("Remove").Invoke(null, [queue]);
        threadLocals.SetValue(null, locals);
    }

    /// <summary>Whether an item was pushed since <see cref="Mark"/>. <c>Task.Wait</c> may have taken it back, to run it inline.</summary>
    public bool WasPushed => _slots[0] != Marker;

    /// <summary>Fills the slot that the next push overwrites.</summary>
    public void Mark() => _slots[0] = Marker;

    public object? Pop() => _pop();

    /// <summary>Runs an item on the calling thread.</summary>
    public void Execute(object item) => _execute(item, null);
}
