using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Seats;

/// <summary>What one process has seen of the <see cref="SeatTable"/>, and since when.</summary>
internal class SeatView(SeatSettings settings, RowCheck rows)
{
    /// <summary>How many of the last rows are never deleted.</summary>
    public const int KeptRows = 32;

    private readonly Dictionary<int, (long Row, TimeSpan Since)> _challenges = [];
    private long? _firstNumber;
    private TimeSpan _connectedSince;
    private bool _isConnected;

    public SeatTable Table { get; private set; } = SeatTable.Empty;

    /// <summary>Whether a read has succeeded.</summary>
    public bool HasRead => _firstNumber is not null;

    /// <summary>When the last successful read ended.</summary>
    public TimeSpan Now { get; private set; }

    /// <summary>A time after which <see cref="Table"/> was still the last row.</summary>
    public TimeSpan CurrentAt { get; private set; }

    /// <summary>Why the table cannot be trusted any more; null if it can. That is final.</summary>
    public string? Loss { get; private set; }

    /// <summary>The processes that are proven to have exited. Set by the shell.</summary>
    public IReadOnlySet<long> Exited { get; set; } = new HashSet<long>();

    /// <summary>
    /// Whether a row was written after this process's first read. An older row proves nothing: its writer may be dead, or may run beside
    /// the database of which this one is a copy.
    /// </summary>
    public bool IsRecent(long row) => row > _firstNumber;

    /// <summary>Whether the other processes have had time to answer since a moment, as far as this one had the database itself.</summary>
    public bool HasWaited(TimeSpan? since) => Now - since >= settings.Patience && Now - _connectedSince >= settings.Patience;

    /// <summary>How much longer a seat's challenge must stay open; null if there is none.</summary>
    public TimeSpan? RemainingWait(Seat seat) =>
        _challenges.TryGetValue(seat.Index, out var seen) && seen.Row == seat.ChallengedIn ? seat.Wait - (Now - seen.Since) : null;

    /// <summary>The table in which the seats of exited and silent holders are free.</summary>
    public SeatTable WithoutSilent(long self) =>
        Table.With(Table.Seats.Where(seat => !seat.IsFree && seat.Holder != self && IsAbandoned(seat)).Select(seat => seat.Freed()));

    /// <summary>
    /// Records how long the challenges have been open, so that a later process continues the wait. Otherwise an application that exits
    /// without a lock, or is killed by its startup probe, would never get a seat.
    /// </summary>
    /// <remarks>The recorded time ends before its row is written, and a reader's own time begins afterwards. They never overlap.</remarks>
    public SeatTable WithProgress(SeatTable table)
    {
        foreach (var seat in table.Needed.Where(seat => seat.Waited < seat.Wait).ToList())
        {
            if (Progress(seat) is { } waited && waited - seat.Waited >= settings.Patience / 2)
                table = table.With(seat with { Waited = waited });
        }

        return table;
    }

    /// <summary>Reads the last row. While nothing changes, that takes one statement.</summary>
    public IEnumerable<Statement> Read(Outcome outcome)
    {
        var (known, highest) = (Table, new ReadHighest(SeatTable.Stream));
        yield return highest;
        if (HasFailed(highest, outcome))
            yield break;

        // A restore can also pass while this process is paused, or while its statement waits for a lock.
        if (_isConnected && highest.AnsweredAt - Now > settings.Patience)
            Interrupt();
        var (table, last) = (highest.Number == 0 ? SeatTable.Empty : known, highest);
        if (highest.Number != 0 && (highest.Number != known.Number || rows.IsDue))
        {
            var row = new ReadRow(SeatTable.Stream, highest.Number);
            yield return row;
            if (HasFailed(row, outcome))
                yield break;
            yield return last = new ReadHighest(SeatTable.Stream);
            if (HasFailed(last, outcome) || Parse(row, last.Number, outcome) is not { } read)
                yield break;
            table = read;
        }

        if (table.Number < known.Number || (table.Number == known.Number && table != known && !table.ToRow().SequenceEqual(known.ToRow())))
            outcome.Failure = Loss ??= "The database has an older table of seats than before. It was restored or has lost commits.";
        else
            Observe(table, highest.SentAt, last.AnsweredAt);
    }

    /// <summary>Rule 1. The holder sent its last confirmation before the challenge was written, and so before it was seen.</summary>
    /// <remarks>After an outage all challenges are old. Then the holders get a moment to answer.</remarks>
    protected virtual bool IsAbandoned(Seat seat) =>
        Exited.Contains(seat.Holder) || (RemainingWait(seat) <= TimeSpan.Zero && HasWaited(_connectedSince));

    protected virtual TimeSpan? Progress(Seat seat) => seat.Wait - RemainingWait(seat);

    /// <summary>A late insert can fill the number of a deleted row. So a row counts only if it was too new to be deleted.</summary>
    protected virtual bool IsOriginal(long row, long highest) => highest < row + KeptRows;

    private SeatTable? Parse(ReadRow row, long highest, Outcome outcome)
    {
        try
        {
            if (row.Row is not null && IsOriginal(row.Number, highest))
                return SeatTable.Parse(row.Number, row.Row);
            outcome.Failure = "The table of seats has changed while it was read.";
        }
        catch (InvariantException unreadable)
        {
            outcome.Failure = Loss ??= $"Row {row.Number} of the table of seats cannot be read. {unreadable.Message}";
        }

        return null;
    }

    private bool HasFailed(Statement statement, Outcome outcome)
    {
        if (rows.HasFailed(statement, outcome))
            _isConnected = false;
        return outcome.HasFailed;
    }

    private void Interrupt()
    {
        _isConnected = false;
        rows.Doubt();
    }

    // Reads overlap. A higher row than that of this read became the last one even later, so the read's time holds for it too.
    private void Observe(SeatTable table, TimeSpan sentAt, TimeSpan answeredAt)
    {
        _firstNumber ??= table.Number;
        (Now, CurrentAt) = (answeredAt > Now ? answeredAt : Now, sentAt > CurrentAt ? sentAt : CurrentAt);
        if (!_isConnected)
            (_isConnected, _connectedSince) = (true, Now);
        if (table.Number <= Table.Number)
            return;
        Table = table;
        foreach (var seat in table.Seats.Where(seat => seat.ChallengedIn != 0 && RemainingWait(seat) is null))
            _challenges[seat.Index] = (seat.ChallengedIn, Now - seat.Waited);
    }
}
