using Akka.Consensus.Journal.LogFile;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>The log file keeps what was acknowledged, through torn writes, failed writes and compactions.</summary>
public sealed class RowFileSpec : IDisposable
{
    private const int Sector = 512;

    private readonly JournalFolder _folder = new();
    private readonly Random _random = new(20261226);
    private readonly string _path;

    public RowFileSpec() => RowFile.Create(_path = _folder.In(JournalLog.FileName), []);

    [Fact]
    public void Any_writes_deletions_and_restarts_should_keep_exactly_the_rows_that_were_not_deleted()
    {
        var kept = new Dictionary<string, List<LogRecord>> { ["acceptor"] = [], ["proposer"] = [], ["régisseur"] = [] };
        var (written, longest) = (0L, 0L);
        for (var incarnation = 0; incarnation < 10; incarnation++)
        {
            using var file = RowFile.Open(_path);
            AssertHas(file, kept);
            for (var step = 0; step < 40; step++)
            {
                var batch = kept.Where(_ => _random.Next(2) == 0)
                    .Select(role => Row(role.Key, (role.Value is [.., var last] ? last.Number : 0) + 1, _random.Next(150_000))).ToList();
                file.Append(batch);
                batch.ForEach(row => kept[row.Role].Add(row));
                written += batch.Sum(row => row.Size);
                foreach (var (role, rows) in kept.Where(role => role.Value.Count > 6))
                {
                    var count = _random.Next(1, rows.Count);
                    file.Delete(role, rows[count - 1].Number);
                    rows.RemoveRange(0, count);
                }

                longest = Math.Max(longest, new FileInfo(_path).Length);
            }

            AssertHas(file, kept);
        }

        Assert.True(longest < written / 4, $"the file had {longest} bytes, of {written} that were written");
    }

    [Fact(DisplayName = "A write should be either complete or absent, whichever of its sectors survive a power failure")]
    public void A_torn_write_should_be_there_as_a_whole_or_not_at_all()
    {
        List<LogRecord> rows = [Row("a", 1, 700), Row("a", 2, 900), Row("a", 3, 1_000)];
        var before = Write(rows[..1]);
        var after = Write(rows[1..]);
        var sectors = Enumerable.Range(0, after.Length / Sector).Select(s => (s * Sector)..((s + 1) * Sector))
            .Where(s => !before.AsSpan(s).SequenceEqual(after.AsSpan(s))).ToList();
        Assert.InRange(sectors.Count, 4, 6);

        for (var survivors = 0; survivors < 1 << sectors.Count; survivors++)
        {
            var torn = before.ToArray();
            foreach (var (_, sector) in sectors.Index().Where(s => (survivors >> s.Index & 1) == 1))
                after.AsSpan(sector).CopyTo(torn.AsSpan(sector));
            File.WriteAllBytes(_path, torn);
            var expected = survivors == (1 << sectors.Count) - 1 ? rows[..] : rows[..1];
            expected.Add(Row("a", expected.Count + 1, 10));

            var content = Write(expected[^1..]);

            using var file = RowFile.Open(_path);
            AssertHas(file, new() { ["a"] = expected });
            Assert.EndsWith(Convert.ToHexString(expected[^1].Row!).TrimEnd('0'), Convert.ToHexString(content).TrimEnd('0'),
                StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_row_that_contains_a_batch_should_not_turn_a_torn_write_into_damage()
    {
        var end = BatchFormat.HeaderSize + BatchFormat.HeadSize + Row("a", 1, 0).Size;
        var content = Write([new LogRecord("a", 1, BatchFormat.New().Write(end, [Row("a", 2, 10)]).ToArray())]);
        content.AsSpan(BatchFormat.HeaderSize, BatchFormat.HeadSize).Clear();
        File.WriteAllBytes(_path, content);

        using var file = RowFile.Open(_path);

        Assert.Empty(file.Roles);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_row_that_repeats_or_skips_a_number_should_not_be_stored(long number)
    {
        using var file = RowFile.Open(_path);
        file.Append([Row("a", 1, 10)]);

        Assert.Throws<InvalidOperationException>(() => file.Append([Row("b", 1, 10), Row("a", number, 10)]));

        Assert.Equal(["a"], file.Roles);
    }

    [Fact]
    [Trait("Tier", "gate")]
    public void After_a_failed_write_the_same_row_should_be_written_again()
    {
        List<LogRecord> rows = [Row("a", 1, 10), Row("a", 2, 10)];
        using (var file = RowFile.Open(_path))
        {
            file.Append(rows[..1]);
            using (new RefusedWrites(_path))
            {
                Assert.NotNull(Record.Exception(() => file.Append([Row("a", 2, 5_000)])));
                AssertHas(file, new() { ["a"] = rows[..1] });
            }

            file.Append(rows[1..]);
        }

        using var again = RowFile.Open(_path);
        AssertHas(again, new() { ["a"] = rows });
    }

    [Fact]
    public void A_compaction_that_fails_or_is_interrupted_should_lose_nothing()
    {
        List<LogRecord> rows = [Row("a", 1, 3 << 20), Row("a", 2, 10), Row("a", 3, 10)];
        using (var file = RowFile.Open(_path))
        {
            file.Append(rows[..2]);
            Directory.CreateDirectory(_path + ".new");
            file.Delete("a", 1);
            file.Append(rows[2..]);
        }

        Directory.Delete(_path + ".new");
        File.WriteAllText(_path + ".new", "half of a copy");
        using var again = RowFile.Open(_path);
        again.Recover();

        AssertHas(again, new() { ["a"] = rows[1..] });
        Assert.False(File.Exists(_path + ".new"));
    }

    [Fact]
    public void A_compaction_that_failed_should_be_tried_again_when_there_is_less_to_copy()
    {
        using var file = RowFile.Open(_path);
        file.Append([Row("a", 1, 3 << 20), Row("a", 2, 1_000), Row("a", 3, 10)]);
        Directory.CreateDirectory(_path + ".new");
        file.Delete("a", 1);
        Directory.Delete(_path + ".new");

        file.Delete("a", 2);

        Assert.InRange(new FileInfo(_path).Length, 0, 1 << 20);
    }

    [Fact]
    public void A_file_that_was_closed_should_not_be_written_to()
    {
        var file = RowFile.Open(_path);
        file.Dispose();

        Assert.Throws<ObjectDisposedException>(() => file.Append([Row("a", 1, 10)]));
    }

    [Fact]
    public void A_file_that_is_open_should_not_be_opened_again()
    {
        using var file = RowFile.Open(_path);

        Assert.Throws<IOException>(() => RowFile.Open(_path));
    }

    [Fact(DisplayName = "A version 1 file should be read, and a batch should still be written in that format")]
    public void The_format_should_not_change()
    {
        var stored = Convert.FromHexString(
            "416B6B612E436F6E73656E7375733A2061206A6F75726E616C2C2076657273696F6E20310A0000000000000000000000"
            + "0000000000000000785634120D1B335736000000B75F6D24F7021CC60100000000000000010000000100000061010200"
            + "00000000000002000000010000006102030100000000000000FFFFFFFF0100000061");
        File.WriteAllBytes(_path, stored);
        List<LogRecord> batch = [new("a", 1, [1]), new("a", 2, [2, 3]), new("a", 1, Row: null)];

        using var file = RowFile.Open(_path);

        AssertHas(file, new() { ["a"] = [batch[1]] });
        Assert.Equal(stored[BatchFormat.HeaderSize..],
            BatchFormat.Of(stored.AsSpan(0, BatchFormat.HeaderSize)).Write(BatchFormat.HeaderSize, batch).ToArray());
    }

    public void Dispose() => _folder.Dispose();

    private static void AssertHas(RowFile file, Dictionary<string, List<LogRecord>> expected)
    {
        foreach (var (role, rows) in expected)
        {
            var read = file.Read(role, from: 0).ToList();
            Assert.Equal(rows.Select(r => r.Number), read.Select(r => r.Number));
            Assert.All(rows.Index(), row => Assert.True(row.Item.Row.AsSpan().SequenceEqual(read[row.Index].Row)));
            Assert.Equal(rows is [.., var last] ? last.Number : 0, file.Highest(role));
            Assert.Equal(rows.TakeLast(1).Select(r => r.Number), file.Read(role, file.Highest(role)).Select(r => r.Number));
        }
    }

    private LogRecord Row(string role, long number, int length)
    {
        var bytes = new byte[length];
        _random.NextBytes(bytes);
        return new LogRecord(role, number, bytes);
    }

    /// <returns>The first bytes of the file after the write.</returns>
    private byte[] Write(List<LogRecord> batch)
    {
        using (var file = RowFile.Open(_path))
            file.Append(batch);
        return File.ReadAllBytes(_path)[..(16 * Sector)];
    }
}
