using Akka.Consensus.Core.Seats;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Seats;

/// <summary>A replica of the application: the shell around a <see cref="SeatHolder"/>, and a node that writes rows and snapshots.</summary>
internal sealed class SeatProcess
{
    public const string LogStream = "log";
    public const string TransactionStream = "commit";

    private const int ReleaseAttempts = 5;

    private readonly SeatsRun _run;
    private readonly Clock _clock;
    private readonly DatabaseJournal _journal;
    private readonly Dictionary<string, long> _last = [];
    private Farewell? _farewell;
    private long _pausedUntil;
    private long _clockStoppedFor;

    public SeatProcess(SeatsRun run, string name, IReadOnlySet<long> exited)
    {
        (_run, Name, Id) = (run, name, (long)run.World.Random.Next() | 1);
        _clock = new Clock(Random.Between(0, 1000 * Schedule.Second), Random.Pick([-1, 1]) * World.Plan.Drift);
        Holder = run.Cores.NewHolder(Id, run.Settings);
        Holder.View.Exited = exited;
        _journal = run.Cores.NewJournal(Holder, () => World.Schedule.Now);
        World.Trace.Note(Name, "starts");
        Run(Poll());
        Run(WriteRows());
        Run(SaveSnapshots());
    }

    public string Name { get; }

    public long Id { get; }

    public SeatHolder Holder { get; }

    public bool IsUp { get; private set; } = true;

    public bool IsPaused => World.Schedule.Now < _pausedUntil;

    /// <summary>Since when it is shutting down, in real time; null if it is not.</summary>
    public long? StoppingSince { get; private set; }

    /// <summary>Whether its node has read the journal.</summary>
    public bool HasRecovered { get; private set; }

    public bool HasHold => IsUp && Now < Holder.HeldUntil;

    /// <summary>Whether its node takes part in the group.</summary>
    public bool IsActive => HasHold && HasRecovered && !IsPaused && _farewell is null;

    /// <summary>When its clock has last resumed, or will, in real time; null if the clock has never stopped.</summary>
    public long? ClockResumesAt { get; private set; }

    /// <summary>When it has last learned of a failed statement, in real time.</summary>
    public long FailedAt { get; private set; }

    private World World => _run.World;

    private Prng Random => World.Random;

    private TimeSpan Now => _clock.At(Math.Max(World.Schedule.Now, ClockResumesAt ?? 0) - _clockStoppedFor);

    /// <summary>The last row of a stream that its node has read or written.</summary>
    public long LastOf(string stream) => _last.GetValueOrDefault(stream);

    public void Exit(string how)
    {
        if (IsUp)
            World.Trace.Note(Name, how);
        IsUp = false;
    }

    /// <summary>A suspended virtual machine may stop the monotonic clock too.</summary>
    public void Pause(long length, bool stopsClock)
    {
        if (IsPaused)
            return;
        _pausedUntil = World.Schedule.Now + length;
        if (stopsClock)
            (ClockResumesAt, _clockStoppedFor) = (_pausedUntil, _clockStoppedFor + length);
    }

    /// <summary>Begins a graceful stop. The group says when the seat may be released.</summary>
    public void Stop() => StoppingSince ??= World.Schedule.Now;

    /// <summary>Releases the seat after the present step. It does not wait for the writes, so the core must disregard them.</summary>
    public void Leave(Farewell farewell) => _farewell ??= farewell;

    private static Pause Wait(long microseconds) => new(TimeSpan.FromMicroseconds(microseconds));

    private IEnumerable<Statement> Poll()
    {
        while (_farewell is null)
        {
            foreach (var statement in Holder.Step())
                yield return statement;
            if (Holder.Phase == SeatPhase.Ended)
                break;
            _ = Holder.DescribeWait();
            yield return new Pause(Holder.Interval);
        }

        _run.Checker.Ends(this);
        var outcome = new Outcome();
        for (var attempt = 0; _run.Cores.Releases && attempt < ReleaseAttempts && (attempt == 0 || outcome.HasFailed); attempt++)
        {
            foreach (var statement in Holder.Release(_farewell ?? default, outcome))
                yield return statement;
        }

        Exit($"exits. {Holder.Loss}");
    }

    private IEnumerable<Statement> WriteRows()
    {
        while (_farewell is null && Holder.Phase != SeatPhase.Ended)
        {
            yield return Wait(Random.Between(1, HasRecovered ? _run.WriteInterval : Schedule.Second / 2));
            foreach (var statement in HasRecovered ? Write() : Holder.MayOpenJournal ? Recover() : [])
                yield return statement;
        }
    }

    private IEnumerable<Statement> Recover()
    {
        var (seat, read) = (Holder.Seat!, new ReadJournal());
        yield return read;
        if (Holder.Rows.HasFailed(read, new Outcome()))
            yield break;
        while (Holder.Phase == SeatPhase.Waiting)
            yield return Wait(Schedule.Second / 2);
        if (Holder.Phase != SeatPhase.Held)
            yield break;
        if (_run.Group.IsDamaged(seat.Id))
        {
            Leave(new Farewell(IsDamaged: true));
            yield break;
        }

        foreach (var stream in new[] { seat.Prefix + LogStream, seat.Prefix + TransactionStream })
        {
            _last[stream] = Math.Max(seat.RowBase, read.Content[stream].Highest);
            if (_last[stream] > seat.RowBase)
                Holder.Rows.Count(stream, _last[stream]);
        }

        _run.Checker.Recovered(this, read.Content);
        HasRecovered = true;
    }

    private IEnumerable<Statement> Write()
    {
        // A node that has handed over its transactions accepts no further ones.
        var hasTransaction = Random.Chance(_run.TransactionRate) && StoppingSince is null;
        string[] streams = hasTransaction ? [LogStream, TransactionStream] : [LogStream];
        var (batches, outcome) = (Array.ConvertAll(streams, stream => NextBatch(Holder.Seat!.Prefix + stream)), new Outcome());
        foreach (var statement in _journal.Write(batches, outcome))
            yield return statement;
        if (outcome.HasFailed)
        {
            if (Holder.Phase == SeatPhase.Held)
                World.Probes.Hit(SeatsProbe.LateInsertTookTheRowsOfASuccessor);
            HasRecovered = false;
            yield break;
        }

        foreach (var batch in batches)
        {
            _last[batch.Stream] = batch.Last;
            _run.Checker.Counted(this, batch);
        }

        if (!Random.Percent(30))
            yield break;
        var trim = new DeleteRows(batches[0].Stream, upTo: batches[0].Last - 1);
        yield return trim;
        Holder.Rows.HasFailed(trim, outcome);
    }

    private RowBatch NextBatch(string stream) => new(stream, _last[stream] + 1,
        [.. Enumerable.Range(0, (int)Random.Between(1, 3)).Select(_ => BitConverter.GetBytes(Random.Next()))]);

    private IEnumerable<Statement> SaveSnapshots()
    {
        for (var count = 1; _farewell is null && Holder.Phase != SeatPhase.Ended; count++)
        {
            yield return Wait(Random.Between(1, 4 * _run.WriteInterval));
            if (!HasRecovered)
                continue;

            // The content says how new a snapshot is, whichever number it gets.
            var (seat, outcome) = (Holder.Seat!, new Outcome());
            var age = (seat.TakenIn << 32) + count;
            foreach (var statement in _journal.Save(seat.Prefix + LogStream, BitConverter.GetBytes(age), outcome))
                yield return statement;
            if (!outcome.HasFailed)
                _run.Checker.Saved(this, age);
        }
    }

    private void Run(IEnumerable<Statement> procedure)
    {
        var steps = procedure.GetEnumerator();
        World.Schedule.After(1, () => Resume(steps, answered: null));
    }

    private void Resume(IEnumerator<Statement> steps, Statement? answered)
    {
        if (!IsUp)
            return;
        if (IsPaused)
        {
            World.Schedule.At(_pausedUntil, () => Resume(steps, answered));
            return;
        }

        answered?.AnsweredAt = Now;
        if (answered?.Failure is not null)
            FailedAt = World.Schedule.Now;
        var next = steps.MoveNext() ? steps.Current : null;
        _run.Checker.Stepped(this, next);
        next?.SentAt = Now;
        if (next is Pause pause)
            World.Schedule.After(_clock.Real((long)pause.Length.TotalMicroseconds), () => Resume(steps, next));
        else if (next is not null && _run.Cores.Sends(next))
            _run.Database.Send(Name, next, () => Resume(steps, next));
        else if (next is not null)
            Resume(steps, next);
    }
}
