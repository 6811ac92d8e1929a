namespace Akka.Consensus;

/// <summary>
/// Stores the events of a command in <see cref="Transactions.TransactionalActor{TState}.RunCommand"/>. Use it only in the command's handler
/// and in the callbacks of its events.
/// </summary>
public interface ICommandTurn
{
    /// <summary>
    /// Stores an event as Akka's <c>Persist</c> does, and applies it with <c>ApplyFormerEvent</c>. If that throws, nothing is stored.
    /// </summary>
    /// <typeparam name="TEvent">The type of the event.</typeparam>
    /// <param name="newEvent">The application's event, possibly in a <c>Tagged</c>. The journal's event adapters apply to it.</param>
    /// <param name="stored">Runs when the event is durable and <c>State</c> has its effect, before the actor's next message.</param>
    /// <exception cref="InvalidOperationException">The turn has ended, or <c>ApplyFormerEvent</c> is not overridden.</exception>
    void Persist<TEvent>(TEvent newEvent, Action<TEvent> stored)
        where TEvent : notnull;

    /// <summary>Like <see cref="Persist"/>, and stores all events or none.</summary>
    /// <typeparam name="TEvent">The type of the events.</typeparam>
    /// <param name="events">The events, in their order.</param>
    /// <param name="stored">Runs for each event.</param>
    void PersistAll<TEvent>(IEnumerable<TEvent> events, Action<TEvent> stored)
        where TEvent : notnull;

    /// <summary>
    /// Erases the actor's history: stores one more event as <see cref="Persist"/> does, takes a snapshot, and then deletes all events up to
    /// that one and all earlier snapshots. Use it only to erase data, because the deleted rows no longer fence a paused former instance.
    /// </summary>
    /// <param name="lastEvent">The event that removes the data from the state. Its bytes may stay, so it must have no such data.</param>
    /// <returns>
    /// A task that completes when all of that is deleted. Pass it to <c>PipeTo</c>. If it fails, the event may be stored: erase again.
    /// Nothing is stored if the actor has no durable snapshot store, or overrides <c>SupportsFormerClass</c> with true.
    /// </returns>
    Task EraseAsync(object lastEvent);
}
