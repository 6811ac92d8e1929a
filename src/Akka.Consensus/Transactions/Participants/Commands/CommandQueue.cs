using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Serialization;
using Akka.Event;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>
/// Keeps a command that waits for its turn, and the application's messages behind it. They return through Akka's stash, so each keeps its
/// order and its sender. The command's timeout limits how long they collect.
/// </summary>
internal sealed class CommandQueue<TState>(IActorContext context, Eventsourced actor, CommandScheduler<TState> scheduler,
    CommandEvents<TState> events, ParticipantJournal journal, ParticipantChecks checks)
{
    private const string HasStopped = "The actor stopped while the command was waiting for a transaction. Send it again.";

    // A command of a hook or a callback goes before the messages, one of which may stop the actor.
    private readonly List<Envelope> _commands = [];
    private List<Envelope> _messages = [];
    private IStash? _stash;
    private bool _isTurnAnnounced;

    /// <summary>The message that the application is handling, or has last handled.</summary>
    public object? CurrentMessage { get; set; }

    public bool IsWaiting => scheduler.IsWaiting;

    /// <summary>A handler that calls Stash means its message, which must return to the actor's present behavior.</summary>
    public static object Unwrap(object message) => message is WaitingCommand { HasRun: true, Message: { } stashed } ? stashed : message;

    public void Submit(Action<ICommandTurn> handler, Func<string, object>? refusal)
    {
        if (scheduler.MayRun && !events.IsOpen && !journal.IsInCallback)
        {
            events.Run(handler);
        }
        else if (scheduler.FindRefusal() is { } reason)
        {
            Refuse(context.Sender, refusal, reason);
        }
        else
        {
            scheduler.Wait(Clock.Now);
            _commands.Add(WithSender(new WaitingCommand(this, handler, refusal, journal.IsInCallback ? null : CurrentMessage)));
            AnnounceTurn();
        }
    }

    /// <summary>Whether a message goes to <see cref="Handle"/>. Those of transactions and of the journal must pass the queue.</summary>
    public bool Takes(object message) => message is Signal
        || (scheduler.IsWaiting && message is not (Packet or ParticipantTimers.Due or IJournalResponse or RecoveryTick));

    public void Handle(object message, Effects effects)
    {
        switch (message)
        {
            case TurnDue:
                _isTurnAnnounced = false;
                if (scheduler.TryBeginTurn(Clock.Now))
                {
                    _messages.Add(WithSender(new TurnEnded()));
                    Release();
                }

                break;
            case WaitingCommand command when command.Owner != this: // its handler belongs to the instance before a restart
                Refuse(context.Sender, command.Refusal, HasStopped);
                break;
            case var _ when scheduler.IsWaiting:
                _messages.Add(WithSender(message));
                break;
            case WaitingCommand command:
                (command.HasRun, CurrentMessage) = (true, command.Message);
                Submit(command.Handler, command.Refusal);
                break;
            case TurnEnded:
                scheduler.EndTurn(Clock.Now, effects);
                break;
        }
    }

    /// <summary>Call it after each message. A turn begins in a message of its own, and not in the callback of a write.</summary>
    public void AnnounceTurn()
    {
        if (!scheduler.IsWaiting || _isTurnAnnounced || !scheduler.IsTurnDue(Clock.Now))
            return;
        _isTurnAnnounced = true;
        context.Self.Tell(new TurnDue(), ActorRefs.NoSender);
    }

    /// <summary>Before a stop or a restart. Akka passes the other messages on, to the dead letters or to the next instance.</summary>
    public void Abandon()
    {
        if (!scheduler.IsWaiting)
            return;
        var isCommand = _commands.Concat(_messages).ToLookup(envelope => envelope.Message is WaitingCommand);
        _commands.Clear();
        _messages = [.. isCommand[false]];
        Release();
        foreach (var envelope in isCommand[true])
            checks.RunHook("A refusal", () => Refuse(envelope.Sender, ((WaitingCommand)envelope.Message).Refusal, HasStopped));
    }

    private Envelope WithSender(object message) => new(message, context.Sender ?? context.System.DeadLetters);

    private void Release()
    {
        _stash ??= CreateStash();

        // One by one, because Prepend merges equal messages of one sender.
        foreach (var envelope in _commands.Concat(_messages).Reverse())
        {
            _stash.Prepend([envelope]);
            _stash.UnstashAll();
        }

        _commands.Clear();
        _messages = [];
    }

    /// <summary>Only a stash that has passed the actor's property puts its messages before those that Akka holds during a write.</summary>
    private IStash CreateStash()
    {
        var ofApplication = actor.Stash ?? context.CreateStash(actor.GetType());
        actor.Stash = context.CreateStash(actor.GetType());
        (var own, actor.Stash) = (actor.Stash, ofApplication);
        return own;
    }

    private void Refuse(IActorRef? sender, Func<string, object>? refusal, string reason)
    {
        var text = $"{actor.PersistenceId} has not run the command. {reason}";
        checks.LogRefusedCommand(text);
        sender?.Tell(refusal?.Invoke(text) ?? new Status.Failure(new InvalidOperationException(text)), context.Self);
    }

    private abstract record Signal : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    private sealed record TurnDue : Signal;

    private sealed record TurnEnded : Signal;

    private sealed record WaitingCommand(CommandQueue<TState> Owner, Action<ICommandTurn> Handler, Func<string, object>? Refusal,
        object? Message) : Signal
    {
        public bool HasRun { get; set; }
    }
}
