using System.Collections.Immutable;
using System.Diagnostics;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace Akka.Consensus.Journal;

/// <summary>
/// The journal plugin of a voter (<c>akka.consensus.journal</c>), on the store that this node has checked and locked. It is only for the
/// voter's roles. The actor never blocks: it passes all work to the store's thread.
/// </summary>
internal class ConsensusJournal : AsyncWriteJournal
{
    // Other roles write between two pages of a replay.
    private const int PageSize = 256;

    private readonly ActorSystem _system = Context.System;
    private readonly Action? _beforeWrite;

    /// <summary>Called by Akka.Persistence.</summary>
    public ConsensusJournal()
    {
    }

    /// <param name="beforeWrite">Throws to make a write fail, in the TestKit.</param>
    protected ConsensusJournal(Action beforeWrite) => _beforeWrite = beforeWrite;

    // Akka may start the plugin before the node has opened its store.
    private JournalExtension Journals => field ??= JournalExtension.Get(_system);

    public override Task<long> ReadHighestSequenceNrAsync(string persistenceId, long fromSequenceNr, CancellationToken cancellationToken) =>
        RunAsync(persistenceId, (table, id) => table.Highest(id));

    public override async Task ReplayMessagesAsync(IActorContext context, string persistenceId, long fromSequenceNr, long toSequenceNr,
        long max, Action<IPersistentRepresentation> recoveryCallback)
    {
        while (await RunAsync(persistenceId, (table, id) => table.Read(id, fromSequenceNr, toSequenceNr, (int)Math.Min(max, PageSize)))
            .ConfigureAwait(false) is [.., var last] page)
        {
            page.ForEach(recoveryCallback);
            (fromSequenceNr, max) = (last.SequenceNr + 1, max - page.Count);
        }
    }

    protected override Task DeleteMessagesToAsync(string persistenceId, long toSequenceNr, CancellationToken cancellationToken) =>
        RunAsync(persistenceId, (table, id) =>
        {
            table.Delete(id, toSequenceNr);
            return Done.Instance;
        });

    /// <summary>Takes writes before the base class does, whose answers would wait for the .NET thread pool.</summary>
    protected override bool AroundReceive(Receive receive, object message)
    {
        if (message is not WriteMessages asked)
            return base.AroundReceive(receive, message);
        Journals.Find(asked.Messages.OfType<AtomicWrite>().FirstOrDefault()?.PersistenceId ?? "")?.Writer.Add(asked, Self, _beforeWrite);
        return true;
    }

    protected override Task<IImmutableList<Exception>> WriteMessagesAsync(IEnumerable<AtomicWrite> messages,
        CancellationToken cancellationToken) => throw new UnreachableException($"{nameof(AroundReceive)} takes all writes");

    private Task<T> RunAsync<T>(string persistenceId, Func<IJournalTable, string, T> work)
    {
        var journal = Journals.Of(persistenceId);
        return journal.Table.Thread.RunAsync(() => work(journal.Table, journal.StoredId(persistenceId)));
    }
}
