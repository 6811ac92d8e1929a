using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats.Database;

namespace Akka.Consensus.Seats;

/// <summary>The shell of a <see cref="SeatKeeper"/>: a thread that runs it until the seat is released. Thread-safe.</summary>
[SuppressMessage("Design", "CA1001", Justification = "Its thread ends with Release. The semaphore has no handle.")]
internal sealed class KeeperThread
{
    /// <summary>How long a process waits for the release if it must exit immediately.</summary>
    public static readonly TimeSpan UrgentReleaseTime = TimeSpan.FromSeconds(3);

    private readonly Lock _gate;
    private readonly SeatHolder _holder;
    private readonly SeatKeeper _keeper;
    private readonly ProcessFiles _files;
    private readonly SeatSettings _settings;
    private readonly bool _isBorrowed;
    private readonly Dictionary<Loan, KeeperThread> _borrowed = [];
    private readonly SeatRows _events;
    private readonly StallWatch _stalls = new();

    // The node closes Snapshots before the release, which may have to write a snapshot again.
    private readonly SeatRows _rewrites;
    private readonly TaskCompletionSource<Seat> _chosen = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<Seat> _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<bool> _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly SemaphoreSlim _wakeUp = new(0);
    private volatile Func<NodeStatus> _status = () => NodeStatus.Starting;
    private volatile Action? _stepped;
    private volatile bool _isReleasing;

    /// <summary>Begins to choose a seat.</summary>
    /// <param name="database">It is prepared, and disposed with the release.</param>
    /// <param name="settings">The times.</param>
    /// <param name="dataDirectory">The configured data directory.</param>
    /// <param name="group">The group's name.</param>
    public KeeperThread(SeatDatabase database, SeatSettings settings, string dataDirectory, string group)
        : this(database, settings, dataDirectory, group, BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))) | 1)
    {
    }

    private KeeperThread(SeatDatabase database, SeatSettings settings, string dataDirectory, string group, long process)
        : this(database, settings, new ProcessFiles(dataDirectory, group, process), new SeatKeeper(SeatHolder.Create(process, settings)))
    {
    }

    private KeeperThread(SeatDatabase database, SeatSettings settings, ProcessFiles files, SeatKeeper keeper, KeeperThread? owner = null)
    {
        (Database, _settings, _files, _keeper, _holder) = (database, settings, files, keeper, keeper.Holder);

        // The owner's core decides on the loan, so both use one lock.
        (_gate, _isBorrowed, Journal) = (owner?._gate ?? new Lock(), owner is not null, new SeatJournal(_holder, settings.Commits));
        (_events, _rewrites, Snapshots) = (database.OpenSeats(), database.OpenSnapshots(), database.OpenSnapshots());
        _events.Thread.Post(Run);
    }

    public SeatDatabase Database { get; }

    public SeatRows Snapshots { get; }

    /// <summary>Use it only through a runner of <see cref="RunnerFor(SeatRows)"/>.</summary>
    public SeatJournal Journal { get; }

    public JournalHold Hold { get; } = new();

    /// <inheritdoc cref="ProcessFiles.Folder"/>
    public string Folder => _files.Folder;

    /// <summary>Completes when the node's id is known. The process may still have to wait for the seat.</summary>
    public Task<Seat> Chosen => _chosen.Task;

    /// <summary>Completes when the journal may be read.</summary>
    public Task<Seat> Opened => _opened.Task;

    /// <summary>Completes when the release has succeeded or failed.</summary>
    public Task Released => _released.Task;

    /// <summary>Why this process or its group cannot go on; null if they can.</summary>
    public string? Problem => Read(holder => holder.Failure is { } failure
        ? $"This process cannot use the table of seats, and keeps trying. {failure}"
        : holder.DescribeWait() ?? CutOff);

    /// <summary>Why the node lacks a replica that it needs; null if it does not. See <see cref="PeerReach"/>.</summary>
    public string? CutOff { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The loss of rows that the table records; null for none.</summary>
    public string? RecordedLoss => Read(holder => holder.View.Table.Loss) is { } loss ? LossReport.Of(loss) : null;

    /// <summary>What to record with the release.</summary>
    public Farewell Farewell { get => Read(_ => _keeper.Farewell); set => Read(_ => _keeper.Farewell = value); }

    public T Read<T>(Func<SeatHolder, T> read)
    {
        lock (_gate)
            return read(_holder);
    }

    public StatementRunner RunnerFor(SeatRows events) => RunnerFor(events, Snapshots);

    /// <summary>The runner of the journal's one thread. If that is stuck while the database works, the hold ends.</summary>
    public StatementRunner WatchedRunnerFor(SeatRows events) => RunnerFor(events, Snapshots, _stalls);

    /// <summary>Connects the node that runs on the seat. See <see cref="ReadNode"/> and <see cref="NotifyNode"/>.</summary>
    public void Attach(Func<NodeStatus> status, Action? stepped = null)
    {
        (_status, _stepped) = (status, stepped);
        WakeUp();
    }

    /// <summary>Starts a keeper for each new loan. The caller must release its seat.</summary>
    public List<(Loan Loan, KeeperThread Keeper)> StartLoans() => Read(holder =>
    {
        foreach (var returned in _borrowed.Keys.Except(holder.Loans.Current).ToList())
            _borrowed.Remove(returned);
        return holder.Loans.Current.Except(_borrowed.Keys).ToList()
            .ConvertAll(loan => (loan, _borrowed[loan] = new KeeperThread(Database, _settings, _files, loan.Keeper, owner: this)));
    });

    /// <summary>The node's status has changed in a way that other processes should learn immediately.</summary>
    public void WakeUp() => _wakeUp.Release();

    /// <summary>Ends the hold for a reason that the core does not know. The node then stops.</summary>
    public void Lose(JournalException reason)
    {
        Hold.Lose(reason);
        lock (_gate)
            _keeper.Stop();
    }

    /// <summary>Ends the hold immediately, because the roles may still run (rule 6). Then waits a few seconds for the release.</summary>
    public void Release(TimeSpan? limit = null)
    {
        lock (_gate)
        {
            _isReleasing = true;
            _keeper.Stop();
            Publish();
        }

        WakeUp();
        var isReleased = _released.Task.Wait(limit ?? SeatKeeper.ReleaseTime) && _released.Task.Result;

        // The owner repeats the release of a borrowed seat.
        var stillHasSeat = Opened.IsCompleted && !Hold.Lost.IsCompleted && !_isBorrowed;
        if (stillHasSeat && !isReleased)
        {
            Database.Warn($"The database did not confirm the release of the seat {Opened.Result.Name}. The next process may have to "
                + $"wait {Opened.Result.Wait.TotalSeconds:0} s for that seat.");
        }
    }

    private StatementRunner RunnerFor(SeatRows events, SeatRows snapshots, StallWatch? stalls = null) =>
        new(events, snapshots)
        {
            Gate = _gate,
            Changed = Publish,
            Stalls = stalls,
            Inspect = Database.Inspect,
            Interceptor = Database.Interceptor,
        };

    private void Run()
    {
        TryRun(_keeper.Keep());
        while (!_isReleasing)
            _wakeUp.Wait();
        var outcome = new Outcome();
        var isReleased = TryRun(_keeper.Release(outcome)) && !outcome.HasFailed;
        if (isReleased && !_isBorrowed)
            _files.Delete();
        if (!_isBorrowed)
            _files.Dispose();
        _released.SetResult(isReleased);
        _ = Task.Run(() =>
        {
            _events.Thread.Close();
            _rewrites.Thread.Close();
            Snapshots.Thread.Close();
            if (!_isBorrowed)
                Database.Dispose();
        });
    }

    private bool TryRun(IEnumerable<Statement> procedure)
    {
        var failure = _events.Thread.Try(() => RunnerFor(_events, _rewrites).Run(procedure, Execute));
        if (failure is not null)
            Lose(new JournalException($"The seat cannot be kept: {failure.Message}", failure));
        return failure is null;
    }

    private void Execute(LocalStatement statement)
    {
        switch (statement)
        {
            case ReadNode read:
                read.Status = _status() with { UnixTime = DateTime.UtcNow - DateTime.UnixEpoch };
                break;
            case NotifyNode:
                EndIfStuck();
                _stepped?.Invoke();
                break;
            case FindExited search:
                search.Exited = _files.FindExited(search.Processes);
                break;
            case DeleteProofs delete:
                _files.Sweep(delete.Holders);
                break;
            case Pause pause:
                for (var isWoken = _wakeUp.Wait(pause.Length * (pause.IsRandom ? Random.Shared.NextDouble() : 1)); isWoken;)
                    isWoken = _wakeUp.Wait(0);
                break;
        }
    }

    /// <summary>The seat would stay held without a vote. Ending the hold is safe, because the group takes it for a crash.</summary>
    private void EndIfStuck()
    {
        if (Read(holder => holder.View.IsConnected && holder.View.HasWaited(_stalls.Since(holder.View.Now), _settings.TakeoverWait)))
        {
            Lose(new JournalException("The journal of this process has been stuck for akka.consensus.seats.takeover-wait, although the "
                + "database responds on another connection. Restart the process. If this recurs, check the network, the database's locks, "
                + "and whether the application exhausts the thread pool."));
        }
    }

    private void Publish()
    {
        // The release of the process's own seat ends the holds of the borrowed ones too.
        foreach (var borrowed in _borrowed.Values)
            borrowed.Publish();
        Hold.HoldUntil(_isReleasing ? TimeSpan.MinValue : _holder.HeldUntil);
        if (_holder.ExitReason is { } reason)
            Hold.Lose(new JournalException(reason));
        if (_holder.Seat is not { } seat)
            return;
        _chosen.TrySetResult(seat);
        if (_holder.MayOpenJournal)
            _opened.TrySetResult(seat);
    }
}
