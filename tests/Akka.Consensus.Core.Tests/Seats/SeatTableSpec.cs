using Akka.Consensus.Core.Seats;
using Akka.Consensus.Core.Support;
using Xunit;

namespace Akka.Consensus.Core.Tests.Seats;

public sealed class SeatTableSpec
{
    // A row of format 5. Every later version must read it.
    private const string Row =
        "0A0C0E10021E736561742D307E3030303031323334021E736561742D317E3030303039616263041E736561742D307E30303030313233"
        + "34020204E84806060880A4A7DA06F0D9020AE8480E3A616B6B612E7463703A2F2F73686F704031302E302E302E313A343035331E736561"
        + "742D317E30303030396162631C000200000000000000F8EA040000";

    private static readonly Seat Held = Seat.Create(index: 0, generation: 1, process: 0x1234, row: 2)
        .TakenBy(0x1234, TimeSpan.FromSeconds(90), row: 3).Challenged(row: 4) with
    {
        Address = "akka.tcp://shop@10.0.0.1:4053",
        IsStopping = true,
        Successor = 0x5678,
        ReservedIn = 5,
        Waited = TimeSpan.FromTicks(7),
    };

    private static readonly Seat Free = Seat.Create(index: 1, generation: 0, process: 0x9abc, row: 1) with
    {
        IsRemoved = true,
        IsHandedOver = true,
        IsDamaged = true,
    };

    [Fact]
    public void A_stored_table_should_keep_its_bytes_and_its_meaning()
    {
        var table = SeatTable.Parse(number: 9, Convert.FromHexString(Row));

        Assert.Equal([Held, Free], table.Seats.ToArray());
        Assert.Equal((9, 6, 7, 8, Held.Id, Free.Id),
            (table.Number, table.AskedIn, table.Group, table.Revision, table.Voters.Single(), table.Former.Single()));
        Assert.Equal(Row, Convert.ToHexString(table.ToRow()));
    }

    [Fact]
    public void A_recorded_loss_should_follow_the_bytes_that_earlier_releases_read()
    {
        const string WithLoss = Row + "12100202140608";
        var loss = new DataLoss(NoticedIn: 9, IntactIn: 8, LossPhase.Waiting)
        {
            IsDeletion = true,
            RolledBackIn = 10,
            LongestSession = TimeSpan.FromTicks(3),
            UnixTime = TimeSpan.FromTicks(4),
        };

        var table = SeatTable.Parse(number: 10, Convert.FromHexString(WithLoss));

        Assert.Equal((loss, WithLoss), (table.Loss, Convert.ToHexString(table.ToRow())));
    }

    [Fact]
    public void A_seat_should_keep_the_place_of_its_journal() => Assert.Equal(("#seat-0.00001234/", 1L << 48, 2L << 32, (3L << 32) + 1),
        (Held.Prefix, Held.RowBase, Held.SnapshotBase, Held.SnapshotNumber(1)));

    [Fact]
    public void A_later_format_should_be_refused() =>
        Assert.Contains("format 6", Assert.Throws<InvariantException>(() => SeatTable.Parse(1, [12])).Message);
}
