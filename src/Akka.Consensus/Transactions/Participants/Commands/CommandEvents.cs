using System.Runtime.CompilerServices;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Objects;

namespace Akka.Consensus.Transactions;

/// <summary>Stores the events of the command that has the turn.</summary>
internal sealed class CommandEvents<TState>(EntityCore<TState> core, ParticipantJournal journal, Action<object> check, Erasure erasure,
    Action afterCallback) : ICommandTurn
{
    /// <summary>Whether a handler or one of its callbacks is running. No transaction can have voted since its turn began.</summary>
    public bool IsOpen { get; private set; }

    /// <summary>An async lambda converts to an action. It would continue outside the actor, where an exception ends the process.</summary>
    public static void RequireSynchronous(Delegate action, [CallerArgumentExpression(nameof(action))] string? name = null)
    {
        ArgumentNullException.ThrowIfNull(action, name);
        if (action.Method.IsDefined(typeof(AsyncStateMachineAttribute), inherit: false))
            throw new ArgumentException("A command cannot await. Await before RunCommand, or use PipeTo for later work.", name);
    }

    public void Run(Action<ICommandTurn> handler)
    {
        IsOpen = true;
        try
        {
            handler(this);
        }
        finally
        {
            IsOpen = false;
        }
    }

    public void Persist<TEvent>(TEvent newEvent, Action<TEvent> stored)
        where TEvent : notnull => PersistAll([newEvent], stored);

    public void PersistAll<TEvent>(IEnumerable<TEvent> events, Action<TEvent> stored)
        where TEvent : notnull
    {
        ArgumentNullException.ThrowIfNull(events);
        RequireSynchronous(stored);
        if (!IsOpen)
            throw new InvalidOperationException("The turn of this command has ended. Call RunCommand again to store further events.");
        List<object> rows = [.. events.Cast<object>()];
        rows.ForEach(check);

        // The core may apply an event again when it is durable, and by then the application may have changed the object.
        core.AddEvents(rows.ConvertAll(ObjectCopy.Of));
        journal.StoreCommandEvents(rows, row =>
        {
            core.Written(id: null);
            Run(_ => stored((TEvent)row));
            afterCallback();
        });
    }

    public Task EraseAsync(object lastEvent) => erasure.RunAsync(next => Persist(lastEvent, _ => next()));
}
