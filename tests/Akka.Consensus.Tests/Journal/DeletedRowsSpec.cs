using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Journal;
using Akka.Event;
using Akka.Persistence;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>
/// A role may delete the rows that an event replaces. The journal plugin keeps the sequence numbers, and the chain is read from that event
/// on.
/// </summary>
public sealed class DeletedRowsSpec : TestBed
{
    [Fact(DisplayName = "Deleted rows should not be reported as missing, and sequence numbers should continue")]
    public async Task Rows_that_were_deleted_should_not_be_missed()
    {
        IEvent[] first = [new Happened("one"), new Happened("two"), new Replaced("both")];
        IEvent[] second = [new Happened("three"), new Replaced("all"), new Happened("four")];

        Assert.Empty(await LiveAsync(first));
        Assert.Equal(first[2..], await LiveAsync(second));
        Assert.Equal(second[1..], await LiveAsync([]));

        using var mark = HighWaterMark.Open(Folder);
        Assert.Equal(6, mark.Of(nameof(Rebasing)).Last.Number);
    }

    /// <summary>
    /// Runs one incarnation: returns the events that a role recovers, then stores the given events and deletes the rows that they replace.
    /// </summary>
    private async Task<IReadOnlyList<IEvent>> LiveAsync(IEvent[] events)
    {
        await using var voter = new SoleVoter(Folder);
        var done = new TaskCompletionSource<IReadOnlyList<IEvent>>(TaskCreationOptions.RunContinuationsAsynchronously);
        voter.System.ActorOf(Props.Create(() => new Rebasing(events, done)));
        return await done.Task.WaitAsync(Patience);
    }

    private sealed class Rebasing : UntypedPersistentActor
    {
        private readonly IEvent[] _events;
        private readonly TaskCompletionSource<IReadOnlyList<IEvent>> _done;
        private readonly RoleJournal _journal;
        private readonly List<IEvent> _read = [];
        private int _missing;

        public Rebasing(IEvent[] events, TaskCompletionSource<IReadOnlyList<IEvent>> done)
        {
            _events = events;
            _done = done;
            _missing = events.Length + events.Count(e => e is ICheckpoint);
            _journal = new RoleJournal(PersistenceId, JournalExtension.Get(Context.System).Store, RowsSerializer.Instance,
                NoLogger.Instance);
            JournalPluginId = "akka.consensus.journal";
            SnapshotPluginId = "akka.persistence.no-snapshot-store";
        }

        public override string PersistenceId => nameof(Rebasing);

        protected override void OnRecover(object message)
        {
            if (message is RecoveryCompleted)
            {
                _journal.Complete(LastSequenceNr);
                foreach (var change in _events)
                    Store(change);
                if (_missing == 0)
                    _done.TrySetResult(_read);
            }
            else
            {
                if (_journal.Read(message, LastSequenceNr) is { } change)
                    _read.Add(change);
            }
        }

        protected override void OnCommand(object message)
        {
            if (message is DeleteMessagesSuccess)
                Count();
        }

        protected override void OnRecoveryFailure(Exception reason, object? message = null) => _done.TrySetException(reason);

        private void Store(IEvent change) => PersistAsync(_journal.Add(change), _ =>
        {
            if (change is ICheckpoint)
                DeleteMessages(LastSequenceNr - 1);
            Count();
        });

        private void Count()
        {
            if (--_missing == 0)
                _done.TrySetResult(_read);
        }
    }
}
