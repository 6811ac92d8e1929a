using Akka.Consensus.Core.Seats;

namespace Akka.Consensus.Simulation.Seats;

internal enum SeatFlaw
{
    None,
    TakesEarly,
    AddsOverlappingWaits,
    NeverTakes,
    TrustsDeletedRows,
    ReadsFirst,
    RowsNotConfirmed,
    ChallengeIgnored,
    DriftIgnored,
    HoldTimedFromTheAnswer,
    SendsWithoutAHold,
    SnapshotsNumberedByTheClock,
    SnapshotsNotConfirmed,
    HoldsWhileReleasing,
    AnyIdOfTheFirstSeatFounds,
    RowsNotChecked,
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

    public bool TimesFromTheAnswer => flaw == SeatFlaw.HoldTimedFromTheAnswer;

    public bool Sends(Statement statement) => flaw != SeatFlaw.TableNotTrimmed || statement is not DeleteRows { Stream: SeatTable.Stream };

    public SeatHolder NewHolder(long process, SeatSettings settings)
    {
        if (flaw == SeatFlaw.None)
            return SeatHolder.Create(process, settings);
        if (flaw == SeatFlaw.DriftIgnored)
            settings = settings with { ClockDrift = 0 };
        var rows = flaw == SeatFlaw.RowsNotChecked ? new NoRowCheck() : new RowCheck();
        var view = new WrongView(settings, rows, flaw);
        return new WrongHolder(process, settings, view, new WrongChoice(process, settings, view, flaw), rows, flaw);
    }

    public DatabaseJournal NewJournal(SeatHolder holder, Func<long> wallClock) =>
        flaw == SeatFlaw.None ? new DatabaseJournal(holder.Rows, holder) : new WrongJournal(holder, wallClock, flaw);

    private sealed class NoRowCheck : RowCheck
    {
        public override bool IsDue => false;
    }

    private sealed class WrongView(SeatSettings settings, RowCheck rows, SeatFlaw flaw) : SeatView(settings, rows)
    {
        protected override bool IsAbandoned(Seat seat) => flaw switch
        {
            SeatFlaw.TakesEarly => RemainingWait(seat) <= seat.Wait / 2,
            SeatFlaw.NeverTakes => false,
            _ => base.IsAbandoned(seat),
        };

        protected override TimeSpan? Progress(Seat seat) =>
            base.Progress(seat) + (flaw == SeatFlaw.AddsOverlappingWaits ? seat.Waited : TimeSpan.Zero);

        protected override bool IsOriginal(long row, long highest) => flaw == SeatFlaw.TrustsDeletedRows || base.IsOriginal(row, highest);
    }

    private sealed class WrongChoice(long process, SeatSettings settings, SeatView view, SeatFlaw flaw)
        : SeatChoice(process, settings, view)
    {
        protected override Seat Reuse(Seat spare, long row) => base.Reuse(flaw switch
        {
            SeatFlaw.DiscardsMembers => spare with { IsRemoved = true, IsHandedOver = true },
            SeatFlaw.DiscardsTransactions => spare with { IsHandedOver = true },
            _ => spare,
        }, row);
    }

    private sealed class WrongHolder(long process, SeatSettings settings, SeatView view, SeatChoice choice, RowCheck rows, SeatFlaw flaw)
        : SeatHolder(process, settings, view, choice, rows)
    {
        public override bool MayOpenJournal => base.MayOpenJournal || (flaw == SeatFlaw.ReadsFirst && Phase == SeatPhase.Waiting);

        public override bool IsFounder => flaw == SeatFlaw.AnyIdOfTheFirstSeatFounds ? Seat?.Index == 0 : base.IsFounder;

        protected override void EndBeforeRelease()
        {
            if (flaw != SeatFlaw.HoldsWhileReleasing)
                base.EndBeforeRelease();
        }

        protected override TimeSpan? ValidUntil(Seat own, TimeSpan currentAt) =>
            base.ValidUntil(flaw == SeatFlaw.ChallengeIgnored ? own with { ChallengedIn = 0 } : own, currentAt);
    }

    private sealed class WrongJournal(SeatHolder holder, Func<long> wallClock, SeatFlaw flaw) : DatabaseJournal(holder.Rows, holder)
    {
        // Each process has its own wall clock, up to a minute ahead.
        private readonly long _offset = (long)((ulong)wallClock() % 61) * Schedule.Second;

        public override long NextSnapshotNumber() =>
            flaw == SeatFlaw.SnapshotsNumberedByTheClock ? wallClock() + _offset : base.NextSnapshotNumber();

        protected override IEnumerable<Statement> ConfirmRows(Outcome outcome) =>
            flaw == SeatFlaw.RowsNotConfirmed ? [] : base.ConfirmRows(outcome);

        protected override IEnumerable<Statement> ConfirmSnapshot(Outcome outcome) =>
            flaw == SeatFlaw.SnapshotsNotConfirmed ? [] : base.ConfirmSnapshot(outcome);
    }
}
