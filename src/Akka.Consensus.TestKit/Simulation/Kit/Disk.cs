using Akka.Consensus.Core;
using Akka.Consensus.Core.Driver;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// The journal of one role. Writes finish in order. Events that arrive during a write are batched into the next one. A crash keeps a random
/// prefix of the pending events, because the process may die after the disk has written but before it has acknowledged.
/// </summary>
/// <remarks>
/// A failed write ends the role's incarnation, as in the actor shell, and its outcome is unknown. It may even be stored later, while the
/// next incarnation runs without it. The next write of that incarnation then finds its position taken and fails too, as it does with the
/// unique index of the real journal.
/// </remarks>
internal sealed class Disk(RoleHost role) : IRoleStorage
{
    private const long Ms = Schedule.Millisecond;
    private const long LongestHang = 4 * Schedule.Second;
    private const long LatestLateWrite = 3 * Schedule.Second;

    // The write timeout of the shell's circuit breaker.
    private const long GivenUpAfter = 10 * Schedule.Second;

    private readonly Node _node = role.Node;
    private readonly World _world = role.Node.World;
    private readonly Prng _random = role.Node.World.Disks;
    private readonly JournalRows _rows = new(role.Node, role.Node.World.Schedule, role.Node.World.Disks, role.Node.World.Shell);
    private readonly Queue<IEvent> _pending = new();
    private int _mark;
    private int _known;
    private int _write;
    private int _fences;
    private bool _isWriting;

    /// <summary>Called once when the next write begins, with its duration.</summary>
    public Action<long>? OnNextWrite { get; set; }

    /// <summary>How long the next write takes; null for a random time.</summary>
    public long? NextWriteTakes { get; set; }

    /// <summary>How long each write takes, give or take a tenth; null for the times of the plan.</summary>
    public long? EachWriteTakes { get; set; }

    /// <summary>All events that were stored and not rolled back, including those deleted since.</summary>
    public IReadOnlyList<IEvent> Durable => _rows.All;

    /// <summary>The events that wait to be written.</summary>
    public IReadOnlyCollection<IEvent> Waiting => _pending;

    /// <summary>How many pending events survive a crash; null for a random number.</summary>
    public int? Survivors { get; set; }

    /// <summary>Whether nothing waits to be written.</summary>
    public bool IsIdle => _pending.Count == 0;

    /// <summary>
    /// Whether a failed write was stored nevertheless. The next write will find its position taken, and the role will stop.
    /// </summary>
    public bool HasStrayWrite => _known != _rows.All.Count;

    /// <summary>Whether the write in progress hangs.</summary>
    public bool IsHung { get; private set; }

    /// <summary>Whether the journal is shorter than its high-water mark.</summary>
    public bool IsRolledBack => _rows.All.Count < _mark;

    /// <summary>Sets the content of the disk at the start of the run.</summary>
    public void Begin(params IEvent[] events)
    {
        foreach (var change in events)
            _rows.Add(change);
    }

    public JournalSweeper NewSweeper() => _rows.NewSweeper();

    public void Replay(RoleDriver driver)
    {
        _known = _rows.All.Count;
        _mark = Math.Max(_mark, _known);
        var rows = _rows.Read();
        if (role.Snapshots.Durable is { } snapshot)
            driver.Recover((Snapshot)OnTheWire.Restore(snapshot));
        foreach (var (number, stored) in rows)
            driver.Recover(number, stored is null ? null : OnTheWire.Restore(stored));
        if (_rows.WasReadBetweenTwoSteps)
            _world.Probes.Hit(Probe.JournalWasReadBetweenTwoStepsOfADeletion);
        if (_rows.WasReadDuringAStep)
            _world.Probes.Hit(Probe.RowsWereDeletedWhileTheyWereRead);
    }

    public void Append(IEvent change)
    {
        _pending.Enqueue(change);
        if (!_isWriting)
            Write();
    }

    public void Save(Snapshot snapshot) => role.Snapshots.Save(snapshot);

    public void ScheduleDeletion(Action delete) => delete();

    /// <summary>A write of another instance of the role. It fails if its position is taken.</summary>
    public bool TryInsert(int position, IEvent change)
    {
        if (position != _rows.All.Count)
            return false;
        Store(change);
        return true;
    }

    /// <summary>Prevents failed writes from being stored later, as if another row had taken their position.</summary>
    public void Fence() => _fences++;

    /// <summary>The role died, alone or with its process.</summary>
    /// <returns>How many events were lost.</returns>
    public int Crash()
    {
        role.Snapshots.Crash();
        var unwritten = Abandon();
        var kept = HasStrayWrite ? 0 : Survivors ?? (int)_random.Between(0, unwritten.Count);
        foreach (var change in unwritten.Take(kept))
            Keep(change);
        _rows.Crash();
        return unwritten.Count - kept;
    }

    /// <summary>The journal is replaced by an empty one. Only between a crash and the next start.</summary>
    public void Wipe() => GoBack(long.MinValue, withMark: true);

    /// <summary>Reverts the journal to an earlier moment. Only between a crash and the next start.</summary>
    /// <param name="moment">The moment.</param>
    /// <param name="withMark">Whether the high-water mark is reverted too. The loss is then undetectable from this disk.</param>
    /// <returns>The number of events lost.</returns>
    public int GoBack(long moment, bool withMark = false)
    {
        // A copy that lacks only a stray write has lost nothing that any node knew of. It is equivalent to a run in which the write is
        // never stored. But the oracles have counted the write as a vote, so it is kept.
        if (!withMark && _rows.CountAt(moment) >= _mark)
            return 0;
        var gone = _rows.GoBack(moment);
        if (withMark)
            _mark = _rows.All.Count;
        if (gone > 0)
            role.Group.Reverted(role);
        return gone;
    }

    /// <summary>Heals the disk: a hanging write is performed at once.</summary>
    public void Unhang()
    {
        if (_isWriting)
            Write();
    }

    private void Write()
    {
        _isWriting = true;
        var (write, count) = (++_write, _pending.Count);
        var (time, isGivenUp) = NextWriteTakes is { } wanted ? (wanted, false) : Draw();
        NextWriteTakes = null;
        OnNextWrite?.Invoke(time);
        OnNextWrite = null;
        _world.Schedule.At(_world.Schedule.Now + time, new DiskWrite(_node, () =>
        {
            if (write == _write)
                End(count, isGivenUp);
        }));
    }

    private (long Time, bool IsGivenUp) Draw()
    {
        var (rates, usual) = (_world.Plan.Rates, _world.Plan.DiskMax);
        IsHung = false;
        if (EachWriteTakes is { } time)
            return (_random.Between(time - time / 10, time + time / 10), false);
        if (_world.Conditions.IsHealthy(_node.Number))
            return (_random.Between(50, 2 * Ms), false);
        if (_random.Chance(rates[Fault.HungWrite]))
        {
            IsHung = true;
            var isGivenUp = _random.Percent(20);
            Note(Fault.HungWrite, isGivenUp ? "hangs until it is given up" : "hangs");
            return (isGivenUp ? GivenUpAfter : _random.Between(500 * Ms, LongestHang), isGivenUp);
        }

        var isSlow = _random.Chance(rates[Fault.SlowWrite]);
        if (isSlow)
            Note(Fault.SlowWrite, "is slow");
        return (isSlow ? _random.Between(usual, 200 * Ms) : _random.Between(50, usual), false);
    }

    private void End(int count, bool isGivenUp)
    {
        IsHung = false;
        if (HasStrayWrite)
        {
            _world.Probes.Hit(Probe.WriteFoundItsPlaceTaken);
            Fail(count, mayBeStored: false);
        }
        else if (_world.Conditions.IsFull(_node.Number))
        {
            _world.Probes.Hit(Probe.WriteFailedOnAFullDisk);
            Fail(count, mayBeStored: false);
        }
        else if (isGivenUp)
        {
            Fail(count, mayBeStored: true);
        }
        else if (!_world.Conditions.IsHealthy(_node.Number) && _random.Chance(_world.Plan.Rates[Fault.FailedWrite]))
        {
            Note(Fault.FailedWrite, "fails to write");
            Fail(count, mayBeStored: true);
        }
        else
        {
            Finish(count, isStored: true);
        }
    }

    private void Finish(int count, bool isStored)
    {
        for (; count > 0; count--)
        {
            var change = _pending.Dequeue();
            if (isStored)
                Keep(change);
            role.Written(_rows.All.Count, change);
        }

        _isWriting = false;
        if (_pending.Count > 0)
            Write();
    }

    /// <summary>
    /// Reports a failed write to the role. Nothing, a part or all of the write is stored. Or all of it is stored later, unless another
    /// write has taken its position by then.
    /// </summary>
    private void Fail(int count, bool mayBeStored)
    {
        if (!_world.Shell.StopsWhenAWriteFails)
        {
            Finish(count, isStored: false);
            return;
        }

        var batch = Abandon().GetRange(0, count);
        var fate = mayBeStored ? _random.Below(3) : 0;
        if (fate == 1)
        {
            var kept = (int)_random.Between(0, count);
            foreach (var change in batch.Take(kept))
                Keep(change);
            if (kept > 0)
                _world.Probes.Hit(Probe.FailedWriteWasStoredAllTheSame);
        }
        else if (fate == 2)
        {
            var (place, process, fences) = (_rows.All.Count, _node.Incarnation, _fences);
            _world.Schedule.After(_random.Between(1, LatestLateWrite), () => _node.Run(() => Land(batch, place, process, fences)));
        }

        role.Supervisor.Failed();
    }

    private void Land(List<IEvent> batch, int place, int process, int fences)
    {
        if (process != _node.Incarnation || place != _rows.All.Count || fences != _fences || _world.Conditions.IsHealthy(_node.Number))
            return;
        _world.Probes.Hit(Probe.FailedWriteWasStoredLater);
        _world.Trace.Note(role.Name, $"finds {batch.Count} events in its journal that it was told had failed");
        foreach (var change in batch)
            Store(change);
    }

    /// <summary>Discards everything that is pending.</summary>
    private List<IEvent> Abandon()
    {
        var unwritten = _pending.ToList();
        _pending.Clear();
        _isWriting = IsHung = false;
        _write++;
        return unwritten;
    }

    private void Keep(IEvent change)
    {
        _known++;
        Store(change);
        _mark = _rows.All.Count;
    }

    private void Store(IEvent change)
    {
        _rows.Add(change);
        role.Group.Stored(role, change);
    }

    private void Note(Fault fault, string what) => _world.Faults.Note(fault, role.Name, what);
}
