using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;

namespace Akka.Consensus.Transactions;

/// <summary>Carries out the effects of a participant's role, in the order that its journal requires.</summary>
/// <param name="timers">Takes the reminders.</param>
/// <param name="owners">Withholds the votes of other participants.</param>
/// <param name="journal">Delays what must follow a write.</param>
/// <param name="store">Writes an event.</param>
/// <param name="send">Sends a message.</param>
/// <param name="expect">Announces a decision that is being written.</param>
/// <param name="tell">Passes an outcome to the application.</param>
internal sealed class ParticipantEffects(ParticipantTimers timers, VoteOwners owners, ParticipantJournal journal, Action<IEvent> store,
    Action<RoleAddress, IMessage> send, Action<FinishBranch> expect, Action<IOutcome> tell)
{
    private readonly Queue<IOutcome> _untold = new();
    private bool _isExecuting;

    public Effects Buffer { get; } = new();

    /// <summary>Decisions whose events are not yet durable, in the order in which they will be applied.</summary>
    public IEnumerable<FinishBranch> Unfinished => _untold.OfType<FinishBranch>();

    /// <summary>Empties the buffer; by index, because an immediate answer of the application adds further effects.</summary>
    /// <returns>False within such an answer, whose effects the outer call carries out.</returns>
    public bool TryExecute()
    {
        if (_isExecuting)
            return false;
        _isExecuting = true;
        try
        {
            for (var i = 0; i < Buffer.Items.Count; i++)
                Execute(Buffer.Items[i]);
            return true;
        }
        finally
        {
            _isExecuting = false;
            Buffer.Clear();
        }
    }

    private void Execute(Effect effect)
    {
        switch (effect.Kind)
        {
            case EffectKind.Persist:
                store(effect.Event!);
                break;
            case EffectKind.Send when owners.MaySend(effect.Message!):
                send(effect.To, effect.Message!);
                break;
            case EffectKind.SendWhenDurable when owners.MaySend(effect.Message!):
                journal.WhenDurable(() => send(effect.To, effect.Message!));
                break;
            case EffectKind.Remind when effect.Message is Reminder reminder:
                timers.Remind(reminder);
                break;
            case EffectKind.Tell:
                tell(effect.Outcome!);
                break;
            case EffectKind.TellWhenDurable:
                _untold.Enqueue(effect.Outcome!);
                if (effect.Outcome is FinishBranch finish)
                    expect(finish);
                journal.WhenDurable(() => tell(_untold.Dequeue()));
                break;
        }
    }
}
