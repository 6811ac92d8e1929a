using System.Reflection;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>
/// A local queue of the thread pool from which no worker can steal. .NET puts tasks and continuations into the local queue of the calling
/// thread, so on a thread that has this queue they stay until the simulation takes them. It must be emptied after each item.
/// </summary>
internal sealed class PrivateQueue
{
    private static readonly object Marker = new();

    private readonly FieldInfo _threadLocals = Internals.Threading("ThreadPoolWorkQueueThreadLocals").Field("threadLocals");
    private readonly MethodInfo _list = Internals.Threading("ThreadPoolWorkQueue+WorkStealingQueueList").Method("Add");
    private readonly MethodInfo _unlist = Internals.Threading("ThreadPoolWorkQueue+WorkStealingQueueList").Method("Remove");
    private readonly WorkContexts _contexts = new();
    private readonly FieldInfo _queueOf;
    private readonly MethodInfo _push;
    private readonly Func<object?> _pop;
    private readonly Action<object, Thread?> _execute;
    private readonly object _locals;
    private readonly object?[] _slots;

    /// <summary>Becomes the local queue of the calling thread.</summary>
    public PrivateQueue()
    {
        var pool = typeof(ThreadPool).Field("s_workQueue").GetValue(null)!;
        _execute = pool.GetType().Method("DispatchWorkItem").CreateDelegate<Action<object, Thread?>>();
        _queueOf = _threadLocals.FieldType.Field("workStealingQueue");
        _locals = Activator.CreateInstance(_threadLocals.FieldType, pool)!;
        var queue = _queueOf.GetValue(_locals)!;
        _push = queue.GetType().Method("LocalPush");
        _pop = queue.GetType().Method("LocalPop").CreateDelegate<Func<object?>>(queue);
        _slots = (object?[])queue.GetType().Field("m_array").GetValue(queue)!;
        _unlist.Invoke(null, [queue]);
        _threadLocals.SetValue(null, _locals);
    }

    /// <summary>Whether an item was pushed since <see cref="Mark"/>. <c>Task.Wait</c> may have taken it back, to run it inline.</summary>
    public bool WasPushed => _slots[0] != Marker;

    /// <summary>Fills the slot that the next push overwrites.</summary>
    public void Mark() => _slots[0] = Marker;

    public object? Pop() => _pop();

    /// <summary>Runs an item on the calling thread.</summary>
    public void Execute(object item) => _execute(item, null);

    /// <summary>The context in which an item continues; null if it is unknown.</summary>
    public ExecutionContext? ContextOf(object item) => _contexts.Of(item);

    /// <summary>Becomes the local queue of the calling worker, for the item that it has just dequeued.</summary>
    /// <param name="next">The item that this worker, and no other, dequeues after the present one has returned.</param>
    /// <returns>Undoes this. Call it on the same thread.</returns>
    public Action Lend(IThreadPoolWorkItem next)
    {
        var own = _threadLocals.GetValue(null);
        var queue = _queueOf.GetValue(own);
        _unlist.Invoke(null, [queue]);
        _push.Invoke(queue, [next]);
        _threadLocals.SetValue(null, _locals);
        return () =>
        {
            _threadLocals.SetValue(null, own);
            _list.Invoke(null, [queue]);
        };
    }
}
