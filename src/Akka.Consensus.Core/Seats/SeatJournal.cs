using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Seats;

/// <summary>The journal and the snapshots of a seat. Run one procedure on the journal, and one on the snapshots, at a time.</summary>
internal class SeatJournal(SeatHolder holder, CommitTimes commits) : DatabaseJournal(commits)
{
    private const string Incomplete = "The database has lost rows of this node, which must be written again first.";
    private const string StandbyLags = "The database has shown other rows than its primary has. A standby may lag.";

    // The streams whose copy has all rows of the database.
    private readonly HashSet<string> _loaded = new(StringComparer.Ordinal);
    private long _snapshots;

    /// <summary>The rows of the streams that are loaded.</summary>
    public RowCopy Rows => holder.Repair.Journal;

    protected override string? Refusal => holder.Phase == SeatPhase.Ended ? holder.ExitReason ?? "The seat is released." : null;

    private TimeSpan Deadline => Refusal is null ? holder.View.WriteDeadline : TimeSpan.MinValue;

    /// <summary>Rule 2: loads all streams of the seat. Read the snapshot before, and start the roles afterwards.</summary>
    /// <remarks>
    /// If the tables are emptied in between, the streams that are not yet loaded look as if they had never had a row, and nobody writes
    /// them again. Only the log is known to have rows. So it comes last, and proves that the tables were intact until then.
    /// </remarks>
    public IEnumerable<Statement> LoadAll(IEnumerable<string> streams, Outcome outcome) => outcome.Sequence(
        [.. streams.OrderBy(IsLoadedLast).Select(Func<Outcome, IEnumerable<Statement>> (stream) => _ => Load(stream, outcome))]);

    /// <summary>Copies a stream into <see cref="Rows"/>, unless it is there. The rows count once the primary has confirmed them.</summary>
    public IEnumerable<Statement> Load(string stream, Outcome outcome)
    {
        RequireSeat();
        if (_loaded.Contains(stream))
            yield break;
        var known = Math.Max(holder.Seat!.RowBase, Rows.Highest(stream));
        var read = new ReadRows(stream, known + 1);
        yield return read;
        if (outcome.Fails(read))
            yield break;
        var (range, found) = (RowRange.After(stream, known), read.Rows);
        yield return new Subprocedure(ConfirmReplay(range, found, outcome));
        if (outcome.HasFailed)
            yield break;
        if (found.Count == 0 && Math.Max(known, range.Highest) == holder.Seat.RowBase && holder.EndIfLogIsLost(stream))
        {
            outcome.Failure = Refusal;
            yield break;
        }

        Rows.Add(found);
        Rows.Use(stream, range.Highest);
        _loaded.Add(stream);
    }

    public override IEnumerable<Statement> Write(IReadOnlyList<RowBatch> batches, Outcome outcome)
    {
        RequireSeat();
        yield return new Subprocedure(Limit(base.Write(batches, outcome)));
        if (outcome.HasFailed)
            _loaded.ExceptWith(batches.Select(batch => batch.Stream));
        else
            Rows.Add(batches.SelectMany(batch => batch.Numbered));
    }

    /// <summary>Fails while rows are missing, because the checkpoint that replaces these rows may be among them.</summary>
    public IEnumerable<Statement> Delete(string stream, long upTo, Outcome outcome)
    {
        if ((outcome.Failure = holder.Repair.IsIncomplete ? Incomplete : null) is not null)
            yield break;
        Rows.Forget(stream, upTo);
        var delete = new DeleteRows(stream, upTo) { Deadline = Deadline };
        yield return delete;
        outcome.Fails(delete);
    }

    /// <summary>A number for a snapshot, or for a piece of one (rule 5).</summary>
    public virtual long NextSnapshotNumber() => holder.Seat!.SnapshotNumber(++_snapshots);

    /// <summary>Succeeds if the primary has no later snapshot than the one that the node has read, perhaps from a standby.</summary>
    /// <param name="stream">The stream.</param>
    /// <param name="number">That snapshot's number; 0 if the node has found none.</param>
    /// <param name="outcome">Gets the failure.</param>
    public virtual IEnumerable<Statement> ConfirmLatest(string stream, long number, Outcome outcome)
    {
        var later = RowRange.After(stream, Math.Max(number, holder.Seat!.SnapshotBase));
        var check = new CheckSnapshots([later]) { Update = Commits.Update(stream, number) };
        yield return check;
        if (!Commits.Fails(check, outcome) && (later.Count > 0 || (number > 0 && !check.HasUpdated)))
            outcome.Failure = StandbyLags;
    }

    /// <summary>Replaces the snapshot. Older ones stay until it counts, because a successor may have read one (rule 5).</summary>
    /// <param name="stream">The stream.</param>
    /// <param name="content">The snapshot, or its reference to its pieces.</param>
    /// <param name="pieces">The pieces, which are stored already.</param>
    /// <param name="outcome">Gets the failure.</param>
    public IEnumerable<Statement> Save(string stream, byte[] content, IReadOnlyList<Row> pieces, Outcome outcome)
    {
        RequireSeat();
        if ((outcome.Failure = Refusal) is not null)
            yield break;
        var store = new StoreSnapshot(stream, NextSnapshotNumber(), content) { Deadline = Deadline };
        yield return store;
        if (outcome.Fails(store))
            yield break;
        yield return new Subprocedure(outcome.Sequence(_ => CommitSnapshot(store, pieces, outcome), ConfirmSnapshot));
        if (outcome.HasFailed)
            yield break;
        holder.Repair.Snapshots.Replace([.. pieces, new Row(stream, store.Number, content)]);

        // The snapshot counts even if this fails.
        yield return new DeleteOlderSnapshots(stream, store.Number) { Deadline = Deadline };
    }

    protected override IEnumerable<Statement> Prepare(bool isRetry, Outcome attempt) =>
        isRetry || holder.View.IsDueAt(holder.View.Now) || holder.Repair.IsIncomplete ? Verify([], attempt) : [];

    protected override CheckSeats NewRead(IReadOnlyList<RowBatch> batches) =>
        new([.. batches.Select(batch => new RowRange(batch.Stream, RowBefore(batch) ?? batch.First, batch.Last))]);

    /// <summary>
    /// Rule 3. The read began after the commit, so it shows every take before the rows. A later take precedes the successor's replay, which
    /// therefore includes them. A standby may show commits in another order than its primary did. So if the read has reached one, or finds
    /// anything unexpected, the primary decides.
    /// </summary>
    protected override IEnumerable<Statement> Confirm(IReadOnlyList<RowBatch> batches, CheckSeats? read, Outcome attempt)
    {
        var isUnchanged = holder.Phase == SeatPhase.Held && read?.Number == holder.View.Table.Number && !holder.Repair.IsIncomplete;
        if (isUnchanged && !read!.IsStandby && HasFound(batches, read))
            yield break;
        List<RowRange> written = [.. batches.Select(RowRange.Of)];
        yield return new Subprocedure(Verify(written, attempt, Commits.Update(batches[^1].Stream, batches[^1].Last)));
        if (!attempt.HasFailed && !written.Zip(batches).All(of => IsStored(of.First, of.Second.Rows.Count)))
            attempt.Failure = NotOnThePrimary;
    }

    protected virtual bool IsLoadedLast(string stream) => holder.IsLog(stream);

    protected virtual bool IsStored(RowRange range, int rows) => range.Count >= rows && range.Highest == range.Last;

    /// <summary>Rule 10. A pooler can deliver an insert to the next primary, behind a gap, without any failure.</summary>
    protected virtual long? RowBefore(RowBatch batch) => Rows.LastOf(batch.Stream);

    /// <summary>Rule 9. The rows may have come from a standby that lags, or from a commit that was cancelled.</summary>
    protected virtual IEnumerable<Statement> ConfirmReplay(RowRange range, IReadOnlyList<Row> found, Outcome outcome)
    {
        yield return new Subprocedure(Verify([range], outcome));
        var highest = Math.Max(range.Trimmed, found.Count == 0 ? 0 : found[^1].Number);
        if (!outcome.HasFailed && (range.Count != found.Count || range.Highest != highest))
            outcome.Failure = StandbyLags;
    }

    protected virtual IEnumerable<Statement> ConfirmSnapshot(Outcome outcome) => Verify([], outcome);

    /// <summary>Whether the read has found each batch, and the row before it.</summary>
    private bool HasFound(IReadOnlyList<RowBatch> batches, CheckSeats read)
    {
        for (var i = 0; i < batches.Count; i++)
        {
            if (!IsStored(read.Ranges[i], batches[i].Rows.Count + (read.Ranges[i].First < batches[i].First ? 1 : 0)))
                return false;
        }

        return true;
    }

    private IEnumerable<Statement> CommitSnapshot(StoreSnapshot store, IReadOnlyList<Row> pieces, Outcome outcome)
    {
        List<RowRange> ranges = pieces.Count == 0 ? [] : [new(pieces[0].Stream, pieces[0].Number, pieces[^1].Number)];
        var check = new CheckSnapshots(ranges) { Update = Commits.Update(store.Stream, store.Number) };
        yield return check;
        if (!Commits.Fails(check, outcome) && !(check.HasUpdated && ranges.TrueForAll(range => range.IsFull)))
            outcome.Failure = NotOnThePrimary;
    }

    private IEnumerable<Statement> Verify(IReadOnlyList<RowRange> ranges, Outcome outcome, RowUpdate? own = null)
    {
        yield return new Subprocedure(holder.Confirm(ranges, outcome, own));
        if (!outcome.HasFailed && holder.Repair.IsIncomplete)
            outcome.Failure = Incomplete;
    }

    private IEnumerable<Statement> Limit(IEnumerable<Statement> procedure) => WriteStatement.Limit(procedure, () => Deadline);

    private void RequireSeat() =>
        Invariant.Require(holder.MayOpenJournal || holder.Phase == SeatPhase.Ended, "a journal is used before its seat is taken");
}
