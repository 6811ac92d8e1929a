using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Journal;
using Akka.Consensus.Journal.Sqlite;
using Akka.Consensus.Serialization;
using Akka.Event;
using Akka.Serialization;
using Microsoft.Data.Sqlite;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>A voter that was stopped while it deleted old journal rows. The rows before a checkpoint are deleted 256 at a time.</summary>
public sealed class HalfDeletedRowsSpec(StoppedVoter stopped) : TestBed, IClassFixture<StoppedVoter>
{
    private const string Acceptor = "default-acceptor";

    [Fact(DisplayName = "A voter that was stopped between two deletion batches should keep voting and delete the rest")]
    public async Task A_voter_that_was_stopped_between_two_steps_should_vote_on()
    {
        var replacing = await TrimAsync();
        DeleteAsThePluginDoes(upTo: 256);

        await using var voter = new SoleVoter(Folder);
        await voter.LockOnceAsync();

        Assert.False(voter.Consensus.Failed.IsCompleted);
        await UntilAsync(() => FirstRow() >= replacing);
    }

    [Fact(DisplayName = "Missing rows that no checkpoint replaces should be detected and stop the node permanently")]
    public async Task Rows_that_no_later_one_replaces_should_be_missed()
    {
        var replacing = await TrimAsync();
        DeleteAsThePluginDoes(upTo: 256);
        Execute($"DELETE FROM journal WHERE persistence_id = '{Acceptor}' AND sequence_number = {replacing}");
        File.Delete(Path.Combine(Folder, HighWaterMark.FileName));

        await using var voter = new SoleVoter(Folder);
        var reason = await voter.FailedAsync();

        Assert.Contains($"row 257 of '{Acceptor}' is where row 1 should be", reason, StringComparison.Ordinal);
        Assert.Contains("Do not delete", reason, StringComparison.Ordinal);
    }

    /// <summary>
    /// Simulates an acceptor that makes many promises and then writes a checkpoint, up to the point where it starts to delete old rows.
    /// </summary>
    /// <returns>The row number of the checkpoint.</returns>
    private async Task<long> TrimAsync()
    {
        foreach (var file in Directory.EnumerateFiles(stopped.Folder, "journal*").Append(Path.Combine(stopped.Folder, "lock")))
            File.Copy(file, Path.Combine(Folder, Path.GetFileName(file)));
        await using var other = new SoleVoter(Directory.CreateDirectory(Path.Combine(Folder, "other")).FullName);
        var serializer = (SerializerWithStringManifest)other.System.Serialization.FindSerializerForType(typeof(IEvent));
        using var journalFile = JournalFile.Open(Folder);
        using var connection = journalFile.Connect();
        var journal = new RoleJournal(Acceptor, new RowsOf(journalFile), serializer, NoLogger.Instance);
        var memory = new AcceptorState(new NodeId("node-1"), Quorum.Majority([new NodeId("node-1")]), incarnation: 0);
        var last = 0L;
        foreach (var row in Rows(connection))
            memory.Recover(journal.Read(new StoredRow(row), ++last)!);
        journal.Complete(last);

        var effects = new Effects();
        for (var i = 1; i <= 400; i++)
            memory.Promise(memory.Promised with { Round = memory.Promised.Round + 1 }, effects);
        memory.TrimUpTo(memory.Log.Start, effects);
        foreach (var effect in effects.Items)
        {
            var row = journal.Add(effect.Event!);
            Insert(connection, row, ++last);
            row.OnDurable!();
        }

        return last;
    }

    private static List<byte[]> Rows(SqliteConnection connection)
    {
        using var select = connection.CreateCommand();
        select.CommandText = $"SELECT message FROM journal WHERE persistence_id = '{Acceptor}' ORDER BY sequence_number";
        using var reader = select.ExecuteReader();
        var rows = new List<byte[]>();
        while (reader.Read())
            rows.Add((byte[])reader.GetValue(0));
        return rows;
    }

    private static void Insert(SqliteConnection connection, StoredRow row, long number)
    {
        using var insert = connection.CreateCommand();
        insert.CommandText = "INSERT INTO journal (created, deleted, persistence_id, sequence_number, message, manifest, identifier) "
            + $"VALUES (0, 0, '{Acceptor}', $number, $message, 'R1', 2711)";
        insert.Parameters.AddWithValue("$number", number);
        insert.Parameters.AddWithValue("$message", row.Bytes);
        insert.ExecuteNonQuery();
    }

    private void DeleteAsThePluginDoes(long upTo)
    {
        Execute($"UPDATE journal SET deleted = 1 WHERE persistence_id = '{Acceptor}' AND sequence_number <= {upTo}");
        Execute($"DELETE FROM journal WHERE persistence_id = '{Acceptor}' AND sequence_number < {upTo}");
    }

    private long FirstRow() =>
        (long)Execute($"SELECT min(sequence_number) FROM journal WHERE persistence_id = '{Acceptor}' AND deleted = 0")!;

    private object? Execute(string sql)
    {
        using var connection = new SqliteConnection($"Data Source={Path.Combine(Folder, "journal.db")};Pooling=false");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        return command.ExecuteScalar();
    }
}
