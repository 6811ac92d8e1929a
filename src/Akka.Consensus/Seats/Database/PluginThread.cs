using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Journal;

namespace Akka.Consensus.Seats.Database;

/// <summary>A thread that sends one request at a time to the actor of a persistence plugin, and waits for the answers.</summary>
/// <param name="name">The thread's name in a debugger.</param>
/// <param name="system">The plugin's ActorSystem.</param>
/// <param name="plugin">The plugin's actor.</param>
internal sealed class PluginThread(string name, ExtendedActorSystem system, IActorRef plugin) : StoreThread(name)
{
    // A plugin that restarts never answers. A slow one answers with the failure of its own circuit breaker, by default after 10 s.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan NearTimeout = TimeSpan.FromSeconds(9);

    private readonly TaskCompletionSource _closing = new();

    /// <summary>The plugin's connections; null if the thread is not a voter's.</summary>
    public PluginPool? Pool { get; init; }

    /// <summary>The plugin's instance for each of those pools; null if there is only one.</summary>
    public Func<int, IActorRef>? Instances { get; init; }

    /// <summary>Sends a request, and blocks until its last answer.</summary>
    /// <param name="request">Creates the request, given the receiver of the answers.</param>
    /// <param name="isLast">Whether an answer ends the request. Called on a thread of the plugin.</param>
    /// <returns>The answers, in order.</returns>
    /// <exception cref="TimeoutException">The plugin has not answered. It may still carry out the request.</exception>
    /// <exception cref="ObjectDisposedException">This thread is closing, which is no failure of the database.</exception>
    public List<object> Ask(Func<IActorRef, object> request, Func<object, bool> isLast)
    {
        ObjectDisposedException.ThrowIf(_closing.Task.IsCompleted, this);
        var answers = new Answers(system.Provider, isLast);
        var pool = Pool?.Choose() ?? 0;
        var sentAt = JournalHold.Now;
        (Instances?.Invoke(pool) ?? plugin).Tell(request(answers), answers);
        var isAnswered = Task.WaitAny([answers.All, _closing.Task], Patience) == 0;
        if (JournalHold.Now - sentAt >= NearTimeout)
            Pool?.NoteTimeout(pool);
        Pool?.NoteUse();
        if (isAnswered)
            return answers.All.Result;
        ObjectDisposedException.ThrowIf(_closing.Task.IsCompleted, this);
        throw new TimeoutException($"The persistence plugin {plugin.Path.Name} did not respond.");
    }

    /// <inheritdoc cref="PluginPool.NoteFailure"/>
    public string NoteFailure(Exception cause) => Pool?.NoteFailure(cause, cause.Message) ?? cause.Message;

    /// <returns>False if the thread is closed in the meantime.</returns>
    public bool TrySleep(TimeSpan length) => !_closing.Task.Wait(length);

    /// <summary>The plugin may have stopped with its ActorSystem, so a pending request gets no answer.</summary>
    public override void Close()
    {
        // A second call would wait in vain for the stopped thread, and a released seat would keep its connections meanwhile.
        if (_closing.TrySetResult())
            base.Close();
    }

    /// <summary>Each request has its own receiver, so that a late answer is never taken for that of the next request.</summary>
    private sealed class Answers(IActorRefProvider provider, Func<object, bool> isLast) : MinimalActorRef
    {
        private readonly ConcurrentQueue<object> _received = new();
        private readonly TaskCompletionSource<List<object>> _all = new();

        public Task<List<object>> All => _all.Task;

        public override ActorPath Path { get; } = provider.TempPath();

        public override IActorRefProvider Provider => provider;

        protected override void TellInternal(object message, IActorRef sender)
        {
            _received.Enqueue(message);
            if (isLast(message))
                _all.TrySetResult([.. _received]);
        }
    }
}
