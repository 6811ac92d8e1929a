using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Seats;

/// <summary>What one process has seen of the <see cref="SeatTable"/>, and since when.</summary>
internal class SeatView(SeatSettings settings)
{
    /// <summary>How many of the last rows are never deleted.</summary>
    public const int KeptRows = 32;

    private readonly Dictionary<int, (long Row, TimeSpan Since)> _challenges = [];

    // The last versions of seats whose holder has changed since.
    private readonly Queue<Seat> _formerTakes = new();
    private byte[] _row = [];
    private long? _firstNumber;
    private TimeSpan _connectedSince;
    private bool _mayHaveChanged;

    public SeatTable Table { get; private set; } = SeatTable.Empty;

    /// <summary>Whether a read has succeeded.</summary>
    public bool HasRead => _firstNumber is not null;

    /// <summary>Whether no statement has failed since the primary's last answer.</summary>
    public bool IsConnected { get; private set; }

    /// <summary>Null unless the primary lacks <see cref="Table"/>.</summary>
    public Setback? Setback { get; private set; }

    /// <summary>When the last successful statement ended.</summary>
    public TimeSpan Now { get; private set; }

    /// <summary>A time after which <see cref="Table"/> was still the primary's last row.</summary>
    public TimeSpan CurrentAt { get; private set; }

    /// <summary>Rule 13: when a write must have left the process. After a longer pause, it could land in another history.</summary>
    public virtual TimeSpan WriteDeadline => IsConnected ? CurrentAt + settings.WriteWindow : TimeSpan.MinValue;

    /// <summary>Why a row of the table was unreadable; null if none was. The table is never trusted again.</summary>
    public string? ParseError { get; private set; }

    /// <summary>The processes that are proven to have exited. Set by the shell.</summary>
    public IReadOnlySet<long> Exited { get; set; } = new HashSet<long>();

    /// <summary>
    /// Whether a row was written after this process's first read. An older row proves nothing: its writer may be dead, or may run beside
    /// the database of which this one is a copy.
    /// </summary>
    public bool IsRecent(long row) => row > _firstNumber;

    /// <summary>Whether this process has seen the take that a seat shows. A restored database may have had takes of its own.</summary>
    public virtual bool KnowsTake(Seat seat) => Table.Seats.Concat(_formerTakes)
        .Any(known => (known.Id, known.TakenIn) == (seat.Id, seat.TakenIn) && (seat.IsFree || seat.Holder == known.Holder));

    /// <summary>Whether <see cref="Poll"/> is not enough at a time. A standby may hide a change indefinitely.</summary>
    public bool IsDueAt(TimeSpan time) => !IsConnected || _mayHaveChanged || time - CurrentAt >= settings.RenewInterval;

    /// <summary>Whether the other processes have had time to answer since a moment, as far as this one had the database itself.</summary>
    public bool HasWaited(TimeSpan? since) => HasWaited(since, settings.Patience);

    /// <inheritdoc cref="HasWaited(TimeSpan?)"/>
    public bool HasWaited(TimeSpan? since, TimeSpan length) => Now - since >= length && Now - _connectedSince >= length;

    /// <summary>Whether a seat's holder has left a challenge unanswered. One that runs answers with its next poll.</summary>
    public bool IsSilent(Seat seat) => seat.Wait - RemainingWait(seat) >= settings.AnswerTime;

    /// <summary>Whether the wait for a seat's last challenge has just ended.</summary>
    public bool HasJustTimedOut(Seat seat) => _challenges.TryGetValue(seat.Index, out var seen)
        && Now - seen.Since - settings.TakeoverWait is { Ticks: >= 0 } over && over < settings.Patience;

    /// <summary>How much longer a seat's challenge must stay open; null if there is none.</summary>
    public TimeSpan? RemainingWait(Seat seat) =>
        _challenges.TryGetValue(seat.Index, out var seen) && seen.Row == seat.ChallengedIn ? seat.Wait - (Now - seen.Since) : null;

    /// <summary>The table in which the seats of exited and silent holders are free.</summary>
    /// <remarks>
    /// If half of the voters are gone, all other holders are challenged too, once. The voters may have changed just before, and the
    /// actual ones must not cost a second wait.
    /// </remarks>
    public SeatTable WithoutSilent(long self)
    {
        var held = Table.Seats.Where(seat => !seat.IsFree && seat.Holder != self).ToList();
        var silentIn = Table.OfVoters.Where(IsSilent).Select(seat => seat.ChallengedIn).DefaultIfEmpty().Max();
        var isStuck = !Table.IsMajority(seat => !seat.IsFree && !IsSilent(seat));
        return Table.Challenging(held.Where(seat => isStuck && seat.AnsweredIn < silentIn))
            .With(held.Where(IsAbandoned).Select(seat => seat.Freed()));
    }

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

    /// <summary>Reads the number of the last row. Any server may answer, so this only shows whether <see cref="Verify"/> is due.</summary>
    public IEnumerable<Statement> Poll(IReadOnlyList<RowRange> ranges, Outcome outcome)
    {
        var read = new CheckSeats(ranges);
        yield return read;
        if (outcome.Fails(read))
        {
            IsConnected = false;
            yield break;
        }

        _mayHaveChanged |= read.Number != Table.Number;
        Advance(read.AnsweredAt);
    }

    /// <summary>Rule 9: reads the last row and counts some ranges, in a statement whose commit the primary acknowledges in time.</summary>
    /// <remarks>So <see cref="Table"/> is always durable, and a failover to a synchronous standby never takes it back.</remarks>
    /// <param name="ranges">Get their results.</param>
    /// <param name="outcome">Gets the failure.</param>
    /// <param name="own">A row to update in place of the table's, for which all processes would queue.</param>
    public IEnumerable<Statement> Verify(IReadOnlyList<RowRange> ranges, Outcome outcome, RowUpdate? own = null)
    {
        var (known, knownRow) = (Table, _row);
        var check = NewCheck(ranges, own ?? settings.Commits.Update(SeatTable.Stream, known.Number));
        yield return check;

        // That row may be trimmed or lost, and then nothing was committed.
        if (check.Failure is null && !IsCommitted(check))
            yield return check = NewCheck(ranges, settings.Commits.Update(SeatTable.Stream, check.Number));
        if (settings.Commits.Fails(check, outcome))
            IsConnected = false;
        else if (!IsCommitted(check))
            outcome.Failure = "The table of seats has changed while it was read.";
        else if (check.Number < known.Number || (check.Number == known.Number && check.Row?.SequenceEqual(knownRow) == false))
            FallBehind(check, known, outcome);
        else if ((check.Number > Table.Number ? Parse(check, outcome) : Table) is { } table)
            Observe(table, check);
    }

    /// <summary>Makes the next check accept whatever table the primary has.</summary>
    public void Forget() => (Table, _row, Setback) = (SeatTable.Empty, [], null);

    /// <summary>Rule 1. The holder sent its last confirmation before the challenge was written, and so before it was seen.</summary>
    /// <remarks>After an outage all challenges are old. Then the holders get a moment to answer.</remarks>
    protected virtual bool IsAbandoned(Seat seat) =>
        Exited.Contains(seat.Holder) || (RemainingWait(seat) <= TimeSpan.Zero && HasWaited(_connectedSince));

    protected virtual TimeSpan? Progress(Seat seat) => seat.Wait - RemainingWait(seat);

    protected virtual CheckSeats NewCheck(IReadOnlyList<RowRange> ranges, RowUpdate update) => new(ranges) { Update = update };

    /// <summary>An empty table has no row to update.</summary>
    protected virtual bool IsCommitted(CheckSeats check) => check.HasUpdated || check.Number == 0;

    private void FallBehind(CheckSeats check, SeatTable known, Outcome outcome)
    {
        if (Parse(check, outcome) is not { } found)
            return;
        outcome.Failure = "The database has an older table of seats than before, or another one.";

        // Otherwise another statement has found a later row in the meantime.
        if (Table.Number != known.Number)
            return;
        Advance(check.AnsweredAt);
        (Setback, IsConnected) = (new Setback(found, Setback?.Since ?? Now, check.SentAt), false);
    }

    private SeatTable? Parse(CheckSeats check, Outcome outcome)
    {
        try
        {
            return check.Number == 0 ? SeatTable.Empty : SeatTable.Parse(check.Number, check.Row ?? []);
        }
        catch (InvariantException unreadable)
        {
            outcome.Failure = ParseError ??= $"Row {check.Number} of the table of seats cannot be read. {unreadable.Message}";
            return null;
        }
    }

    /// <summary>The others may have lacked the database too while this process was paused, or its statement waited for a lock.</summary>
    private void Advance(TimeSpan now)
    {
        if (now - Now > settings.Patience)
            IsConnected = false;
        Now = now > Now ? now : Now;
    }

    private void Replace(SeatTable table, byte[] row)
    {
        foreach (var (old, seat) in Table.Seats.Zip(table.Seats))
        {
            if ((old.Holder, old.TakenIn) != (seat.Holder, seat.TakenIn))
                _formerTakes.Enqueue(old);
        }

        while (_formerTakes.Count > 2 * KeptRows)
            _formerTakes.Dequeue();
        (Table, _row) = (table, row);
    }

    // Checks overlap. A higher row than that of this check became the last one even later, so the check's time holds for it too.
    private void Observe(SeatTable table, CheckSeats check)
    {
        _firstNumber ??= table.Number;
        Advance(check.AnsweredAt);
        (CurrentAt, Setback, _mayHaveChanged) = (check.SentAt > CurrentAt ? check.SentAt : CurrentAt, null, false);
        if (!IsConnected)
            (IsConnected, _connectedSince) = (true, Now);
        if (table.Number > Table.Number)
            Replace(table, check.Row!);
        foreach (var seat in table.Seats.Where(seat => seat.ChallengedIn != 0 && RemainingWait(seat) is null))
            _challenges[seat.Index] = (seat.ChallengedIn, Now - seat.Waited);
    }
}
