using System.Collections;
using System.Collections.Concurrent;
using Akka.Actor;

namespace Akka.Consensus.Tests;

/// <summary>Keeps the events of one type that ActorSystems publish. It has no mailbox: an event is here once it is published.</summary>
internal sealed class Recorder<T> : IEnumerable<T>
{
    private readonly ConcurrentQueue<T> _events = [];

    /// <summary>Records from now on, until the application's actors have stopped. Akka then stops the others in any order.</summary>
    public Recorder<T> Listen(ActorSystem system)
    {
        system.EventStream.Subscribe(new Subscriber((LocalActorRef)((ExtendedActorSystem)system).Guardian, this), typeof(T));
        return this;
    }

    public void Add(T published) => _events.Enqueue(published);

    public void Clear() => _events.Clear();

    /// <summary>Waits for the first events that match, which may have been recorded already.</summary>
    public async Task<T[]> TakeAsync(int count, Func<T, bool>? which = null)
    {
        T[] found = [];
        await UntilAsync(() => (found = [.. _events.Where(which ?? (_ => true)).Take(count)]).Length == count,
            () => string.Join('\n', _events.TakeLast(50)));
        return found;
    }

    public async Task<T> FirstAsync(Func<T, bool>? which = null) => (await TakeAsync(1, which))[0];

    public IEnumerator<T> GetEnumerator() => _events.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private sealed class Subscriber(LocalActorRef guardian, Recorder<T> recorder) : MinimalActorRef
    {
        public override ActorPath Path { get; } = guardian.Provider.TempPath();

        public override IActorRefProvider Provider => guardian.Provider;

        protected override void TellInternal(object message, IActorRef sender)
        {
            if (!guardian.Cell.IsTerminated)
                recorder.Add((T)message);
        }
    }
}
