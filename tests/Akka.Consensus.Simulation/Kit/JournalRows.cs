using Akka.Consensus.Core;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// The rows of one role's journal, as a database keeps them. What a later row replaces is deleted as the shell does it, by the product's
/// own <see cref="JournalSweeper"/>: some rows at a time, each step a while after it was asked for, and perhaps failing. A crash may come
/// between two steps, and a step that was asked for before it may still be done after it, even while the next life reads.
/// </summary>
/// <param name="process">Whose they are.</param>
/// <param name="schedule">The time.</param>
/// <param name="random">The luck of disks.</param>
/// <param name="shell">How the shell reads and deletes.</param>
internal sealed class JournalRows(Process process, Schedule schedule, Prng random, Shell shell)
{
    private const long LongestStep = 200 * Schedule.Millisecond;

    private readonly List<IEvent> _rows = [];
    private readonly List<long> _storedAt = [];
    private JournalSweeper? _sweeper;
    private long _deleted;
    private long _asked;
    private int _incarnation;

    /// <summary>All rows, with those that were deleted. The first has the number 1.</summary>
    public IReadOnlyList<IEvent> All => _rows;

    /// <summary>
    /// Whether a life of the role has read a journal whose beginning was deleted up to the middle of what is to be deleted.
    /// </summary>
    public bool WasReadBetweenTwoSteps { get; private set; }

    /// <summary>Whether rows were deleted while a life of the role read them.</summary>
    public bool WasReadDuringAStep { get; private set; }

    /// <summary>Adds a row.</summary>
    public void Add(IEvent row)
    {
        _rows.Add(row);
        _storedAt.Add(schedule.Now);
    }

    /// <summary>The role hears that a row is stored.</summary>
    /// <param name="number">Its number.</param>
    public void Told(int number)
    {
        if (_rows[number - 1] is ICheckpoint)
            _sweeper?.SweepUpTo(number - 1);
    }

    /// <summary>The role has died: what it has asked for may be done or not.</summary>
    public void Crash()
    {
        _incarnation++;
        _sweeper = null;
        if (_asked > _deleted && random.Percent(33))
            _deleted = _asked;
        else if (random.Percent(50))
            _asked = _deleted;
    }

    /// <summary>What a life of the role takes back, in order.</summary>
    /// <exception cref="ViolationException">The shell refuses the journal, though it is whole.</exception>
    public IReadOnlyList<IEvent> Read()
    {
        WasReadBetweenTwoSteps = WasReadDuringAStep = false;
        var replay = shell.NewReplay();
        var taken = new List<IEvent>();
        var incarnation = ++_incarnation;
        _sweeper = shell.NewSweeper(upTo => Ask(upTo, incarnation), (int)random.Between(1, 4));
        var lost = Math.Max(_deleted, _asked);
        var read = _deleted + (lost > _deleted ? random.Between(0, lost - _deleted) : 0);
        for (var number = _deleted + 1; number <= _rows.Count; number++)
        {
            if (number > read && number <= lost)
                continue;
            var row = _rows[(int)number - 1];
            WasReadDuringAStep |= number == lost + 1 && read > _deleted && lost > read;
            WasReadBetweenTwoSteps |= number == _deleted + 1 && number > 1 && row is not ICheckpoint;
            _sweeper.Recovered(number, row is ICheckpoint);
            if (replay.Read(number, row is ICheckpoint))
                taken.Add(row);
        }

        if (replay.Missing is { } missing)
            throw Refused($"row {replay.FoundInstead} stands where row {missing} should be");
        if (_rows.Count > 0 && lost >= _rows.Count)
            throw Refused($"row {_rows.Count} cannot be read");
        _deleted = _asked = lost;
        _sweeper.Start();
        return taken;
    }

    /// <summary>How many rows there were at a moment of the past.</summary>
    public int CountAt(long moment) => _storedAt.FindLastIndex(at => at <= moment) + 1;

    /// <summary>The rows are as they were at a moment of the past.</summary>
    /// <returns>How many are gone.</returns>
    public int GoBack(long moment)
    {
        var kept = CountAt(moment);
        var gone = _rows.Count - kept;
        if (gone == 0)
            return 0;
        _rows.RemoveRange(kept, gone);
        _storedAt.RemoveRange(kept, gone);

        // Fewer had been deleted then.
        _deleted = _asked = Math.Min(_deleted, Math.Max(0, _rows.FindLastIndex(r => r is ICheckpoint)));
        return gone;
    }

    private void Ask(long upTo, int incarnation)
    {
        _asked = upTo;
        schedule.After(random.Between(1, LongestStep), () => process.Run(() =>
        {
            if (incarnation != _incarnation)
                return;
            if (random.Percent(10))
            {
                _asked = _deleted;
                _sweeper!.Failed();
                return;
            }

            _deleted = upTo;
            _sweeper!.Swept();
        }));
    }

    private static ViolationException Refused(string why) => new("journal", $"{why}: the role stops for good, though no row is lost");
}
