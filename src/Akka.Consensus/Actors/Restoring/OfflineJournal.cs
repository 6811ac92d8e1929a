using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Journal;
using Akka.Event;
using Akka.Persistence;
using Akka.Serialization;

namespace Akka.Consensus.Actors.Restoring;

/// <summary>Reads the journal of one role while its node is stopped, then appends events to it, and stops.</summary>
internal sealed class OfflineJournal : UntypedPersistentActor
{
    private readonly Action<IEvent> _read;
    private readonly Queue<IEvent> _unwritten;
    private readonly TaskCompletionSource _done;
    private readonly RoleJournal _journal;

    public OfflineJournal(string group, Role role, Action<IEvent> read, IEnumerable<IEvent> appended, TaskCompletionSource done)
    {
        (_read, _unwritten, _done) = (read, new Queue<IEvent>(appended), done);
        (PersistenceId, JournalPluginId, SnapshotPluginId) = RoleActor.PersistenceOf(group, role);
        var serializer = (SerializerWithStringManifest)Context.System.Serialization.FindSerializerForType(typeof(IEvent));
        _journal = new RoleJournal(PersistenceId, JournalExtension.Get(Context.System).Store, serializer, Context.GetLogger());
    }

    public override string PersistenceId { get; }

    protected override void OnRecover(object message)
    {
        if (message is SnapshotOffer offer)
            _read((IEvent)offer.Snapshot);
        else if (message is RecoveryCompleted)
            Self.Tell(Done.Instance);
        else if (_journal.Read(message, LastSequenceNr) is { } stored)
            _read(stored);
    }

    protected override void OnCommand(object message)
    {
        try
        {
            if (message is SaveSnapshotFailure failure)
                throw new JournalException($"The snapshot could not be stored: {failure.Cause.Message}", failure.Cause);
            if (message is Done)
                _journal.Complete(LastSequenceNr);
            WriteNext();
        }
        catch (JournalException damaged)
        {
            _done.TrySetException(damaged);
            Context.Stop(Self);
        }
    }

    protected override void OnRecoveryFailure(Exception reason, object? message = null) =>
        _done.TrySetException(_journal.AsFatalFailure(reason) ?? reason);

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) => _done.TrySetException(cause);

    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) => _done.TrySetException(cause);

    private void WriteNext()
    {
        if (!_unwritten.TryDequeue(out var next))
        {
            _done.TrySetResult();
            Context.Stop(Self);
        }
        else if (next is Snapshot)
        {
            SaveSnapshot(next);
        }
        else
        {
            PersistAsync(_journal.Add(next), _ => WriteNext());
        }
    }
}
