using Akka.Actor;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats.Database;
using Akka.Event;

namespace Akka.Consensus.Seats;

/// <summary>The journal and the snapshots of a seat. No role may use them before <see cref="KeeperThread.Opened"/> (rule 2).</summary>
internal sealed class SeatStore : IJournalStore
{
    private static readonly TimeSpan HoldInterval = TimeSpan.FromSeconds(1);

    private readonly Seat _seat;
    private readonly SeatJournalTable _table;
    private readonly StatementRunner _runner;

    public SeatStore(KeeperThread keeper)
    {
        (Keeper, _seat) = (keeper, keeper.Chosen.Result);
        var events = keeper.Database.OpenJournal();
        _runner = keeper.RunnerFor(events);
        _table = new SeatJournalTable(events, keeper, _seat);
    }

    public KeeperThread Keeper { get; }

    public string Name => $"{_seat.Name} in {Keeper.Database.Name}";

    /// <summary>Only in memory. A file would refuse a restored database, and would miss what other hosts have written.</summary>
    public HighWaterMark Mark { get; } = HighWaterMark.InMemory();

    /// <summary>Includes a loss of rows only if it was not repaired.</summary>
    public string? Problem => Obstacle
        ?? (Keeper.Read(holder => holder.View.Table.Loss) is { RolledBackIn: > 0 } ? Keeper.RecordedLoss : null)
        ?? Keeper.Database.LossRisk;

    public string? Obstacle => _table.Problem ?? Keeper.Problem;

    /// <summary>Is disposed with this store; null for a borrowed seat, which its node releases.</summary>
    public OwnSeat? Claimed { private get; init; }

    public JournalHold Hold => Keeper.Hold;

    /// <summary>Deletes the snapshots of the seat's former ids. After a failure, the roles' own deletions cover them.</summary>
    /// <param name="persistenceIds">The ids of all roles.</param>
    /// <param name="log">Gets a failure.</param>
    public void DeleteFormerSnapshots(IEnumerable<string> persistenceIds, ILoggingAdapter log)
    {
        var isFirstHolder = Keeper.Opened.Result.TakenIn == _seat.CreatedIn;
        if (!isFirstHolder)
            return;
        try
        {
            foreach (var id in StreamsOf(persistenceIds))
                Keeper.Snapshots.Delete(new DeleteOlderSnapshots(_seat.Prefix + id, _seat.SnapshotBase));
        }
        catch (Exception failure) when (failure is IOException or ObjectDisposedException)
        {
            log.Info("The snapshots of the former node of {0} are deleted later: {1}", _seat.Name, failure.Message);
        }
    }

    /// <summary>The same for their rows, in the background. After a failure, the seat's next holder also continues with them.</summary>
    public void DeleteFormerRows(IEnumerable<string> persistenceIds, ILoggingAdapter log) =>
        _table.Thread.Post(() => TakeDeletionStep(new Queue<string>(StreamsOf(persistenceIds)), log));

    /// <summary>Rule 2: reads the snapshot and all rows, before any role starts. Repeat it while it fails.</summary>
    /// <param name="journal">This store's tables.</param>
    /// <param name="persistenceIds">The ids of all roles.</param>
    /// <param name="learner">The id of the role that has the snapshot.</param>
    /// <param name="log">Gets a damaged snapshot.</param>
    /// <returns>The failure; null if there was none. Damage is none here, because a role finds it again, and describes it.</returns>
    public async Task<Exception?> LoadAsync(OpenJournal journal, IEnumerable<string> persistenceIds, string learner, ILoggingAdapter log)
    {
        var snapshot = journal.PreloadSnapshotAsync(learner, log);
        await snapshot.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (snapshot.Exception?.InnerException is { } unread)
            return unread;
        var failure = await _table.Thread.RunAsync(() => _table.Thread.Try(() => _table.LoadAll(StreamsOf(persistenceIds))))
            .ConfigureAwait(false);
        return failure is not null && JournalFailures.FindDamage(failure, IsDamage) is null ? failure : null;
    }

    public void ReportRetries(Action<string> report) => _table.Retrying = problem =>
    {
        // After the hold has ended, no attempt can succeed, and that end has its own message.
        if (!Hold.Lost.IsCompleted)
            report(problem);
    };

    public IJournalTable OpenTable(ExtendedActorSystem system) => _table;

    public ISnapshotTable OpenSnapshotTable(ExtendedActorSystem system) => new SeatSnapshotTable(Keeper, _seat, _runner, system);

    public bool IsDamage(Exception failure) => DatabaseErrors.IsDamage(failure);

    public void Dispose()
    {
        Claimed?.Dispose();
        Mark.Dispose();
    }

    private static List<string> StreamsOf(IEnumerable<string> ids) => [.. ids.SelectMany(id => (string[])[id, PieceRange.IdOf(id)])];

    /// <summary>Takes one step, and queues the next behind the roles' reads and writes.</summary>
    private void TakeDeletionStep(Queue<string> ids, ILoggingAdapter log)
    {
        if (ids.Count == 0)
            return;

        // Without a hold, the database may have been restored to a time at which those rows were in use. The wait ends with the thread.
        if (!Hold.IsConfirmed)
        {
            Task.Delay(HoldInterval).ContinueWith(_ => PostNext(), TaskScheduler.Default);
            return;
        }

        var failure = _table.Thread.Try(() =>
        {
            if (!_table.Former.TryStep(ids.Peek()))
                ids.Dequeue();
        });
        if (failure is null)
            PostNext();
        else if (failure is not ObjectDisposedException)
            log.Info("The rows of the former node of {0} are deleted later: {1}", _seat.Name, failure.Message);

        void PostNext() => _table.Thread.Post(() => TakeDeletionStep(ids, log));
    }
}
