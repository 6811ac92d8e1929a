using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Core.Driver;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Transactions;

/// <summary>Connects a participant's <see cref="RoleDriver"/> to its actor. The actor has snapshots and deletions of its own.</summary>
internal sealed class ParticipantHost(ParticipantRole role, ParticipantRecovery recovery, VoteOwners owners, ParticipantWiring wiring,
    ParticipantTimers timers, Action<IEvent, Action> store, Action<IOutcome> tell) : IRoleHost
{
    private readonly Queue<IOutcome> _outcomes = new();
    private bool _isExecuting;

    /// <summary>Created after the constructor of the actor's subclass, which chooses the core. The role bounds its own backlog.</summary>
    public RoleDriver Driver => field ??= new RoleDriver(default, recovery.Core, this, new Backlog(default, int.MaxValue, static () => 0),
        new JournalSweeper(static _ => { }));

    /// <summary>Ends a step. Its outcomes come last, because the application may call the role at once.</summary>
    /// <returns>False within such a call, whose effects the outer one carries out.</returns>
    public bool TryExecute()
    {
        if (_isExecuting)
            return false;
        _isExecuting = true;
        try
        {
            for (Driver.Execute(); _outcomes.TryDequeue(out var outcome); Driver.Execute())
                tell(outcome);
            return true;
        }
        finally
        {
            _isExecuting = false;
        }
    }

    void IRoleHost.Append(IEvent change) => store(owners.Sign(change), () => Driver.Written(number: 0, change));

    void IRoleHost.Send(RoleAddress to, IMessage message)
    {
        if (!owners.MaySend(message))
            return;
        var about = message is Waiting waiting ? role.Find(waiting.Id)?.Transaction : (message as ITransactionMessage)?.Transaction;
        var name = about is not null ? role.NameIn(about) : message is IReply ? role.StableName : null;
        wiring.Send(name ?? wiring.Name, to, message);
    }

    void IRoleHost.Tell(IOutcome outcome)
    {
        if (_isExecuting)
            _outcomes.Enqueue(outcome);
        else
            tell(outcome);
    }

    void IRoleHost.Remind(Reminder reminder) => timers.Remind(reminder);

    void IRoleHost.Save(Snapshot snapshot) => throw new InvariantException("a participant's core saves no snapshot");

    void IRoleHost.ScheduleDeletion(Action delete) => throw new InvariantException("a participant's core stores no checkpoint");

    void IRoleHost.Run(Job job) => throw new InvariantException("a participant's core has no jobs");
}
