using Akka.Consensus.Core;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// The rows of one role's journal, as a database stores them. Superseded rows are deleted as in the shell, by the product's
/// <see cref="JournalSweeper"/>: a few rows per step, with each step delayed and possibly failing. A crash may occur between two steps. A
/// step requested before a crash may complete after it, even while the next incarnation reads.
/// </summary>
/// <param name="process">The process that owns the rows.</param>
/// <param name="schedule">The virtual time.</param>
/// <param name="random">The random numbers for disks.</param>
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

    /// <summary>Whether an incarnation of the role has read a journal whose deletion was only partly done.</summary>
    public bool WasReadBetweenTwoSteps { get; private set; }

    /// <summary>Whether rows were deleted while an incarnation of the role read them.</summary>
    public bool WasReadDuringAStep { get; private set; }

    /// <summary>Adds a row.</summary>
    public void Add(IEvent row)
    {
        _rows.Add(row);
        _storedAt.Add(schedule.Now);
    }

    /// <summary>Begins a new incarnation of the role.</summary>
    public JournalSweeper NewSweeper()
    {
        var incarnation = ++_incarnation;
        return _sweeper = shell.NewSweeper(upTo => Ask(upTo, incarnation), (int)random.Between(1, 4));
    }

    /// <summary>Called when the role has crashed. A deletion that it requested may or may not complete.</summary>
    public void Crash()
    {
        _incarnation++;
        _sweeper = null;
        if (_asked > _deleted && random.Percent(33))
            _deleted = _asked;
        else if (random.Percent(50))
            _asked = _deleted;
    }

    /// <summary>Reads the rows in order. A row that the replay skips has no event.</summary>
    /// <exception cref="ViolationException">The shell refuses the journal, although it is intact.</exception>
    public List<(long Number, IEvent? Event)> Read()
    {
        WasReadBetweenTwoSteps = WasReadDuringAStep = false;
        var replay = shell.NewReplay();
        var taken = new List<(long, IEvent?)>();
        var lost = Math.Max(_deleted, _asked);
        var read = _deleted + (lost > _deleted ? random.Between(0, lost - _deleted) : 0);
        for (var number = _deleted + 1; number <= _rows.Count; number++)
        {
            if (number > read && number <= lost)
                continue;
            var row = _rows[(int)number - 1];
            WasReadDuringAStep |= number == lost + 1 && read > _deleted && lost > read;
            WasReadBetweenTwoSteps |= number == _deleted + 1 && number > 1 && row is not ICheckpoint;
            taken.Add((number, replay.Read(number, row is ICheckpoint) ? row : null));
        }

        if (replay.Missing is { } missing)
            throw Refused($"row {replay.FoundInstead} stands where row {missing} should be");
        if (_rows.Count > 0 && lost >= _rows.Count)
            throw Refused($"row {_rows.Count} cannot be read");
        _deleted = _asked = lost;
        return taken;
    }

    /// <summary>The number of rows at an earlier moment.</summary>
    public int CountAt(long moment) => _storedAt.FindLastIndex(at => at <= moment) + 1;

    /// <summary>Reverts the rows to an earlier moment.</summary>
    /// <returns>The number of rows lost.</returns>
    public int GoBack(long moment)
    {
        var kept = CountAt(moment);
        var gone = _rows.Count - kept;
        if (gone == 0)
            return 0;
        _rows.RemoveRange(kept, gone);
        _storedAt.RemoveRange(kept, gone);

        // Fewer rows had been deleted at that moment.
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
