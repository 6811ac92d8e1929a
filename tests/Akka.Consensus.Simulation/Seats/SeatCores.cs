using Akka.Consensus.Core.Seats;

namespace Akka.Consensus.Simulation.Seats;

internal enum SeatFlaw
{
    None,
    TakesEarly,
    AddsOverlappingWaits,
    NeverTakes,
    ReadsFirst,
    LogLoadedFirst,
    RowsNotConfirmed,
    ReadsBeforeTheCommit,
    ChallengeIgnored,
    DriftIgnored,
    HoldTimedFromTheAnswer,
    SendsWithoutAHold,
    SnapshotsNumberedByTheClock,
    SnapshotsNotConfirmed,
    HoldsWhileReleasing,
    AnyIdOfTheFirstSeatFounds,
    FoundsBesideRemains,
    ReadRenewsTheHold,
    CancelledUpdateTrusted,
    CancelledInsertTrusted,
    WarningIgnored,
    FoundRowTrusted,
    ReplayNotConfirmed,
    LatestSnapshotNotConfirmed,
    OwnRowsNotCounted,
    RowBeforeNotChecked,
    LossBelievedFromARead,
    NeverAudits,
    NeverRewrites,
    SurvivorsOutliveARollback,
    RollbackDoesNotWait,
    LoneLossNotReplaced,
    NeverBorrows,
    BorrowsASilentSeat,
    FormerVotersNotBorrowed,
    FreesARunningLoan,
    NeverReturns,
    BorrowsOnlyTheLog,
    RepairsWithoutAHold,
    RepairsBeforeItsTake,
    RepairsOverUnknownTakes,
    RowsNotCompared,
    WritesAfterAPause,
    NeverGivesWay,
    LossNotReported,
    LateLossNotReported,
    IndexIgnored,
    ContactsAnyRecentAddress,
    EmptyVoterStarts,
    EmptySpareStarts,
    EmptySpareKeepsItsId,
    DiscardsMembers,
    DiscardsTransactions,
    NeverReleases,
    TableNotTrimmed,
}

/// <summary>The cores and the shell of a <see cref="SeatProcess"/>, possibly with a flaw.</summary>
internal sealed class SeatCores(SeatFlaw flaw = SeatFlaw.None)
{
    public bool Releases => flaw != SeatFlaw.NeverReleases;

    public bool SendsWithoutAHold => flaw == SeatFlaw.SendsWithoutAHold;

    public bool BorrowsOnlyTheLog => flaw == SeatFlaw.BorrowsOnlyTheLog;

    public bool TimesFromTheAnswer => flaw == SeatFlaw.HoldTimedFromTheAnswer;

    public bool ReadsBeforeTheCommit => flaw == SeatFlaw.ReadsBeforeTheCommit;

    public bool IgnoresWarnings => flaw == SeatFlaw.WarningIgnored;

    public bool Sends(Statement statement) =>
        (flaw, statement) is not (SeatFlaw.TableNotTrimmed, DeleteRows { Stream: SeatTable.Stream })
            and not (SeatFlaw.IndexIgnored, RequireIndex);

    public SeatHolder NewHolder(long process, SeatSettings settings, Seat? borrowed = null)
    {
        if (flaw == SeatFlaw.None)
            return SeatHolder.Create(process, settings, borrowed);
        if (flaw == SeatFlaw.DriftIgnored)
            settings = settings with { ClockDrift = 0 };
        settings = settings with { Commits = TimesOf(settings) };
        var view = new WrongView(settings, flaw);
        var repair = new WrongRepair(settings, view, flaw);
        return new WrongHolder(process, settings, view, new WrongChoice(process, settings, view, flaw), repair,
            new WrongResponse(process, settings, view, repair, flaw), flaw)
        {
            Borrowed = borrowed,
            Right = new WrongRight(settings, view, repair, flaw),
            Loans = new WrongLoans(process, settings, view, seat => NewHolder(process, settings, seat), flaw),
        };
    }

    public SeatJournal NewJournal(SeatHolder holder, SeatSettings settings, Func<long> wallClock) =>
        flaw == SeatFlaw.None ? new SeatJournal(holder, settings.Commits) : new WrongJournal(holder, TimesOf(settings), wallClock, flaw);

    private CommitTimes TimesOf(SeatSettings settings) => flaw switch
    {
        SeatFlaw.CancelledUpdateTrusted => settings.Commits with { UpdateMargin = 100 },
        SeatFlaw.CancelledInsertTrusted => settings.Commits with { QuickInsert = TimeSpan.FromHours(1) },
        _ => settings.Commits,
    };

    private sealed class WrongRepair(SeatSettings settings, SeatView view, SeatFlaw flaw) : RowRepair(settings, view)
    {
        public override bool IsAuditDue => flaw == SeatFlaw.NeverAudits ? IsIncomplete : base.IsAuditDue;

        public override IEnumerable<Statement> Compare(Outcome outcome) => flaw == SeatFlaw.RowsNotCompared ? [] : base.Compare(outcome);
    }

    private sealed class WrongRight(SeatSettings settings, SeatView view, RowRepair repair, SeatFlaw flaw)
        : RepairRight(settings, view, repair)
    {
        public override string? FindRefusal(Seat? held, TimeSpan heldUntil) =>
            flaw == SeatFlaw.NeverGivesWay ? null : base.FindRefusal(held, heldUntil);

        public override TimeSpan Deadline(TimeSpan heldUntil) =>
            base.Deadline(flaw == SeatFlaw.RepairsWithoutAHold ? TimeSpan.MaxValue : heldUntil);

        protected override bool HasHold(TimeSpan time, TimeSpan heldUntil) =>
            flaw == SeatFlaw.RepairsWithoutAHold || base.HasHold(time, heldUntil);

        protected override bool HasTake(SeatTable found, Seat own) => flaw == SeatFlaw.RepairsBeforeItsTake || base.HasTake(found, own);

        protected override bool KeepsSeat(SeatTable found, Seat own) => flaw != SeatFlaw.LateLossNotReported && base.KeepsSeat(found, own);
    }

    private sealed class WrongResponse(long process, SeatSettings settings, SeatView view, RowRepair repair, SeatFlaw flaw)
        : LossResponse(process, settings, view, repair)
    {
        public override bool BlocksStart => flaw != SeatFlaw.RollbackDoesNotWait && base.BlocksStart;

        public override bool MayRewrite => flaw != SeatFlaw.NeverRewrites && base.MayRewrite;

        public override bool HasOutlived(long openedIn) => flaw != SeatFlaw.SurvivorsOutliveARollback && base.HasOutlived(openedIn);

        public override bool CanDoWithout(Seat own) => flaw != SeatFlaw.LoneLossNotReplaced && base.CanDoWithout(own);

        public override SeatTable Report(SeatTable table, LossCause cause, NodeStatus node) =>
            flaw == SeatFlaw.LossNotReported ? table : base.Report(table, cause, node);
    }

    private sealed class WrongLoans(long process, SeatSettings settings, SeatView view, Func<Seat, SeatHolder> newHolder, SeatFlaw flaw)
        : SeatLoans(process, settings, view)
    {
        protected override SeatHolder NewHolder(Seat seat) => newHolder(seat);

        protected override bool HasEnded(Loan loan) =>
            base.HasEnded(loan) || (flaw == SeatFlaw.FreesARunningLoan && loan.Phase != LoanPhase.Needed);

        protected override bool MayBorrow(Seat seat) => flaw switch
        {
            SeatFlaw.NeverBorrows => false,
            SeatFlaw.BorrowsASilentSeat => !seat.IsDamaged,
            _ => base.MayBorrow(seat),
        };

        protected override List<Seat> FindLacking(SeatTable table, NodeStatus node) =>
            base.FindLacking(flaw == SeatFlaw.FormerVotersNotBorrowed ? table with { Former = [] } : table, node);

        protected override void Review(Loan loan, SeatTable table)
        {
            if (flaw != SeatFlaw.NeverReturns)
                base.Review(loan, table);
        }
    }

    private sealed class WrongView(SeatSettings settings, SeatFlaw flaw) : SeatView(settings)
    {
        public override TimeSpan WriteDeadline => flaw == SeatFlaw.WritesAfterAPause ? TimeSpan.MaxValue : base.WriteDeadline;

        public override bool KnowsTake(Seat seat) => flaw == SeatFlaw.RepairsOverUnknownTakes || base.KnowsTake(seat);

        protected override bool IsAbandoned(Seat seat) => flaw switch
        {
            SeatFlaw.TakesEarly => RemainingWait(seat) <= seat.Wait / 2,
            SeatFlaw.NeverTakes => false,
            _ => base.IsAbandoned(seat),
        };

        protected override TimeSpan? Progress(Seat seat) =>
            base.Progress(seat) + (flaw == SeatFlaw.AddsOverlappingWaits ? seat.Waited : TimeSpan.Zero);

        protected override CheckSeats NewCheck(IReadOnlyList<RowRange> ranges, RowUpdate update) =>
            ReadsOnly(ranges) ? new CheckSeats(ranges) : base.NewCheck(ranges, update);

        protected override bool IsCommitted(CheckSeats check) => ReadsOnly(check.Ranges) || base.IsCommitted(check);

        private bool ReadsOnly(IReadOnlyList<RowRange> ranges) =>
            flaw == SeatFlaw.ReadRenewsTheHold || (flaw == SeatFlaw.LossBelievedFromARead && ranges.Count > 0);
    }

    private sealed class WrongChoice(long process, SeatSettings settings, SeatView view, SeatFlaw flaw)
        : SeatChoice(process, settings, view)
    {
        protected override IEnumerable<Statement> FindRemains(Outcome outcome) =>
            flaw == SeatFlaw.FoundsBesideRemains ? [] : base.FindRemains(outcome);

        protected override Seat Reuse(Seat spare, long row) => flaw switch
        {
            SeatFlaw.DiscardsMembers => base.Reuse(spare with { IsRemoved = true, IsHandedOver = true }, row),
            SeatFlaw.DiscardsTransactions => base.Reuse(spare with { IsHandedOver = true }, row),
            SeatFlaw.EmptySpareKeepsItsId when !spare.IsRemoved => spare,
            _ => base.Reuse(spare, row),
        };
    }

    private sealed class WrongHolder(long process, SeatSettings settings, SeatView view, SeatChoice choice, RowRepair repair,
        LossResponse losses, SeatFlaw flaw) : SeatHolder(process, settings, view, choice, repair, losses)
    {
        public override bool MayOpenJournal => base.MayOpenJournal || (flaw == SeatFlaw.ReadsFirst && Phase == SeatPhase.Waiting);

        public override bool IsFounder => flaw == SeatFlaw.AnyIdOfTheFirstSeatFounds ? Seat?.Index == 0 : base.IsFounder;

        public override IEnumerable<Seat> Peers => flaw == SeatFlaw.ContactsAnyRecentAddress
            ? View.Table.Seats.Where(seat => seat.Address.Length > 0 && View.IsRecent(seat.AnsweredIn))
            : base.Peers;

        public override bool EndIfLogIsLost(string stream) =>
            flaw != (View.Table.Needed.Any(seat => seat.Id == Seat!.Id) ? SeatFlaw.EmptyVoterStarts : SeatFlaw.EmptySpareStarts)
            && base.EndIfLogIsLost(stream);

        protected override void EndBeforeRelease()
        {
            if (flaw != SeatFlaw.HoldsWhileReleasing)
                base.EndBeforeRelease();
        }

        protected override TimeSpan? ValidUntil(Seat own, TimeSpan currentAt) =>
            base.ValidUntil(flaw == SeatFlaw.ChallengeIgnored ? own with { ChallengedIn = 0 } : own, currentAt);
    }

    private sealed class WrongJournal(SeatHolder holder, CommitTimes commits, Func<long> wallClock, SeatFlaw flaw)
        : SeatJournal(holder, commits)
    {
        // Each process has its own wall clock, up to a minute ahead.
        private readonly long _offset = (long)((ulong)wallClock() % 61) * Schedule.Second;
        private bool _isRetry;

        public override long NextSnapshotNumber() =>
            flaw == SeatFlaw.SnapshotsNumberedByTheClock ? wallClock() + _offset : base.NextSnapshotNumber();

        public override IEnumerable<Statement> ConfirmLatest(string stream, long number, Outcome outcome) =>
            flaw == SeatFlaw.LatestSnapshotNotConfirmed ? [] : base.ConfirmLatest(stream, number, outcome);

        protected override IEnumerable<Statement> Prepare(bool isRetry, Outcome attempt) =>
            (_isRetry = isRetry) && flaw == SeatFlaw.FoundRowTrusted ? [] : base.Prepare(isRetry, attempt);

        protected override IEnumerable<Statement> Confirm(IReadOnlyList<RowBatch> batches, CheckSeats? read, Outcome attempt)
        {
            if (_isRetry && flaw == SeatFlaw.FoundRowTrusted)
                yield return read = NewRead(batches);
            if (flaw != SeatFlaw.RowsNotConfirmed && !(read is not null && attempt.Fails(read)))
                yield return new Subprocedure(base.Confirm(batches, read, attempt));
        }

        protected override bool IsLoadedLast(string stream) => base.IsLoadedLast(stream) != (flaw == SeatFlaw.LogLoadedFirst);

        protected override bool IsStored(RowRange range, int rows) => flaw == SeatFlaw.OwnRowsNotCounted || base.IsStored(range, rows);

        protected override long? RowBefore(RowBatch batch) => flaw == SeatFlaw.RowBeforeNotChecked ? null : base.RowBefore(batch);

        protected override IEnumerable<Statement> ConfirmReplay(RowRange range, IReadOnlyList<Row> found, Outcome outcome) =>
            flaw is SeatFlaw.ReplayNotConfirmed or SeatFlaw.ReadsFirst ? [] : base.ConfirmReplay(range, found, outcome);

        protected override IEnumerable<Statement> ConfirmSnapshot(Outcome outcome) =>
            flaw == SeatFlaw.SnapshotsNotConfirmed ? [] : base.ConfirmSnapshot(outcome);
    }
}
