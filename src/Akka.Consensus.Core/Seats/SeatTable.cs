using System.Collections.Immutable;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Seats;

/// <summary>
/// All seats of a group. The table is the last row of one stream. A change is an insert at the next number, so the unique index decides
/// races (rule 1). Immutable; a change that changes nothing returns the same instance.
/// </summary>
/// <remarks>
/// The table's copy of the voters may lag, so it only guides the choice of a seat. A seat's journal is deleted only after the log has
/// removed its id, and only if it has no transactions or has handed them over. A spare seat without a journal gets a new id.
/// </remarks>
internal sealed record SeatTable
{
    public const string Stream = "#seats";

    /// <summary>The largest number of seats, and so of running processes.</summary>
    public const int MaxSeats = 512;

    private const int Format = 5;

    [Flags]
    private enum Marks
    {
        None = 0,
        Stopping = 1,
        Removed = 2,
        HandedOver = 4,
        Damaged = 8,
    }

    /// <summary>The table of a database without a group.</summary>
    public static SeatTable Empty { get; } = new();

    /// <summary>The number of the row that it was read from.</summary>
    public long Number { get; init; }

    public ImmutableArray<Seat> Seats { get; init; } = [];

    /// <summary>The last row in which a starting process asked the successors whether they run.</summary>
    public long AskedIn { get; init; }

    /// <summary>The <see cref="Membership.Group"/>; 0 until the first voter has reported it.</summary>
    public long Group { get; init; }

    /// <summary>The <see cref="Membership.Revision"/> of the voters. The log may be ahead, so they are only a guide.</summary>
    public long Revision { get; init; }

    public ImmutableArray<NodeId> Voters { get; init; } = [];

    /// <inheritdoc cref="Membership.Former"/>
    public ImmutableArray<NodeId> Former { get; init; } = [];

    /// <summary>The last loss of rows; null if none was noticed, or an operator has cleared it.</summary>
    /// <remarks>It follows the seats in the row. Rows of release 0.8 end before it.</remarks>
    public DataLoss? Loss { get; init; }

    /// <summary>The number of the row that would change this table.</summary>
    public long Next => Number + 1;

    public IEnumerable<Seat> OfVoters => Seats.Where(seat => Voters.Contains(seat.Id));

    /// <summary>The seats of the voters, and then those of the former voters that a change still needs.</summary>
    public IEnumerable<Seat> Needed => OfVoters.Union(Seats.Where(seat => Former.Contains(seat.Id)));

    /// <exception cref="InvariantException">The row is damaged, or of a later format.</exception>
    public static SeatTable Parse(long number, byte[] row)
    {
        var reader = new StateReader(row);
        if (reader.ReadInt() is not Format and var format)
            throw new InvariantException($"It has format {format}, but this node supports only format {Format}.");
        return new SeatTable
        {
            Number = number,
            AskedIn = reader.ReadNumber(),
            Group = reader.ReadNumber(),
            Revision = reader.ReadNumber(),
            Voters = ReadAll(_ => new NodeId(reader.ReadText())),
            Former = ReadAll(_ => new NodeId(reader.ReadText())),
            Seats = ReadAll(index => ReadSeat(index, reader)),
            Loss = reader.IsAtEnd ? null : DataLoss.Read(reader),
        };

        ImmutableArray<T> ReadAll<T>(Func<int, T> read) => [.. Enumerable.Range(0, reader.ReadCount()).Select(read)];
    }

    public byte[] ToRow()
    {
        var writer = new StateWriter();
        foreach (var number in (long[])[Format, AskedIn, Group, Revision])
            writer.Write(number);
        WriteAll(Voters, id => writer.Write(id.Value));
        WriteAll(Former, id => writer.Write(id.Value));
        WriteAll(Seats, seat => WriteSeat(seat, writer));
        Loss?.Write(writer);
        return writer.ToArray();

        void WriteAll<T>(ImmutableArray<T> items, Action<T> write)
        {
            writer.Write(items.Length);
            foreach (var item in items)
                write(item);
        }
    }

    public bool IsMajority(Func<Seat, bool> counts) => 2 * OfVoters.Count(counts) > Voters.Length;

    /// <summary>Replaces a seat, or adds it at the end.</summary>
    public SeatTable With(Seat seat) => seat.Index == Seats.Length ? this with { Seats = Seats.Add(seat) }
        : seat == Seats[seat.Index] ? this
        : this with { Seats = Seats.SetItem(seat.Index, seat) };

    public SeatTable With(IEnumerable<Seat> seats) => seats.Aggregate(this, (table, seat) => table.With(seat));

    public SeatTable Challenging(IEnumerable<Seat> seats) => With(seats.Select(seat => seat.Challenged(Next)));

    /// <summary>After a rollback, the journals may lack the table's voters. So any membership of the epoch may replace them.</summary>
    public SeatTable WithOpenVoters() =>
        Revision == 0 ? this : this with { Revision = Math.Max(1, Revision - (Revision % NewEpoch.RevisionsPerEpoch)) };

    /// <summary>Records a newer membership of the table's own group.</summary>
    public SeatTable With(Membership membership)
    {
        var isOwn = Group == 0 ? Voters.Any(membership.UsedIds.Contains) : Group == membership.Group;
        if (!isOwn || membership.Revision < Revision || (membership.Revision == Revision && Voters.SequenceEqual(membership.Voters)))
            return this;
        var removed = Seats.Where(seat => membership.Retired.Contains(seat.Id)).Select(seat => seat with { IsRemoved = true });
        return With(removed) with
        {
            Group = membership.Group,
            Revision = membership.Revision,
            Voters = membership.Voters,
            Former = membership.Former,
        };
    }

    private static void WriteSeat(Seat seat, StateWriter writer)
    {
        var marks = (seat.IsStopping ? Marks.Stopping : Marks.None) | (seat.IsRemoved ? Marks.Removed : Marks.None)
            | (seat.IsHandedOver ? Marks.HandedOver : Marks.None) | (seat.IsDamaged ? Marks.Damaged : Marks.None);
        long[] numbers =
        [
            (long)marks, seat.Generation, seat.CreatedIn, seat.Holder, seat.TakenIn, seat.AnsweredIn, seat.ChallengedIn, seat.Wait.Ticks,
            seat.Successor, seat.ReservedIn, seat.Key, seat.Waited.Ticks,
        ];
        writer.Write(seat.Id.Value);
        foreach (var number in numbers)
            writer.Write(number);
        writer.Write(seat.Address);
    }

    private static Seat ReadSeat(int index, StateReader reader)
    {
        var (id, marks) = (new NodeId(reader.ReadText()), (Marks)reader.ReadInt());
        return new Seat(index, id, Generation: reader.ReadNumber(), CreatedIn: reader.ReadNumber())
        {
            Holder = reader.ReadNumber(),
            TakenIn = reader.ReadNumber(),
            AnsweredIn = reader.ReadNumber(),
            ChallengedIn = reader.ReadNumber(),
            Wait = TimeSpan.FromTicks(reader.ReadNumber()),
            Successor = reader.ReadNumber(),
            ReservedIn = reader.ReadNumber(),
            Key = unchecked((uint)reader.ReadNumber()),
            Waited = TimeSpan.FromTicks(reader.ReadNumber()),
            Address = reader.ReadText(),
            IsStopping = marks.HasFlag(Marks.Stopping),
            IsRemoved = marks.HasFlag(Marks.Removed),
            IsHandedOver = marks.HasFlag(Marks.HandedOver),
            IsDamaged = marks.HasFlag(Marks.Damaged),
        };
    }
}
