using System.Runtime.CompilerServices;
using Akka.Consensus.Core;
using Akka.Consensus.Journal;
using Akka.Consensus.Serialization;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>A row that was altered or moved is detected when it is read.</summary>
public sealed class RowChainSpec
{
    private static readonly IEvent[] Events = [new Happened("one"), new Happened("two, a longer one"), new Happened("three"),
        new Happened("four")];

    [Fact(DisplayName = "Rows should be read back as the events that were added")]
    public void Rows_should_come_back()
    {
        var writing = RowsSerializer.Chain();
        var rows = Events.Select(writing.Add).ToList();

        var reading = RowsSerializer.Chain();
        var events = rows.Select((r, i) => reading.Read(r, i + 1)).ToList();

        Assert.Equal(Events, events);
        Assert.Equal(writing.Last, reading.Last);
        Assert.Equal(4, reading.Last.Number);
    }

    [Fact(DisplayName = "A chain that was read should continue where it ended")]
    public void A_chain_that_was_read_should_go_on()
    {
        var writing = RowsSerializer.Chain();
        var first = writing.Add(Events[0]);
        var reading = RowsSerializer.Chain();
        reading.Read(first, 1);

        Assert.Equal(writing.Add(Events[1]).Bytes, reading.Add(Events[1]).Bytes);
    }

    [Fact(DisplayName = "A checkpoint of the log, and the rows behind it, should be serialized only when their bytes are needed")]
    public void A_checkpoint_should_be_serialized_later()
    {
        var genesis = new Core.Members.Genesis(new NodeId("a"), [new NodeId("a")], 1);
        var checkpoint = new Core.MultiPaxos.AcceptorCheckpoint(genesis, 1, Ballot.Zero, Ballot.Zero, default, default, [], default);
        var serializer = (ConsensusSerializer)RuntimeHelpers.GetUninitializedObject(typeof(ConsensusSerializer));
        var (writing, reading) = (new RowChain("journal", "role", serializer), new RowChain("journal", "role", serializer));

        var (first, second) = (writing.Add(checkpoint, out var stamp), writing.Add(new Core.MultiPaxos.Promised(Ballot.Zero)));

        Assert.False(stamp.IsValueCreated);
        Assert.IsType<Core.MultiPaxos.AcceptorCheckpoint>(reading.Read(first, 1));
        Assert.IsType<Core.MultiPaxos.Promised>(reading.Read(second, 2));
        Assert.Equal(writing.Last, reading.Last);
    }

    [Fact(DisplayName = "Every flipped bit in a row should be detected, and the error should name the file and the row")]
    public void Every_flipped_bit_should_be_noticed()
    {
        var rows = Rows();
        for (var bit = 0; bit < rows[1].Bytes.Length * 8; bit++)
        {
            var bytes = rows[1].Bytes.ToArray();
            bytes[bit / 8] ^= (byte)(1 << (bit % 8));

            var refusal = AssertCorrupt(rows[0], new StoredRow(bytes));

            Assert.Contains("'/data/journal.db'", refusal.Message, StringComparison.Ordinal);
            Assert.Contains("row 2 of 'some-role'", refusal.Message, StringComparison.Ordinal);
        }
    }

    [Fact(DisplayName = "A row that is truncated at any length should be detected")]
    public void A_row_that_is_cut_off_should_be_noticed()
    {
        var rows = Rows();
        for (var length = 0; length < rows[1].Bytes.Length; length++)
            AssertCorrupt(rows[0], new StoredRow(rows[1].Bytes[..length]));
    }

    [Fact(DisplayName = "A row that is missing in the middle should be detected, by the numbering or by the next row's checksum")]
    public void A_missing_row_should_be_noticed()
    {
        var rows = Rows();
        var reading = RowsSerializer.Chain();
        reading.Read(rows[0], 1);

        Assert.Throws<JournalCorruptException>(() => reading.Read(rows[2], 2));
        Assert.Null(reading.Read(rows[2], 3));
        Assert.Contains("row 3 of 'some-role' is where row 2 should be", Refusal(reading), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A duplicate row should be detected")]
    public void A_row_that_comes_twice_should_be_noticed()
    {
        var rows = Rows();
        var reading = RowsSerializer.Chain();
        reading.Read(rows[0], 1);

        Assert.Throws<JournalCorruptException>(() => reading.Read(rows[0], 1));
        Assert.Throws<JournalCorruptException>(() => reading.Read(rows[0], 2));
    }

    [Fact(DisplayName = "A journal whose first rows are missing should be detected")]
    public void A_journal_that_lacks_its_beginning_should_be_noticed()
    {
        var reading = RowsSerializer.Chain();

        Assert.Null(reading.Read(Rows()[1], 2));
        Assert.Null(reading.Read(Rows()[2], 3));

        Assert.Contains("row 2 of 'some-role' is where row 1 should be", Refusal(reading), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "Rows left by a partial deletion should be skipped up to the checkpoint, and must be consecutive")]
    public void Rows_that_are_left_of_a_deletion_should_be_passed_over()
    {
        var writing = RowsSerializer.Chain();
        List<StoredRow> rows = [.. Events.Select(writing.Add), writing.Add(new Replaced("all")), writing.Add(new Happened("five"))];
        for (var first = 2; first <= 4; first++)
        {
            var reading = RowsSerializer.Chain();

            var read = Enumerable.Range(first, rows.Count - first + 1).Select(n => reading.Read(rows[n - 1], n)).Where(e => e is not null)
                .ToList();
            reading.Complete();

            Assert.Equal([new Replaced("all"), new Happened("five")], read);
            Assert.Equal(writing.Last, reading.Last);
        }

        var moved = RowsSerializer.Chain();
        moved.Read(rows[1], 2);
        Assert.Throws<JournalCorruptException>(() => moved.Read(rows[3], 3));
        var other = RowsSerializer.Chain();
        other.Add(new Happened("otherwise"));
        other.Add(new Happened("otherwise"));
        Assert.Throws<JournalCorruptException>(() => moved.Read(other.Add(Events[2]), 3));
    }

    [Fact(DisplayName = "Rows may be deleted while they are read, if a checkpoint follows")]
    public void Rows_may_be_deleted_while_they_are_read()
    {
        var writing = RowsSerializer.Chain();
        List<StoredRow> rows = [.. Events.Select(writing.Add), writing.Add(new Replaced("all"))];
        var reading = RowsSerializer.Chain();

        Assert.Equal(Events[0], reading.Read(rows[0], 1));
        Assert.Null(reading.Read(rows[2], 3));
        Assert.Null(reading.Read(rows[3], 4));
        Assert.Equal(new Replaced("all"), reading.Read(rows[4], 5));
        reading.Complete();
    }

    [Fact(DisplayName = "A row from another role or from a different history should be detected")]
    public void A_row_of_another_journal_should_be_noticed()
    {
        var other = RowsSerializer.Chain("other-role");
        var otherwise = RowsSerializer.Chain();
        otherwise.Add(new Happened("otherwise"));

        AssertCorrupt(other.Add(Events[0]));
        AssertCorrupt(Rows()[0], otherwise.Add(Events[1]));
    }

    [Fact(DisplayName = "A checkpoint should be accepted as the first row, or after deleted rows")]
    public void A_rebase_may_come_after_a_gap()
    {
        var writing = RowsSerializer.Chain();
        var first = writing.Add(Events[0]);
        writing.Add(Events[1]);
        var rebase = writing.Add(new Replaced("all"));
        var next = writing.Add(Events[2]);

        var afterDeletion = RowsSerializer.Chain();
        var duringDeletion = RowsSerializer.Chain();
        duringDeletion.Read(first, 1);

        Assert.Equal(new Replaced("all"), afterDeletion.Read(rebase, 3));
        Assert.Equal(new Replaced("all"), duringDeletion.Read(rebase, 3));
        Assert.Equal(Events[2], afterDeletion.Read(next, 4));
        Assert.Equal(writing.Last, afterDeletion.Last);
    }

    [Fact(DisplayName = "A row that is missing after a checkpoint should be detected")]
    public void After_a_rebase_no_row_may_be_missing()
    {
        var writing = RowsSerializer.Chain();
        var rebase = writing.Add(new Replaced("all"));
        writing.Add(Events[0]);

        var reading = RowsSerializer.Chain();
        reading.Read(rebase, 1);
        Assert.Null(reading.Read(writing.Add(Events[1]), 3));
        Assert.Contains("row 3 of 'some-role' is where row 2 should be", Refusal(reading), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A row from a newer version should be rejected, but not reported as damaged")]
    public void A_row_of_a_newer_version_should_be_refused()
    {
        var row = RowsSerializer.Chain().Add(new Unheard());

        var refusal = Assert.Throws<JournalException>(() => RowsSerializer.Chain().Read(row, 1));

        Assert.Contains("newer version", refusal.Message, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A row that predates checksums should be rejected, but not reported as damaged")]
    public void A_row_without_a_checksum_should_be_refused()
    {
        var refusal = Assert.Throws<JournalException>(() => RowsSerializer.Chain().Read(Events[0], 1));

        Assert.Contains("early version", refusal.Message, StringComparison.Ordinal);
    }

    private static string Refusal(RowChain read) => Assert.Throws<JournalCorruptException>(read.Complete).Message;

    private static List<StoredRow> Rows()
    {
        var chain = RowsSerializer.Chain();
        return [.. Events.Select(chain.Add)];
    }

    private static JournalCorruptException AssertCorrupt(params StoredRow[] rows)
    {
        var chain = RowsSerializer.Chain();
        for (var i = 0; i < rows.Length - 1; i++)
            chain.Read(rows[i], i + 1);
        var before = chain.Last;

        var refusal = Assert.Throws<JournalCorruptException>(() => chain.Read(rows[^1], rows.Length));

        Assert.Equal(before, chain.Last);
        return refusal;
    }
}
