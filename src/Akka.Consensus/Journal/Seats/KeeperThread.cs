using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal.Plugin;

namespace Akka.Consensus.Journal.Seats;

/// <summary>The shell of a <see cref="SeatHolder"/>: a thread that runs its steps until the seat is released. Thread-safe.</summary>
[SuppressMessage("Design", "CA1001", Justification = "Its thread ends with Release. The semaphore has no handle.")]
internal sealed class KeeperThread
{
    // A process that is killed after its grace period releases nothing, so it does not try for long.
    private static readonly TimeSpan ReleaseTime = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly SeatHolder _holder;
    private readonly ProcessFiles _files;
    private readonly PluginEvents _events;
    private readonly StatementRunner _runner;
    private readonly TaskCompletionSource<Seat> _chosen = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<Seat> _taken = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<bool> _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly SemaphoreSlim _wakeUp = new(0);
    private volatile ISeatNode? _node;
    private volatile bool _isReleasing;

    /// <summary>Begins to choose a seat.</summary>
    /// <param name="plugins">Prepared plugins. They are disposed with the release.</param>
    /// <param name="settings">The times.</param>
    /// <param name="dataDirectory">The configured data directory.</param>
    /// <param name="group">The group's name.</param>
    public KeeperThread(SeatPlugins plugins, SeatSettings settings, string dataDirectory, string group)
    {
        var process = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))) | 1;
        (Plugins, _holder, _files) = (plugins, SeatHolder.Create(process, settings), new ProcessFiles(dataDirectory, group, process));
        Journal = new DatabaseJournal(_holder.Rows, _holder);
        (_events, Snapshots) = (plugins.OpenEvents("akka.consensus.seat"), plugins.OpenSnapshots());
        _runner = RunnerFor(_events);
        _events.Thread.Post(Run);
    }

    public SeatPlugins Plugins { get; }

    public PluginSnapshots Snapshots { get; }

    /// <summary>Use it only through a runner of <see cref="RunnerFor"/>.</summary>
    public DatabaseJournal Journal { get; }

    /// <inheritdoc cref="Journal"/>
    public RowCheck Rows => _holder.Rows;

    public JournalHold Hold { get; } = new();

    /// <inheritdoc cref="ProcessFiles.Folder"/>
    public string Folder => _files.Folder;

    /// <summary>Completes when the node's id is known. The process may still have to wait for the seat.</summary>
    public Task<Seat> Chosen => _chosen.Task;

    /// <summary>Completes when the journal may be read.</summary>
    public Task<Seat> Taken => _taken.Task;

    /// <summary>Why this process or its group cannot go on; null if they can.</summary>
    public string? Problem => Read(holder => holder.Failure is { } failure
        ? $"This process cannot use the table of seats, and keeps trying. {failure}"
        : holder.DescribeWait());

    /// <summary>What to record with the release.</summary>
    public Farewell Farewell { get => Read(_ => field); set => Read(_ => field = value); }

    public T Read<T>(Func<SeatHolder, T> read)
    {
        lock (_gate)
            return read(_holder);
    }

    public StatementRunner RunnerFor(PluginEvents events) =>
        new(events, Snapshots, new PluginFormat { IsPlain = true }) { Gate = _gate, Changed = Publish };

    /// <summary>Connects the node that runs on the seat.</summary>
    public void Attach(ISeatNode node)
    {
        _node = node;
        WakeUp();
    }

    /// <summary>The node's status has changed in a way that other processes should learn at once.</summary>
    public void WakeUp() => _wakeUp.Release();

    /// <summary>Ends the hold, and waits a few seconds for the release. Call it when the journal's threads have ended (rule 6).</summary>
    public void Release()
    {
        _isReleasing = true;
        WakeUp();
        var isReleased = _released.Task.Wait(ReleaseTime) && _released.Task.Result;
        if (!isReleased && Taken.IsCompleted && !Hold.Taken.IsCompleted)
        {
            Plugins.Warn($"The database did not confirm the release of the seat {Taken.Result.Name}. The next process may have to wait "
                + $"{Taken.Result.Wait.TotalSeconds:0} s for that seat.");
        }
    }

    private void Run()
    {
        try
        {
            while (!_isReleasing && !Hold.Taken.IsCompleted)
                Step();
        }
        catch (Exception failure)
        {
            Hold.Lose(new JournalException($"The seat cannot be kept: {failure.Message}", failure));
        }

        while (!_isReleasing)
            _wakeUp.Wait();
        var isReleased = TryRelease();
        if (isReleased)
            _files.Delete();
        _files.Dispose();
        _released.SetResult(isReleased);
        _ = Task.Run(() =>
        {
            _events.Thread.Close();
            Snapshots.Thread.Close();
            Plugins.Dispose();
        });
    }

    private void Step()
    {
        var (phase, table) = Read(holder => (holder.Phase, holder.View.Table));
        var status = _node?.Status ?? NodeStatus.Starting;
        var exited = phase == SeatPhase.Held ? null : _files.FindExited(table.Seats.SelectMany(s => (long[])[s.Holder, s.Successor]));
        lock (_gate)
            (_holder.Node, _holder.View.Exited) = (status, exited ?? _holder.View.Exited);
        _runner.Run(_holder.Step());
        var (now, next, interval) = Read(holder => (holder.Phase, holder.View.Table, holder.Interval));
        if (now == SeatPhase.Held && phase != now)
            _files.Sweep(next.Seats.Select(seat => seat.Holder));
        _node?.Stepped();

        // Processes that race for a row would otherwise stay in step.
        var delay = now == SeatPhase.Held ? interval : interval * Random.Shared.NextDouble();
        for (var isWoken = _wakeUp.Wait(delay); isWoken;)
            isWoken = _wakeUp.Wait(0);
    }

    private bool TryRelease()
    {
        var (outcome, end) = (new Outcome(), JournalHold.Now + ReleaseTime);
        var status = _node?.Status ?? NodeStatus.Starting;
        lock (_gate)
            _holder.Node = status;
        do
            _runner.Run(_holder.Release(Farewell, outcome));
        while (outcome.HasFailed && JournalHold.Now < end && _events.Thread.TrySleep(TimeSpan.FromMilliseconds(Random.Shared.Next(50))));
        return !outcome.HasFailed;
    }

    private void Publish()
    {
        Hold.HoldUntil(_holder.HeldUntil);
        if (_holder.Loss is { } loss)
            Hold.Lose(new JournalException(loss));
        if (_holder.Seat is not { } seat)
            return;
        _chosen.TrySetResult(seat);
        if (_holder.MayOpenJournal)
            _taken.TrySetResult(seat);
    }
}

/// <summary>The node that runs on a seat. It is called on the seat's thread.</summary>
internal interface ISeatNode
{
    NodeStatus Status { get; }

    /// <summary>The table has been read again, or that has failed.</summary>
    void Stepped();
}
