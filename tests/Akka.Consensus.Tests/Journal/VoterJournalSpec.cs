using Akka.Event;
using Microsoft.Data.Sqlite;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>A SQLite journal with rows, as a stopped voter left it.</summary>
public sealed class StoppedVoter : TestBed
{
    public override async Task InitializeAsync()
    {
        await using var voter = new SoleVoter(Folder, "journal.store = sqlite");
        for (var i = 0; i < 5; i++)
            await voter.LockOnceAsync();
    }
}

/// <summary>How the actors react to a SQLite journal that was altered externally. The voters are set to the default store.</summary>
public sealed class VoterJournalSpec(StoppedVoter stopped) : TestBed, IClassFixture<StoppedVoter>
{
    /// <summary>Ways to damage a row: a description, and SQL in which <c>{0}</c> selects the row.</summary>
    public static TheoryData<string, string> Damages { get; } = new()
    {
        { "has one byte altered", "UPDATE journal SET message = CAST(replace(message, 'node-1', 'node-7') AS BLOB) WHERE {0}" },
        { "is rubbish", "UPDATE journal SET message = randomblob(50) WHERE {0}" },
        { "is empty", "UPDATE journal SET message = x'' WHERE {0}" },
        { "is gone", "DELETE FROM journal WHERE {0}" },
        { "counts as deleted", "UPDATE journal SET deleted = 1 WHERE {0}" },
        { "is of an unknown kind", "UPDATE journal SET manifest = 'R9' WHERE {0}" },
        { "is of an unknown serializer", "UPDATE journal SET identifier = 271 WHERE {0}" },
        { "is of two writers", "UPDATE journal SET writer_uuid = 'another' WHERE {0}" },
        { "is of another role", "UPDATE journal SET persistence_id = 'another' WHERE {0}" },
        { "counts as deleted at the end", "UPDATE journal SET deleted = 1 WHERE ordering = "
            + "(SELECT max(ordering) FROM journal WHERE persistence_id = 'default-acceptor')" },
    };

    [Theory(DisplayName = "A voter should stop, and report the file and the remedy, when a row")]
    [MemberData(nameof(Damages))]
    public async Task A_voter_should_refuse_when_a_row(string how, string sql)
    {
        Copy();
        Execute(string.Format(global::System.Globalization.CultureInfo.InvariantCulture, sql,
            "persistence_id = 'default-acceptor' AND sequence_number = 4"));
        await using var voter = new SoleVoter(Folder);

        var reason = await voter.FailedAsync();

        Assert.True(reason.Contains($"'{Path.Combine(Folder, "journal.db")}'", StringComparison.Ordinal), $"{how}: {reason}");
        Assert.Contains("'default-acceptor'", reason, StringComparison.Ordinal);
        Assert.Contains("Do not delete", reason, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A voter whose configured founders differ from those in its journal should stop and report it")]
    public async Task A_voter_with_other_founders_should_stop()
    {
        Copy();
        await using var voter = new SoleVoter(Folder, "members = [node-1, node-2, node-3]");

        Assert.Contains("node-2", await voter.FailedAsync(), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "An unaltered journal should be used across restarts")]
    public async Task A_journal_that_was_not_altered_should_be_used()
    {
        Copy();
        for (var incarnation = 0; incarnation < 2; incarnation++)
        {
            await using var voter = new SoleVoter(Folder);
            await voter.LockOnceAsync();
            Assert.False(voter.Consensus.Failed.IsCompleted);
        }
    }

    [Fact(DisplayName = "A temporarily unwritable journal should be retried and stay in use")]
    [Trait("Tier", "gate")]
    public async Task A_journal_that_cannot_be_written_for_a_while_should_be_tried_again()
    {
        Copy();
        await using (var voter = new SoleVoter(Folder))
        {
            await voter.LockOnceAsync();
            voter.Restarts.AreExpected = true;
            var log = new RecordedLog(voter.System);
            using (var other = Open())
            {
                using var writing = other.BeginTransaction();
                var waiting = voter.LockOnceAsync();
                await log.FirstAsync<Error>("could not write to its journal");
                writing.Rollback();
                await waiting;
            }

            Assert.False(voter.Consensus.Failed.IsCompleted);
        }

        await using var next = new SoleVoter(Folder);
        await next.LockOnceAsync();
        Assert.False(next.Consensus.Failed.IsCompleted);
    }

    [Fact(DisplayName = "A voter whose journal cannot be written should report in its status that it is not healthy")]
    public async Task A_voter_that_cannot_write_should_say_that_it_does_not_vote()
    {
        Copy();
        await using var voter = new SoleVoter(Folder);
        await voter.LockOnceAsync();
        voter.Restarts.AreExpected = true;
        var locks = ReplicatedLocks.Get(voter.System);
        var log = new RecordedLog(voter.System);
        await UntilHealthyAsync(true);
        using var other = Open();
        using var writing = other.BeginTransaction();
        var waiting = voter.LockOnceAsync();
        await log.FirstAsync<Error>("could not write to its journal");

        await UntilHealthyAsync(false);
        writing.Rollback();
        await waiting;
        await UntilHealthyAsync(true);

        Task UntilHealthyAsync(bool isSo) =>
            UntilAsync(async () => (await locks.GetStatusAsync(Patience)).Members[0].Health == MemberHealth.Healthy == isSo);
    }

    private void Copy()
    {
        foreach (var file in Directory.EnumerateFiles(stopped.Folder, "journal*").Append(Path.Combine(stopped.Folder, "lock")))
            File.Copy(file, Path.Combine(Folder, Path.GetFileName(file)));
    }

    private SqliteConnection Open()
    {
        var connection = new SqliteConnection($"Data Source={Path.Combine(Folder, "journal.db")};Pooling=false");
        connection.Open();
        return connection;
    }

    private void Execute(string sql)
    {
        using var connection = Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.ExecuteNonQuery();
    }
}
