using System.Globalization;
using Akka.Configuration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Journal;
using Akka.Event;
using Microsoft.Data.Sqlite;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>The folder and the plugins' SQLite database of a stopped voter, with rows and a snapshot.</summary>
public sealed class StoppedPluginVoter : TestBed
{
    public string Connection => $"Data Source={Path.Combine(Folder, "application.db")};Pooling=false";

    public override async Task InitializeAsync()
    {
        await using var voter = new SoleVoter(Folder, "journal.store = plugin, snapshot-interval = 1",
            further: PluginVoterSpec.Plugins("SQLite.MS", Connection));
        for (var i = 0; i < 3; i++)
            await voter.LockOnceAsync();
        await UntilAsync(() => SqlitePluginSpec.Execute(Connection, "SELECT count(*) FROM snapshot") is > 0L);
    }
}

/// <summary>A voter in the application's plugins, on SQLite.</summary>
public sealed class SqlitePluginSpec(StoppedPluginVoter stopped) : PluginVoterSpec, IClassFixture<StoppedPluginVoter>
{
    protected override string Provider => "SQLite.MS";

    protected override string Connection => $"Data Source={Folder}.db";

    // Leaving the cluster in order takes longer than the rest of a voter's life.
    protected override Config Further => "akka.coordinated-shutdown.run-by-actor-system-terminate = off";

    [Theory]
    [MemberData(nameof(VoterJournalSpec.Damages), MemberType = typeof(VoterJournalSpec))]
    public async Task A_voter_should_refuse_when_a_row(string how, string sql)
    {
        Copy();
        Execute(string.Format(CultureInfo.InvariantCulture, sql, "persistence_id = 'default-acceptor' AND sequence_number = 4")
            .Replace("'default-acceptor'", Acceptor, StringComparison.Ordinal));
        await using var voter = Voter();

        var reason = await voter.FailedAsync();

        Assert.True(reason.Contains("'akka.persistence.journal.sql' is damaged", StringComparison.Ordinal), $"{how}: {reason}");
    }

    [Theory]
    [InlineData("snapshot = randomblob(50)")]
    [InlineData("serializer_id = 271")]
    [Trait("Tier", "long")]
    public async Task A_voter_with_its_whole_log_should_go_on_without_a_damaged_snapshot(string change)
    {
        Copy();
        Execute($"UPDATE snapshot SET {change}");

        await using var voter = Voter();

        await voter.LockOnceAsync();
    }

    [Fact]
    public async Task A_journal_of_release_3_should_open_and_keep_its_form_until_the_group_has_format_4()
    {
        const string Plain = "SELECT (SELECT count(*) FROM journal WHERE identifier <> 2711) + count(*) FROM snapshot "
            + "WHERE serializer_id <> 2711";
        Copy();
        Execute("UPDATE journal SET identifier = 2711, manifest = 'R1'; UPDATE snapshot SET serializer_id = 2711, manifest = 'R1'");
        await using (var voter = Voter())
        {
            await voter.LockOnceAsync();
            var table = JournalExtension.Get(voter.System).Snapshots;
            Assert.True(table.Load("default-learner", NoLogger.Instance) is { IsWhole: true });
            table.Save("other", SnapshotPiecesSpec.Of(Versions.Third, mebibytes: 3), NoLogger.Instance);
            Assert.Equal(0L, Execute(Plain));

            table.Save("other", SnapshotPiecesSpec.Of(Versions.Fourth, mebibytes: 3), NoLogger.Instance);
            Assert.Equal(2L, Execute($"SELECT count(*) FROM snapshot WHERE {IsPiece}"));
        }

        await using var next = Voter();
        await next.LockOnceAsync();
        Assert.NotEqual(2711L, Execute($"SELECT identifier FROM journal WHERE persistence_id = {Acceptor} ORDER BY ordering DESC"));
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task A_save_that_fails_between_two_pieces_should_leave_only_the_previous_snapshot()
    {
        await using var voter = Voter();
        var table = JournalExtension.Get(voter.System).Snapshots;
        table.Save("other", SnapshotPiecesSpec.Of(Versions.Fourth, mebibytes: 3), NoLogger.Instance);
        Execute("CREATE TRIGGER refuse BEFORE INSERT ON snapshot WHEN length(new.snapshot) BETWEEN 1000000 AND 2000000 "
            + "BEGIN SELECT RAISE(ABORT, 'the disk is full'); END");

        Assert.Throws<IOException>(() => table.Save("other", SnapshotPiecesSpec.Of(Versions.Fourth, mebibytes: 5), NoLogger.Instance));

        Assert.True(table.Load("other", NoLogger.Instance) is { IsWhole: true, Index.Value: 3 });
        Assert.Equal(2L, Execute($"SELECT count(*) FROM snapshot WHERE {IsPiece}"));
    }

    [Fact]
    public void A_database_that_was_set_back_should_stop_the_start()
    {
        Copy();

        // The plugin may store a last row after the voter has stopped. No vote depends on that row, and the mark does not cover it.
        using (var mark = HighWaterMark.Open(Folder))
        {
            var marked = mark.Of("default-acceptor").Last.Number;
            Execute($"DELETE FROM journal WHERE persistence_id = {Acceptor} AND sequence_number >= {marked}");
        }

        Assert.Contains("'akka.persistence.journal.sql' is damaged", Refusal(() => Voter()), StringComparison.Ordinal);
    }

    [Fact]
    public void A_folder_should_be_refused_with_an_emptied_database_or_another_store()
    {
        Copy();
        Execute("DELETE FROM journal");

        Assert.Contains("no record of the voter", Refusal(() => Voter()), StringComparison.Ordinal);
        Assert.Contains("journal.store = plugin", Refusal(() => new SoleVoter(Folder)), StringComparison.Ordinal);
        File.WriteAllText(Path.Combine(Folder, "journal.dat"), "");
        Assert.Contains("akka.consensus.journal.store", Refusal(() => Voter()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("journal-plugin-id", "akka.persistence.journal.inmem")]
    [InlineData("snapshot-plugin-id", "akka.persistence.snapshot-store.inmem")]
    [InlineData("journal-plugin-id", "absent")]
    public void A_plugin_in_memory_or_an_unknown_one_should_be_refused(string key, string id) =>
        Assert.Contains($"{key} must name a plugin",
            Assert.Throws<ConsensusConfigurationException>(() => Voter($"journal.{key} = \"{id}\"")).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("Data Source=:memory:")]
    [InlineData("Data Source=shared;Mode=Memory;Cache=Shared")]
    public void A_database_in_memory_should_be_refused(string connection) => Assert.Contains("must be a file that syncs",
        Refusal(() => new SoleVoter(Folder, "journal.store = plugin", further: Plugins(Provider, connection))), StringComparison.Ordinal);

    internal static object? Execute(string connectionString, string sql)
    {
        using var connection = new SqliteConnection(connectionString);
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        return command.ExecuteScalar();
    }

    protected override object? Execute(string sql) => Execute(Connection, sql);

    protected override void RefuseInserts(string table) =>
        Execute($"CREATE TRIGGER refuse BEFORE INSERT ON {table} BEGIN SELECT RAISE(ABORT, 'the disk is full'); END");

    protected override void AllowInserts(string table) => Execute("DROP TRIGGER refuse");

    protected override void Close()
    {
        using var connection = new SqliteConnection(Connection);
        SqliteConnection.ClearPool(connection);
    }

    private void Copy()
    {
        Directory.CreateDirectory(Folder);
        foreach (var file in Directory.EnumerateFiles(stopped.Folder, "journal*").Append(Path.Combine(stopped.Folder, "lock")))
            File.Copy(file, Path.Combine(Folder, Path.GetFileName(file)));
        Execute(stopped.Connection, $"VACUUM INTO '{Folder}.db'");
    }
}
