using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Consensus.Seats.Database;
using Akka.Persistence;

namespace Akka.Consensus.Migrations;

/// <summary>Blocking reads through the application's plugins, which know every database and serializer of a former store.</summary>
/// <remarks>Each method throws an <see cref="IOException"/>, or a <see cref="TimeoutException"/>.</remarks>
internal sealed class PluginReader
{
    // Instances of our own, whose queues and circuit breakers are not the application's.
    private const string JournalId = "akka.consensus-plugins.journal";
    private const string SnapshotsId = "akka.consensus-plugins.snapshot-store";

    // A plugin that restarts never answers. A slow one answers with the failure of its own circuit breaker, by default after 10 s.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly ExtendedActorSystem _system;
    private readonly string _prefix;

    /// <param name="system">The application's ActorSystem.</param>
    /// <param name="journal">The journal's section.</param>
    /// <param name="snapshots">The snapshot store's section.</param>
    /// <param name="prefix">Precedes each persistence id in the plugins.</param>
    public PluginReader(ExtendedActorSystem system, Config journal, Config snapshots, string prefix)
    {
        (_system, _prefix) = (system, prefix);
        system.Settings.InjectTopLevelFallback(Copy(journal, JournalId).WithFallback(Copy(snapshots, SnapshotsId)));
    }

    private PersistenceExtension Plugins => Persistence.Persistence.Instance.Apply(_system);

    /// <summary>A copy of a plugin's section under another id.</summary>
    public static Config Copy(Config section, string id)
    {
        // An import has one request in flight and paces its own retries. An open breaker would only delay it.
        var changed = ConfigurationFactory.ParseString($"""
            auto-initialize = off
            replay-filter.mode = off
            circuit-breaker.max-failures = {int.MaxValue}
            """).WithFallback(section);
        var copy = new HoconObject();
        foreach (var (key, value) in changed.AsEnumerable())
            copy.Items[key] = value;
        var root = new HoconValue();
        root.AppendValue(copy);
        return id.Split('.').Reverse().Aggregate(new Config(new HoconRoot(root)), (inner, key) => inner.Root.AtKey(key));
    }

    /// <inheritdoc cref="Journal.IJournalTable.Read"/>
    public List<IPersistentRepresentation> Read(string persistenceId, long from, long to, int max)
    {
        // The plugin fetches far more rows than max, unless the range limits it. The range is empty where rows were deleted.
        var near = Math.Min(to, from + max - 1);
        var page = Page(near);
        return page.Count == 0 && near < to ? Page(to) : page;

        List<IPersistentRepresentation> Page(long last) =>
            [.. Replay(persistenceId, from, last, max).OfType<ReplayedMessage>().Select(replayed => replayed.Persistent)];
    }

    /// <inheritdoc cref="Journal.IJournalTable.Highest"/>
    public long Highest(string persistenceId) => ((RecoverySuccess)Replay(persistenceId, from: 1, to: 0, max: 0)[^1]).HighestSequenceNr;

    /// <returns>Null if there is none.</returns>
    public SelectedSnapshot? LatestSnapshot(string persistenceId, long upTo = long.MaxValue)
    {
        var load = new LoadSnapshot(_prefix + persistenceId, SnapshotSelectionCriteria.Latest, upTo);
        var answer = Ask(Plugins.SnapshotStoreFor(SnapshotsId), _ => load, isLast: _ => true)[0];
        return answer is LoadSnapshotFailed { Cause: var cause }
            ? throw new IOException(cause.Message, cause)
            : ((LoadSnapshotResult)answer).Snapshot;
    }

    /// <returns>Null if it is missing.</returns>
    public byte[]? SnapshotPiece(string persistenceId, long number) =>
        LatestSnapshot(PieceRange.IdOf(persistenceId), number) is { } found && found.Metadata.SequenceNr == number
            ? found.Snapshot as byte[]
            : null;

    private List<object> Replay(string persistenceId, long from, long to, int max)
    {
        var replayed = Ask(Plugins.JournalFor(JournalId), answers => new ReplayMessages(from, to, max, _prefix + persistenceId, answers),
            isLast: answer => answer is RecoverySuccess or ReplayMessagesFailure);
        return replayed[^1] is ReplayMessagesFailure { Cause: var cause } ? throw new IOException(cause.Message, cause) : replayed;
    }

    private List<object> Ask(IActorRef plugin, Func<IActorRef, object> request, Func<object, bool> isLast)
    {
        var answers = new Answers(_system.Provider, isLast);
        plugin.Tell(request(answers), answers);
        return answers.All.Wait(Patience)
            ? answers.All.Result
            : throw new TimeoutException($"The persistence plugin {plugin.Path.Name} did not respond.");
    }

    /// <summary>Each request has its own receiver, so that a late answer is never taken for that of the next request.</summary>
    private sealed class Answers(IActorRefProvider provider, Func<object, bool> isLast) : MinimalActorRef
    {
        private readonly ConcurrentQueue<object> _received = new();
        private readonly TaskCompletionSource<List<object>> _all = new();

        public Task<List<object>> All => _all.Task;

        public override ActorPath Path { get; } = provider.TempPath();

        public override IActorRefProvider Provider => provider;

        protected override void TellInternal(object message, IActorRef sender)
        {
            _received.Enqueue(message);
            if (isLast(message))
                _all.TrySetResult([.. _received]);
        }
    }
}
