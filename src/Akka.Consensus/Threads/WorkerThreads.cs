namespace Akka.Consensus.Threads;

/// <summary>
/// Threads that process work items one by one and block while there are none. They never spin: on a busy machine a spinning thread takes
/// the core from a thread that has work. They are separate from the .NET thread pool, which the application may exhaust. Thread-safe.
/// </summary>
/// <typeparam name="T">The type of a work item.</typeparam>
/// <param name="name">The threads' name in a debugger.</param>
/// <param name="count">The maximum number of threads. A thread starts when work arrives and no other thread is idle.</param>
/// <param name="run">Processes one work item. Must not throw.</param>
/// <param name="stackBytes">The size of each thread's stack; 0 for the default.</param>
internal sealed class WorkerThreads<T>(string name, int count, Action<T> run, int stackBytes = 0)
    where T : class
{
    // A thread that is idle for this long ends, so a burst does not leave idle threads behind.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly Queue<T> _waiting = new();
    private readonly List<Worker> _idle = [];
    private int _started;
    private bool _isOver;

    /// <summary>Queues a work item for the next free thread. Does nothing after <see cref="Stop"/>.</summary>
    public void Add(T work)
    {
        Worker? worker = null;
        lock (_gate)
        {
            if (_isOver)
                return;
            if (_idle.Count > 0)
            {
                // Wakes the thread that became idle last: its data is most likely still in a core's cache.
                worker = _idle[^1];
                _idle.RemoveAt(_idle.Count - 1);
                worker.Next = work;
            }
            else if (_started < count)
            {
                worker = new Worker { Next = work };
                _started++;
                new Thread(() => Run(worker), stackBytes) { IsBackground = true, Name = name }.UnsafeStart();
                return;
            }
            else
            {
                _waiting.Enqueue(work);
                return;
            }
        }

        WakeUps.Add();
        worker.Wake();
    }

    /// <summary>Ends the threads after they have processed all queued work. Does not wait for them.</summary>
    public void Stop()
    {
        lock (_gate)
        {
            _isOver = true;
            foreach (var worker in _idle)
                worker.Wake();
            _idle.Clear();
        }
    }

    private void Run(Worker worker)
    {
        var work = worker.Next!;
        while (true)
        {
            run(work);
            lock (_gate)
            {
                if (_waiting.TryDequeue(out work!))
                    continue;
                if (_isOver)
                    return;
                worker.Next = null;
                worker.Sleep();
                _idle.Add(worker);
            }

            if (!worker.IsWoken(Patience) && TryEnd(worker))
                return;
            worker.IsWoken(Timeout.InfiniteTimeSpan);
            if ((work = worker.Next!) is null)
                return;
        }
    }

    /// <summary>Returns false if the worker has just been given work or told to stop.</summary>
    private bool TryEnd(Worker worker)
    {
        lock (_gate)
        {
            if (!_idle.Remove(worker))
                return false;
            _started--;
            return true;
        }
    }

    private sealed class Worker
    {
        private readonly object _signal = new();
        private bool _isAwake;

        public T? Next { get; set; }

        public void Wake()
        {
            lock (_signal)
            {
                _isAwake = true;
                Monitor.Pulse(_signal);
            }
        }

        /// <summary>Waits until <see cref="Wake"/> is called, or the timeout expires.</summary>
        /// <returns>Whether it was woken. It stays awake until <see cref="Sleep"/>.</returns>
        public bool IsWoken(TimeSpan patience)
        {
            lock (_signal)
            {
                while (!_isAwake && Monitor.Wait(_signal, patience))
                {
                    // spurious wake-up
                }

                return _isAwake;
            }
        }

        /// <summary>Resets the signal before the worker becomes idle.</summary>
        public void Sleep()
        {
            lock (_signal)
                _isAwake = false;
        }
    }
}
