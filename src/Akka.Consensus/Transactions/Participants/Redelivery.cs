using Akka.Actor;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>Returns held messages to a persistent actor, before all others and with their senders. Its own stash is not affected.</summary>
internal sealed class Redelivery(IActorContext context, Eventsourced actor)
{
    private IStash? _stash;

    /// <summary>Whether a message is for Akka.Persistence, and must never be held.</summary>
    public static bool IsOfJournal(object message) => message is IJournalResponse or RecoveryTick;

    public Envelope WithSender(object message) => new(message, context.Sender ?? context.System.DeadLetters);

    /// <summary>Empties the list.</summary>
    public void Return(List<Envelope> held)
    {
        // One by one, because Prepend merges equal messages of one sender.
        for (var i = held.Count - 1; i >= 0; i--)
        {
            (_stash ??= CreateStash()).Prepend([held[i]]);
            _stash.UnstashAll();
        }

        held.Clear();
        held.TrimExcess();
    }

    /// <summary>Only a stash that has passed the actor's property puts its messages before those that Akka holds during a write.</summary>
    private IStash CreateStash()
    {
        var ofApplication = actor.Stash ?? context.CreateStash(actor.GetType());
        actor.Stash = context.CreateStash(actor.GetType());
        (var own, actor.Stash) = (actor.Stash, ofApplication);
        return own;
    }
}
