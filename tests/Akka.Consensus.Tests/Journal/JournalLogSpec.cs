using Akka.Consensus.Core;
using Akka.Consensus.Journal;
using Akka.Consensus.Journal.LogFile;
using Akka.Consensus.Serialization;
using Akka.Event;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>Damage to a log file is noticed when it is opened, or when its rows are read. An intact one is never refused.</summary>
public sealed class JournalLogSpec : IDisposable
{
    private const int Rows = 20;

    private readonly JournalFolder _folder = new();

    private string Log => _folder.In(JournalLog.FileName);

    public static TheoryData<string, Action<string>, string> Damages => new()
    {
        { "deleted", File.Delete, "it is missing" },
        { "emptied", f => Cut(f, 0), "it is empty" },
        { "cut in its header", f => Cut(f, 20), "header" },
        { "cut after its header", f => Cut(f, BatchFormat.HeaderSize), "all rows of one role are missing" },
        { "cut in the middle", f => Cut(f, EndOf(f) / 2), $"row {Rows} was on disk" },
        { "cut by a byte", f => Cut(f, EndOf(f) - 1), $"it ends with row {Rows - 1}" },
        { "overwritten", f => File.WriteAllText(f, new string('x', 100_000)), "header" },
        { "erased in one sector", f => Change(f, content => content.AsSpan(512, 512).Clear()), "another one follows it" },
    };

    [Fact]
    public void A_journal_should_be_read_back_after_each_restart()
    {
        Assert.Empty(Live(0));
        Assert.Empty(Live(2));
        Assert.Equal(2, Live(3).Count);

        Assert.Equal(Expected(5), Live(0));
    }

    [Theory(DisplayName = "A damaged log file should be left unchanged and rejected with its name and the remedy")]
    [MemberData(nameof(Damages))]
    public void A_damaged_file_should_be_refused(string how, Action<string> damage, string found)
    {
        Live(Rows);
        damage(Log);

        var refusal = AssertRefused();

        Assert.True(refusal.Contains(found, StringComparison.Ordinal), $"{how}: {refusal}");
    }

    [Fact]
    public void An_older_copy_should_be_noticed_by_the_mark()
    {
        Live(Rows);
        var older = File.ReadAllBytes(Log);
        Live(1);
        File.WriteAllBytes(Log, older);

        Assert.Contains($"row {Rows + 1} was on disk", AssertRefused(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_mark_that_is_missing_or_fell_behind_should_be_no_reason_to_refuse()
    {
        Live(3);
        var behind = File.ReadAllBytes(_folder.Mark);
        Live(3);

        File.WriteAllBytes(_folder.Mark, behind);
        Assert.Equal(Expected(6), Live(0));
        File.Delete(_folder.Mark);
        Assert.Equal(Expected(6), Live(0));
    }

    [Fact]
    public void A_flipped_bit_should_be_refused_in_any_byte_that_was_written_and_be_harmless_after_them()
    {
        Live(3);
        var end = EndOf(Log);
        var whole = File.ReadAllBytes(Log)[..(end + 100)];

        for (var at = 0; at < end + 20; at++)
        {
            File.WriteAllBytes(Log, whole);
            Change(Log, content => content[at] ^= (byte)(1 << at % 8));
            if (at < end)
                AssertRefused();
            else
                Assert.Equal(Expected(3), Live(0));
        }
    }

    public void Dispose() => _folder.Dispose();

    private static List<IEvent> Expected(int rows) => [.. Enumerable.Range(1, rows).Select(i => new Happened($"event {i}"))];

    private static int EndOf(string file)
    {
        using var handle = File.OpenHandle(file);
        return (int)new RowFileScan(handle).Index.End;
    }

    private static void Cut(string file, long length)
    {
        using var open = new FileStream(file, FileMode.Open);
        open.SetLength(length);
    }

    private static void Change(string file, Action<byte[]> change)
    {
        var content = File.ReadAllBytes(file);
        change(content);
        File.WriteAllBytes(file, content);
    }

    /// <summary>Runs one incarnation of a role: reads the existing rows and adds new ones.</summary>
    /// <returns>The events that were read.</returns>
    private List<IEvent> Live(int rows)
    {
        using var log = JournalLog.Open(_folder.Path);
        var journal = new RoleJournal(JournalFolder.Role, new RowsOf(log), RowsSerializer.Instance, NoLogger.Instance);
        var events = log.Rows.Read(JournalFolder.Role, from: 0).Select(r => journal.Read(new StoredRow(r.Row!), r.Number)!).ToList();
        journal.Complete(log.Highest(JournalFolder.Role));
        for (var number = events.Count + 1; number <= events.Count + rows; number++)
        {
            var row = journal.Add(new Happened($"event {number}"));
            log.Rows.Append([new LogRecord(JournalFolder.Role, number, row.Bytes)]);
            row.OnDurable!();
        }

        return events;
    }

    /// <summary>Asserts that opening fails with a one-line message that gives the remedy, and that the file is unchanged.</summary>
    private string AssertRefused()
    {
        var before = Content();

        var refusal = Assert.Throws<JournalCorruptException>(() => JournalLog.Open(_folder.Path).Dispose()).Message;

        Assert.Contains($"'{Log}'", refusal, StringComparison.Ordinal);
        Assert.Contains("Do not delete", refusal, StringComparison.Ordinal);
        Assert.DoesNotContain('\n', refusal);
        Assert.Equal(before, Content());
        return refusal;

        string? Content() => File.Exists(Log) ? Convert.ToBase64String(File.ReadAllBytes(Log)) : null;
    }
}
