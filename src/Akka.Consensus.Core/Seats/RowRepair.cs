namespace Akka.Consensus.Core.Seats;

/// <summary>Runs a check on the primary. That of a repair fails unless the seat was still this process's.</summary>
internal delegate IEnumerable<Statement> Verification(IReadOnlyList<RowRange> ranges, Outcome outcome, RowUpdate? own = null);

internal enum LossCause
{
    /// <summary>The newest rows are missing, as after a failover or a restore.</summary>
    LostCommits,

    /// <summary>Old rows are missing, as after a clean-up job. No stream has returned to an earlier state.</summary>
    OldRowsDeleted,

    /// <summary>A stream has no rows left. A clean-up job is the likely cause, but lost commits can look the same.</summary>
    StreamEmptied,
}

/// <summary>Rule 10: finds out whether the database still has the rows of a seat, and writes missing ones again.</summary>
/// <remarks>
/// A row gets its former number and content. So this is harmless if the row exists after all, or if a successor has the seat by then: it
/// is like any insert that arrives late.
/// </remarks>
internal class RowRepair(SeatSettings settings, SeatView view)
{
    private const int MaxBatchRows = 256;
    private const int MaxBatchBytes = 2 * 1024 * 1024;

    private TimeSpan _auditAt = TimeSpan.MinValue;
    private long _lastRecord;
    private List<RowRange> _lostSnapshots = [];

    public RowCopy Journal { get; } = new();

    public RowCopy Snapshots { get; } = new();

    /// <summary>Whether the primary lacks rows that have counted. No write counts then.</summary>
    public bool IsIncomplete { get; private set; }

    /// <summary>Whether the database has a row that this seat has not written, under a number that it has used. That is final.</summary>
    public bool HasForeignRow { get; private set; }

    /// <summary>Null unless an audit has found rows missing.</summary>
    public LossCause? Cause { get; private set; }

    /// <summary>The last row of the table at which no row was known to be missing.</summary>
    public long IntactIn { get; private set; }

    public virtual bool IsAuditDue => IsIncomplete || view.Now >= _auditAt;

    public void RequestAudit() => _auditAt = TimeSpan.MinValue;

    /// <summary>The primary has counted the last rows of the streams.</summary>
    public void Observe(List<RowRange> tails)
    {
        IsIncomplete |= tails.Exists(Journal.Lacks);

        // Only an audit shows whether a loss that another process has recorded includes a snapshot or old rows of this one.
        var recordedIn = view.Table.Loss?.NoticedIn ?? 0;
        if (recordedIn > _lastRecord)
            (_lastRecord, _auditAt) = (recordedIn, TimeSpan.MinValue);
        if (!IsIncomplete && recordedIn <= IntactIn)
            IntactIn = view.Table.Number;
    }

    /// <summary>Counts all rows, if that is due.</summary>
    public IEnumerable<Statement> Audit(Verification verify, Outcome outcome)
    {
        if (!IsAuditDue)
            yield break;
        var (rows, snapshots, begunIn) = (Journal.Whole(), Snapshots.Whole(), view.Table.Number);
        var older = rows.ConvertAll(range => new RowRange(range.Stream, 1, range.Last));
        _auditAt = view.Now + settings.Patience;
        yield return new Subprocedure(outcome.Sequence(_ => rows.Count == 0 ? [] : verify([.. rows, .. older], outcome),
            _ => CountSnapshots(snapshots, outcome), _ => IsSuspect(rows) ? Compare(outcome) : []));
        if (outcome.HasFailed)
            yield break;

        // A deletion of the former holder may arrive late.
        rows.ForEach(range => Journal.Forget(range.Stream, range.Trimmed));
        _lostSnapshots = snapshots.FindAll(Snapshots.Lacks);
        if (_lostSnapshots.Count > 0 || rows.Exists(Journal.Lacks))
        {
            var endingEarly = older.Where((_, i) => rows[i].Highest < rows[i].Last).ToList();
            IsIncomplete = true;
            Cause ??= endingEarly.Exists(range => range.Count > 0) ? LossCause.LostCommits
                : _lostSnapshots.Count > 0 || endingEarly.Count > 0 ? LossCause.StreamEmptied
                : LossCause.OldRowsDeleted;
        }
        else if (!rows.Exists(Journal.IsOutdated) && !snapshots.Exists(Snapshots.IsOutdated))
        {
            (IsIncomplete, Cause, IntactIn) = (false, null, Math.Max(IntactIn, begunIn));
            _auditAt = _lastRecord > begunIn ? TimeSpan.MinValue : view.Now + settings.AuditInterval;
        }
    }

    /// <summary>Fails if a row is foreign. Each has the checksum of the one before, so the last one stands for all.</summary>
    public virtual IEnumerable<Statement> Compare(Outcome outcome)
    {
        foreach (var last in Journal.LastRows.ToList())
        {
            var highest = new ReadHighest(last.Stream);
            yield return highest;
            if (outcome.Fails(highest))
                yield break;
            if (Journal.Read(last.Stream, Math.Min(highest.Number, last.Number), highest.Number, max: 1) is not [var own])
                continue;
            var read = new ReadRow(own.Stream, own.Number);
            yield return read;
            if (outcome.Fails(read))
                yield break;
            if (read.Row?.SequenceEqual(own.Content) == false)
            {
                (HasForeignRow, IsIncomplete, outcome.Failure) = (true, true, "The database has other rows of this seat than before.");
                yield break;
            }
        }
    }

    /// <summary>Writes the missing rows. They count again when the next audit has found them.</summary>
    public IEnumerable<Statement> Rewrite(Verification verify, Outcome outcome)
    {
        // A checkpoint of the log may depend on the snapshot. One that exists is left alone, because Akka deletes it if its save fails.
        var snapshots = _lostSnapshots.SelectMany(range => Snapshots.Read(range.Stream, range.First, range.Last));
        foreach (var snapshot in snapshots.OrderBy(row => row.Number).ToList())
        {
            var store = new StoreSnapshot(snapshot.Stream, snapshot.Number, snapshot.Content);
            yield return store;
            if (outcome.Fails(store))
                yield break;
        }

        foreach (var range in Journal.Whole())
            yield return new Subprocedure(Rewrite(Journal.Read(range.Stream, range.First, range.Last), verify, outcome));
    }

    private static bool IsOneBatch(List<Row> rows) => rows.Count == 1 || (rows.Count <= MaxBatchRows
        && rows[^1].Number - rows[0].Number < rows.Count && rows.Sum(row => (long)row.Content.Length) <= MaxBatchBytes);

    /// <summary>The unique index refuses a whole batch for one row that exists. So the missing rows are found by bisection.</summary>
    private static IEnumerable<Statement> Rewrite(List<Row> rows, Verification verify, Outcome outcome)
    {
        if (outcome.HasFailed || rows.Count == 0)
            yield break;
        var range = new RowRange(rows[0].Stream, rows[0].Number, rows[^1].Number);
        yield return new Subprocedure(verify([range], outcome));
        if (outcome.HasFailed || range.Count >= rows.Count || range.Trimmed == range.Last)
            yield break;
        if (range.Highest == 0 && IsOneBatch(rows))
        {
            var insert = new InsertRows(new RowBatch(range.Stream, range.First, rows.ConvertAll(row => row.Content)));
            yield return insert;
            outcome.Fails(insert);
            yield break;
        }

        var half = rows.Count / 2;
        yield return new Subprocedure(Rewrite(rows[..half], verify, outcome).Concat(Rewrite(rows[half..], verify, outcome)));
    }

    /// <summary>Only a database that has lost rows can have others in their place.</summary>
    private bool IsSuspect(List<RowRange> counted) => IsIncomplete || _lastRecord > IntactIn || counted.Exists(Journal.Lacks);

    /// <summary>The update finds no row, so it commits nothing. But a standby refuses it.</summary>
    private IEnumerable<Statement> CountSnapshots(List<RowRange> ranges, Outcome outcome)
    {
        if (ranges.Count == 0)
            yield break;
        var check = new CheckSnapshots(ranges) { Update = settings.Commits.Update(ranges[0].Stream, number: 0) };
        yield return check;
        outcome.Fails(check);
    }
}
