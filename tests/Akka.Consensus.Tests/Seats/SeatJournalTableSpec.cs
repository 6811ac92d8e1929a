using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats.Database;
using Akka.Consensus.Serialization;
using Akka.Persistence;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>The rows of a seat as its roles see them, and the pieces of large ones (rules 2, 3 and 10).</summary>
[Trait("Tier", "gate")]
public sealed class SeatJournalTableSpec : SeatBed
{
    private const string Id = "role";
    private const string Pieces = $"FROM journal WHERE persistence_id LIKE '%/{Id}/pieces' AND NOT deleted";
    private const int TwoPieces = PieceRange.PieceBytes + 1;

    [Fact]
    public async Task A_successor_should_read_the_rows_of_its_predecessor_even_if_it_has_written_first()
    {
        // A reference to pieces has this length too.
        var length = PieceRange.Write([1], pieceBytes: 1, first: 1, (_, _) => { }).Length;
        await using (var former = await StartAsync())
            await WriteAsync(former, number: 1, length);
        var replica = await StartAsync();

        await WriteAsync(replica, number: 2, length: 1);

        Assert.Equal([(1, length), (2, 1)], await ReadAsync(replica));
    }

    [Fact]
    public async Task A_new_id_should_read_and_trim_only_its_own_rows()
    {
        var voter = await StartAsync();
        var former = await AddRemovedSeatAsync(voter);
        Insert(voter, former.Prefix + Id, number: 7, [1]);
        var renewed = await StartAsync();
        for (var number = 1; number <= 3; number++)
            await WriteAsync(renewed, number, length: 1);

        await TrimAsync(renewed, upTo: 0);

        Assert.Equal(former.Prefix, (await renewed.Keeper.Opened).Prefix);
        Assert.Equal([(1, 1), (2, 1), (3, 1)], await ReadAsync(renewed));
        await TrimAsync(renewed, upTo: 2);
        Assert.Equal([(3, 1)], await ReadAsync(renewed));
        Assert.Equal(3, await UseAsync(renewed, table => table.Highest(Id)));
    }

    [Fact]
    public async Task A_large_row_should_not_use_the_pieces_that_a_failed_write_has_left()
    {
        await using (var former = await StartAsync())
            await WriteAsync(former, number: 1, TwoPieces + 1);
        Execute($"DELETE FROM journal WHERE persistence_id LIKE '%/{Id}'");
        var replica = await StartAsync();

        await WriteAsync(replica, number: 1, TwoPieces);

        Assert.Equal([(1, TwoPieces)], await ReadAsync(replica));
    }

    [Fact]
    public async Task A_trim_should_delete_only_the_pieces_of_its_rows()
    {
        var replica = await StartAsync();
        await WriteAsync(replica, number: 1, TwoPieces);
        await WriteAsync(replica, number: 2, TwoPieces);

        await TrimAsync(replica, upTo: 1);

        Assert.Equal([(2, TwoPieces)], await ReadAsync(replica));
        Assert.Equal(2L, Execute($"SELECT count(*) {Pieces}"));
    }

    [Fact]
    public async Task A_trim_that_fails_should_leave_no_row_without_its_pieces()
    {
        var replica = await StartAsync();
        await WriteAsync(replica, number: 1, TwoPieces);
        var failed = Faults.FailAsync<DeleteRows>(delete => delete.Stream.EndsWith($"/{Id}", StringComparison.Ordinal));

        await Assert.ThrowsAsync<IOException>(() => TrimAsync(replica, upTo: 1));

        await failed;
        Assert.Equal(2L, Execute($"SELECT count(*) {Pieces}"));
    }

    [Fact]
    public async Task A_deleted_piece_of_a_row_should_be_written_again()
    {
        var replica = await StartAsync();
        await WriteAsync(replica, number: 1, TwoPieces);

        Execute($"DELETE {Pieces} AND sequence_number = (SELECT min(sequence_number) {Pieces})");

        await UntilRepairedAsync(replica, () => Execute($"SELECT count(*) {Pieces}") is 2L);
        await replica.DisposeAsync();
        Assert.Equal([(1, TwoPieces)], await ReadAsync(await StartAsync()));
    }

    private static Task<Done> WriteAsync(Replica replica, long number, int length) => UseAsync(replica, table =>
    {
        table.Write([new Persistent(new StoredRow([.. Enumerable.Repeat((byte)1, length)]), number, Id)]);
        return Done.Instance;
    });

    private static Task<Done> TrimAsync(Replica replica, long upTo) => UseAsync(replica, table =>
    {
        table.Delete(Id, upTo);
        return Done.Instance;
    });

    private static Task<List<(long Number, int Length)>> ReadAsync(Replica replica) => UseAsync(replica, table =>
        table.Read(Id, from: 1, to: long.MaxValue, max: 10).ConvertAll(row => (row.SequenceNr, ((StoredRow)row.Payload).Bytes.Length)));

    private static async Task<T> UseAsync<T>(Replica replica, Func<IJournalTable, T> use)
    {
        await replica.Consensus.JournalOpened.WaitAsync(Patience);
        var table = JournalExtension.Get(replica.System).Journal;
        return await table.Thread.RunAsync(() => use(table)).WaitAsync(Patience);
    }
}
