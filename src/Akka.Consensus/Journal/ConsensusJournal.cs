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

    private readonly IJournalTable _table = JournalExtension.Get(Context.System).Journal;
    private readonly JournalWriter _writer;

    /// <summary>Called by Akka.Persistence.</summary>
    public ConsensusJournal() => _writer = new JournalWriter(_table);

    /// <param name="beforeWrite">Throws to make a write fail, in the TestKit.</param>
    protected ConsensusJournal(Action beforeWrite) => _writer = new JournalWriter(_table, beforeWrite);

    public override Task<long> ReadHighestSequenceNrAsync(string persistenceId, long fromSequenceNr, CancellationToken cancellationToken) =>
        _table.Thread.RunAsync(() => _table.Highest(persistenceId));

    public override async Task ReplayMessagesAsync(IActorContext context, string persistenceId, long fromSequenceNr, long toSequenceNr,
        long max, Action<IPersistentRepresentation> recoveryCallback)
    {
        while (await _table.Thread.RunAsync(() => _table.Read(persistenceId, fromSequenceNr, toSequenceNr, (int)Math.Min(max, PageSize)))
            .ConfigureAwait(false) is [.., var last] page)
        {
            page.ForEach(recoveryCallback);
            (fromSequenceNr, max) = (last.SequenceNr + 1, max - page.Count);
        }
    }

    protected override Task DeleteMessagesToAsync(string persistenceId, long toSequenceNr, CancellationToken cancellationToken) =>
        _table.Thread.RunAsync(() =>
        {
            _table.Delete(persistenceId, toSequenceNr);
            return Done.Instance;
        });

    /// <summary>Takes writes before the base class does, whose answers would wait for the .NET thread pool.</summary>
    protected override bool AroundReceive(Receive receive, object message)
    {
        if (message is not WriteMessages asked)
            return base.AroundReceive(receive, message);
        _writer.Add(asked, Self);
        return true;
    }

    protected override Task<IImmutableList<Exception>> WriteMessagesAsync(IEnumerable<AtomicWrite> messages,
        CancellationToken cancellationToken) => throw new UnreachableException($"{nameof(AroundReceive)} takes all writes");
}
