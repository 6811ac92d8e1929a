using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace Akka.Consensus.Threads;

/// <summary>
/// An executor for an Akka dispatcher, with its own threads that block while idle. In the dispatcher's configuration, set
/// <c>type = Dispatcher</c>, <c>executor = "Akka.Consensus.Threads.ThreadsExecutorConfigurator, Akka.Consensus"</c>, and <c>threads</c>,
/// the maximum number of threads (default 2). With <c>inline = on</c>, an actor may also run on the thread of this library that sent it a
/// message, which saves a context switch. Use that only for actors that never block.
/// </summary>
/// <remarks>
/// Akka's <c>ForkJoinDispatcher</c> also has its own threads, but they spin before they block: that cost an idle node a tenth of a core.
/// </remarks>
/// <param name="config">The dispatcher's configuration.</param>
/// <param name="prerequisites">The prerequisites that Akka passes to every dispatcher.</param>
[System.ComponentModel.EditorBrowsable(System.ComponentModel.EditorBrowsableState.Never)]
internal sealed class ThreadsExecutorConfigurator(Config config, IDispatcherPrerequisites prerequisites)
    : ExecutorServiceConfigurator(config, prerequisites)
{
    /// <inheritdoc/>
    public override ExecutorService Produce(string id)
    {
        var threads = Config.GetInt("threads", 2);
        if (threads < 1)
            throw new ConfigurationException($"{id}.threads is {threads}, but must be at least 1.");
        return new Executor(id, threads, Config.GetBoolean("inline", false), Prerequisites.EventStream);
    }

    private sealed class Executor : ExecutorService, IInlineExecutor
    {
        private readonly WorkerThreads<IRunnable> _threads;
        private readonly EventStream _events;
        private readonly bool _isInline;

        public Executor(string id, int threads, bool isInline, EventStream events)
            : base(id)
        {
            (_isInline, _events) = (isInline, events);
            _threads = new WorkerThreads<IRunnable>(id, threads, isInline ? RunInScope : Run);
        }

        public override void Execute(IRunnable run)
        {
            if (!_isInline || !InlineScope.TryAdd(this, run))
                HandOff(run);
        }

        public override void Shutdown() => _threads.Stop();

        public void HandOff(IRunnable work) => _threads.Add(work);

        public void Run(IRunnable work)
        {
            try
            {
                work.Run();
            }
            catch (Exception failure)
            {
                _events.Publish(new Error(failure, Id, typeof(Executor), "A task of the dispatcher threw an exception."));
            }
        }

        private void RunInScope(IRunnable work)
        {
            using var scope = new InlineScope();
            Run(work);
        }
    }
}
