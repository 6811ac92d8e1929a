using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Journal;
using Akka.Event;
using Akka.Persistence;
using Akka.Serialization;

namespace Akka.Consensus.Actors.Seats;

/// <summary>
/// The journal and the snapshots of a <see cref="BorrowedNode"/>. Akka.Persistence cannot release a plugin, so the roles use the store's
/// tables directly. They delete no rows: the seat's next holder does that.
/// </summary>
internal sealed class BorrowedJournal
{
    private const int PageSize = 256;

    private readonly SeatStore _store;
    private readonly IJournalTable _table;
    private readonly ISnapshotTable _snapshots;
    private readonly SerializerWithStringManifest _serializer;
    private readonly ILoggingAdapter _log;
    private readonly Action<Action> _post;
    private readonly Dictionary<string, RowChain> _chains = [];
    private readonly ConcurrentQueue<(IPersistentRepresentation Row, Action Written)> _unwritten = new();
    private bool _hasFailed;

    /// <param name="system">Has the serializer.</param>
    /// <param name="keeper">An opened seat.</param>
    /// <param name="log">Gets the problems with snapshots.</param>
    /// <param name="post">Runs an action on the node's thread, which is the only one that may call this class.</param>
    public BorrowedJournal(ExtendedActorSystem system, KeeperThread keeper, ILoggingAdapter log, Action<Action> post)
    {
        (_store, _log, _post) = (new SeatStore(keeper), log, post);
        (_table, _snapshots) = (_store.OpenTable(system), _store.OpenSnapshotTable(system));
        _serializer = (SerializerWithStringManifest)system.Serialization.FindSerializerForType(typeof(IEvent));

        // The process's own seat reports an outage of the database.
        _store.ReportRetries(_ => { });
    }

    /// <summary>Gives a core its snapshot, if it has one, and its events.</summary>
    /// <exception cref="JournalCorruptException">The journal is damaged.</exception>
    public void Replay(string persistenceId, IRole core, bool hasSnapshot)
    {
        if (hasSnapshot && Await(_snapshots.Thread, () => _snapshots.Load(persistenceId, _log)) is { } snapshot)
            core.Recover(snapshot);
        try
        {
            ReplayEvents(persistenceId, core);
        }
        catch (IOException failure) when (JournalFailures.FindDamage(failure, _store.IsDamage) is { } damage and not JournalException)
        {
            throw JournalFailures.Damaged(_store.Name,
                $"'{persistenceId}' cannot be read ({damage.Message.TrimEnd('.')})".ReplaceLineEndings(" "), damage);
        }
    }

    /// <summary>Writes an event after all earlier ones. A failure is thrown on the node's thread.</summary>
    public void Append(string persistenceId, IEvent change, Action written)
    {
        var chain = _chains[persistenceId];
        _unwritten.Enqueue((new Persistent(chain.Add(change), chain.Count, persistenceId), written));
        _table.Thread.Post(WriteNext);
    }

    public void Save(string persistenceId, Snapshot snapshot, Action<bool> ended) => _snapshots.Thread.Post(() =>
    {
        var isDurable = _snapshots.Thread.Try(() => _snapshots.Save(persistenceId, snapshot, _log)) is null;
        _post(() => ended(isDurable));
    });

    /// <summary>Call this before the seat is released.</summary>
    public void Close()
    {
        _table.Thread.Close();
        _snapshots.Thread.Close();
    }

    private static T Await<T>(StoreThread thread, Func<T> work) => thread.RunAsync(work).GetAwaiter().GetResult();

    private void ReplayEvents(string persistenceId, IRole core)
    {
        var chain = _chains[persistenceId] = new RowChain(_store.Name, persistenceId, _serializer);
        while (Await(_table.Thread, () => _table.Read(persistenceId, chain.Count + 1, long.MaxValue, PageSize)) is [_, ..] page)
        {
            foreach (var stored in page.Select(row => chain.Read(row.Payload, row.SequenceNr)).OfType<IEvent>())
                core.Recover(stored);
        }

        chain.Complete();
        if (Await(_table.Thread, () => _table.Highest(persistenceId)) is var highest && highest > chain.Count)
            throw JournalFailures.Damaged(_store.Name, $"row {highest} of '{persistenceId}' exists, but cannot be read");
    }

    private void WriteNext()
    {
        List<(IPersistentRepresentation Row, Action Written)> batch = [];
        while (batch.Count < JournalWriter.MaxRowsOfRole && _unwritten.TryDequeue(out var next))
            batch.Add(next);

        // After a failure it is unknown what was written, so no further row may follow.
        if (batch.Count == 0 || _hasFailed)
            return;
        var failure = _table.Thread.Try(() => _table.Write(batch.ConvertAll(next => next.Row)));
        _hasFailed = failure is not null;
        _post(failure is null ? () => batch.ForEach(next => next.Written()) : () => throw new IOException(failure.Message, failure));
    }
}
