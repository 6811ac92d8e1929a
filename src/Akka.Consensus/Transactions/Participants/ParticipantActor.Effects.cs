using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;

namespace Akka.Consensus.Transactions;

// How the effects of the role are carried out.
public abstract partial class ParticipantActor
{
    /// <summary>
    /// Carries out the effects of the role; by index, because an immediate answer of the application adds further effects.
    /// </summary>
    private protected void Execute()
    {
        if (_isExecuting)
            return;
        _isExecuting = true;
        try
        {
            for (var i = 0; i < _effects.Items.Count; i++)
                Execute(_effects.Items[i]);
        }
        finally
        {
            _isExecuting = false;
            _effects.Clear();
        }

        if (_snapshots.TryBegin(Role.Receipts.Count))
            TakeSnapshot();
        if (Role.Branches.Count == 0)
            _wiring.Active.Forget(_wiring.Name);
        else if (!Timers.IsTimerActive(Tick.Instance) || Role.TickInterval < _tickInterval)
            Timers.StartSingleTimer(Tick.Instance, Tick.Instance, _tickInterval = Role.TickInterval);
    }

    /// <summary>
    /// Captures the state that results from all events stored so far, and writes it when the last of them is durable, under that event's
    /// sequence number.
    /// </summary>
    private void TakeSnapshot()
    {
        try
        {
            var kept = CreateCheckpoint();
            _writes.Run(() => SaveSnapshot(kept));
        }
        catch (Exception unfit)
        {
            _log.Warning("{0} keeps its events instead of taking a snapshot. {1}", PersistenceId, unfit.Message);
            _snapshots.Failed();
        }
    }

    private void Execute(Effect effect)
    {
        switch (effect.Kind)
        {
            case EffectKind.Persist:
                Store(effect.Event!);
                break;
            case EffectKind.Send:
                Send(effect.To, effect.Message!);
                break;
            case EffectKind.SendWhenDurable:
                _writes.Run(() => Send(effect.To, effect.Message!));
                break;
            case EffectKind.Remind when effect.Message is Reminder reminder:
                Timers.StartSingleTimer(reminder.Message, new Due(reminder.Message), reminder.Delay);
                break;
            case EffectKind.Tell:
                Tell(effect.Outcome!);
                break;
            case EffectKind.TellWhenDurable:
                _untold.Enqueue(effect.Outcome!);
                if (effect.Outcome is FinishBranch finish)
                    Expect(finish);
                _writes.Run(() => Tell(_untold.Dequeue()));
                break;
        }
    }

    private void Tell(IOutcome outcome)
    {
        if (outcome is PrepareBranch prepare)
            Do(prepare);
        else if (outcome is FinishBranch finish)
            Complete(finish);
        else if (outcome is VoteLost lost)
            OnVoteLost(lost.Id);
    }

    private void Send(RoleAddress to, IMessage message)
    {
        var about = message is Waiting waiting ? Role.Find(waiting.Id)?.Transaction : (message as ITransactionMessage)?.Transaction;
        var name = about is not null ? Role.NameIn(about) : message is IReply ? Role.StableName : null;
        _wiring.Send(name ?? _wiring.Name, to, message);
    }

    private void Complete(FinishBranch finish)
    {
        try
        {
            Do(finish);
        }
        catch (Exception failure)
        {
            throw new WorkFailedException(failure);
        }
    }
}
