namespace Akka.Consensus.TestKit.Virtual;

/// <summary>Takes control of the work that simulated code queues to the thread pool. Work of other threads is left alone.</summary>
/// <remarks>
/// Most items go to the <see cref="PrivateQueue"/>, and become ordinary steps that a pause delays and a crash drops. A few, such as the
/// continuations of channels, go to the pool's global queue, and cannot be taken back. The worker that dequeues one waits until the
/// present step has ended, and the simulation then waits until the item has returned. So exactly one thread runs, and no worker is held
/// for longer than a step. One of the first two of these items runs next, so it never needs a worker that a later one holds.
/// </remarks>
internal sealed class PoolWork(SimulationThread thread, PrivateQueue queue)
{
    // Those of all simulations that no worker has dequeued yet.
    private static readonly List<Ticket> Issued = [];

    [ThreadStatic]
    private static (Ticket Ticket, Action End)? _turn;

    private readonly List<Ticket> _global = [];
    private readonly Queue<object> _local = new();
    private Ticket? _latest;

    public PrivateQueue Queue => queue;

    /// <summary>How many items of the global queue wait for a turn.</summary>
    public int Waiting => _global.Count;

    /// <summary>The calling thread is about to queue or to run an item. Ends its turn if that is the item behind its turn.</summary>
    public static void EndTurnAt(long item)
    {
        if (_turn is not var (ticket, end) || ticket.GetHashCode() != item)
            return;
        _turn = null;
        end();
    }

    /// <summary>A worker is about to run an item. If it is a simulation's, this returns when the worker has the turn.</summary>
    public static void Dequeued(long item)
    {
        Ticket? ticket;
        lock (Issued)
        {
            if ((ticket = Issued.Find(issued => issued.Item == item)) is null)
                return;
            Issued.Remove(ticket);
        }

        // The pool makes up for a worker that waits for a task.
        if (ticket.Granted.Task.Result)
            ticket.Owner.BeginTurn(ticket);
    }

    /// <summary>Simulated code is about to queue an item. The runtime reports only its hash code, and not to which queue.</summary>
    public void Queuing(long item)
    {
        SortLatest();
        queue.Mark();
        lock (Issued)
            Issued.Add(_latest = new Ticket(this, item));
    }

    /// <summary>The next item that the simulation must run itself; null if there is none.</summary>
    public object? TakeLocal()
    {
        SortLatest();
        return _local.TryDequeue(out var item) ? item : null;
    }

    /// <summary>Gives the turn to the next item of the global queue, and waits for its end. False if there is none.</summary>
    /// <param name="overtakes">Whether the second item goes first.</param>
    public bool RunGlobal(bool overtakes)
    {
        SortLatest();
        if (_global.ElementAtOrDefault(overtakes ? 1 : 0) is not { } ticket)
            return false;
        _global.Remove(ticket);
        thread.Leave();
        ticket.Granted.SetResult(true);
        ticket.Ended.Task.Wait();
        thread.Enter();
        return true;
    }

    /// <summary>The simulation is over. No worker waits for it any more.</summary>
    public void Release()
    {
        SortLatest();
        _global.ForEach(Withdraw);
    }

    private static void Withdraw(Ticket ticket)
    {
        lock (Issued)
            Issued.Remove(ticket);
        ticket.Granted.SetResult(false);
    }

    private void SortLatest()
    {
        if (_latest is not { } ticket)
            return;
        _latest = null;
        if (queue.WasPushed)
            Withdraw(ticket);
        else
            _global.Add(ticket);
        if (queue.Pop() is { } item)
            _local.Enqueue(item);
    }

    private void BeginTurn(Ticket ticket)
    {
        var giveBack = queue.Lend(next: ticket);
        thread.Enter();
        _turn = (ticket, End);

        void End()
        {
            thread.Leave();
            giveBack();
            ticket.Ended.SetResult();
        }
    }

    /// <summary>The claim of one item to a turn. The runtime does not report the end of an item, so this is queued behind it.</summary>
    private sealed class Ticket(PoolWork owner, long item) : IThreadPoolWorkItem
    {
        public PoolWork Owner => owner;

        public long Item => item;

        public TaskCompletionSource<bool> Granted { get; } = new();

        public TaskCompletionSource Ended { get; } = new();

        public void Execute() => EndTurnAt(GetHashCode());
    }
}
