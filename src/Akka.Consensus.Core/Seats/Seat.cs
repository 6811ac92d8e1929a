using System.Globalization;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Seats;

/// <summary>
/// A node's id and journal in the application's database. One process holds it at a time. A process is a random number, and 0 stands for
/// none. The properties that end in "In" are numbers of rows of the <see cref="SeatTable"/>. Immutable.
/// </summary>
/// <param name="Index">Its place in the table, which gives the node its name.</param>
/// <param name="Id">The node's present id.</param>
/// <param name="Generation">How many ids the seat had before.</param>
/// <param name="CreatedIn">The row that gave it this id.</param>
internal sealed record Seat(int Index, NodeId Id, long Generation, long CreatedIn)
{
    /// <summary>Begins the <see cref="Prefix"/> of each seat.</summary>
    public const string StreamPrefix = "#seat-";

    // The plugin keeps the last row of a stream forever, so the ids of a seat share its streams. Each has a range of their numbers.
    private const int RowBits = 48;
    private const int GenerationsPerStream = 1 << 14;
    private const int SnapshotBits = 32;

    /// <summary>A random part of the names of its streams. So a new table never finds the rows or snapshots of a deleted one.</summary>
    public uint Key { get; init; }

    public long Holder { get; init; }

    public long TakenIn { get; init; }

    /// <summary>The holder's last row.</summary>
    public long AnsweredIn { get; init; }

    /// <summary>The challenge that the holder has not answered yet; 0 for none.</summary>
    public long ChallengedIn { get; init; }

    /// <summary>For how long that challenge had at least been open before this row was written.</summary>
    public TimeSpan Waited { get; init; }

    /// <summary>The holder's <see cref="SeatSettings.TakeoverWait"/>. It applies whatever the settings of other processes are.</summary>
    public TimeSpan Wait { get; init; }

    /// <summary>The holder's Akka address, possibly with its application's name as the path; empty until it has one.</summary>
    public string Address { get; init; } = "";

    public bool IsStopping { get; init; }

    /// <summary>The process that waits for this seat. A reservation gives no right: it spreads the processes over the seats.</summary>
    public long Successor { get; init; }

    /// <summary>The last row in which the successor showed that it runs.</summary>
    public long ReservedIn { get; init; }

    /// <summary>Whether the group has removed the id. That is final.</summary>
    public bool IsRemoved { get; init; }

    /// <summary>Whether the last holder has handed over all transactions of the journal.</summary>
    public bool IsHandedOver { get; init; }

    /// <summary>Whether a holder has found the journal damaged. No other process takes it.</summary>
    public bool IsDamaged { get; init; }

    public bool IsFree => Holder == 0;

    public string Name => NodeName.Of(Id);

    /// <summary>The rows of this id have the numbers above this one.</summary>
    public long RowBase => (Generation % GenerationsPerStream) << RowBits;

    /// <summary>The snapshots of this id have the numbers above this one.</summary>
    public long SnapshotBase => CreatedIn << SnapshotBits;

    /// <summary>Precedes the names of the seat's streams.</summary>
    public string Prefix => string.Create(CultureInfo.InvariantCulture, $"#{Name}.{Key:x8}/");

    /// <summary>A seat with a new id, which a process creates in a row.</summary>
    public static Seat Create(int index, long generation, long process, long row)
    {
        var (name, key) = (string.Create(CultureInfo.InvariantCulture, $"seat-{index}"), unchecked((uint)process));
        return new Seat(index, NodeName.Incarnation(name, key), generation, row) { Key = key };
    }

    /// <summary>This seat with a new id and an empty journal. It keeps its streams until their numbers are used up.</summary>
    public Seat Renewed(long process, long row)
    {
        Invariant.Require(IsFree, "the journal of a holder is discarded");
        var next = Create(Index, Generation + 1, process, row);
        return next.RowBase == 0 ? next : next with { Key = Key };
    }

    /// <summary>The number of the holder's nth snapshot. It is above those of all former holders (rule 5).</summary>
    public long SnapshotNumber(long count) => (TakenIn << SnapshotBits) + count;

    public Seat Freed() => this with { Holder = 0, ChallengedIn = 0, Address = "", IsStopping = false };

    public Seat Released(Farewell farewell) =>
        Freed() with { IsHandedOver = farewell.IsHandedOver, IsRemoved = IsRemoved || farewell.IsRemoved, IsDamaged = farewell.IsDamaged };

    public Seat TakenBy(long process, TimeSpan wait, long row) =>
        Freed() with { Holder = process, TakenIn = row, AnsweredIn = row, Wait = wait, Successor = 0, IsHandedOver = false };

    /// <summary>An open challenge stays, because others may have been timing it.</summary>
    public Seat Challenged(long row) => IsFree || ChallengedIn != 0 ? this : this with { ChallengedIn = row, Waited = TimeSpan.Zero };
}
