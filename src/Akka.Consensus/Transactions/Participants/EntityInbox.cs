using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Internals;
using Akka.Consensus.Transactions.Runtime;
using Akka.Event;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>Connects an entity's <see cref="MessageGate{TState}"/> to Akka: runs its commands, returns its messages, and refuses.</summary>
internal sealed class EntityInbox<TState>(IActorContext context, Eventsourced actor, MessageGate<TState> gate, bool isMovable,
    CommandEvents<TState> events, ParticipantJournal journal, ParticipantReports reports)
{
    private const string HasStopped = "The actor stopped while the command was waiting for a transaction. Send it again.";

    private IStash? _stash;
    private bool _isAnnounced;

    /// <summary>The message that the application is handling, or has last handled.</summary>
    public object? CurrentMessage { get; set; }

    /// <summary>Whether the actor was asked to stop.</summary>
    public bool IsStopping { get; private set; }

    public bool IsHolding => gate.IsHolding;

    /// <summary>A handler that calls Stash means its message, which must return to the actor's present behavior.</summary>
    public static object Unwrap(object message) => message is WaitingCommand { HasRun: true, Message: { } stashed } ? stashed : message;

    /// <returns>What to do in place of handling the message; null if it may be handled.</returns>
    public Action? Divert(object message, bool awaitsVotes)
    {
        if (message is ReleaseDue)
            return Release;
        if (message is WaitingCommand command)
            return () => Resume(command);
        var isStop = message is HiddenPill || (isMovable && MovableParticipants.IsStoppedBy(context.Sender, context.Self));
        IsStopping |= isStop;
        var arrival = gate.Register(message, context.Sender, isStop);
        if (!awaitsVotes && !isStop)
            arrival = arrival with { LastVote = 0 };
        return !gate.MayPass(arrival) ? () => Hold(arrival)
            : message is HiddenPill ? () => context.Stop(context.Self)
            : null;
    }

    public void Submit(Action<ICommandTurn> handler, Func<string, object>? refusal) =>
        Submit(new WaitingCommand(this, handler, refusal, journal.IsInCallback ? null : CurrentMessage,
            HasSender: !reports.IsInHook && IsOtherActor(context.Sender)));

    /// <summary>Call it after each message. Akka delivers returned messages only after a handler, so a signal returns them.</summary>
    public void AnnounceRelease()
    {
        if (_isAnnounced || !gate.IsDue(Clock.Now))
            return;
        _isAnnounced = true;
        context.Self.Tell(new ReleaseDue(), ActorRefs.NoSender);
    }

    /// <summary>Call it before the callback of a write. What a hook takes from its stash must come before the held messages.</summary>
    public void MakeWayForStash()
    {
        if (actor.Stash is { NonEmpty: true })
            Return(gate.ReturnMessages());
    }

    /// <summary>Before a stop or a restart. Akka passes the messages on, to the dead letters or to the next instance.</summary>
    public void Abandon()
    {
        Return(gate.ReturnMessages().FindAll(arrival => arrival.Message is not TurnEnded));
        foreach (var (command, sender, _) in gate.ReturnCommands())
            reports.RunHook("A refusal", () => Refuse((IActorRef)sender, (WaitingCommand)command, HasStopped));
    }

    private void Hold(Arrival arrival)
    {
        if (gate.TryHold(arrival))
            return;
        context.System.DeadLetters.Tell(new DeadLetter(arrival.Message, context.Sender, context.Self));
        var text = reports.Warn("full gate", $"has dropped a message, because {MessageGate<TState>.MaxMessages} others are waiting for an "
            + "undecided transaction. 'akka-consensus transactions' shows what that waits for.");
        if (arrival.Message is not Status.Failure && IsOtherActor(context.Sender))
            context.Sender.Tell(new Status.Failure(new InvalidOperationException(text)), context.Self);
    }

    private void Release()
    {
        _isAnnounced = false;
        Return(gate.Release(Clock.Now, context.Self));
    }

    private void Resume(WaitingCommand command)
    {
        if (command.Owner != this) // its handler belongs to the instance before a restart
        {
            Refuse(context.Sender, command, HasStopped);
            return;
        }

        (command.HasRun, CurrentMessage) = (true, command.Message);
        Submit(command);
    }

    private void Submit(WaitingCommand command)
    {
        if (gate.MayRunCommand && !events.IsOpen && !journal.IsInCallback)
            Run(command);
        else if (gate.HoldCommand(Clock.Now, new(command with { HasRun = false }, context.Sender ?? context.System.DeadLetters),
            command.HasSender) is { } reason)
            Refuse(context.Sender, command, reason);
    }

    // After a wait, the application's catch around RunCommand is no longer there to reply.
    private void Run(WaitingCommand command)
    {
        try
        {
            events.Run(command.Handler);
        }
        catch (Exception failure) when (command.HasSender && (command.HasRun || failure is EntityStateException))
        {
            context.Sender.Tell(new Status.Failure(new InvalidOperationException(failure.Message)), context.Self);
            throw;
        }
    }

    // A message without a sender comes from the dead letters of the node on which it was sent.
    private bool IsOtherActor(IActorRef? sender) =>
        !sender.IsNobody() && !context.Self.Equals(sender) && sender!.Path.Elements is not ["deadLetters"];

    private void Refuse(IActorRef? sender, WaitingCommand command, string reason)
    {
        var text = reports.Warn("refused command", $"has not run the command. {reason}");
        sender?.Tell(command.Refusal?.Invoke(text) ?? new Status.Failure(new InvalidOperationException(text)),
            context.Self.Equals(sender) ? ActorRefs.Nobody : context.Self); // an actor that answers all messages would loop
    }

    /// <summary>Only a stash that has passed the actor's property puts its messages before those that Akka holds during a write.</summary>
    private void Return(List<Arrival> held)
    {
        if (held.Count == 0)
            return;
        if (_stash is null)
        {
            var ofApplication = actor.Stash ?? context.CreateStash(actor.GetType());
            actor.Stash = context.CreateStash(actor.GetType());
            (_stash, actor.Stash) = (actor.Stash, new OrderedStash(ofApplication));
        }

        _stash.Prepend(held.Select(arrival => new Envelope(arrival.Message, (IActorRef)arrival.Sender)));
        _stash.UnstashAll();
    }

    private sealed record ReleaseDue : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    private sealed record WaitingCommand(EntityInbox<TState> Owner, Action<ICommandTurn> Handler, Func<string, object>? Refusal,
        object? Message, bool HasSender) : IDeadLetterSuppression
    {
        public bool HasRun { get; set; }
    }
}
