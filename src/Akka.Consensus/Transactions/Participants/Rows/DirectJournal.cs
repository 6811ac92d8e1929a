using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Clustering.Workarounds;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Internals;
using Akka.Consensus.Seats.Database;
using Akka.Consensus.Threads;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>Writes all waiting rows of a process's participants with one statement, in place of their plugin. Thread-safe.</summary>
/// <remarks>
/// All other requests go to the plugin, and so does each write that has failed here. So the plugin reports every failure, and its circuit
/// breaker counts it. If the statement was committed after all, the repeat fails on the unique sequence number, and the actor recovers.
/// The queue needs no limit of its own: an actor waits for each answer, and a statement's timeout passes the whole queue to the plugin.
/// </remarks>
internal sealed class DirectJournal
{
    private const int MaxRows = 1000;
    private const int MaxBytes = 1 << 20;

    private readonly ConcurrentQueue<Request> _waiting = new();
    private readonly HashSet<string> _writers = [];
    private readonly IActorRef _plugin;
    private readonly RowStatement _statement;
    private readonly RowConnection _connection;
    private readonly Flusher _flusher;
    private volatile bool _isOver;

    // The head of the queue. After a TryPeek, ConcurrentQueue clears no slot, so every row would survive the next garbage collection.
    private Request? _next;

    private DirectJournal(ActorSystem system, IActorRef plugin, RowStatement statement, RowConnection connection)
    {
        (_plugin, _statement, _connection, _flusher) = (plugin, statement, connection, new Flusher(FlushAsync));
        _ = system.WhenTerminated.ContinueWith(_ =>
        {
            _isOver = true;
            _flusher.Request();
        }, TaskScheduler.Default);
    }

    /// <summary>Takes an actor's requests from now on, if its journal is fully recognized. Call it before the recovery.</summary>
    public static void Attach(ActorSystem system, Eventsourced actor)
    {
        var journals = SystemExtension<Journals>.Of(system, _ => new());
        if (journals.GetOrAdd(actor.Journal, _ => Create((ExtendedActorSystem)system, actor)) is { } journal)
            AkkaJournal.Replace(actor, new Front(journal, actor.PersistenceId));
    }

    /// <summary>Something waits behind the actor's write, which may itself be waiting for other rows.</summary>
    public static void Hurry(Eventsourced actor) => (actor.Journal as Front)?.Hurry();

    private static DirectJournal? Create(ExtendedActorSystem system, Eventsourced actor)
    {
        if (AkkaJournal.SectionOf(actor.Journal, PluginSections.JournalClass) is not { } section || system.Settings.SerializeAllMessages)
            return null;
        var connector = new PluginConnector(section, isJournal: true, system.Settings.Setup);
        if (!RowStatement.Supports(connector) || !Workaround.DirectRows.IsOn(system))
            return null;
        var adapters = Persistence.Persistence.Instance.Apply(system).AdaptersFor(actor.JournalPluginId);
        return new(system, actor.Journal, new(system, connector, adapters), new(connector, system.ConsensusLog()));
    }

    private async ValueTask FlushAsync()
    {
        var (writes, rows, bytes) = (new List<Request>(), 0, 0L);
        _writers.Clear();
        var isOpen = !_isOver && _connection.TryOpen();

        // A request waits for an earlier write of its persistence id. After a restart, a replay would otherwise miss that write.
        while ((_next is not null || _waiting.TryDequeue(out _next)) && !_writers.Contains(_next.From.PersistenceId)
            && rows < MaxRows && bytes < MaxBytes)
        {
            (var next, _next) = (_next, null);
            if (next.Message is WriteMessages deferred && !next.From.AwaitsPlugin && !deferred.Messages.Any(part => part is AtomicWrite))
            {
                RunHandlers(deferred);
                continue;
            }

            if (!isOpen || next.Rows is null || next.From.AwaitsPlugin)
            {
                Forward(next);
                continue;
            }

            writes.Add(next);
            _writers.Add(next.From.PersistenceId);
            (rows, bytes) = (rows + next.Rows.Length, bytes + next.Bytes);
        }

        if (writes.Count > 0)
            await WriteAsync(writes).ConfigureAwait(false);
        if (_next is not null || !_waiting.IsEmpty)
            _flusher.Request();
        if (_isOver)
            _connection.Close();
    }

    private async Task WriteAsync(List<Request> writes)
    {
        var sql = _statement.For([.. writes.SelectMany(write => write.Rows!)]);
        var isStored = _connection.TryOpen() ? await _connection.TryCommitAsync(sql).ConfigureAwait(false) : null;
        if (isStored == false && writes.Count > 1)
        {
            // Usually this is a former instance's row. The plugin would batch the writes again, and fail the other actors with it.
            await WriteAsync(writes[..(writes.Count / 2)]).ConfigureAwait(false);
            await WriteAsync(writes[(writes.Count / 2)..]).ConfigureAwait(false);
            return;
        }

        writes.ForEach(isStored == true ? Confirm : Forward);
    }

    private void Confirm(Request request)
    {
        var write = (WriteMessages)request.Message;
        write.PersistentActor.Tell(WriteMessagesSuccessful.Instance, _plugin);
        foreach (var row in request.Rows!)
            write.PersistentActor.Tell(new WriteMessageSuccess(row.Event, write.ActorInstanceId), row.Event.Sender);
    }

    /// <summary>
    /// The plugin fails a write of only deferred handlers. It sees few successful writes in between, so its circuit breaker would open.
    /// </summary>
    private void RunHandlers(WriteMessages write)
    {
        write.PersistentActor.Tell(WriteMessagesSuccessful.Instance, _plugin);
        foreach (var handler in write.Messages)
            write.PersistentActor.Tell(new LoopMessageSuccess(handler.Payload, write.ActorInstanceId), handler.Sender);
    }

    private void Forward(Request request) => _plugin.Tell(request.Message is WriteMessages write
        ? new WriteMessages(write.Messages, new PluginAnswers(_plugin, request.From, write), write.ActorInstanceId)
        : request.Message, request.Sender);

    private sealed record Request(Front From, object Message, IActorRef Sender, JournalRow[]? Rows, long Bytes);

    private sealed class Journals : ConcurrentDictionary<IActorRef, DirectJournal?>, IExtension;

    /// <summary>The journal of one instance of an actor.</summary>
    private sealed class Front(DirectJournal journal, string persistenceId) : InlineRef(journal._plugin)
    {
        private int _inPlugin;
        private bool _isLazy;

        public string PersistenceId => persistenceId;

        /// <summary>Akka matches answers with handlers by their order, so a direct write must not overtake one in the plugin.</summary>
        public bool AwaitsPlugin => Volatile.Read(ref _inPlugin) > 0;

        public void Hurry()
        {
            if (_isLazy)
                journal._flusher.Request();
            _isLazy = false;
        }

        public void CountInPlugin(int change) => Interlocked.Add(ref _inPlugin, change);

        protected override void TellInternal(object message, IActorRef sender)
        {
            var rows = message is WriteMessages write ? journal._statement.RowsOf(write) : null;
            var bytes = rows?.Sum(row => (long)row.Bytes.Length) ?? 0;
            var fits = rows is { Length: <= MaxRows } && bytes <= MaxBytes;
            journal._waiting.Enqueue(new Request(this, message, sender, fits ? rows : null, bytes));
            _isLazy = fits && Array.TrueForAll(rows!, row => row.Event.Payload is BranchDecided { IsAnswered: true });
            if (_isLazy)
                journal._flusher.RequestLazily();
            else
                journal._flusher.Request();
        }
    }

    /// <summary>Relays the answers to a write. Their summary releases the actor's next write, so it goes last instead of first.</summary>
    private sealed class PluginAnswers : InlineRef
    {
        private readonly Front _front;
        private readonly IActorRef _actor;
        private (object Message, IActorRef Sender)? _summary;
        private int _missing;

        public PluginAnswers(IActorRef plugin, Front front, WriteMessages write)
            : base(plugin)
        {
            (_front, _actor, _missing) = (front, write.PersistentActor, write.Messages.Sum(part => part.Size));
            front.CountInPlugin(1);
        }

        protected override void TellInternal(object message, IActorRef sender)
        {
            if (_summary is not { } summary)
            {
                _summary = (message, sender);
                // The plugin fails a write of only deferred handlers. Akka then sends the next write only after a handler.
                if (message is WriteMessagesFailed)
                    _actor.Tell(message, sender);
                return;
            }

            _actor.Tell(message, sender);
            if (--_missing > 0)
                return;
            _front.CountInPlugin(-1);
            if (summary.Message is not WriteMessagesFailed)
                _actor.Tell(summary.Message, summary.Sender);
        }
    }
}
