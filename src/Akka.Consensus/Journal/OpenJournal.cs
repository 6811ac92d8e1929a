using Akka.Actor;
using Akka.Event;

namespace Akka.Consensus.Journal;

/// <summary>The store of one node with its tables, as the two plugins use it.</summary>
/// <param name="system">Has the serializers.</param>
/// <param name="store">The store, which is disposed with this object.</param>
/// <param name="prefix">Precedes the persistence ids of the node's roles in Akka, but not in the store.</param>
internal sealed class OpenJournal(ExtendedActorSystem system, IJournalStore store, string prefix) : IDisposable
{
    private Task<object?>? _preloaded;

    public IJournalStore Store => store;

    public string Prefix => prefix;

    public IJournalTable Table { get; } = store.OpenTable(system);

    /// <summary>Has its own thread, so that a large snapshot delays no vote.</summary>
    public ISnapshotTable Snapshots { get; } = store.OpenSnapshotTable(system);

    /// <summary>Only for the journal plugin's actor.</summary>
    public JournalWriter Writer => field ??= new JournalWriter(Table, prefix);

    /// <summary>The persistence id under which a role's rows are stored.</summary>
    public string StoredId(string persistenceId) => persistenceId[prefix.Length..];

    /// <summary>Loads the node's one snapshot before its learner starts, without Akka's time limit and shared circuit breaker.</summary>
    /// <remarks>A further call repeats only a load that has failed.</remarks>
    public Task PreloadSnapshotAsync(string storedId, ILoggingAdapter log) =>
        _preloaded = _preloaded is { IsFaulted: false } loaded ? loaded : ReadSnapshotAsync(storedId, log);

    public Task<object?> LoadSnapshotAsync(string storedId, ILoggingAdapter log) =>
        Interlocked.Exchange(ref _preloaded, null) ?? ReadSnapshotAsync(storedId, log);

    public void Dispose()
    {
        Table.Thread.Close();
        Snapshots.Thread.Close();
        store.Dispose();
    }

    private Task<object?> ReadSnapshotAsync(string storedId, ILoggingAdapter log) =>
        Snapshots.Thread.RunAsync<object?>(() => Snapshots.Load(storedId, log));
}
