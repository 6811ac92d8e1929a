using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Serialization;
using Akka.Event;

namespace Akka.Consensus.Transactions;

/// <summary>
/// Keeps a command that waits for its turn, and the application's messages behind it. The command's timeout limits how long
/// they collect.
/// </summary>
internal sealed class CommandQueue<TState>(IActorContext context, Redelivery redelivery, CommandScheduler<TState> scheduler,
    CommandEvents<TState> events, ParticipantJournal journal, ParticipantReports reports)
{
    private const string HasStopped = "The actor stopped while the command was waiting for a transaction. Send it again.";

    private const int MaxPostponed = 1000;

    // Nobody would learn of their refusal, so they wait for an overdue transaction. Later messages pass them.
    private readonly List<Envelope> _postponed = [];

    // A command of a hook or a callback goes before the messages, one of which may stop the actor.
    private readonly List<Envelope> _commands = [];
    private List<Envelope> _messages = [];
    private bool _isTurnAnnounced;

    /// <summary>The message that the application is handling, or has last handled.</summary>
    public object? CurrentMessage { get; set; }

    public bool IsWaiting => scheduler.IsWaiting;

    /// <summary>A handler that calls Stash means its message, which must return to the actor's present behavior.</summary>
    public static object Unwrap(object message) => message is WaitingCommand { HasRun: true, Message: { } stashed } ? stashed : message;

    public static bool IsSignal(object message) => message is Signal;

    public void Submit(Action<ICommandTurn> handler, Func<string, object>? refusal) =>
        Submit(new WaitingCommand(this, handler, refusal, journal.IsInCallback ? null : CurrentMessage,
            HasSender: !reports.IsInHook && IsOtherActor(context.Sender)));

    /// <summary>Whether a message goes to <see cref="Handle"/>. Those of transactions and of the journal must pass the queue.</summary>
    public bool Takes(object message) => message is Signal
        || (scheduler.IsWaiting && message is not (Packet or ParticipantTimers.Due) && !Redelivery.IsOfJournal(message));

    public void Handle(object message, Effects effects)
    {
        switch (message)
        {
            case TurnDue:
                _isTurnAnnounced = false;
                if (scheduler.TryBeginTurn(Clock.Now))
                {
                    _messages.Add(redelivery.WithSender(new TurnEnded()));
                    Release();
                }

                break;
            case WaitingCommand command when command.Owner != this: // its handler belongs to the instance before a restart
                Refuse(context.Sender, command.Refusal, HasStopped);
                break;
            case var _ when scheduler.IsWaiting:
                _messages.Add(redelivery.WithSender(message));
                break;
            case WaitingCommand command:
                (command.HasRun, CurrentMessage) = (true, command.Message);
                Submit(command);
                break;
            case TurnEnded:
                scheduler.EndTurn(Clock.Now, effects);
                break;
        }
    }

    /// <summary>Call it after each message. A turn begins in a message of its own, and not in the callback of a write.</summary>
    public void AnnounceTurn()
    {
        if (_postponed.Count > 0 && !scheduler.IsOverdue)
        {
            scheduler.Wait(Clock.Now);
            _commands.InsertRange(0, _postponed);
            _postponed.Clear();
        }

        if (!scheduler.IsWaiting || _isTurnAnnounced || !scheduler.IsTurnDue(Clock.Now))
            return;
        _isTurnAnnounced = true;
        context.Self.Tell(new TurnDue(), ActorRefs.NoSender);
    }

    /// <summary>Before a stop or a restart. Akka passes the other messages on, to the dead letters or to the next instance.</summary>
    public void Abandon()
    {
        var isCommand = _postponed.Concat(_commands).Concat(_messages).ToLookup(envelope => envelope.Message is WaitingCommand);
        _postponed.Clear();
        _commands.Clear();
        _messages = [.. isCommand[false]];
        Release();
        foreach (var envelope in isCommand[true])
            reports.RunHook("A refusal", () => Refuse(envelope.Sender, ((WaitingCommand)envelope.Message).Refusal, HasStopped));
    }

    private void Submit(WaitingCommand command)
    {
        if (scheduler.MayRun && !events.IsOpen && !journal.IsInCallback)
        {
            Run(command);
        }
        else if (scheduler.IsOverdue && !command.HasSender && _postponed.Count < MaxPostponed)
        {
            _postponed.Add(redelivery.WithSender(command with { HasRun = false }));
        }
        else if (scheduler.FindRefusal() is { } reason)
        {
            Refuse(context.Sender, command.Refusal, reason);
        }
        else
        {
            scheduler.Wait(Clock.Now);
            _commands.Add(redelivery.WithSender(command with { HasRun = false }));
            AnnounceTurn();
        }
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

    private void Release()
    {
        redelivery.Return(_messages);
        redelivery.Return(_commands);
    }

    private void Refuse(IActorRef? sender, Func<string, object>? refusal, string reason)
    {
        var text = reports.Warn("refused command", $"has not run the command. {reason}");
        sender?.Tell(refusal?.Invoke(text) ?? new Status.Failure(new InvalidOperationException(text)),
            context.Self.Equals(sender) ? ActorRefs.Nobody : context.Self); // an actor that answers all messages would loop
    }

    private abstract record Signal : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    private sealed record TurnDue : Signal;

    private sealed record TurnEnded : Signal;

    private sealed record WaitingCommand(CommandQueue<TState> Owner, Action<ICommandTurn> Handler, Func<string, object>? Refusal,
        object? Message, bool HasSender) : Signal
    {
        public bool HasRun { get; set; }
    }
}
