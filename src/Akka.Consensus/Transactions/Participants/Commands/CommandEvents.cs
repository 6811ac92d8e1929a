using System.Runtime.CompilerServices;
using Akka.Consensus.Core.AtomicCommit.Entities;

namespace Akka.Consensus.Transactions;

/// <summary>Stores the events of the command that has the turn.</summary>
internal sealed class CommandEvents<TState>(EntityCore<TState> core, CommandState<TState> state, ParticipantJournal journal,
    OwnEventChecks<TState> checks, Action afterCallback) : ICommandTurn
{
    public bool IsOpen => state.IsInTurn;

    /// <summary>An async lambda converts to an action. It would continue outside the actor, where an exception ends the process.</summary>
    public static void RequireSynchronous(Delegate action, [CallerArgumentExpression(nameof(action))] string? name = null)
    {
        ArgumentNullException.ThrowIfNull(action, name);
        if (action.Method.IsDefined(typeof(AsyncStateMachineAttribute), inherit: false))
            throw new ArgumentException("A command cannot await. Await before RunCommand, or use PipeTo for later work.", name);
    }

    public void Run(Action<ICommandTurn> handler) => state.Run(() => handler(this));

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
        rows.ForEach(checks.CheckCommandEvent);
        state.Add(rows);
        journal.StoreCommandEvents(rows, row =>
        {
            state.EventWritten();
            checks.CommandEventWritten();
            state.Run(() => stored((TEvent)row));
            afterCallback(); // not after an exception, because a snapshot could then keep half of a change
        });
        checks.FindOverlookedPersist(core.State);
    }
}
