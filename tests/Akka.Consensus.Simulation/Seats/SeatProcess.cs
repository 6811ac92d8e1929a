using System.Collections.Immutable;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Seats;

/// <summary>
/// A replica of the application. It runs the product's <see cref="SeatKeeper"/>, and supplies what the product's shell does: the database,
/// the clock and random numbers. A subclass supplies the node. A borrowed seat has an instance of its own, which shares the replica's fate.
/// </summary>
internal abstract class SeatProcess
{
    /// <summary>The stream that has the snapshots.</summary>
    public const string SnapshotStream = nameof(Core.Role.Learner);

    /// <inheritdoc cref="SeatSettings.LogStream"/>
    public const string LogStream = nameof(Core.Role.Acceptor);

    private const long LongestShutdown = 2 * Schedule.Second;

    private readonly SeatKeeper _keeper;
    private readonly Clock _clock;
    private readonly HashSet<long> _proofs = [];
    private readonly HashSet<long> _exited = [];
    private readonly List<SeatProcess> _borrowed = [];
    private Action? _endPause;
    private bool _isWoken;
    private bool _isKeeping = true;
    private long _pausedUntil;
    private long _clockStoppedFor;
    private long _snapshots;

    protected SeatProcess(ReplicaSet replicas, string name)
    {
        (Replicas, Name, Id) = (replicas, name, (long)replicas.World.Random.Next() | 1);
        _clock = new Clock(Random.Between(0, 1000 * Schedule.Second), Random.Pick([-1, 1]) * World.Plan.Drift);
        Holder = replicas.Cores.NewHolder(Id, replicas.Settings);
        (_keeper, Journal) = (new SeatKeeper(Holder), replicas.Cores.NewJournal(Holder, replicas.Settings, () => World.Schedule.Now));
    }

    protected SeatProcess(SeatProcess owner, Loan loan)
    {
        (Replicas, Name, Id, Owner, Loan) = (owner.Replicas, $"{owner.Name}+{loan.Seat.Name}.{loan.Seat.TakenIn}", owner.Id, owner, loan);
        (_clock, _clockStoppedFor, ClockResumesAt) = (owner._clock, owner._clockStoppedFor, owner.ClockResumesAt);
        (Holder, _keeper, StoppingSince) = (loan.Holder, loan.Keeper, World.Schedule.Now);
        Journal = Replicas.Cores.NewJournal(Holder, Replicas.Settings, () => World.Schedule.Now);
    }

    /// <inheritdoc cref="SeatSettings.TransactionStreams"/>
    public static ImmutableArray<string> TransactionStreams { get; } = [nameof(Core.Role.Coordinator), nameof(Core.Role.CommitAcceptor)];

    public ReplicaSet Replicas { get; }

    public World World => Replicas.World;

    public string Name { get; }

    public long Id { get; }

    public SeatHolder Holder { get; }

    /// <summary>The replica that has borrowed this seat; null for a replica.</summary>
    public SeatProcess? Owner { get; }

    /// <inheritdoc cref="Owner"/>
    public Loan? Loan { get; }

    /// <summary>The name by which the database knows the process.</summary>
    public string Host => (Owner ?? this).Name;

    /// <summary>The seats that this replica has borrowed, and not yet returned.</summary>
    public IEnumerable<SeatProcess> Borrowed => _borrowed.Where(seat => seat.IsUp);

    public bool IsUp => ExitedAt is null;

    /// <summary>In real time.</summary>
    public long StartedAt { get; private set; }

    /// <inheritdoc cref="StartedAt"/>
    public long? ExitedAt { get; private set; }

    /// <summary>Whether the database has been replaced by one without its seat or its rows. It then takes no part in the group.</summary>
    public bool IsOutsider { get => field || Owner is { IsOutsider: true }; set; }

    public bool IsPaused => World.Schedule.Now < _pausedUntil;

    /// <summary>Whether the orchestrator no longer counts it. The process may not know that yet.</summary>
    public bool IsDismissed { get; private set; }

    /// <summary>Since when it is shutting down, in real time; null if it is not.</summary>
    public long? StoppingSince { get; private set; }

    /// <summary>Whether its node has failed, and is about to stop.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>Whether its node has stopped, so that only the release remains.</summary>
    public bool IsLeaving { get; private set; }

    /// <summary>Whether its node has read the journal.</summary>
    public abstract bool HasRecovered { get; }

    public bool HasHold => IsUp && Now < Holder.HeldUntil;

    /// <summary>When its present hold will end, in real time, unless its clock stops.</summary>
    public long HoldEndsAt => World.Schedule.Now + _clock.Real((long)(Holder.HeldUntil - Now).TotalMicroseconds);

    /// <summary>Whether its node takes part in the group.</summary>
    public bool IsActive => HasHold && HasRecovered && !IsPaused && !IsLeaving && !IsOutsider;

    /// <summary>When its clock has last resumed, or will, in real time; null if the clock has never stopped.</summary>
    public long? ClockResumesAt { get; private set; }

    /// <summary>Called once, when the next statement has left for the database.</summary>
    public Action? OnNextStatement { get; set; }

    /// <summary>The time on its monotonic clock.</summary>
    public TimeSpan Now => _clock.At(Math.Max(World.Schedule.Now, ClockResumesAt ?? 0) - _clockStoppedFor);

    /// <inheritdoc cref="SeatKeeper.Farewell"/>
    public Farewell Farewell { get => _keeper.Farewell; set => _keeper.Farewell = value; }

    public SeatJournal Journal { get; }

    protected Prng Random => World.Random;

    /// <summary>The last row of a stream that its node has read or written.</summary>
    public long LastOf(string stream) => Math.Max(Holder.Seat!.RowBase, Journal.Rows.Highest(stream));

    /// <param name="proofs">The processes whose exit is proven on this host.</param>
    public virtual void Start(IEnumerable<long> proofs)
    {
        World.Trace.Note(Name, "starts");
        StartedAt = World.Schedule.Now;
        _proofs.UnionWith(proofs);
        Run(Keep(), mayWakeUp: true);
    }

    public void Exit(string how)
    {
        if (!IsUp)
            return;
        World.Trace.Note(Name, how);
        ExitedAt = World.Schedule.Now;
        StopNode();
        _borrowed.ForEach(seat => seat.Exit(how));
    }

    /// <summary>A suspended virtual machine may stop the monotonic clock too.</summary>
    public void Pause(long length, bool stopsClock)
    {
        if (IsPaused)
            return;
        _pausedUntil = World.Schedule.Now + length;
        if (stopsClock)
            (ClockResumesAt, _clockStoppedFor) = (_pausedUntil, _clockStoppedFor + length);
        PauseNode(length);
        _borrowed.ForEach(seat => seat.Pause(length, stopsClock));
    }

    /// <summary>Begins a graceful stop. The node decides when the seat is released.</summary>
    /// <param name="after">How long the signal takes to arrive.</param>
    public void Stop(long after = 0)
    {
        IsDismissed = true;
        After(after, () =>
        {
            if (StoppingSince is not null)
                return;
            World.Trace.Note(Name, "is stopping");
            StoppingSince = World.Schedule.Now;
            WakeUp();
            BeginShutdown();
        });
    }

    /// <summary>The node cannot continue. Its roles run a moment longer, until the ActorSystem has terminated.</summary>
    public void Fail()
    {
        if (!HasFailed)
            After(Random.Between(1, LongestShutdown), Leave);
        HasFailed = true;
    }

    /// <summary>Stops the node, and releases the seat after the keeper's present step. Writes that are under way continue.</summary>
    public void Leave()
    {
        if (IsLeaving)
            return;
        IsLeaving = true;
        StopNode();
        _borrowed.ForEach(seat => seat.Leave());
        _keeper.Stop();
        WakeUp();
        if (!_isKeeping)
            Run(Release());
        After((long)SeatKeeper.ReleaseTime.TotalMicroseconds, () => Exit("exits without a confirmed release"));
    }

    /// <summary>Ends the keeper's present or next pause.</summary>
    public void WakeUp()
    {
        _isWoken = true;
        if (_endPause is { } end)
            After(1, end);
    }

    /// <summary>Does something in this process: after a delay and after any pause, unless the process exits first.</summary>
    public void After(long delay, Action action) => World.Schedule.After(delay, () => Do(action));

    /// <summary>Runs a procedure beside the others, as a thread of the product does.</summary>
    public void Run(IEnumerable<Statement> procedure) => Run(procedure, mayWakeUp: false);

    /// <summary>Loads streams and the latest snapshot through the product's journal, and has them checked.</summary>
    /// <param name="streams">The streams.</param>
    /// <param name="snapshot">Gets the snapshot, without its age; null if none is needed.</param>
    /// <param name="outcome">Gets the failure.</param>
    public IEnumerable<Statement> Recover(IReadOnlyList<string> streams, ReadSnapshot? snapshot, Outcome outcome)
    {
        yield return new Subprocedure(
            outcome.Sequence(_ => snapshot is null ? [] : LoadSnapshot(snapshot, outcome), _ => Journal.LoadAll(streams, outcome)));

        // Only a mutant reads before it has the seat.
        while (Holder.Phase == SeatPhase.Waiting && this is StandInProcess)
            yield return new Pause(TimeSpan.FromSeconds(1));
        if (!outcome.HasFailed && Holder.Phase == SeatPhase.Held)
            Replicas.Checker.Recovered(this, streams);
    }

    /// <summary>Writes rows through the product's journal, and has them checked if they count.</summary>
    public IEnumerable<Statement> Write(IReadOnlyList<RowBatch> batches, Outcome outcome)
    {
        var begunAt = World.Schedule.Now;
        yield return new Subprocedure(Journal.Write(batches, outcome));
        if (outcome.HasFailed)
        {
            if (Holder.Phase == SeatPhase.Held)
                World.Probes.Hit(SeatsProbe.LateInsertTookTheRowsOfASuccessor);
            yield break;
        }

        foreach (var batch in batches)
            Replicas.Checker.Counted(this, batch, begunAt);
    }

    /// <summary>Saves a snapshot through the product's journal. Its age precedes it, so the checker can tell which is newer.</summary>
    public IEnumerable<Statement> Save(byte[] snapshot, Outcome outcome)
    {
        var age = (Holder.Seat!.TakenIn << 32) + ++_snapshots;
        byte[] content = [.. BitConverter.GetBytes(age), .. snapshot];
        yield return new Subprocedure(Journal.Save(Holder.Seat.Prefix + SnapshotStream, content, pieces: [], outcome));
        if (!outcome.HasFailed)
            Replicas.Checker.Saved(this, age);
    }

    public override string ToString() =>
        $"{Name} {Holder.Phase} {string.Join('+', Borrowed.Prepend(this).Select(seat => seat.Holder.Seat?.Name))}";

    protected abstract NodeStatus ReadStatus();

    /// <inheritdoc cref="NotifyNode"/>
    protected virtual void Stepped()
    {
        _ = Holder.DescribeWait();
        foreach (var loan in Holder.Loans.Current.Where(loan => !IsLeaving && !_borrowed.Exists(seat => seat.Loan == loan)))
        {
            _borrowed.Add(Borrow(loan));
            _borrowed[^1].Start(proofs: []);
            _borrowed[^1].Run(_borrowed[^1].Return(loan));
            Replicas.Borrows(this, loan);
        }
    }

    protected abstract SeatProcess Borrow(Loan loan);

    /// <summary>Asks the node of a borrowed seat to hand over its transactions, and returns whether it has.</summary>
    protected abstract bool TryHandOver();

    protected virtual void BeginShutdown()
    {
    }

    protected virtual void PauseNode(long length)
    {
    }

    protected virtual void StopNode()
    {
    }

    /// <summary>As the product does, it stores the snapshot again before it relies on it.</summary>
    private IEnumerable<Statement> LoadSnapshot(ReadSnapshot read, Outcome outcome)
    {
        yield return read;
        if (outcome.Fails(read))
            yield break;

        // An older snapshot is of the seat's former id.
        if (read.Number <= Holder.Seat!.SnapshotBase)
            (read.Number, read.Content) = (0, null);
        yield return new Subprocedure(Journal.ConfirmLatest(read.Stream, read.Number, outcome));
        if (outcome.HasFailed || Holder.Phase != SeatPhase.Held)
            yield break;
        Replicas.Checker.Loaded(this, read.Content is null ? 0 : BitConverter.ToInt64(read.Content));
        if ((read.Content = read.Content?[sizeof(long)..]) is { } content)
            yield return new Subprocedure(Save(content, outcome));
    }

    private IEnumerable<Statement> Return(Loan loan)
    {
        while (!IsLeaving && !loan.TryEnd(TryHandOver))
            yield return new Pause(TimeSpan.FromMilliseconds(100));
        Leave();
    }

    /// <summary>If the process must exit, the keeper waits until the node has stopped.</summary>
    private IEnumerable<Statement> Keep()
    {
        yield return new Subprocedure(_keeper.Keep());
        _isKeeping = false;
        if (IsLeaving)
            Run(Release());
    }

    private IEnumerable<Statement> Release()
    {
        Replicas.Checker.Ends(this);
        if (Replicas.Cores.Releases)
            yield return new Subprocedure(_keeper.Release(new Outcome()));

        Exit($"exits. {Holder.ExitReason}");
    }

    private void Do(Action action)
    {
        if (IsUp && IsPaused)
            World.Schedule.At(_pausedUntil, () => Do(action));
        else if (IsUp)
            action();
    }

    private void Run(IEnumerable<Statement> procedure, bool mayWakeUp)
    {
        var run = new ProcedureRun(procedure);
        After(1, () => Resume(run, answered: null, mayWakeUp));
    }

    private void Resume(ProcedureRun run, Statement? answered, bool mayWakeUp)
    {
        if (Replicas.Cores.TimesFromTheAnswer)
            answered?.SentAt = Now;
        var next = run.Resume(Now);
        Replicas.Checker.Stepped(this, next);
        Replicas.Histories.Stepped(this, next);
        if (Holder.ExitReason is not null)
            Fail();
        if (next is null)
            run.Dispose();
        else
            Execute(next, () => Resume(run, next, mayWakeUp), mayWakeUp);
    }

    private void Execute(Statement statement, Action resume, bool mayWakeUp)
    {
        switch (statement)
        {
            case Pause pause:
                Sleep(pause, resume, mayWakeUp);
                return;
            case ReadNode node:
                node.Status = ReadStatus();
                break;
            case NotifyNode:
                Stepped();
                break;
            case FindExited search:
                _exited.UnionWith(search.Processes.Where(_proofs.Contains));
                search.Exited = _exited;
                break;
            case DeleteProofs delete:
                _proofs.IntersectWith(delete.Holders);
                break;
            case not LocalStatement when Replicas.Cores.Sends(statement):
                Replicas.Database.Send(Host, statement, () => Do(resume));
                (var sent, OnNextStatement) = (OnNextStatement, null);
                sent?.Invoke();
                return;
        }

        resume();
    }

    private void Sleep(Pause pause, Action resume, bool mayWakeUp)
    {
        var length = _clock.Real((long)pause.Length.TotalMicroseconds);
        if (pause.IsRandom)
            length = Random.Between(1, length);
        if (!mayWakeUp)
        {
            After(length, resume);
            return;
        }

        var hasEnded = false;
        _endPause = () =>
        {
            if (hasEnded)
                return;
            (hasEnded, _isWoken, _endPause) = (true, false, null);
            resume();
        };
        After(_isWoken ? 1 : length, _endPause);
    }
}
