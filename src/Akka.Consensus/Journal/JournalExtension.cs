using System.Collections.Concurrent;
using Akka.Actor;

namespace Akka.Consensus.Journal;

/// <summary>
/// Holds the database with an ActorSystem's journal and snapshots. Closes and unlocks it when the system has terminated.
/// </summary>
/// <remarks>
/// Open this extension when a node starts, before creating any actor. Then a problem with the journal is thrown to the caller as a
/// <see cref="JournalException"/>, instead of making a journal actor restart forever.
/// </remarks>
internal sealed class JournalExtension : IExtension
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    // Maps each data directory to the extension that holds it in this process.
    private static readonly ConcurrentDictionary<string, JournalExtension> Holders = new();

    private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentDictionary<string, OpenJournal> _borrowed = new();
    private readonly ExtendedActorSystem _system;
    private readonly string _directory;
    private readonly Lock _gate = new();

    // Random, so that no stored persistence id begins with it.
    private readonly string _borrowedPrefix = $"borrowed-{Guid.NewGuid():N}-";
    private int _loans;
    private bool _isClosing;

    private JournalExtension(ExtendedActorSystem system, IJournalStore store)
    {
        _system = system;
        _directory = DirectoryOf(system);
        Own = new OpenJournal(system, store, prefix: "");
        Holders[_directory] = this;
        system.RegisterOnTermination(Close);
        if (system.Settings.CoordinatedShutdownTerminateActorSystem)
        {
            CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseActorSystemTerminate, "consensus-journal", async () =>
            {
                await Closed.ConfigureAwait(false);
                return Done.Instance;
            });
        }
    }

    /// <summary>The journal and the snapshots of the process's own node, open while the ActorSystem runs.</summary>
    public OpenJournal Own { get; }

    public IJournalStore Store => Own.Store;

    public IJournalTable Journal => Own.Table;

    public ISnapshotTable Snapshots => Own.Snapshots;

    /// <summary>Completes when the system has terminated and the database is closed and unlocked.</summary>
    /// <remarks>
    /// <c>ActorSystem.Terminate</c> waits for this, unless CoordinatedShutdown is configured not to terminate the system.
    /// <c>ActorSystem.WhenTerminated</c> does not: it completes with only the newest of the termination callbacks.
    /// </remarks>
    public Task Closed => _closed.Task;

    /// <summary>Gets the extension of an ActorSystem whose node has opened its journal. Thread-safe.</summary>
    public static JournalExtension Get(ActorSystem system) => system.TryGetExtension<JournalExtension>(out var known)
        ? known
        : throw new JournalException("Only a node may use the plugin akka.consensus.journal.");

    /// <summary>The first call opens the journal. Thread-safe.</summary>
    /// <param name="system">The ActorSystem. Its configuration must include the library's defaults.</param>
    /// <param name="open">Opens the store.</param>
    /// <exception cref="JournalException">The journal cannot be used. Later calls throw the same exception.</exception>
    public static JournalExtension Open(ActorSystem system, Func<ExtendedActorSystem, IJournalStore> open) =>
        SystemExtension<JournalExtension>.Of(system, extended => new JournalExtension(extended, open(extended)));

    /// <summary>The same for the store in the data directory.</summary>
    /// <param name="system">The ActorSystem.</param>
    /// <param name="import">See <see cref="LogFile.JournalLog.Open"/>.</param>
    public static JournalExtension OpenDirectory(ActorSystem system, Action<HighWaterMark> import) => Open(system, _ =>
    {
        WaitForTerminated(DirectoryOf(system));
        return EmbeddedStore.Open(system, DirectoryOf(system), import);
    });

    /// <summary>Lets the plugins serve the node of a borrowed seat too. Akka.Persistence could not release plugins of its own.</summary>
    /// <returns>A journal with a new prefix, so that no late request of an earlier loan reaches it.</returns>
    public OpenJournal OpenBorrowed(IJournalStore store)
    {
        var journal = new OpenJournal(_system, store, $"{_borrowedPrefix}{Interlocked.Increment(ref _loans)}/");
        return _borrowed[journal.Prefix] = journal;
    }

    /// <summary>Closes the tables. The caller then releases the seat.</summary>
    public void CloseBorrowed(OpenJournal journal)
    {
        _borrowed.TryRemove(journal.Prefix, out _);
        journal.Dispose();
    }

    /// <summary>The journal of a role; null if its seat was borrowed, and is released.</summary>
    public OpenJournal? Find(string persistenceId) => persistenceId.StartsWith(_borrowedPrefix, StringComparison.Ordinal)
        ? _borrowed.GetValueOrDefault(persistenceId[..(persistenceId.IndexOf('/', StringComparison.Ordinal) + 1)])
        : Own;

    /// <exception cref="IOException">The role's seat was borrowed, and is released.</exception>
    public OpenJournal Of(string persistenceId) => Find(persistenceId) ?? throw new IOException("The borrowed seat is released.");

    /// <summary>Opens another file in the data directory, for a thread that may outlive the ActorSystem.</summary>
    /// <returns>Null if the journal is closed, because the directory may have been deleted, or may belong to another process.</returns>
    public T? OpenFile<T>(Func<T> open)
        where T : class
    {
        lock (_gate)
            return _isClosing ? null : open();
    }

    private static string DirectoryOf(ActorSystem system) =>
        Path.GetFullPath(DataDirectoryPath.In(system.Settings.Config.GetConfig("akka.consensus")));

    /// <summary>
    /// A caller may await a system's termination and then start another one on the same data directory. The journal may be closed a moment
    /// later, so wait for that.
    /// </summary>
    private static void WaitForTerminated(string directory)
    {
        if (Holders.TryGetValue(directory, out var former) && former._system.WhenTerminated is { IsCompleted: true })
            Task.WaitAny([former.Closed], Patience);
    }

    private void Close()
    {
        lock (_gate)
            _isClosing = true;
        try
        {
            Own.Dispose();
            Holders.TryRemove(new(_directory, this));
            _closed.SetResult();
        }
        catch (Exception failure)
        {
            _closed.SetException(failure);
        }
    }
}
