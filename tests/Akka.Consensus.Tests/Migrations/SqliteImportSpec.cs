using Akka.Consensus.Journal;
using Akka.Consensus.Journal.LogFile;
using Akka.Consensus.Tests.Journal;
using Akka.Consensus.Tests.Wires;
using Xunit;

namespace Akka.Consensus.Tests.Migrations;

/// <summary>The store <c>sqlite</c>.</summary>
public sealed class SqliteImportSpec : ImportSpec
{
    protected override string Settings => "journal.store = sqlite";

    private protected override ReleasedVoter Released => ReleasedVoter.Sqlite;

    private string Database => Path.Combine(VoterFolder, "journal.db");

    private string Current => IsRetired() ? Path.Combine(VoterFolder, "journal.former.db") : Database;

    [Fact]
    public async Task The_file_should_be_imported_without_the_setting() => Assert.Single(await ContinueAsync(settings: "", Application));

    [Fact]
    public async Task A_write_ahead_log_should_follow_its_database_after_a_crash_between_the_renames()
    {
        InterruptBeforeRetirement();
        File.Move(Database, Path.Combine(VoterFolder, "journal.former.db"));

        await ContinueAsync(Settings, Application);

        Assert.Empty(Directory.GetFiles(VoterFolder, "journal.db*"));
    }

    [Fact]
    public void A_lost_write_ahead_log_should_be_noticed()
    {
        File.Delete($"{Database}-wal");

        Assert.Contains("is damaged", Refusal(), StringComparison.Ordinal);
    }

    [Fact]
    public void An_emptied_database_should_be_refused_and_keep_its_write_ahead_log()
    {
        File.WriteAllText(Database, "");

        Assert.Contains("is damaged", Refusal(), StringComparison.Ordinal);
        Assert.NotEqual(0, new FileInfo($"{Database}-wal").Length);
    }

    [Fact]
    public void A_directory_with_two_journals_should_be_refused()
    {
        RowFile.Create(Log, []);

        Assert.Contains("two journals", Assert.Throws<JournalException>(() => ReleasedVoter.Start(Folder)).Message);
    }

    protected override object? Execute(string sql) => SqliteStatement.Execute($"Data Source={Database};Pooling=false", sql);

    protected override bool IsRetired() => !File.Exists(Database);

    // A statement would move the write-ahead log into the database.
    protected override object?[] Content() => [File.ReadAllBytes(Current), File.ReadAllBytes($"{Current}-wal")];
}
