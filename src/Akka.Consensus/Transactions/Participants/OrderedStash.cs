using Akka.Actor;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>Wraps an entity's stash. Only Akka's plain <c>UnstashAll</c> puts messages before those that the gate has returned.</summary>
internal sealed class OrderedStash(IStash inner) : IStash
{
    public int Count => inner.Count;

    public bool IsEmpty => inner.IsEmpty;

    public bool NonEmpty => inner.NonEmpty;

    public bool IsFull => inner.IsFull;

    public int Capacity => inner.Capacity;

    public void Stash() => inner.Stash();

    public void Unstash()
    {
        var all = inner.ClearStash().ToList();
        UnstashOnly(all.Take(1));
        inner.Prepend(all.Skip(1));
    }

    public void UnstashAll() => inner.UnstashAll();

    public void UnstashAll(Func<Envelope, bool> predicate)
    {
        if (predicate == Eventsourced.UnstashFilterPredicate) // before a stop or a restart, Akka has already emptied its own stash
            inner.UnstashAll(predicate);
        else
            UnstashOnly(inner.ClearStash().Where(predicate));
    }

    public IEnumerable<Envelope> ClearStash() => inner.ClearStash();

    public void Prepend(IEnumerable<Envelope> envelopes) => inner.Prepend(envelopes);

    private void UnstashOnly(IEnumerable<Envelope> envelopes)
    {
        inner.Prepend(envelopes);
        inner.UnstashAll();
    }
}
